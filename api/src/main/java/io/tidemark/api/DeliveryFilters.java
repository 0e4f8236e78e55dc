package io.tidemark.api;

import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.QueryParameters;
import io.tidemark.api.json.JsonFieldReader;
import io.tidemark.api.route.RouteTable;
import io.tidemark.api.search.Condition;
import io.tidemark.api.search.EventFilter;
import io.tidemark.common.ErrorName;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.delivery.DeliveryFilter;
import io.tidemark.delivery.DeliveryFilter.Verdict;
import io.tidemark.layout.Subscription.Replay;
import io.tidemark.range.Uncompared;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.registry.SchemaLookup;
import java.util.List;
import java.util.stream.Stream;

/** Compiles record filters. Subscriptions follow Lambda's rules, and replays follow the rules of reads. Thread-safe. */
public record DeliveryFilters(SchemaLookup schemas) implements DeliveryFilter.Compiler {
    /** A flag in a replay's stored conditions: an asterisk is a wildcard. In release 0.12.0, it matched only itself. */
    public static final String WILDCARDS = "wildcards";

    /**
     * A flag in the stored conditions of a replay with a {@code search}, which makes release 0.12.0 reject them. That
     * release would also search the header that the replay adds, and could then send records that were not selected.
     */
    public static final String TEXT_SEARCH = "text_search";

    @Override
    public ResultOrError<DeliveryFilter> compile(List<String> patterns) {
        return EventFilter.compiler(schemas).compile(patterns);
    }

    @Override
    public ResultOrError<DeliveryFilter> compile(String conditions) {
        try {
            List<String> known = Stream.concat(RouteTable.RANGE_PARAMETERS.stream(), Stream.of(WILDCARDS, TEXT_SEARCH))
                    .toList();
            QueryParameters fields = QueryParameters.ofFields(
                    JsonFieldReader.ofBody(conditions, known).texts("", "filters", "parse", "exclude"));
            QueryParameters compiled = PatternFilter.withoutWhere(fields);
            if (!fields.flag(WILDCARDS) && hasWildcard(fields)) {
                throw fields.invalid(
                                "where",
                                "contains a * that was not a wildcard when this replay was"
                                        + " started. Delete the replay, and start it again with the value in"
                                        + " double quotes")
                        .named(ErrorName.INVALID_CONDITION);
            }
            return ResultOrError.of(RangeFilters.of(compiled, schemas)
                    .<DeliveryFilter>map(read -> delivered -> test(read, withoutReplayHeader(delivered.record())))
                    .orElse(DeliveryFilter.ALL));
        } catch (HttpErrorException e) {
            return ResultOrError.failure(new KafkaErrorDetails(
                    KafkaError.INVALID_REQUEST, String.valueOf(e.getMessage()), List.of(), e.errorName()));
        }
    }

    /** Returns whether the conditions of a replay need the flag {@link #WILDCARDS}, which release 0.12.0 rejects. */
    public static boolean hasWildcard(QueryParameters fields) {
        return PatternFilter.typedConditions(fields).stream()
                .flatMap(option -> option.alternatives().stream())
                .flatMap(List::stream)
                .anyMatch(Condition::hasWildcard);
    }

    /** A text search also looks at headers. It must not find the one that the replay itself has added. */
    private static StoredRecord withoutReplayHeader(StoredRecord record) {
        List<RecordHeader> headers = record.headers().stream()
                .filter(header -> !header.name().equals(Replay.HEADER))
                .toList();
        return new StoredRecord(record.offset(), record.timestampMs(), record.key(), record.value(), headers);
    }

    private static Verdict test(io.tidemark.range.RecordFilter read, StoredRecord record) {
        return switch (read.test(record, /* isTooLarge= */ false)) {
            case YES -> Verdict.MATCHES;
            case NO -> Verdict.PASSED_OVER;
            case UNKNOWN -> Verdict.TOO_COSTLY;
            case UNCOMPARED -> {
                if (read.uncomparedIn(record)
                        .filter(Uncompared.Example::needsDecimalMark)
                        .isPresent()) {
                    throw new DeliveryFilter.UndecidedException(
                            ErrorName.DECIMAL_MARK_NEEDED,
                            "whether the record at offset " + record.offset()
                                    + " matches depends on the decimal separator."
                                    + " Delete the replay, and start it again with decimal_mark");
                }
                yield Verdict.UNCOMPARED;
            }
        };
    }
}

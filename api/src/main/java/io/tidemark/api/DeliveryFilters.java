package io.tidemark.api;

import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.QueryParameters;
import io.tidemark.api.json.JsonFieldReader;
import io.tidemark.api.route.RouteTable;
import io.tidemark.api.search.EventFilter;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.delivery.RecordFilter;
import io.tidemark.delivery.RecordFilter.Verdict;
import io.tidemark.range.Uncompared;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.registry.SchemaLookup;
import java.util.List;

/** Makes the filters of subscriptions by Lambda's rules, and those of replays by the rules of reads. Thread-safe. */
public record DeliveryFilters(SchemaLookup schemas) implements RecordFilter.Compiler {
    @Override
    public ResultOrError<RecordFilter> compile(List<String> patterns) {
        return EventFilter.compiler(schemas).compile(patterns);
    }

    @Override
    public ResultOrError<RecordFilter> compile(String conditions) {
        try {
            QueryParameters fields =
                    QueryParameters.ofFields(JsonFieldReader.ofBody(conditions, RouteTable.RANGE_PARAMETERS)
                            .texts("", "filters"));
            return ResultOrError.of(RangeFilters.of(PatternFilter.withoutWhere(fields), schemas)
                    .<RecordFilter>map(read -> delivered -> test(read, delivered.record()))
                    .orElse(RecordFilter.ALL));
        } catch (HttpErrorException e) {
            return ResultOrError.failure(KafkaError.INVALID_REQUEST, String.valueOf(e.getMessage()));
        }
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
                    throw new RecordFilter.UndecidedException("the decimal mark decides about the record at offset "
                            + record.offset() + ". Delete the replay, and start it with decimal_mark");
                }
                yield Verdict.PASSED_OVER;
            }
        };
    }
}

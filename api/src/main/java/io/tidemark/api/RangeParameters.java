package io.tidemark.api;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.QueryParameters;
import io.tidemark.api.json.ListOffsetsJson;
import io.tidemark.api.json.TimestampParser;
import io.tidemark.common.ErrorName;
import io.tidemark.log.IsolationLevel;
import io.tidemark.range.RangeQuery;
import io.tidemark.range.RangeSelection;
import io.tidemark.range.SplitPlan;
import io.tidemark.range.TimeRange;
import io.tidemark.schemas.registry.SchemaLookup;
import io.tidemark.topic.ZoneNames;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the parameters that reads, stats and histograms have in common. */
final class RangeParameters {
    /**
     * The default time zone. It is not {@code ZoneOffset.UTC}, whose id differs, because page tokens include the id.
     */
    static final ZoneId UTC = ZoneId.of("UTC");

    private static final Pattern PARTITION_AND_OFFSET = Pattern.compile("(\\d{1,9}):(\\d{1,18})");

    private RangeParameters() {}

    /**
     * Rejects or drops empty parameters, and expands {@code where}. An empty {@code key} is kept, because it is a valid
     * key, and dropping it would return the records of all keys.
     */
    static QueryParameters filled(QueryParameters parameters) {
        // An unset shell variable must not select all records. With a page token, the token's hash catches that
        // mistake.
        for (String name : List.of("search", "regex", "exclude", "contains", "where", "filters")) {
            if (parameters.text(name).equals(Optional.of(""))
                    && parameters.text("page_token").orElse("").isEmpty()) {
                throw parameters.invalid(name, "is empty. To read without it, omit it");
            }
        }
        return PatternFilter.withoutWhere(parameters.withoutEmptyValues(/* except...= */ "key", "exact_key"));
    }

    /**
     * Runs a request with the records that it selects. The default isolation level is {@code read_committed}. If that
     * level rejects the page token, the request is retried with {@code read_uncommitted}, because tokens never expire,
     * and each is only valid for the level that it was created with.
     *
     * @param zone the time zone of a {@code from} or {@code to} that has no offset
     */
    static ApiReply atLevel(
            ApiRequest request,
            QueryParameters parameters,
            Optional<ZoneId> zone,
            Function<RangeSelection, ApiReply> handler) {
        Optional<IsolationLevel> named = parameters.choice("isolation_level", ListOffsetsJson.ISOLATION_LEVELS);
        try {
            return handler.apply(selection(request, parameters, zone, named.orElse(IsolationLevel.READ_COMMITTED)));
        } catch (HttpErrorException first) {
            if (named.isPresent() || !rejectsToken(first)) {
                throw first;
            }
            try {
                return handler.apply(selection(request, parameters, zone, IsolationLevel.READ_UNCOMMITTED));
            } catch (HttpErrorException second) {
                throw rejectsToken(second) ? first : second;
            }
        }
    }

    private static boolean rejectsToken(HttpErrorException refusal) {
        return refusal.problem().details().name().equals(Optional.of(ErrorName.PAGE_TOKEN_REFUSED));
    }

    private static RangeSelection selection(
            ApiRequest request, QueryParameters parameters, Optional<ZoneId> zone, IsolationLevel level) {
        Optional<Long> from = parameters.text("from").map(_ -> TimestampParser.required(parameters, "from", zone));
        Optional<Long> to = parameters.text("to").map(_ -> TimestampParser.required(parameters, "to", zone));
        if (from.isPresent() && to.isPresent() && to.get() < from.get()) {
            throw HttpErrorException.badRequest("The range ends before it begins: from is "
                    + Instant.ofEpochMilli(from.get()) + ", and to is " + Instant.ofEpochMilli(to.get()) + ".");
        }
        return new RangeSelection(
                request.topic(),
                Set.copyOf(parameters.numbers("partition")),
                new TimeRange(from, to),
                level,
                endOffsets(parameters));
    }

    private static Map<Integer, Long> endOffsets(QueryParameters parameters) {
        Map<Integer, Long> ends = new HashMap<>();
        for (String pair :
                parameters.text("end_offsets").map(list -> list.split(",", -1)).orElse(new String[0])) {
            Matcher parts = PARTITION_AND_OFFSET.matcher(pair.strip());
            if (!parts.matches()) {
                throw parameters.invalid("end_offsets", "must be a list of partition:offset pairs, such as 0:120,1:87");
            }
            int partition = Integer.parseInt(parts.group(1));
            if (ends.containsKey(partition)) {
                throw parameters.invalid("end_offsets", "has partition " + partition + " twice");
            }
            ends.put(partition, Long.parseLong(parts.group(2)));
        }
        return ends;
    }

    /** Returns the query for one page. */
    static RangeQuery query(
            QueryParameters parameters,
            RangeSelection selection,
            RangeQuery.Order order,
            boolean follows,
            SchemaLookup schemas) {
        return new RangeQuery(selection, RangeFilters.of(parameters, schemas), order, follows);
    }

    static Optional<SplitPlan.Limits> splitLimits(ApiRequest request, QueryParameters parameters) {
        long limit = parameters.number("limit", 1, Integer.MAX_VALUE).orElse(Long.MAX_VALUE);
        return parameters
                .number("split_bytes", 1, Long.MAX_VALUE)
                .map(bytes -> new SplitPlan.Limits(
                        bytes,
                        (int) Math.min(limit, SplitPlan.MAX_SPLITS),
                        request.invocation().deadline()));
    }

    static ZoneId zone(QueryParameters parameters, String name) {
        try {
            return ZoneNames.find(name);
        } catch (DateTimeException _) {
            throw parameters
                    .invalid(
                            "zone",
                            "is not a known time zone. Specify a name such as Europe/Berlin, or an offset"
                                    + " such as -05:00")
                    .named(ErrorName.UNKNOWN_TIME_ZONE);
        }
    }
}

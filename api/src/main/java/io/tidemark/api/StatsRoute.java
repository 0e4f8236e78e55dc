package io.tidemark.api;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.QueryParameters;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.json.JsonFieldReader;
import io.tidemark.api.json.RangePageJson;
import io.tidemark.api.json.RecordJson;
import io.tidemark.api.route.MediaType;
import io.tidemark.api.search.ReadConditions;
import io.tidemark.api.stats.GroupAggregation;
import io.tidemark.api.stats.StatsQuery;
import io.tidemark.range.PageLimits;
import io.tidemark.range.RangePage;
import io.tidemark.range.RangeQuery;
import io.tidemark.range.RangeSelection;
import io.tidemark.range.RecordFilter;
import io.tidemark.range.SplitPlan;
import io.tidemark.range.TimeRangeService;
import io.tidemark.schemas.record.RecordDecoder;
import io.tidemark.schemas.registry.SchemaLookup;
import java.time.ZoneId;
import java.util.Optional;

/** Handles a read with the parameter {@code stats}, whose pages have rows of groups instead of records. */
record StatsRoute(TimeRangeService ranges, SchemaLookup schemas, SplitReplies splitReplies) {
    private static final int MAX_ROWS_BYTES =
            HttpLimits.MAX_CARRIED_BYTES - RangePageJson.MAX_PROGRESS_BYTES - RangePageJson.MAX_HELD_BACK_BYTES;

    ApiReply handle(ApiRequest request, QueryParameters parameters) {
        JsonFieldReader json = json(parameters);
        Optional<ZoneId> zone = json.text("zone").map(name -> RangeParameters.zone(parameters, name));
        StatsQuery stats = StatsQuery.parse(json, zone.orElse(RangeParameters.UTC));
        return RangeParameters.atLevel(
                request, parameters, zone, selection -> aggregate(request, parameters, selection, stats));
    }

    private ApiReply aggregate(
            ApiRequest request, QueryParameters parameters, RangeSelection selection, StatsQuery stats) {
        Optional<SplitPlan.Limits> splits = RangeParameters.splitLimits(request, parameters);
        boolean isLimited = splits.isEmpty() && parameters.text("limit").isPresent();
        boolean waits =
                parameters.flag("follow") || parameters.text("max_wait_ms").isPresent();
        if (request.answerType() != MediaType.JSON || isLimited || waits) {
            throw parameters.invalid(
                    "stats", "requires a JSON response, and cannot be combined with follow, max_wait_ms or limit");
        }
        Optional<PatternFilter> patterns = PatternFilter.of(parameters, schemas);
        try (GroupAggregation groups = aggregation(parameters, stats, patterns.map(PatternFilter::conditions))) {
            Optional<RecordFilter> filter =
                    RangeFilters.of(parameters, patterns.map(PatternShortcutFilter::new), schemas);
            RangeQuery query = new RangeQuery(selection, filter, RangeQuery.Order.PARTITION, false).into(groups);
            if (splits.isPresent()) {
                return splitReplies.plan(request, parameters, query, splits.get());
            }
            RangePageJson json = new RangePageJson(RecordJson.of(parameters), schemas);
            PageLimits limits =
                    json.limits(Integer.MAX_VALUE, request.invocation().deadline());
            RangePage page = HttpErrorConverter.valueOf(ranges.read(
                    query,
                    parameters.text("page_token"),
                    limits,
                    request.invocation().beginSearch()));
            groups.checkRecords();
            int maxParallel = splitReplies.offeredWidth(request, page.readBytes());
            return ApiReply.json(200, json.statsPage(page, maxParallel, groups.result()));
        }
    }

    private static JsonFieldReader json(QueryParameters parameters) {
        String json = parameters.formText("stats").orElseThrow();
        if (!StrictJsonMapper.isJson(json, 0)) {
            throw parameters.invalid(
                    "stats", "is not JSON. Specify an object such as {\"results\":[{\"sum\":\"ms\"}]}");
        }
        return StatsQuery.reader(StrictJsonMapper.read(json));
    }

    private GroupAggregation aggregation(
            QueryParameters parameters, StatsQuery stats, Optional<ReadConditions> conditions) {
        long maxBytes = Math.min(
                MAX_ROWS_BYTES,
                parameters.number("max_bytes", 1, Integer.MAX_VALUE).orElse(Long.MAX_VALUE));
        return new GroupAggregation(
                stats,
                conditions,
                PatternFilter.mark(parameters),
                RecordJson.formats(parameters),
                maxBytes,
                new RecordDecoder(schemas));
    }
}

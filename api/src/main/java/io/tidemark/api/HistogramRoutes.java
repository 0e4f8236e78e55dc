package io.tidemark.api;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.ErrorTextShortener;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.QueryParameters;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.json.BucketParser;
import io.tidemark.api.json.RangePageJson;
import io.tidemark.common.RequestDeadline;
import io.tidemark.range.Histogram;
import io.tidemark.range.RangeQuery;
import io.tidemark.range.RangeSelection;
import io.tidemark.range.SplitPlan;
import io.tidemark.range.TimeBuckets;
import io.tidemark.range.TimeRangeService;
import io.tidemark.schemas.registry.SchemaLookup;
import io.tidemark.wire.HistogramBucket;
import io.tidemark.wire.HistogramData;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;

/** The HTTP operation that counts the records of a topic in buckets of time. */
record HistogramRoutes(TimeRangeService ranges, SchemaLookup schemas, SplitReplies splitReplies) {
    private static final long DEFAULT_BUCKETS = 40;

    Map<String, RouteHandler> byId() {
        return Map.of("getHistogram", this::histogram);
    }

    private ApiReply histogram(ApiRequest request) {
        QueryParameters parameters = RangeParameters.filled(request.query());
        Optional<ZoneId> zone = parameters.text("zone").map(name -> RangeParameters.zone(parameters, name));
        Optional<TimeBuckets> by = parameters
                .text("by")
                .map(text -> BucketParser.parse(text, zone.orElse(RangeParameters.UTC))
                        .orElseThrow(() -> parameters.invalid(
                                "by",
                                "is \"" + ErrorTextShortener.text(text) + "\", but must be " + BucketParser.EXPECTED)));
        return RangeParameters.atLevel(
                request, parameters, zone, selection -> histogram(request, parameters, selection, by));
    }

    private ApiReply histogram(
            ApiRequest request, QueryParameters parameters, RangeSelection selection, Optional<TimeBuckets> by) {
        long buckets = parameters.number("buckets", 1, Histogram.MAX_BUCKETS).orElse(DEFAULT_BUCKETS);
        if (by.isPresent() && parameters.text("buckets").isPresent()) {
            throw parameters.invalid("by", "determines the number of buckets, so it cannot be combined with buckets");
        }
        RangeQuery query =
                RangeParameters.query(parameters, selection, RangeQuery.Order.PARTITION, /* follows= */ false, schemas);
        Optional<String> pageToken = parameters.text("page_token");
        Optional<SplitPlan.Limits> splits = RangeParameters.splitLimits(request, parameters);
        if (splits.isPresent()) {
            SplitPlan plan = HttpErrorConverter.valueOf(
                    by.isPresent()
                            ? ranges.plan(query, by.get(), pageToken, splits.get())
                            : ranges.plan(query, (int) buckets, pageToken, splits.get()));
            return ApiReply.json(
                    200,
                    splitReplies.histogramPlan(response(request, plan.counted().orElseThrow()), plan));
        }
        if (parameters.text("limit").isPresent()) {
            throw parameters.invalid(
                    "limit",
                    "limits the number of splits, so it requires split_bytes."
                            + " A histogram always counts all records");
        }
        RequestDeadline deadline = request.invocation().deadline();
        LongConsumer searched = request.invocation().beginSearch();
        Histogram histogram = HttpErrorConverter.valueOf(
                by.isPresent()
                        ? ranges.histogram(query, by.get(), pageToken, deadline, searched)
                        : ranges.histogram(query, (int) buckets, pageToken, deadline, searched));
        return ApiReply.json(200, response(request, histogram));
    }

    private HistogramData response(ApiRequest request, Histogram histogram) {
        Optional<Long> readBytes = histogram.readBytes().stream().boxed().findFirst();
        return new HistogramData(
                histogram.isExact(),
                histogram.nextToken(),
                readBytes.isPresent()
                        ? Optional.of(splitReplies.offeredWidth(request, histogram.readBytes()))
                        : Optional.empty(),
                readBytes,
                RangePageJson.uncompared(histogram.uncompared()),
                RangePageJson.heldBack(histogram.heldBack()),
                histogram.buckets().stream()
                        .map(bucket ->
                                new HistogramBucket(bucket.fromMs(), bucket.toMs(), bucket.atLeast(), bucket.atMost()))
                        .toList(),
                /* maxParallelSetting= */ Optional.empty(),
                /* splits= */ List.of());
    }
}

package io.tidemark.api;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.QueryParameters;
import io.tidemark.api.json.RangePageJson;
import io.tidemark.api.route.MediaType;
import io.tidemark.range.RangeQuery;
import io.tidemark.range.SplitPlan;
import io.tidemark.range.TimeRangeService;
import io.tidemark.wire.HistogramData;
import io.tidemark.wire.RecordPage;
import io.tidemark.wire.SplitData;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Builds the responses that divide a read into splits, and tells callers how many splits to request at once. */
final class SplitReplies {
    /**
     * A server queues the splits of all readers for its cores, so this only has to be high enough to keep them busy.
     */
    private static final int MAX_PARALLEL_ON_A_SERVER = 32;

    private final TimeRangeService ranges;
    private final boolean isServer;
    private final ReadWidth width;

    /** @param functionWidth applies unless the host is a server */
    SplitReplies(TimeRangeService ranges, ReadWidth functionWidth, boolean isServer) {
        this.ranges = ranges;
        this.isServer = isServer;
        this.width = isServer ? () -> MAX_PARALLEL_ON_A_SERVER : functionWidth;
    }

    ApiReply plan(ApiRequest request, QueryParameters parameters, RangeQuery query, SplitPlan.Limits limits) {
        Optional<String> token = parameters.text("page_token");
        if (request.answerType() != MediaType.JSON) {
            throw parameters.invalid(
                    "split_bytes", "returns a plan, which is only available as JSON. Send Accept: application/json");
        }
        if (token.equals(Optional.of("latest"))) {
            throw parameters.invalid(
                    "split_bytes",
                    "divides stored records into splits, so it cannot be combined with page_token=latest");
        }
        SplitPlan plan = HttpErrorConverter.valueOf(ranges.plan(query, token, limits));
        return ApiReply.json(
                200,
                new RecordPage.Plan(
                        plan.nextToken(),
                        query.follows() && plan.isComplete(),
                        RangePageJson.heldBack(plan.heldBack()),
                        /* data= */ List.of(),
                        width.refreshed(),
                        widthSetting(),
                        splits(plan)));
    }

    /**
     * Returns the parallelism to report with a page. Requests for splits do not refresh it: they run in hundreds of
     * processes at once, and Lambda would throttle that many quota lookups.
     */
    int offeredWidth(ApiRequest request, OptionalLong offer) {
        boolean isSplit = request.header("priority").equals(Optional.of("u=7"));
        return offer.isEmpty() || isSplit ? width.known() : width.refreshed();
    }

    HistogramData.Plan histogramPlan(HistogramData counted, SplitPlan plan) {
        return new HistogramData.Plan(
                /* exact= */ false,
                counted.nextPageToken(),
                counted.uncompared(),
                counted.heldBack(),
                counted.data(),
                width.refreshed(),
                widthSetting(),
                splits(plan));
    }

    private Optional<String> widthSetting() {
        return isServer ? Optional.empty() : Optional.of("max_parallel_reads");
    }

    private static List<SplitData> splits(SplitPlan plan) {
        return plan.splits().stream()
                .map(split -> new SplitData(
                        split.partition(), split.from(), split.to(), split.bytes(), split.timeMs(), split.token()))
                .toList();
    }
}

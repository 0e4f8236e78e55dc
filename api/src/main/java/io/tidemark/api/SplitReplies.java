package io.tidemark.api;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.QueryParameters;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.json.RangePageJson;
import io.tidemark.api.route.MediaType;
import io.tidemark.range.RangeQuery;
import io.tidemark.range.SplitPlan;
import io.tidemark.range.TimeRangeService;
import java.util.Optional;
import java.util.OptionalLong;

/** Writes the plans that cut a read into splits, and says how many splits a caller should send at once. */
final class SplitReplies {
    /** A server lets the splits of all readers wait for its cores, so the number only has to keep them busy. */
    private static final int MAX_PARALLEL_ON_A_SERVER = 32;

    private final TimeRangeService ranges;
    private final boolean isServer;
    private final ReadWidth width;

    SplitReplies(HandlerDependencies service, boolean isServer) {
        this.ranges = service.log().ranges();
        this.isServer = isServer;
        this.width = isServer ? () -> MAX_PARALLEL_ON_A_SERVER : service.readWidth();
    }

    ApiReply plan(ApiRequest request, QueryParameters parameters, RangeQuery query, SplitPlan.Limits limits) {
        Optional<String> token = parameters.text("page_token");
        if (request.answerType() != MediaType.JSON) {
            throw parameters.invalid("split_bytes", "gives a plan, which is JSON: send Accept: application/json");
        }
        if (token.equals(Optional.of("latest"))) {
            throw parameters.invalid(
                    "split_bytes", "cuts stored records, and page_token=latest has none: leave out one of them");
        }
        SplitPlan plan = HttpErrorConverter.valueOf(ranges.plan(query, token, limits));
        ObjectNode json = StrictJsonMapper.object().put("kind", "KafkaRecordPage");
        plan.nextToken().ifPresent(next -> json.put("next_page_token", next));
        if (query.follows() && plan.isComplete()) {
            json.put("caught_up", true);
        }
        if (!plan.heldBack().isEmpty()) {
            json.set("held_back", RangePageJson.heldBack(plan.heldBack()));
        }
        json.putArray("data");
        return ApiReply.json(200, withSplits(json, plan));
    }

    /** The splits of a read run in hundreds of processes at once. If each of them asked Lambda, it would throttle them. */
    int offeredWidth(ApiRequest request, OptionalLong offer) {
        boolean isSplit = request.header("priority").equals(Optional.of("u=7"));
        return offer.isEmpty() || isSplit ? width.known() : width.refreshed();
    }

    ObjectNode withSplits(ObjectNode json, SplitPlan plan) {
        json.put("max_parallel", width.refreshed());
        if (!isServer) {
            json.put("max_parallel_setting", "max_parallel_reads");
        }
        ArrayNode splits = json.putArray("splits");
        for (SplitPlan.Split split : plan.splits()) {
            ObjectNode entry = splits.addObject()
                    .put("partition_id", split.partition())
                    .put("from_offset", split.from())
                    .put("to_offset", split.to())
                    .put("bytes", split.bytes())
                    .put("time", split.timeMs());
            split.token().ifPresent(token -> entry.put("page_token", token));
        }
        return json;
    }
}

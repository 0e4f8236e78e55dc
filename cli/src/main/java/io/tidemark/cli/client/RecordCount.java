package io.tidemark.cli.client;

import io.tidemark.wire.HeldBackOffsets;
import io.tidemark.wire.HistogramBucket;
import io.tidemark.wire.HistogramData;
import java.util.HashMap;
import java.util.Map;

/**
 * The exact number of records that a selection has.
 *
 * @param histogram the last response for a histogram with one bucket
 * @param isHeldBack whether an open transaction may hold back further records of the range
 */
public record RecordCount(HistogramData histogram, boolean isHeldBack) {
    /** @param selection the query parameters of a histogram that select records */
    public static RecordCount of(ApiClient api, String topic, Map<String, String> selection) {
        Map<String, String> query = new HashMap<>(selection);
        query.put("buckets", "1");
        HistogramData histogram;
        boolean isHeldBack = false;
        do {
            histogram = api.call(ApiCall.get(ApiCall.topicPath(topic) + "/histogram", query), HistogramData.class);
            query.put("page_token", histogram.nextPageToken().orElse(""));
            isHeldBack |= histogram.heldBack().stream().anyMatch(HeldBackOffsets::mayBeInRange);
        } while (histogram.nextPageToken().isPresent());
        return new RecordCount(histogram, isHeldBack);
    }

    public long records() {
        return histogram.data().stream().mapToLong(HistogramBucket::atMost).sum();
    }
}

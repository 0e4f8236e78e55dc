package io.tidemark.cli.client;

import io.tidemark.wire.HeldBackOffsets;
import io.tidemark.wire.HistogramBucket;
import io.tidemark.wire.HistogramData;
import java.util.HashMap;
import java.util.Map;

/**
 * The exact number of records that match a selection. It is read from a histogram with a single bucket.
 *
 * @param histogram the last page of that histogram
 * @param isHeldBack whether an open transaction may be hiding more records in the range
 */
public record RecordCount(HistogramData histogram, boolean isHeldBack) {
    /** @param selection the histogram's query parameters that select the records */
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

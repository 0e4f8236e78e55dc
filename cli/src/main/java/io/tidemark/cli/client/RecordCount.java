package io.tidemark.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.Map;

/**
 * The exact number of records that a selection has.
 *
 * @param histogram the last response for a histogram with one bucket
 * @param isHeldBack whether an open transaction may hold back further records of the range
 */
public record RecordCount(JsonNode histogram, boolean isHeldBack) {
    /** @param selection the query parameters of a histogram that select records */
    public static RecordCount of(ApiClient api, String topic, Map<String, String> selection) {
        Map<String, String> query = new HashMap<>(selection);
        query.put("buckets", "1");
        JsonNode histogram;
        boolean isHeldBack = false;
        do {
            histogram = api.json(ApiCall.get(ApiCall.topicPath(topic) + "/histogram", query));
            query.put("page_token", histogram.path("next_page_token").asText());
            isHeldBack |= histogram
                    .path("held_back")
                    .valueStream()
                    .anyMatch(held -> held.path("may_be_in_range").asBoolean());
        } while (histogram.has("next_page_token"));
        return new RecordCount(histogram, isHeldBack);
    }

    public long records() {
        return histogram.at("/data/0/at_most").asLong();
    }
}

package io.tidemark.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.client.page.BinaryPage;
import io.tidemark.client.page.Page;
import io.tidemark.client.split.SplitPages;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Fetches pages of the time ranges of a topic.
 *
 * @param isRaw whether only stored bytes are needed. Pages then come in their binary form, which is much faster.
 */
public record TopicPages(ApiClient api, String topic, boolean isRaw) {
    /** With these formats, keys and values arrive byte for byte. */
    public static final Map<String, String> FORMATS = Map.of("key_format", "string", "value_format", "string");

    public static Page parse(byte[] json) {
        return Page.parse(json).orElseThrow(() -> new CommandFailure("The answer is not a list of records."));
    }

    public Page fetch(JsonNode query) {
        return fetch(api, query, Map.of());
    }

    /** Works like {@link #fetch}, but waits out an outage. */
    public Page fetchLater(JsonNode query) {
        return fetch(api.patient(), query, Map.of());
    }

    public SplitPages splits(int maxParallel) {
        return new SplitPages(
                api, (query, headers) -> fetch(api.withoutRetries(), query, headers), /* addsUp= */ false, maxParallel);
    }

    private Page fetch(ApiClient client, JsonNode query, Map<String, String> headers) {
        String path = ApiCall.topicPath(topic) + "/records:read";
        Optional<Page> binary = Optional.empty();
        if (isRaw && !query.has("split_bytes")) {
            Map<String, String> all = new HashMap<>(headers);
            all.put("Accept", "application/octet-stream, application/json;q=0.5");
            binary = BinaryPage.parseRaw(client.read(path, all, query));
        }
        return binary.orElseGet(() -> parse(client.read(path, headers, query)));
    }
}

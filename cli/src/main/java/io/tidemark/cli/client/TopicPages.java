package io.tidemark.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.client.page.BinaryPage;
import io.tidemark.client.page.Page;
import io.tidemark.client.split.SplitPages;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Fetches pages of the time ranges of a topic. Thread-safe. */
public final class TopicPages {
    /** With these formats, keys and values arrive byte for byte. */
    public static final Map<String, String> FORMATS = Map.of("key_format", "string", "value_format", "string");

    private final ApiClient api;
    private final String topic;
    private volatile Form form;

    /** How pages come. The binary form is much faster, but has no decoded records. */
    public enum Form {
        /** Binary, for a caller that needs only the stored bytes. */
        RAW,
        /** Binary, until a record may have a schema. */
        TEXT,
        /** The same, but a record does not keep its whole page in memory. */
        COPIED,
        JSON
    }

    public TopicPages(ApiClient api, String topic, Form form) {
        this.api = api;
        this.topic = topic;
        this.form = form;
    }

    public String topic() {
        return topic;
    }

    public static Page parse(byte[] json) {
        return Page.parse(json).orElseThrow(() -> new CommandFailure("The response is not a list of records."));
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
        if (form != Form.JSON && !query.has("split_bytes")) {
            Map<String, String> all = new HashMap<>(headers);
            all.put("Accept", "application/octet-stream, application/json;q=0.5");
            byte[] response = client.read(path, all, query);
            Optional<Page> binary = form == Form.COPIED
                    ? BinaryPage.parse(response)
                    : BinaryPage.parseShared(response, form != Form.RAW);
            if (binary.isPresent()) {
                return binary.get();
            }
            if (form != Form.RAW) {
                form = Form.JSON;
            }
        }
        return parse(client.read(path, headers, query));
    }
}

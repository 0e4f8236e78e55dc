package io.tidemark.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.page.BinaryPage;
import io.tidemark.client.page.Page;
import io.tidemark.client.split.SplitPages;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Fetches pages of records from a time range of one topic. Thread-safe. */
public final class TopicPages {
    /** The query parameters with which a JSON page returns keys and values byte for byte. */
    public static final Map<String, String> FORMATS = Map.of("key_format", "string", "value_format", "string");

    private final ApiClient api;
    private final String topic;
    private volatile Form form;

    /**
     * The format in which pages are requested. The binary format is much faster than JSON, but it does not decode
     * records that have a schema.
     */
    public enum Form {
        /** Binary, for a caller that needs only the stored bytes. */
        RAW,
        /** Binary, until a page has a record that may have a schema or is too large. From then on, JSON. */
        TEXT,
        /** Like {@link #TEXT}, but each record is copied, so that keeping it does not keep its whole page in memory. */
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

    /** Works like {@link #fetch}, but keeps retrying during a short outage of the API. */
    public Page fetchLater(JsonNode query) {
        return fetch(api.patient(), query, Map.of());
    }

    public SplitPages splits(int maxParallel) {
        return new SplitPages(
                api,
                (query, headers) -> fetch(api.withoutRetries(), query, headers),
                /* isAggregation= */ false,
                maxParallel);
    }

    private Page fetch(ApiClient client, JsonNode query, Map<String, String> headers) {
        String path = ApiCall.topicPath(topic) + "/records:read";
        if (form != Form.JSON && !query.has("split_bytes")) {
            Map<String, String> all = new HashMap<>(headers);
            all.put("Accept", "application/octet-stream, application/json;q=0.5");
            byte[] response = client.read(path, all, withoutFields(query));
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

    /** The CLI extracts fields from stored bytes itself, because sending them too doubles the CPU time of an export. */
    private static JsonNode withoutFields(JsonNode query) {
        return query.<ObjectNode>deepCopy().without("fields");
    }
}

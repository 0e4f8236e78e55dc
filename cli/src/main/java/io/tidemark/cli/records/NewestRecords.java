package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiClient;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Looks at the newest records of a range, or of the topic if the range has none. Reads nothing until it is asked. */
final class NewestRecords {
    private static final int RECORDS = 100;

    private final ApiClient api;
    private final SourceOptions source;
    private final ObjectNode query = JsonNodeFactory.instance.objectNode().put("order", "newest");
    private Optional<RecordSample> sample = Optional.empty();
    private boolean isRangeEmpty;

    /** @param range the parameters of the API for the times and partitions of the search */
    NewestRecords(ApiClient api, SourceOptions source, Map<String, String> range, ConditionOptions conditions) {
        this.api = api;
        this.source = source;
        range.forEach(query::put);
        RecordPage.FORMATS.forEach(query::put);
        Optional.ofNullable(conditions.parameters().get("decimal_mark"))
                .ifPresent(mark -> query.put("decimal_mark", mark));
    }

    RecordSample sample() {
        if (sample.isEmpty()) {
            RecordPage page = read(query.put("limit", RECORDS));
            isRangeEmpty = page.records().isEmpty() && !page.fields().has("next_page_token");
            sample = Optional.of(
                    new RecordSample((isRangeEmpty ? read(query.remove(List.of("from", "to"))) : page).records()));
        }
        return sample.get();
    }

    /** Returns false until the sample is read. */
    boolean isRangeEmpty() {
        return isRangeEmpty;
    }

    /** Asks the API about the times of the sample. It knows what a schema leaves out of the JSON, or shows as a text. */
    boolean sampleHas(String path, ArrayNode allowed) {
        return !findInSample(path, allowed).records().isEmpty();
    }

    RecordPage findInSample(String path, ArrayNode allowed) {
        long oldestMs = sample().records().stream()
                .mapToLong(ReadRecord::timestampMs)
                .min()
                .orElse(-1);
        ObjectNode probe = probe(path, allowed);
        return read(
                oldestMs < 0
                        ? probe
                        : probe.put("from", Instant.ofEpochMilli(oldestMs).toString()));
    }

    /** Looks for one record, as far back as one request gets. */
    RecordPage find(String path, ArrayNode allowed) {
        return read(probe(path, allowed));
    }

    private ObjectNode probe(String path, ArrayNode allowed) {
        ObjectNode probe = query.deepCopy().put("limit", 1);
        probe.putArray("filters").add(Condition.pattern(path, allowed));
        return probe;
    }

    private RecordPage read(JsonNode body) {
        return RecordPage.parse(api.bytes(source.read(body)));
    }
}

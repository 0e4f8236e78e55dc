package io.tidemark.cli.records;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.client.page.Payload;
import io.tidemark.client.page.ReadRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The fields of some records, by paths such as {@code key}, {@code value.user.id} and {@code headers.source}. */
final class RecordSample {
    /** Each field repeats the names of the objects around it, so deep JSON would need quadratic memory. */
    private static final int MAX_PATH_CHARS = 200;

    private static final ObjectMapper JSON = new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private final List<ReadRecord> records;
    private final Map<String, List<JsonNode>> values = new HashMap<>();

    RecordSample(List<ReadRecord> records) {
        this.records = records;
        for (ReadRecord record : records) {
            add("key", record.key());
            add("value", record.value());
            for (JsonNode header : record.headers()) {
                add(
                        "headers." + header.path("name").asText(),
                        parse(header.path("text").asText()));
            }
        }
    }

    private void add(String path, Payload payload) {
        if (!payload.isNull()) {
            add(path, parse(payload.shown()));
        }
    }

    private static JsonNode parse(String text) {
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException e) {
            return TextNode.valueOf(text);
        }
    }

    private void add(String path, JsonNode value) {
        if (path.length() > MAX_PATH_CHARS) {
            return;
        }
        if (value.isArray() && !value.isEmpty()) {
            value.forEach(element -> add(path, element));
            return;
        }
        values.computeIfAbsent(path, any -> new ArrayList<>()).add(value);
        value.forEachEntry((name, inner) -> add(path + "." + name, inner));
    }

    List<ReadRecord> records() {
        return records;
    }

    /** Returns whether the times fall from the first record to the last, never rise, and are all set. */
    boolean isSortedByTime() {
        long[] times = records.stream().mapToLong(ReadRecord::timestampMs).toArray();
        return times.length > 0
                && times[0] > times[times.length - 1]
                && times[times.length - 1] >= 0
                && IntStream.range(1, times.length).allMatch(i -> times[i] <= times[i - 1]);
    }

    /** Returns whether all values are JSON objects without a schema. The API then sees no other fields in them. */
    boolean isPlainJson() {
        return records.stream().noneMatch(ReadRecord::isDecoded)
                && valuesAt("value").stream().allMatch(JsonNode::isObject);
    }

    /** Returns the values of a field that are texts. */
    Stream<String> textsAt(String path) {
        return valuesAt(path).stream().filter(JsonNode::isTextual).map(JsonNode::asText);
    }

    Set<String> paths() {
        return values.keySet();
    }

    /** Returns the values of a field in all records, and of an array each element. */
    List<JsonNode> valuesAt(String path) {
        return values.getOrDefault(path, List.of());
    }
}

package io.tidemark.cli.records;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.api.logformat.LogFormats;
import io.tidemark.api.search.Condition;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.TopicPages;
import io.tidemark.client.page.Page;
import io.tidemark.client.page.Payload;
import io.tidemark.client.page.ReadRecord;
import io.tidemark.common.Bytes;
import io.tidemark.topic.NearestName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The fields of some records, by paths such as {@code key}, {@code value.user.id} and {@code headers.source}. */
final class RecordSample {
    private static final ObjectMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .build();

    private final List<ReadRecord> records;
    private final Map<String, List<JsonNode>> values = new HashMap<>();

    /** @param records from a read with {@code fields=*} */
    RecordSample(List<ReadRecord> records) {
        this.records = records;
        for (ReadRecord record : records) {
            Set<String> objects = new HashSet<>();
            record.fields().forEachEntry((name, json) -> {
                String path = Condition.fullPath(name);
                add(path, parse(json.asText()));
                for (int dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
                    objects.add(path.substring(0, dot));
                }
            });
            objects.remove("headers");
            objects.forEach(path -> add(path, JSON.createObjectNode()));
            addUnlessObject("key", record.key(), objects);
            addUnlessObject("value", record.value(), objects);
        }
    }

    /** Reads one record again, with all its fields. The sample is empty if that fails. */
    static RecordSample of(ReadRecord record, ApiClient api, SourceOptions source, ParseOption parse) {
        Map<String, String> query = new HashMap<>(parse.parameters());
        query.putAll(TopicPages.FORMATS);
        query.putAll(Map.of(
                "offset", "" + record.offset(), "limit", "1", "fields", "*", "isolation_level", source.isolation()));
        try {
            String path = source.path() + "/partitions/" + record.partition() + "/records";
            Page page = TopicPages.parse(api.bytes(ApiCall.get(path, query)));
            return new RecordSample(page.records());
        } catch (CommandFailure hintsNeverFailACommand) {
            return new RecordSample(List.of());
        }
    }

    private void addUnlessObject(String part, Payload payload, Set<String> objects) {
        if (!payload.isNull() && !objects.contains(part)) {
            add(part, TextNode.valueOf(payload.shown()));
        }
    }

    private static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (JsonProcessingException nestedTooDeeply) {
            return JSON.createObjectNode();
        }
    }

    private void add(String path, JsonNode value) {
        if (value.isArray() && !value.isEmpty()) {
            value.forEach(element -> add(path, element));
        } else {
            values.computeIfAbsent(path, _ -> new ArrayList<>()).add(value);
        }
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

    /** Returns whether all values have fields and no schema. The API then sees no other fields in them. */
    boolean isPlainJson() {
        return records.stream().noneMatch(ReadRecord::isDecoded)
                && valuesAt("value").stream().allMatch(JsonNode::isObject);
    }

    /** Returns whether any value is a line of text with fields. */
    boolean hasLogLines() {
        return records.stream().anyMatch(record -> !isJson(record) && hasFieldsInValue(record));
    }

    private static boolean hasFieldsInValue(ReadRecord record) {
        return record.fields()
                .propertyStream()
                .anyMatch(field -> Condition.fullPath(field.getKey()).startsWith("value."));
    }

    private static boolean isJson(ReadRecord record) {
        return LogFormats.looksLikeJsonObject(Bytes.utf8(record.value().shown()));
    }

    /** Returns the sentences that may explain why no record has this field, each after a space. */
    String adviceOnMissing(String name, ParseOption parse) {
        boolean isParseIgnored = !parse.formats.isEmpty()
                && Condition.fullPath(name).startsWith("value.")
                && records.stream().anyMatch(RecordSample::isJson);
        return nearestName(name)
                + (isParseIgnored ? " --parse does not apply to values that are JSON, or to the strings in them." : "");
    }

    private String nearestName(String name) {
        if (LogFormats.isFieldOfLambda(name)) {
            return "";
        }
        // The object that lacks the field is not what the user has meant.
        List<String> names = paths().stream()
                .filter(path -> !Condition.fullPath(name).startsWith(path + ".")
                        || valuesAt(path).stream().noneMatch(JsonNode::isObject))
                .map(Condition::nameOf)
                .toList();
        return NearestName.hint(name, names);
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

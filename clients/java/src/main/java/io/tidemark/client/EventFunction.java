package io.tidemark.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.page.ReadRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Turns a handler of single records into the function of a subscription or a queue. */
record EventFunction(RecordHandler handler, Form form, boolean rejects)
        implements Function<Map<String, Object>, Map<String, Object>> {
    private static final String FAILURES = "batchItemFailures";

    @Override
    public Map<String, Object> apply(Map<String, Object> event) {
        JsonNode sources = Json.MAPPER.valueToTree(event).path("records");
        if (!sources.isObject()) {
            throw new TidemarkException(
                    "The event has no records, so it does not come from a subscription or a queue.");
        }
        List<Object> failures = new ArrayList<>();
        for (Map.Entry<String, JsonNode> source : sources.properties()) {
            for (JsonNode fields : source.getValue()) {
                TopicRecord record = new TopicRecord(
                        fields.path("topic").asText(), ReadRecord.of(asInTheApi(fields)), form, Optional.empty());
                try {
                    handler.handle(record);
                } catch (Exception failure) {
                    failures.add(entryFor(source.getKey(), record, failure));
                    if (record.deliveryCount().isEmpty()) {
                        return Map.of(FAILURES, failures);
                    }
                }
            }
        }
        return failures.isEmpty() ? Map.of(FAILURES, failures) : Map.of(FAILURES, failures, "othersHandled", true);
    }

    private Map<String, Object> entryFor(String source, TopicRecord record, Exception failure) {
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("itemIdentifier", Map.<String, Object>of("partition", source, "offset", record.offset()));
        entry.put("reason", Handlers.report(record, failure));
        if (rejects && failure instanceof RejectException) {
            entry.put("reject", true);
        }
        return entry;
    }

    static Map<String, Object> eventOf(List<TopicRecord> records) {
        Map<String, List<Map<String, Object>>> sources = new LinkedHashMap<>();
        for (TopicRecord record : records) {
            sources.computeIfAbsent(record.topic() + "-" + record.partition(), _ -> new ArrayList<>())
                    .add(asInAnEvent(record));
        }
        return Map.of("eventSource", "SelfManagedKafka", "bootstrapServers", "local", "records", sources);
    }

    private static Map<String, Object> asInAnEvent(TopicRecord record) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("topic", record.topic());
        fields.put("partition", record.partition());
        fields.put("offset", record.offset());
        fields.put("timestamp", record.time().toEpochMilli());
        fields.put("timestampType", "CREATE_TIME");
        record.deliveryCount().ifPresent(count -> fields.put("deliveryCount", count));
        record.keyBytes().ifPresent(key -> fields.put("key", Base64.getEncoder().encodeToString(key)));
        record.bytes()
                .ifPresent(value -> fields.put("value", Base64.getEncoder().encodeToString(value)));
        fields.put(
                "headers",
                record.storedHeaders()
                        .map(header -> Map.of(
                                header.getKey(), numbers(header.getValue().orElse(new byte[0]))))
                        .toList());
        return fields;
    }

    private static List<Integer> numbers(byte[] bytes) {
        return IntStream.range(0, bytes.length).mapToObj(i -> (int) bytes[i]).toList();
    }

    private static JsonNode asInTheApi(JsonNode fields) {
        ObjectNode record = Json.object();
        record.set("partition_id", fields.get("partition"));
        record.set("offset", fields.get("offset"));
        record.set("timestamp", fields.get("timestamp"));
        record.set("delivery_count", fields.get("deliveryCount"));
        ArrayNode headers = record.putArray("headers");
        fields.path("headers")
                .forEach(header -> header.forEachEntry((name, signed) -> headers.addObject()
                        .put("name", name)
                        .put(
                                "value",
                                Base64.getEncoder().encodeToString(Json.MAPPER.convertValue(signed, byte[].class)))));
        for (String part : List.of("key", "value")) {
            record.putObject(part).put("type", "BINARY").set("data", fields.get(part));
            if (fields.has(part + "SchemaMetadata")) {
                record.putObject("decoded_" + part)
                        .set("data", parseBase64(fields.path(part).asText()));
            }
        }
        return record;
    }

    private static JsonNode parseBase64(String text) {
        try {
            return Json.MAPPER.readTree(Base64.getDecoder().decode(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

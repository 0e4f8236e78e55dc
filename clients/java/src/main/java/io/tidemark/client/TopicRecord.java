package io.tidemark.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.client.page.Payload;
import io.tidemark.client.page.ReadRecord;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A stored record. */
public final class TopicRecord {
    private final String topic;
    private final ReadRecord fields;
    private final Form form;
    private final Optional<Supplier<Cursor>> cursor;
    // The program may change these nodes, and must get them again.
    private volatile @Nullable JsonNode value;
    private volatile @Nullable JsonNode key;

    TopicRecord(String topic, ReadRecord fields, Form form, Optional<Supplier<Cursor>> cursor) {
        this.topic = topic;
        this.fields = fields;
        this.form = form;
        this.cursor = cursor;
    }

    /**
     * Returns the record that a read would return after a write of this value or {@link NewRecord}. Use it to test a
     * handler.
     */
    public static TopicRecord of(@Nullable Object value) {
        return of(value, 0, 0);
    }

    /** @param deliveryCount 0 outside of queues */
    public static TopicRecord of(@Nullable Object value, long offset, int deliveryCount) {
        return new TopicRecord(
                "test", ReadRecord.of(NewRecord.of(value).asRead(offset, deliveryCount)), Form.AUTO, Optional.empty());
    }

    /** Returns a subscription's event, to test a function with. The offset of a plain value is its index. */
    public static Map<String, Object> event(@Nullable Object... records) {
        return EventFunction.eventOf(IntStream.range(0, records.length)
                .mapToObj(i -> records[i] instanceof TopicRecord record ? record : of(records[i], i, 0))
                .toList());
    }

    public String topic() {
        return topic;
    }

    public int partition() {
        return fields.partition();
    }

    public long offset() {
        return fields.offset();
    }

    public Instant time() {
        return Instant.ofEpochMilli(fields.timestampMs());
    }

    /**
     * Returns the value, or a null node for a tombstone. A value with a schema is decoded, and a string that a client
     * wrote stays a string. Any other value is parsed JSON if possible, or else a string, or else bytes.
     */
    public JsonNode value() {
        JsonNode known = value;
        if (known == null) {
            known = parsed();
            value = known;
        }
        return known;
    }

    boolean isChanged() {
        JsonNode known = value;
        return known != null && known.isContainerNode() && !known.equals(parsed());
    }

    private JsonNode parsed() {
        if (form == Form.BYTES) {
            return bytes().<JsonNode>map(BinaryNode::valueOf).orElse(NullNode.instance);
        }
        if (form == Form.TEXT) {
            return text().<JsonNode>map(TextNode::valueOf).orElse(NullNode.instance);
        }
        return decoded(fields.value()).orElseGet(this::withoutSchema);
    }

    private JsonNode withoutSchema() {
        JsonNode plain = textOrBytes(fields.value());
        if (form == Form.AUTO && isText()) {
            return plain;
        }
        Optional<JsonNode> json = Optional.ofNullable(plain.textValue()).flatMap(TopicRecord::parse);
        if (form == Form.JSON && json.isEmpty() && !plain.isNull()) {
            throw isNot("JSON");
        }
        return json.orElse(plain);
    }

    /** Converts the value with Jackson, and ignores fields that the type lacks. A tombstone gives null. */
    public <T> T value(Class<T> type) {
        // Jackson would take text for base64, and give base64 as the text of bytes.
        if (type == byte[].class && value().equals(textOrBytes(fields.value())) && !value().isNull()) {
            return type.cast(bytes().orElseThrow());
        }
        if (type == String.class && value().isBinary()) {
            return type.cast(text().orElseThrow());
        }
        try {
            // A program can write the JSON of an object as a text, and ask for the object.
            Optional<JsonNode> written = isText() && !type.isAssignableFrom(String.class)
                    ? parse(value().asText()).filter(JsonNode::isContainerNode)
                    : Optional.empty();
            return Json.convert(written.orElse(value()), type);
        } catch (JsonProcessingException e) {
            throw isNot("a " + type.getSimpleName() + " (" + e.getOriginalMessage() + ")");
        }
    }

    /** Returns the stored value as text. Throws if it is not UTF-8. */
    public Optional<String> text() {
        JsonNode plain = textOrBytes(fields.value());
        if (plain.isBinary()) {
            throw isNot("text");
        }
        return Optional.ofNullable(plain.textValue());
    }

    /** Returns the stored value. */
    public Optional<byte[]> bytes() {
        return fields.value().stored();
    }

    /**
     * Returns the key, or a null node. A key with a schema is decoded. Any other key is a string if possible, or else
     * bytes.
     */
    public JsonNode key() {
        JsonNode known = key;
        if (known == null) {
            known = decoded(fields.key()).orElseGet(() -> textOrBytes(fields.key()));
            key = known;
        }
        return known;
    }

    /** Returns the stored key. */
    public Optional<byte[]> keyBytes() {
        return fields.key().stored();
    }

    /** Returns the headers in their order. A name can repeat. */
    public List<Map.Entry<String, Optional<byte[]>>> headers() {
        return storedHeaders()
                .filter(header -> !header.getKey().equals(Values.TEXT_HEADER))
                .toList();
    }

    /** Returns whether a client has written the value as a text, although it is valid JSON. */
    boolean isText() {
        JsonNode headers = fields.headers();
        return !headers.isEmpty() && headers.findValuesAsText("name").contains(Values.TEXT_HEADER);
    }

    Stream<Map.Entry<String, Optional<byte[]>>> storedHeaders() {
        return fields.headers()
                .valueStream()
                .map(header -> Map.entry(
                        header.path("name").asText(),
                        Optional.ofNullable(header.path("value").textValue()).map(Base64.getDecoder()::decode)));
    }

    /** Returns what {@link Query#fields} has named, without missing fields. Those of a log line are strings. */
    public Map<String, JsonNode> fields() {
        if (fields.fields().isMissingNode()) {
            throw new TidemarkException(position() + " was read without fields. Request them with Query.fields."
                    + " A record also has no fields if they would make it too large for a response.");
        }
        Map<String, JsonNode> found = new LinkedHashMap<>();
        // Python's NaN is no JSON, and stays a string.
        fields.fields()
                .forEachEntry(
                        (name, json) -> found.put(name, parse(json.asText()).orElse(json)));
        return found;
    }

    /** Returns how often a queue has delivered the record, this time included. */
    public OptionalInt deliveryCount() {
        JsonNode count = fields.others().path("delivery_count");
        return count.isNumber() ? OptionalInt.of(count.asInt()) : OptionalInt.empty();
    }

    /** Returns the marker of the replay that delivered the record. A later replay has a higher marker. */
    public OptionalLong replay() {
        return storedHeaders()
                .filter(header -> header.getKey().equals("tidemark-replay"))
                .flatMap(header -> header.getValue().stream())
                .map(mark -> new String(mark, StandardCharsets.UTF_8))
                .filter(mark -> mark.matches("\\d{1,15}"))
                .mapToLong(Long::parseLong)
                .max();
    }

    /** Returns a string with which {@code read} or {@code follow} resumes after this record. */
    public String cursor() {
        return Cursor.textOf(cursor);
    }

    @Override
    public String toString() {
        return position() + ": key=" + key() + ", value=" + textOrBytes(fields.value());
    }

    String position() {
        return topic + "-" + partition() + " at offset " + offset();
    }

    private static Optional<JsonNode> decoded(Payload payload) {
        return payload.decoded().flatMap(Payload.Decoded::data).map(Json::parse);
    }

    private static JsonNode textOrBytes(Payload payload) {
        return payload.isNull()
                ? NullNode.instance
                : payload.text().<JsonNode>map(TextNode::valueOf).orElseGet(() -> BinaryNode.valueOf(payload.bytes()));
    }

    private static Optional<JsonNode> parse(String text) {
        try {
            return Optional.of(Json.MAPPER.readTree(text)).filter(json -> !json.isMissingNode());
        } catch (JsonProcessingException | NumberFormatException _) {
            return Optional.empty();
        }
    }

    private TidemarkException isNot(String what) {
        return new TidemarkException(
                "The value of " + position() + " is not " + what + ". bytes() returns the stored value.");
    }
}

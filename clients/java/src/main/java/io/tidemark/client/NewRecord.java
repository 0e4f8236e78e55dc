package io.tidemark.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A record to write. Immutable. Without a partition, its key chooses one, as with Kafka's Java client. */
public final class NewRecord {
    /** At most what a record needs in a batch beside its content. The sizes cut a call into requests, so they never change. */
    private static final int FRAME_BYTES = 24;

    private static final ObjectNode NO_OTHERS = Json.object();

    private final @Nullable Object value;
    private final @Nullable Object key;
    /** Headers, time and partition, as the API takes them. */
    private final ObjectNode others;

    /** How a topic stores keys and values. The record for a test has no topic. */
    record Encoding(Optional<String> topic, Form form, Optional<String> subject, Optional<String> keySubject) {
        static Encoding plain(Optional<String> topic) {
            return new Encoding(topic, Form.AUTO, Optional.empty(), Optional.empty());
        }
    }

    /** @param size about what the record needs in a batch */
    record Encoded(String line, int size) {}

    /** A key or value that was read. A copy has its bytes, unless the program has changed it or a schema encodes it. */
    private record Read(Optional<byte[]> stored, Supplier<JsonNode> shown, BooleanSupplier isChanged) {}

    private NewRecord(@Nullable Object value, @Nullable Object key, ObjectNode others) {
        this.value = value;
        this.key = key;
        this.others = others;
    }

    /**
     * Bytes and text stay as they are, null is a tombstone, and Jackson writes all else as JSON. A UUID becomes its text,
     * and an {@link Optional} what it holds. A {@link TopicRecord} gives a copy with its key, headers and time.
     */
    public static NewRecord of(@Nullable Object value) {
        if (value instanceof TopicRecord read) {
            return copyOf(read);
        }
        if (value instanceof Optional<?> optional) {
            return of(optional.orElse(null));
        }
        return value instanceof NewRecord record ? record : new NewRecord(value, null, NO_OTHERS);
    }

    private static NewRecord copyOf(TopicRecord read) {
        NewRecord copy = new NewRecord(
                new Read(read.bytes(), read::value, read::isChanged),
                new Read(read.keyBytes(), read::key, () -> false),
                NO_OTHERS);
        for (Map.Entry<String, Optional<byte[]>> header : read.headers()) {
            copy = copy.header(header.getKey(), header.getValue());
        }
        return read.time().isBefore(Instant.EPOCH) ? copy : copy.time(read.time());
    }

    public NewRecord key(@Nullable Object newKey) {
        return new NewRecord(value, newKey, others);
    }

    /** Adds a header. A name can repeat. */
    public NewRecord header(String name, @Nullable Object data) {
        ObjectNode changed = others.deepCopy();
        changed.withArrayProperty("headers")
                .addObject()
                .put("name", name)
                .put("value", Values.stored(data, Form.AUTO).orElse(null));
        return new NewRecord(value, key, changed);
    }

    public NewRecord time(Instant time) {
        return new NewRecord(value, key, others.deepCopy().set("timestamp", Times.forApi(time)));
    }

    public NewRecord partition(int partition) {
        return new NewRecord(value, key, others.deepCopy().put("partition_id", partition));
    }

    /** @throws IllegalArgumentException if the record cannot be written */
    Encoded encode(Encoding encoding) {
        StringBuilder line = new StringBuilder("{\"value\":");
        int size = FRAME_BYTES + append(line, value, encoding.form(), encoding.subject());
        if (encoding.form() == Form.AUTO
                && encoding.subject().isEmpty()
                && Values.unwrapped(value) instanceof CharSequence text) {
            encoding.topic().ifPresent(topic -> Warnings.ifJson(text.toString(), topic));
        }
        if (key != null) {
            size += append(line.append(",\"key\":"), key, Form.AUTO, encoding.keySubject());
        }
        if (others.isEmpty()) {
            return new Encoded(line.append('}').toString(), size);
        }
        String json = others.toString();
        size += others.has("headers") ? Values.utf8(json).length : 0;
        return new Encoded(line.append(',').append(json, 1, json.length()).toString(), size);
    }

    /** Returns the record as it was when it was encoded. The program may have used its objects for the next one. */
    static NewRecord decode(Encoded encoded) {
        ObjectNode line = (ObjectNode) Json.parse(encoded.line());
        return new NewRecord(
                decode(line.path("value"), bytes -> TopicRecord.of(bytes).value()),
                decode(
                        line.path("key"),
                        bytes -> TopicRecord.of(of(null).key(bytes)).key()),
                line.without(List.of("value", "key")));
    }

    private static @Nullable Object decode(JsonNode part, Function<byte[], JsonNode> shown) {
        if (!part.has("type")) {
            return part.get("data");
        }
        byte[] bytes = Base64.getDecoder().decode(part.path("data").asText());
        return new Read(Optional.of(bytes), () -> shown.apply(bytes), () -> false);
    }

    /** Returns the fields that a read would give for this record. */
    JsonNode asRead(long offset, int deliveryCount) {
        ObjectNode fields = Json.object().put("partition_id", 0).put("offset", offset);
        fields.setAll(
                (ObjectNode) Json.parse(encode(Encoding.plain(Optional.empty())).line()));
        JsonNode time = fields.path("timestamp");
        fields.put(
                "timestamp",
                time.isTextual()
                        ? Instant.parse(time.asText()).toEpochMilli()
                        : time.asLong(System.currentTimeMillis()));
        return deliveryCount > 0 ? fields.put("delivery_count", deliveryCount) : fields;
    }

    /** Returns the size of the data. */
    private static int append(StringBuilder line, @Nullable Object given, Form form, Optional<String> subject) {
        if (given instanceof Read read) {
            return subject.isPresent() || read.isChanged().getAsBoolean()
                    ? append(line, read.shown().get(), form, subject)
                    : append(line, read.stored(), Form.BYTES, subject);
        }
        Object data = Values.unwrapped(given);
        if (data != null && subject.isPresent()) {
            String json = Json.text(Json.object().put("subject", subject.get()).putPOJO("data", data));
            line.append(json);
            return Values.utf8(json).length;
        }
        Optional<byte[]> stored = Values.stored(data, form);
        stored.ifPresentOrElse(
                bytes -> line.append("{\"type\":\"BINARY\",\"data\":\"")
                        .append(Base64.getEncoder().encodeToString(bytes))
                        .append("\"}"),
                () -> line.append("null"));
        return stored.map(bytes -> bytes.length).orElse(0);
    }
}

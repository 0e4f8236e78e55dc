package io.tidemark.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.transport.BinaryRecord;
import io.tidemark.client.transport.LineWriter.Content;
import io.tidemark.client.transport.LineWriter.Line;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A record to write. Immutable. Without a partition, the key determines it, as in Kafka's Java client. */
public final class NewRecord {
    /** At most what a record needs in a batch beside its content. The sizes cut a call into requests, so they never change. */
    private static final int FRAME_BYTES = 24;

    private static final ObjectNode NO_OTHERS = Json.object();

    private final @Nullable Object value;
    private final @Nullable Object key;
    /** Headers, time and partition, as the API takes them. */
    private final ObjectNode others;

    /** How a topic stores keys and values. */
    record Encoding(Form form, Optional<String> subject, Optional<String> keySubject) {
        static final Encoding PLAIN = new Encoding(Form.AUTO, Optional.empty(), Optional.empty());
    }

    /** @param size about what the record needs in a batch */
    record Encoded(Content content, int size) {
        Line numbered(long number) {
            return new Line(number, content, size);
        }
    }

    /** A key or value that was read. A copy has its bytes, unless the program has changed it or a schema encodes it. */
    private record Read(Optional<byte[]> stored, Supplier<JsonNode> shown, BooleanSupplier isChanged, boolean isText) {}

    /** A key or value in a request: its bytes, or the JSON from which the API encodes it with a schema, or neither. */
    private record Part(Optional<byte[]> stored, Optional<String> withSchema, boolean needsTextHeader) {
        static final Part NONE = new Part(Optional.empty(), Optional.empty(), /* needsTextHeader= */ false);

        int size() {
            if (withSchema.isPresent()) {
                return Values.utf8(withSchema.get()).length;
            }
            return stored.isPresent() ? stored.get().length : 0;
        }

        String json() {
            if (stored.isPresent()) {
                return "{\"type\":\"BINARY\",\"data\":\"" + Base64.getEncoder().encodeToString(stored.get()) + "\"}";
            }
            return withSchema.orElse("null");
        }
    }

    private NewRecord(@Nullable Object value, @Nullable Object key, ObjectNode others) {
        this.value = value;
        this.key = key;
        this.others = others;
    }

    /**
     * Bytes and strings are stored as they are, null is a tombstone, and Jackson writes everything else as JSON. A UUID
     * becomes a string, and an {@link Optional} is unwrapped. A {@link TopicRecord} is copied with its key, headers and
     * time.
     */
    public static NewRecord of(@Nullable Object value) {
        return switch (value) {
            case TopicRecord read -> copyOf(read);
            case Optional<?> optional -> of(optional.orElse(null));
            case NewRecord record -> record;
            case null, default -> new NewRecord(value, null, NO_OTHERS);
        };
    }

    private static NewRecord copyOf(TopicRecord read) {
        NewRecord copy = new NewRecord(
                new Read(read.bytes(), read::value, read::isChanged, read.isText()),
                new Read(read.keyBytes(), read::key, () -> false, /* isText= */ false),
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
        Part ofValue = part(value, encoding.form(), encoding.subject());
        Part ofKey = part(key, Form.AUTO, encoding.keySubject());
        int size = FRAME_BYTES + ofValue.size() + ofKey.size();
        // The frame has room for the header of a text.
        if (others.has("headers")) {
            size += Json.size(others);
        }
        ObjectNode all = ofValue.needsTextHeader() ? header(Values.TEXT_HEADER, "").others : others;
        return new Encoded(content(ofKey, ofValue, all), size);
    }

    private static Content content(Part key, Part value, ObjectNode others) {
        if (key.withSchema().isEmpty() && value.withSchema().isEmpty() && BinaryRecord.canExpress(others)) {
            return BinaryRecord.of(key.stored().orElse(null), value.stored().orElse(null), others);
        }
        String keyField = key.equals(Part.NONE) ? "" : ",\"key\":" + key.json();
        String rest = others.isEmpty() ? "}" : "," + others.toString().substring(1);
        String line = "{\"value\":" + value.json() + keyField + rest;
        return () -> line;
    }

    /** Returns the record as it was when it was encoded. The program may have used its objects for the next one. */
    static NewRecord decode(String encoded) {
        ObjectNode line = (ObjectNode) Json.parse(encoded);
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
        return new Read(Optional.of(bytes), () -> shown.apply(bytes), () -> false, /* isText= */ false);
    }

    /** Returns the fields that a read would give for this record. */
    JsonNode asRead(long offset, int deliveryCount) {
        ObjectNode fields = Json.object().put("partition_id", 0).put("offset", offset);
        fields.setAll((ObjectNode) Json.parse(encode(Encoding.PLAIN).content().json()));
        JsonNode time = fields.path("timestamp");
        fields.put(
                "timestamp",
                time.isTextual()
                        ? Instant.parse(time.asText()).toEpochMilli()
                        : time.asLong(System.currentTimeMillis()));
        if (deliveryCount > 0) {
            fields.put("delivery_count", deliveryCount);
        }
        return fields;
    }

    private static Part part(@Nullable Object given, Form form, Optional<String> subject) {
        if (given instanceof Read read) {
            return subject.isPresent() || read.isChanged().getAsBoolean()
                    ? part(read.shown().get(), form, subject)
                    : binary(read.stored(), _ -> read.isText());
        }
        Object data = Values.unwrapped(given);
        if (data != null && subject.isPresent()) {
            String json = Json.text(Json.object().put("subject", subject.get()).putPOJO("data", data));
            return new Part(Optional.empty(), Optional.of(json), /* needsTextHeader= */ false);
        }
        return binary(Values.stored(data, form), bytes -> Values.needsTextHeader(data, bytes, form));
    }

    private static Part binary(Optional<byte[]> stored, Predicate<byte[]> needsTextHeader) {
        return new Part(stored, Optional.empty(), stored.isPresent() && needsTextHeader.test(stored.get()));
    }
}

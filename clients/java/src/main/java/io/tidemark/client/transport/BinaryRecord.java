package io.tidemark.client.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record in the binary body of a write. The operation {@code produceRecords} in docs/openapi.yaml describes the
 * format. Immutable.
 */
public final class BinaryRecord implements LineWriter.Content {
    /** Stands for a missing partition, timestamp, key or value. */
    private static final int NONE = -1;

    /** The partition, the timestamp, the lengths of the key and the value, and the number of headers. */
    private static final int FRAME_BYTES = 4 + 8 + 4 + 4 + 4;

    private final byte[] bytes;

    private BinaryRecord(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Returns false for a record that needs JSON, because it has a negative partition or a time before July 1979. */
    public static boolean canExpress(JsonNode others) {
        return others.path("partition_id").asInt() >= 0
                && !others.path("timestamp").isTextual();
    }

    /** @param others the headers, the timestamp and the partition, as in a JSON body */
    public static BinaryRecord of(byte @Nullable [] key, byte @Nullable [] value, JsonNode others) {
        List<byte @Nullable []> headerParts = new ArrayList<>();
        for (JsonNode header : others.path("headers")) {
            headerParts.add(
                    header.path("name").isNull()
                            ? null
                            : header.path("name").asText().getBytes(UTF_8));
            headerParts.add(binaryValue(header.path("value")));
        }
        int size = FRAME_BYTES + lengthOf(key) + lengthOf(value);
        for (byte[] part : headerParts) {
            size += Integer.BYTES + lengthOf(part);
        }
        ByteBuffer buffer = ByteBuffer.allocate(size)
                .putInt(others.path("partition_id").asInt(NONE))
                .putLong(others.path("timestamp").asLong(NONE));
        put(buffer, key);
        put(buffer, value);
        buffer.putInt(headerParts.size() / 2);
        headerParts.forEach(part -> put(buffer, part));
        return new BinaryRecord(buffer.array());
    }

    /** Returns the body of a request. */
    public static byte[] body(List<BinaryRecord> records) {
        int size = Integer.BYTES;
        for (BinaryRecord record : records) {
            size += record.bytes.length;
        }
        ByteBuffer body = ByteBuffer.allocate(size).putInt(records.size());
        for (BinaryRecord record : records) {
            body.put(record.bytes);
        }
        return body.array();
    }

    @Override
    public String json() {
        return readAsJson(ByteBuffer.wrap(bytes)).toString();
    }

    /** Reads the record at the buffer's position, and returns it as in a JSON body. */
    public static ObjectNode readAsJson(ByteBuffer buffer) {
        int partition = buffer.getInt();
        long timestamp = buffer.getLong();
        byte[] key = get(buffer);
        byte[] value = get(buffer);
        ObjectNode record = JsonNodeFactory.instance.objectNode().putNull("value");
        if (value != null) {
            record.putObject("value").put("type", "BINARY").put("data", value);
        }
        if (key != null) {
            record.putObject("key").put("type", "BINARY").put("data", key);
        }
        for (int left = buffer.getInt(); left > 0; left--) {
            byte[] name = get(buffer);
            record.withArrayProperty("headers")
                    .addObject()
                    .put("name", name == null ? null : new String(name, UTF_8))
                    .put("value", get(buffer));
        }
        if (timestamp != NONE) {
            record.put("timestamp", timestamp);
        }
        if (partition != NONE) {
            record.put("partition_id", partition);
        }
        return record;
    }

    private static void put(ByteBuffer buffer, byte @Nullable [] part) {
        if (part == null) {
            buffer.putInt(NONE);
        } else {
            buffer.putInt(part.length).put(part);
        }
    }

    private static byte @Nullable [] get(ByteBuffer buffer) {
        int length = buffer.getInt();
        if (length == NONE) {
            return null;
        }
        byte[] part = new byte[length];
        buffer.get(part);
        return part;
    }

    private static int lengthOf(byte @Nullable [] part) {
        return part == null ? 0 : part.length;
    }

    private static byte @Nullable [] binaryValue(JsonNode node) {
        try {
            return node.binaryValue();
        } catch (IOException notBase64) {
            throw new UncheckedIOException(notBase64);
        }
    }
}

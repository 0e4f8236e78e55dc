package io.tidemark.client;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.split.PlacedRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A record in an answer of the API. A tree for each record would take most of the time of a read.
 *
 * @param others the fields that most records lack, such as headers and decoded values
 */
record Fields(int partition, long offset, long timestampMs, Payload key, Payload value, JsonNode others)
        implements PlacedRecord {
    static final ObjectNode NO_OTHERS = Json.object();

    /** A key or a value. */
    record Payload(@Nullable String data, boolean isBase64) {
        static final Payload NONE = new Payload(null, false);

        Optional<byte[]> bytes() {
            return data == null
                    ? Optional.empty()
                    : Optional.of(isBase64 ? Base64.getDecoder().decode(data) : data.getBytes(StandardCharsets.UTF_8));
        }

        private static Payload read(JsonParser json) throws IOException {
            if (!json.isExpectedStartObjectToken()) {
                return NONE;
            }
            String data = null;
            boolean isBase64 = false;
            for (String name; (name = json.nextFieldName()) != null; ) {
                json.nextToken();
                switch (name) {
                    case "type" -> isBase64 = json.getText().equals("BINARY");
                    case "data" -> data = json.getValueAsString();
                    default -> json.skipChildren();
                }
            }
            return data == null ? NONE : new Payload(data, isBase64);
        }
    }

    static Fields of(JsonNode record) {
        try (JsonParser json = Json.MAPPER.treeAsTokens(record)) {
            json.nextToken();
            return read(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reads the object at whose start the parser stands. */
    static Fields read(JsonParser json) throws IOException {
        int partition = 0;
        long offset = 0;
        long timestampMs = 0;
        Payload key = Payload.NONE;
        Payload value = Payload.NONE;
        ObjectNode others = null;
        for (String name; (name = json.nextFieldName()) != null; ) {
            json.nextToken();
            switch (name) {
                case "partition_id" -> partition = json.getValueAsInt();
                case "offset" -> offset = json.getValueAsLong();
                case "timestamp" -> timestampMs = json.getValueAsLong();
                case "timestamp_type" -> {}
                case "key" -> key = Payload.read(json);
                case "value" -> value = Payload.read(json);
                case "headers" -> {
                    while (json.nextToken() == JsonToken.START_OBJECT) {
                        others = others == null ? Json.object() : others;
                        others.withArrayProperty(name).add(Json.part(json));
                    }
                }
                default -> others = (others == null ? Json.object() : others).set(name, Json.part(json));
            }
        }
        return new Fields(partition, offset, timestampMs, key, value, others == null ? NO_OTHERS : others);
    }

    boolean isDecoded() {
        return others.has("decoded_value") || others.has("decoded_key");
    }

    boolean isTooLarge() {
        return others.has("too_large");
    }
}

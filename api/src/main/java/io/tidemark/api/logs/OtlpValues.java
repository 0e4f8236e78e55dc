package io.tidemark.api.logs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Turns the body and the attributes of one log record, resource or scope into plain JSON. Used by one thread. */
final class OtlpValues {
    /** Searches must still be able to read the record. */
    static final int MAX_DEPTH = 50;

    /** A value of two bytes can need 100 bytes of memory. */
    static final int MAX_VALUES = 200_000;

    private final OtlpReader reader;
    private int count;
    private boolean isAboveLimits;

    OtlpValues(OtlpReader reader) {
        this.reader = reader;
    }

    /** Returns whether some values were skipped, so that the record cannot be stored. */
    boolean isAboveLimits() {
        return isAboveLimits;
    }

    /** Reads an {@code AnyValue}. */
    JsonNode readValue() throws IOException {
        return readValue(0);
    }

    /** Reads a {@code KeyValue} into an object. Of two attributes with the same key, the last one stays. */
    void readAttribute(ObjectNode attributes) throws IOException {
        readAttribute(attributes, 0);
    }

    private void readAttribute(ObjectNode attributes, int depth) throws IOException {
        if (!admit(depth)) {
            reader.skipMessage();
            return;
        }
        Map<OtlpField, JsonNode> pair = new EnumMap<>(OtlpField.class);
        reader.readMessage(
                OtlpField.OF_KEY_VALUE,
                field -> pair.put(field, field == OtlpField.KEY ? reader.readScalar(field) : readValue(depth)));
        attributes.set(
                pair.getOrDefault(OtlpField.KEY, NullNode.instance).asText(""),
                pair.getOrDefault(OtlpField.VALUE, NullNode.instance));
    }

    private JsonNode readValue(int depth) throws IOException {
        if (!admit(depth)) {
            reader.skipMessage();
            return NullNode.instance;
        }
        List<JsonNode> values = new ArrayList<>(1);
        reader.readMessage(OtlpField.OF_ANY_VALUE, field -> {
            // If a value has several fields, the last one counts, as in protobuf.
            values.clear();
            values.add(readField(field, depth));
        });
        return values.isEmpty() ? NullNode.instance : values.getFirst();
    }

    private JsonNode readField(OtlpField field, int depth) throws IOException {
        return switch (field) {
            case ARRAY_VALUE -> readArray(depth + 1);
            case KVLIST_VALUE -> readObject(depth + 1);
            default -> reader.readScalar(field);
        };
    }

    private ArrayNode readArray(int depth) throws IOException {
        ArrayNode array = JsonNodeFactory.instance.arrayNode();
        reader.readMessage(OtlpField.OF_LIST, _ -> array.add(readValue(depth)));
        return array;
    }

    private ObjectNode readObject(int depth) throws IOException {
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        reader.readMessage(OtlpField.OF_LIST, _ -> readAttribute(object, depth));
        return object;
    }

    private boolean admit(int depth) {
        count++;
        isAboveLimits |= depth > MAX_DEPTH || count > MAX_VALUES;
        return !isAboveLimits;
    }
}

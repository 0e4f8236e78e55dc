package io.tidemark.client;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.io.StringWriter;
import java.util.Arrays;
import java.util.Map;

/** The JSON of the client. Numbers keep all their digits. */
final class Json {
    static final ObjectMapper MAPPER = new ObjectMapper()
            .findAndRegisterModules()
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS, SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS, DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .disable(
                    DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                    DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false);

    private static final int QUOTES = 2;

    private Json() {}

    static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    /** Text comes as it is, and all else as base64. So the stored bytes are known, and records with a schema are decoded. */
    static ObjectNode withFormats(ObjectNode request) {
        return request.put("key_format", "string").put("value_format", "string");
    }

    static JsonNode parse(String json) {
        try {
            return MAPPER.readTree(json);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(e.getOriginalMessage(), e);
        }
    }

    static String text(Object data) {
        StringWriter text = new StringWriter();
        try (JsonGenerator generator =
                new FiniteNumbers(new FixedOrder(MAPPER.createGenerator(text), text.getBuffer()))) {
            MAPPER.writeValue(generator, data);
        } catch (IOException e) {
            String reason = e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage();
            throw new IllegalArgumentException("It cannot be written as JSON: " + reason, e);
        }
        return text.toString();
    }

    /**
     * Returns the size of a node's JSON in UTF-8. For the headers of a record, this is much faster than writing it.
     *
     * @throws IllegalArgumentException if a string has an unpaired surrogate
     */
    static int size(JsonNode node) {
        if (node.isContainerNode()) {
            // The brackets and the commas
            int size = 2 + Math.max(0, node.size() - 1);
            for (Map.Entry<String, JsonNode> field : node.properties()) {
                size += size(field.getKey()) + ":".length();
            }
            for (JsonNode child : node) {
                size += size(child);
            }
            return size;
        }
        if (node instanceof BinaryNode binary) {
            return QUOTES + Math.ceilDiv(binary.binaryValue().length, 3) * 4;
        }
        return node.isTextual() ? size(node.textValue()) : node.asText().length();
    }

    private static int size(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c > '~' || c == '"' || c == '\\') {
                return Values.utf8(TextNode.valueOf(text).toString()).length;
            }
        }
        return QUOTES + text.length();
    }

    /** Returns the JSON of the data, but the bare text if that is a string, as for a UUID. */
    static String bareText(Object data) {
        String json = text(data);
        return json.startsWith("\"") ? parse(json).asText() : json;
    }

    /** Converts with Jackson, but refuses a fraction for a whole number. Jackson either cuts 19.99, or refuses 20.0 too. */
    static <T> T convert(JsonNode node, Class<T> type) throws JsonProcessingException {
        ObjectReader strict = MAPPER.reader().without(DeserializationFeature.ACCEPT_FLOAT_AS_INT);
        try {
            return strict.treeToValue(node, type);
        } catch (MismatchedInputException _) {
            var _ = strict.treeToValue(withWholeNumbers(node), type);
            return MAPPER.treeToValue(node, type);
        }
    }

    private static JsonNode withWholeNumbers(JsonNode node) {
        if (node.isObject()) {
            ObjectNode copy = object();
            node.forEachEntry((name, field) -> copy.set(name, withWholeNumbers(field)));
            return copy;
        }
        if (node.isArray()) {
            return MAPPER.createArrayNode()
                    .addAll(node.valueStream().map(Json::withWholeNumbers).toList());
        }
        return node.canConvertToLong() && node.canConvertToExactIntegral() ? LongNode.valueOf(node.longValue()) : node;
    }

    /** Jackson would write NaN as a string. */
    private static final class FiniteNumbers extends JsonGeneratorDelegate {
        FiniteNumbers(JsonGenerator generator) {
            super(generator, /* delegateCopyMethods= */ false);
        }

        @Override
        public void writeNumber(double number) throws IOException {
            check(number);
            super.writeNumber(number);
        }

        @Override
        public void writeNumber(float number) throws IOException {
            check(number);
            super.writeNumber(number);
        }

        @Override
        public void writeArray(double[] numbers, int offset, int length) throws IOException {
            Arrays.stream(numbers, offset, offset + length).forEach(FiniteNumbers::check);
            super.writeArray(numbers, offset, length);
        }

        private static void check(double number) {
            if (!Double.isFinite(number)) {
                throw new IllegalArgumentException("JSON has no " + number + ".");
            }
        }
    }
}

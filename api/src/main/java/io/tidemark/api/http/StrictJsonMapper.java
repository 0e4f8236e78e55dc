package io.tidemark.api.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.common.Bytes;
import io.tidemark.wire.Streamed;
import io.tidemark.wire.WireJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Reads and writes JSON. Input with a repeated field name, or above a size limit, is rejected. Decimal numbers are not
 * rounded.
 */
public final class StrictJsonMapper {
    /** What error messages call the body of a request. */
    public static final String BODY = "The body";

    private static final int MAX_NUMBER_LENGTH = 1_000;
    private static final ObjectMapper MAPPER = JsonMapper.builder(JsonFactory.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(HttpLimits.MAX_JSON_DEPTH)
                            .maxNumberLength(MAX_NUMBER_LENGTH)
                            .maxStringLength(HttpLimits.MAX_CARRIED_BYTES)
                            .build())
                    .build())
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();

    private StrictJsonMapper() {}

    /** Parser that keeps the minus sign of -0.0. {@link BigDecimal} has no negative zero, and would lose the sign. */
    private static final class SignedZeroParser extends JsonParserDelegate {
        SignedZeroParser(JsonParser parser) {
            super(parser);
        }

        @Override
        public BigDecimal getDecimalValue() throws IOException {
            BigDecimal value = super.getDecimalValue();
            return value.signum() == 0 && getText().startsWith("-") ? new NegativeZero(getText()) : value;
        }
    }

    /** A zero that keeps its minus sign, such as -0.0, when it is written as JSON again. */
    private static final class NegativeZero extends BigDecimal {
        private static final long serialVersionUID = 1L;

        private final String text;

        NegativeZero(String text) {
            super(text);
            this.text = text;
        }

        @Override
        public String toString() {
            return text;
        }
    }

    public static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    /** Returns a JSON value as text in UTF-8. An unpaired surrogate becomes a question mark. */
    public static byte[] bytes(JsonNode node) {
        return text(node).getBytes(StandardCharsets.UTF_8);
    }

    /** Writes one JSON value. */
    @FunctionalInterface
    public interface ValueWriter {
        void write(JsonGenerator json) throws IOException;
    }

    /** Works like {@link #write} for an object with these fields. */
    public static Bytes writeObject(ValueWriter fields) {
        return Bytes.wrap(write(json -> {
            json.writeStartObject();
            fields.write(json);
            json.writeEndObject();
        }));
    }

    /** Writes the fields of a record into the current object, so that its {@link Streamed} ones can follow. */
    public static void writeFields(JsonGenerator json, Record fields) throws IOException {
        for (Map.Entry<String, JsonNode> field : WireJson.tree(fields).properties()) {
            json.writeObjectField(field.getKey(), field.getValue());
        }
    }

    /** Returns a JSON value as text in UTF-8, without building a tree. */
    public static byte[] write(ValueWriter value) {
        ByteArrayBuilder out = new ByteArrayBuilder();
        try (JsonGenerator json = MAPPER.getFactory().createGenerator(out)) {
            value.write(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    /** Copies a value that is already JSON in UTF-8. The generator must come from {@link #write}. */
    public static void writeRaw(JsonGenerator json, byte[] value) throws IOException {
        json.writeRawValue("");
        json.flush();
        ((ByteArrayBuilder) json.getOutputTarget()).write(value);
    }

    /** Returns the text of a JSON object with these fields. */
    public static String text(Map<String, ?> fields) {
        return text(MAPPER.<JsonNode>valueToTree(fields));
    }

    public static String text(JsonNode node) {
        try {
            return MAPPER.writeValueAsString(node);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns whether the text is exactly one JSON value that this class could read as a part of a larger document.
     *
     * @param outerDepth how many objects and arrays of that document are around the value
     */
    public static boolean isJson(String text, int outerDepth) {
        try (JsonParser parser = MAPPER.createParser(text)) {
            do {
                JsonToken token = parser.nextToken();
                if (token == null
                        || outerDepth + parser.getParsingContext().getNestingDepth() > HttpLimits.MAX_JSON_DEPTH) {
                    return false;
                }
                if (token == JsonToken.VALUE_NUMBER_FLOAT) {
                    // Throws if the exponent does not fit into 32 bits.
                    var _ = parser.getDecimalValue();
                }
            } while (!parser.getParsingContext().inRoot());
            return parser.nextToken() == null;
        } catch (IOException | NumberFormatException | ArithmeticException _) {
            return false;
        }
    }

    /**
     * Reads a request body that must be exactly one JSON value.
     *
     * @throws HttpErrorException 400 if the body is anything else
     */
    public static JsonNode read(String text) {
        return readNamed(BODY, text);
    }

    /** Works like {@link #read} for a document that is no request body. Error messages begin with {@code name}. */
    public static JsonNode readNamed(String name, String text) {
        return only(name, read(name, text, 1, /* hasRecords= */ false));
    }

    /** Works like {@link #read} for a body with records. The data of each key and value becomes one node with its text. */
    public static JsonNode readWithRecords(String text) {
        return only(BODY, readSeveral(text, 1));
    }

    private static JsonNode only(String name, List<JsonNode> values) {
        if (values.isEmpty()) {
            throw HttpErrorException.badRequest(name + " is empty: send a JSON object.");
        }
        return values.get(0);
    }

    /**
     * Reads a request body with several JSON values, one after the other, like {@link #readWithRecords}. Ignores a byte
     * order mark.
     *
     * @throws HttpErrorException 400 if the text is not valid or has more than {@code max} values
     */
    public static List<JsonNode> readSeveral(String text, int max) {
        return read(BODY, text, max, /* hasRecords= */ true);
    }

    private static List<JsonNode> read(String name, String text, int max, boolean hasRecords) {
        List<JsonNode> values = new ArrayList<>();
        try (JsonParser parser = MAPPER.createParser(text.startsWith("\ufeff") ? text.substring(1) : text)) {
            JsonTreeReader trees =
                    new JsonTreeReader(name, new SignedZeroParser(parser), MAPPER.getFactory(), hasRecords);
            while (parser.nextToken() != null) {
                if (values.size() == max) {
                    throw max == 1
                            ? HttpErrorException.badRequest(name + " has more than 1 JSON value.")
                            : HttpErrorException.tooMany(name + " has more than " + max + " JSON values");
                }
                values.add(trees.read());
            }
            return values;
        } catch (JsonProcessingException e) {
            throw HttpErrorException.badRequest(name + " is not valid JSON: " + reason(e));
        } catch (NumberFormatException | ArithmeticException _) {
            // The JSON parser throws these exceptions if the exponent of a number does not fit into 32 bits.
            throw HttpErrorException.badRequest(name + " has a number that is too large or too small to be read.");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns why a body is not valid JSON, with line and column. This is the parser's error message without the names
     * of Java classes and settings, which do not help a client.
     */
    public static String reason(JsonProcessingException e) {
        String message = e.getOriginalMessage();
        int end = message.length();
        for (String aside : List.of(", from `", " (start marker", "\n", " (for ", ": enable `", ": maybe a (non-")) {
            int at = message.indexOf(aside);
            if (at >= 0) {
                end = Math.min(end, at);
            }
        }
        String words = message.substring(0, end);
        String closing = words.lastIndexOf('(') > words.lastIndexOf(')') ? ")" : "";
        String position = e.getLocation() == null
                ? ""
                : " (line " + e.getLocation().getLineNr() + ", column "
                        + e.getLocation().getColumnNr() + ")";
        return words + closing + position;
    }
}

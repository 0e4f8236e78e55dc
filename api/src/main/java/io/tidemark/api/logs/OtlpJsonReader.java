package io.tidemark.api.logs;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.tidemark.common.Bytes;
import java.io.IOException;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads OTLP's JSON encoding. A scalar that does not fit its type stays a string, so that one bad value does not make
 * the sender lose its whole batch. Used by one thread.
 */
final class OtlpJsonReader implements OtlpReader {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final JsonFactory PARSERS = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    private static final Pattern INTEGER = Pattern.compile("-?\\d{1,20}");
    private static final Pattern DECIMAL = Pattern.compile("-?\\d{1,400}(\\.\\d{1,400})?([eE][+-]?\\d{1,3})?");
    /** JavaScript can leave an unpaired surrogate when it truncates a string. UTF-8 cannot encode that. */
    private static final Pattern LONE_SURROGATE = Pattern.compile("\\p{Cs}");

    private static final Pattern HEX = Pattern.compile("\\p{XDigit}*");

    private final JsonParser parser;

    OtlpJsonReader(Bytes body) throws IOException {
        // Decoding first replaces invalid UTF-8, which the parser would refuse.
        String text = body.utf8();
        this.parser = PARSERS.createParser(text.startsWith("\uFEFF") ? text.substring(1) : text);
    }

    @Override
    public void readBody(List<OtlpField> known, FieldHandler handler) throws IOException {
        try (parser) {
            parser.nextToken();
            readMessage(known, handler);
            if (parser.nextToken() != null) {
                throw malformed("the end of the body");
            }
        }
    }

    @Override
    public void readMessage(List<OtlpField> known, FieldHandler handler) throws IOException {
        if (!parser.hasToken(JsonToken.START_OBJECT)) {
            throw malformed("an object");
        }
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            JsonToken value = parser.nextToken();
            OtlpField field = find(known, name);
            if (field == null || value == JsonToken.VALUE_NULL) {
                parser.skipChildren();
            } else if (field.type != OtlpField.Type.MESSAGES) {
                handler.read(field);
            } else if (value == JsonToken.START_ARRAY) {
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    handler.read(field);
                }
            } else {
                throw malformed("an array");
            }
        }
    }

    /**
     * Also accepts snake_case, although OTLP allows only lowerCamelCase. If such fields were ignored, their sender
     * would get status 200 and lose its logs.
     */
    private static @Nullable OtlpField find(List<OtlpField> known, String name) {
        for (OtlpField field : known) {
            if (field.jsonName.equals(name) || field.protoName.equals(name)) {
                return field;
            }
        }
        return null;
    }

    @Override
    public JsonNode readScalar(OtlpField field) throws IOException {
        if (!parser.currentToken().isScalarValue()) {
            throw malformed("a string, a number or a boolean");
        }
        String text = parser.getText();
        return switch (field.type) {
            case STRING, BYTES -> NODES.textNode(LONE_SURROGATE.matcher(text).replaceAll("\uFFFD"));
            case ID -> NODES.textNode(HEX.matcher(text).matches() ? text.toLowerCase(Locale.ROOT) : text);
            case BOOL ->
                parser.currentToken().isBoolean() ? NODES.booleanNode(parser.getBooleanValue()) : NODES.textNode(text);
            case VARINT, FIXED32, FIXED64 ->
                INTEGER.matcher(text).matches() ? NODES.numberNode(new BigInteger(text)) : decimalOrString(text);
            case DOUBLE -> decimalOrString(text);
            case MESSAGE, MESSAGES -> throw new IllegalArgumentException(field + " is not a scalar");
        };
    }

    private static JsonNode decimalOrString(String text) {
        return DECIMAL.matcher(text).matches() ? NODES.numberNode(Double.parseDouble(text)) : NODES.textNode(text);
    }

    @Override
    public void skipMessage() throws IOException {
        parser.skipChildren();
    }

    private IOException malformed(String expected) {
        return new IOException(
                "expected " + expected + " at \"" + parser.getParsingContext().pathAsPointer() + "\"");
    }
}

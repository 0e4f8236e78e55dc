package io.tidemark.api.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import java.io.IOException;
import java.io.StringWriter;

/**
 * Builds the trees of one request body, up to {@link HttpLimits#MAX_JSON_VALUES} values. The data of a record's key or
 * value becomes one node with its text, because it is only stored. Used by one thread.
 */
final class JsonTreeReader {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final String documentName;
    private final JsonParser parser;
    private final JsonFactory generators;
    private final boolean hasRecords;
    private int values;

    JsonTreeReader(String documentName, JsonParser parser, JsonFactory generators, boolean hasRecords) {
        this.documentName = documentName;
        this.hasRecords = hasRecords;
        this.parser = parser;
        this.generators = generators;
    }

    /** Reads the value that begins at the parser's current token. The parser limits its depth. */
    JsonNode read() throws IOException {
        return read("", false);
    }

    private JsonNode read(String name, boolean isInPayload) throws IOException {
        values++;
        if (values > HttpLimits.MAX_JSON_VALUES) {
            throw HttpErrorException.tooMany(
                    documentName + " has more than " + HttpLimits.MAX_JSON_VALUES + " fields and list entries");
        }
        if (!parser.currentToken().isStructStart()) {
            return scalar();
        }
        if (hasRecords && isInPayload && name.equals("data")) {
            return NODES.rawValueNode(new RawValue(copy()));
        }
        if (parser.currentToken() == JsonToken.START_ARRAY) {
            ArrayNode array = NODES.arrayNode();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                array.add(read());
            }
            return array;
        }
        ObjectNode object = NODES.objectNode();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String field = parser.currentName();
            parser.nextToken();
            object.set(field, read(field, name.equals("key") || name.equals("value")));
        }
        return object;
    }

    private JsonNode scalar() throws IOException {
        return switch (parser.currentToken()) {
            case VALUE_STRING -> NODES.textNode(parser.getText());
            case VALUE_NUMBER_FLOAT -> DecimalNode.valueOf(parser.getDecimalValue());
            case VALUE_NUMBER_INT ->
                switch (parser.getNumberType()) {
                    case INT -> NODES.numberNode(parser.getIntValue());
                    case LONG -> NODES.numberNode(parser.getLongValue());
                    default -> NODES.numberNode(parser.getBigIntegerValue());
                };
            case VALUE_NULL -> NODES.nullNode();
            default -> NODES.booleanNode(parser.getBooleanValue());
        };
    }

    /** Returns the text that the tree of the current object or array would have. */
    private String copy() throws IOException {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = generators.createGenerator(text)) {
            do {
                if (parser.currentToken() == JsonToken.VALUE_NUMBER_FLOAT) {
                    json.writeNumber(parser.getDecimalValue());
                } else {
                    json.copyCurrentEvent(parser);
                }
            } while (!json.getOutputContext().inRoot() && parser.nextToken() != null);
        }
        return text.toString();
    }
}

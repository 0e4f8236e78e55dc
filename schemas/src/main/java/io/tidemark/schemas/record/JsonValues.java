package io.tidemark.schemas.record;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.concurrent.WorkMemory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Reads and writes the JSON of a key or value, within {@link RecordLimits}. Numbers are not rounded. */
final class JsonValues {
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CHARSET_DETECTION)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNumberLength(RecordLimits.MAX_DIGITS)
                    .build())
            .streamWriteConstraints(StreamWriteConstraints.builder()
                    .maxNestingDepth(RecordLimits.MAX_DEPTH)
                    .build())
            .enable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
            .disable(StreamWriteFeature.AUTO_CLOSE_TARGET, StreamWriteFeature.AUTO_CLOSE_CONTENT)
            .build();

    private static final ObjectMapper TREES = new ObjectMapper();
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /** The most that a value needs in a tree, with what its user builds for it. */
    private static final int VALUE_BYTES = 200;

    private final JsonParser parser;
    private int values;

    /** Writes one JSON value. */
    interface ValueWriter {
        void write(JsonGenerator json) throws IOException;
    }

    private JsonValues(JsonParser parser) {
        this.parser = parser;
    }

    static void write(ByteOutput out, ValueWriter value) {
        try {
            JsonGenerator json = FACTORY.createGenerator(out);
            value.write(json);
            json.close();
        } catch (StreamConstraintsException _) {
            throw MisfitException.tooDeep();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void copy(JsonNode value, JsonGenerator json) {
        try {
            value.serialize(json, TREES.getSerializerProviderInstance());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Refuses a name at which Jackson stops. It would hide all other records of an answer from such a reader. */
    static String requireShortName(String name) {
        if (name.length() > RecordLimits.MAX_KEY_CHARS) {
            throw new MisfitException("the key of a map is too long");
        }
        return name;
    }

    /** Runs the action for each field. Adds the name of the field to the path of a misfit. */
    static void forEachField(JsonNode object, BiConsumer<String, JsonNode> action) {
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            try {
                action.accept(field.getKey(), field.getValue());
            } catch (MisfitException e) {
                throw e.inField(field.getKey());
            }
        }
    }

    static void forEachElement(JsonNode array, Consumer<JsonNode> action) {
        for (int i = 0; i < array.size(); i++) {
            try {
                action.accept(array.get(i));
            } catch (MisfitException e) {
                throw e.inElement(i);
            }
        }
    }

    /** Gives the tree of a text to an action. The memory of the tree is counted until the action returns. */
    static void withTree(byte[] text, Consumer<JsonNode> action) {
        try (WorkMemory.Share memory = WorkMemory.PROCESS.newShare()) {
            memory.growTo(
                    4L * text.length + VALUE_BYTES * (long) Math.min(text.length / 2, RecordLimits.MAX_JSON_VALUES));
            action.accept(read(text));
        }
    }

    private static JsonNode read(byte[] text) {
        new ByteInput(text).skipText(text.length);
        try (JsonParser parser = FACTORY.createParser(text)) {
            if (parser.nextToken() == null) {
                throw new MisfitException("the data is empty, and so is not JSON");
            }
            JsonNode value = new JsonValues(parser).value(0);
            if (parser.nextToken() != null) {
                throw new MisfitException("the data has more than one JSON value");
            }
            return value;
        } catch (StreamConstraintsException | NumberFormatException _) {
            throw new MisfitException("the JSON has a number or a name that is too long");
        } catch (JsonProcessingException e) {
            throw new MisfitException("the data is not JSON: "
                    + e.getOriginalMessage().split("[:(\n]", 2)[0].strip());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private JsonNode value(int depth) throws IOException {
        values++;
        if (values > RecordLimits.MAX_JSON_VALUES) {
            throw MisfitException.costly("the JSON has more than " + RecordLimits.MAX_JSON_VALUES + " values");
        }
        if (depth == RecordLimits.MAX_DEPTH && parser.currentToken().isStructStart()) {
            throw MisfitException.tooDeep();
        }
        return switch (parser.currentToken()) {
            case START_OBJECT -> object(depth + 1);
            case START_ARRAY -> array(depth + 1);
            case VALUE_STRING -> NODES.textNode(text());
            case VALUE_NUMBER_INT -> wholeNumber();
            case VALUE_NUMBER_FLOAT -> fraction();
            case VALUE_NULL -> NODES.nullNode();
            default -> NODES.booleanNode(parser.getBooleanValue());
        };
    }

    private JsonNode object(int depth) throws IOException {
        ObjectNode object = NODES.objectNode();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = text();
            parser.nextToken();
            try {
                if (object.replace(name, value(depth)) != null) {
                    throw new MisfitException("the field appears twice");
                }
            } catch (MisfitException e) {
                throw e.inField(name);
            }
        }
        return object;
    }

    private JsonNode array(int depth) throws IOException {
        ArrayNode array = NODES.arrayNode();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            try {
                array.add(value(depth));
            } catch (MisfitException e) {
                throw e.inElement(array.size());
            }
        }
        return array;
    }

    private String text() throws IOException {
        String text = parser.getText();
        for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
            if (Character.getType(text.codePointAt(i)) == Character.SURROGATE) {
                throw new MisfitException("the string has an unpaired surrogate");
            }
        }
        return text;
    }

    private JsonNode wholeNumber() throws IOException {
        return switch (parser.getNumberType()) {
            case INT -> NODES.numberNode(parser.getIntValue());
            case LONG -> NODES.numberNode(parser.getLongValue());
            default -> NODES.numberNode(parser.getBigIntegerValue());
        };
    }

    /** A decimal has no negative zero. */
    private JsonNode fraction() throws IOException {
        BigDecimal number = JsonNumbers.requireShort(parser.getDecimalValue());
        return number.signum() == 0 && parser.getText().startsWith("-")
                ? DoubleNode.valueOf(-0.0)
                : DecimalNode.valueOf(number);
    }
}

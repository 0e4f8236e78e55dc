package io.tidemark.schemas.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Map;

/** Reads the JSON of a schema, and writes its normal form. */
public final class JsonText {
    private static final int USUAL_DIGITS = 15;
    private static final int ALL_DIGITS = 17;
    private static final ObjectMapper MAPPER = JsonMapper.builder(JsonFactory.builder()
                    .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(SchemaLimits.MAX_DEPTH)
                            .build())
                    .build())
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS, DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();

    private JsonText() {}

    /**
     * Reads one JSON value. Allows comments, as Avro does, and a byte order mark. Numbers are not rounded.
     *
     * @throws SchemaException if the text is not JSON, or is nested too deeply
     */
    public static JsonNode read(String text) {
        try {
            JsonNode value = MAPPER.readTree(text.startsWith("\ufeff") ? text.substring(1) : text);
            if (value.isMissingNode()) {
                throw SchemaException.badSchema("it is empty.");
            }
            return value;
        } catch (StreamConstraintsException _) {
            throw SchemaError.TOO_LARGE.exception("The schema is nested more than " + SchemaLimits.MAX_DEPTH
                    + " levels deep, or has a very long number or name.");
        } catch (JsonProcessingException e) {
            throw SchemaException.badSchema("it is not JSON" + position(e) + ": " + words(e));
        } catch (NumberFormatException | ArithmeticException _) {
            throw SchemaException.badSchema("the exponent of a number is too large.");
        }
    }

    private static String position(JsonProcessingException e) {
        return e.getLocation() == null
                ? ""
                : " (line " + e.getLocation().getLineNr() + ", column "
                        + e.getLocation().getColumnNr() + ")";
    }

    /** Returns the parser's message without the names of Java classes and settings. */
    private static String words(JsonProcessingException e) {
        return e.getOriginalMessage().split(" \\(start marker| \\(bound as| \\(for |: enable `|\n", 2)[0];
    }

    /** Returns the value without spaces, with sorted keys, and with one spelling of each number. */
    public static String normalForm(JsonNode value) {
        return sorted(value).toString();
    }

    private static JsonNode sorted(JsonNode value) {
        if (value.isObject()) {
            ObjectNode object = MAPPER.createObjectNode();
            value.propertyStream()
                    .sorted(Map.Entry.comparingByKey())
                    .forEachOrdered(field -> object.set(field.getKey(), sorted(field.getValue())));
            return object;
        }
        if (value.isArray()) {
            ArrayNode array = MAPPER.createArrayNode();
            for (JsonNode element : value) {
                array.add(sorted(element));
            }
            return array;
        }
        return value.isNumber() ? DecimalNode.valueOf(withoutTrailingZeros(value.decimalValue())) : value;
    }

    private static BigDecimal withoutTrailingZeros(BigDecimal number) {
        try {
            return number.stripTrailingZeros();
        } catch (ArithmeticException _) {
            throw SchemaException.badSchema("the exponent of a number is too large.");
        }
    }

    /** Returns a short decimal for a finite number. {@link Double#toString} differs between versions of Java. */
    public static BigDecimal decimal(double number) {
        BigDecimal usual = new BigDecimal(number, new MathContext(USUAL_DIGITS));
        return (usual.doubleValue() == number ? usual : new BigDecimal(number, new MathContext(ALL_DIGITS)))
                .stripTrailingZeros();
    }
}

package io.tidemark.schemas.record;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToDoubleFunction;

/** Converts JSON values to the numbers of a schema. Throws {@link MisfitException} if a number would change. */
final class JsonNumbers {
    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

    private JsonNumbers() {}

    /** Refuses a number such as 1e999999999, whose digits would fill the heap. */
    static BigDecimal requireShort(BigDecimal number) {
        if (Math.abs((long) number.scale()) > RecordLimits.MAX_DIGITS) {
            throw new MisfitException("the exponent of a number is too large");
        }
        return number;
    }

    /** Returns the number in a text such as "12.50". Returns any other value as it is. */
    static JsonNode unquoted(JsonNode value) {
        if (!value.isTextual() || value.textValue().length() > RecordLimits.MAX_DIGITS) {
            return value;
        }
        try {
            return DecimalNode.valueOf(requireShort(new BigDecimal(value.textValue())));
        } catch (NumberFormatException _) {
            return value;
        }
    }

    /** Returns a whole number that fits into this many bits with its sign. */
    static long signed(JsonNode value, int bits) {
        return whole(value)
                .filter(number -> number.bitLength() < bits)
                .orElseThrow(() -> MisfitException.expected("a " + bits + "-bit integer", value))
                .longValue();
    }

    static long unsigned(JsonNode value, int bits) {
        return whole(value)
                .filter(number -> number.signum() >= 0 && number.bitLength() <= bits)
                .orElseThrow(() -> MisfitException.expected("an unsigned " + bits + "-bit integer", value))
                .longValue();
    }

    private static Optional<BigInteger> whole(JsonNode value) {
        return value.canConvertToExactIntegral() ? Optional.of(value.bigIntegerValue()) : Optional.empty();
    }

    static float toFloat(JsonNode value) {
        return (float) nearest(value, "float", Float::parseFloat);
    }

    static double toDouble(JsonNode value) {
        return nearest(value, "double", Double::parseDouble);
    }

    /** Most fractions have no exact binary form, so they get the nearest one. A whole number may be an id. */
    private static double nearest(JsonNode value, String type, ToDoubleFunction<String> parser) {
        if (!value.isNumber() && !NOT_FINITE.contains(value.asText())) {
            throw MisfitException.expected("a number", value);
        }
        double number = parser.applyAsDouble(value.asText());
        if (value.isTextual() || value.isDouble()) {
            return number;
        }
        BigDecimal exact = value.decimalValue();
        if (Double.isInfinite(number)
                || (number == 0 && exact.signum() != 0)
                || (value.isIntegralNumber() && !hasDigitsOf(number, exact.stripTrailingZeros()))) {
            throw new MisfitException("a " + type + " cannot hold " + value.asText() + " without rounding");
        }
        return number;
    }

    /** JavaScript writes the double 1.1e20 as 110000000000000000000. The zeros at its end are no digits to keep. */
    private static boolean hasDigitsOf(double number, BigDecimal wanted) {
        return new BigDecimal(number).round(new MathContext(wanted.precision())).compareTo(wanted) == 0;
    }
}

package io.tidemark.lake;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.io.NumberOutput;
import io.tidemark.common.Bytes;
import io.tidemark.schemas.record.Shape;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;

/** Says which columns hold a decoded number, string or boolean unchanged, and converts it for them. */
final class DerivedValues {
    private static final int MAX_PRECISION = 38;
    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");
    private static final Pattern RFC_3339 = Pattern.compile(
            "\\d{4}-\\d\\d-\\d\\d(?:[Tt]\\d\\d:\\d\\d:\\d\\d(?:\\.\\d++)?+(?:[Zz]|[+-]\\d\\d:\\d\\d))?+");
    private static final Pattern BELOW_MICROS = Pattern.compile("[.,]\\d{6}0*+[1-9]");

    /** From here on, a double's shortest digits are not its exact value. */
    private static final double FIRST_INEXACT = 0x1p53;

    private DerivedValues() {}

    /** Returns the type of a new column for a scalar or a decimal. */
    static Type typeOf(Shape shape) {
        if (shape instanceof Shape.Decimal decimal) {
            return decimal.scale() <= MAX_PRECISION
                    ? Types.DecimalType.of(MAX_PRECISION, decimal.scale())
                    : Types.StringType.get();
        }
        return switch ((Shape.Scalar) shape) {
            case BOOLEAN -> Types.BooleanType.get();
            case LONG -> Types.LongType.get();
            case DOUBLE -> Types.DoubleType.get();
            case STRING, JSON -> Types.StringType.get();
            case LATIN1_BYTES, BASE64_BYTES -> Types.BinaryType.get();
            case DATE, DATE_STRING -> Types.DateType.get();
            case TIME -> Types.TimeType.get();
            case TIMESTAMP, TIMESTAMP_STRING -> Types.TimestampType.withZone();
            case LOCAL_TIMESTAMP -> Types.TimestampType.withoutZone();
        };
    }

    /** Returns whether a column is as good for all values of a shape as one of their own type. */
    static boolean holdsAll(Type type, Shape shape) {
        return type.equals(typeOf(shape))
                || (isString(shape) && (type instanceof Types.StringType || type instanceof Types.BinaryType));
    }

    /** Returns the shape of a decimal as text, if its schema allows more digits than a column of its own type holds. */
    static Optional<Shape> textOfWideDecimal(Shape shape) {
        if (shape instanceof Shape.Converted converted) {
            return textOfWideDecimal(converted.result()).map(text -> new Shape.Converted(text, converted.convert()));
        }
        return shape instanceof Shape.Decimal decimal
                        && decimal.precision() > MAX_PRECISION
                        && decimal.scale() <= MAX_PRECISION
                ? Optional.of(Shape.Scalar.STRING)
                : Optional.empty();
    }

    static boolean isBytes(Shape shape) {
        return shape == Shape.Scalar.LATIN1_BYTES || shape == Shape.Scalar.BASE64_BYTES;
    }

    private static boolean isString(Shape shape) {
        return shape == Shape.Scalar.STRING
                || shape == Shape.Scalar.DATE_STRING
                || shape == Shape.Scalar.TIMESTAMP_STRING;
    }

    private static boolean isNumber(Shape shape) {
        return shape == Shape.Scalar.LONG || shape == Shape.Scalar.DOUBLE || shape instanceof Shape.Decimal;
    }

    /** Returns the value in Iceberg's internal form, or empty if the column does not hold it. */
    static Optional<?> convert(Type type, Shape shape, String text) {
        if (isBytes(shape)) {
            return ofBytes(
                    type,
                    shape == Shape.Scalar.LATIN1_BYTES
                            ? text.getBytes(ISO_8859_1)
                            : Base64.getDecoder().decode(text));
        }
        if (holdsAll(type, shape)) {
            return parse(type, text);
        }
        boolean isSameKind = switch (type.typeId()) {
            case LONG, DOUBLE, DECIMAL -> isNumber(shape);
            // A string that has lost its format stays in its column, if it still has that format.
            case DATE -> shape == Shape.Scalar.STRING && RFC_3339.matcher(text).matches();
            case TIMESTAMP ->
                shape == Shape.Scalar.STRING
                        && RFC_3339.matcher(text).matches()
                        && type.equals(Types.TimestampType.withZone());
            default -> false;
        };
        return isSameKind ? parse(type, text).filter(value -> isUnchanged(value, shape, text)) : Optional.empty();
    }

    private static boolean isUnchanged(Object value, Shape shape, String text) {
        if (shape != Shape.Scalar.DOUBLE || text.chars().allMatch(each -> each == '-' || Character.isDigit(each))) {
            return isExact(value, text);
        }
        double number = Double.parseDouble(text);
        return Double.compare(number, -0.0) != 0 && (Math.abs(number) < FIRST_INEXACT || isExact(number, text));
    }

    /** Returns false if a column has rounded a number, or has cut a time. */
    static boolean isExact(Object value, String text) {
        if (value instanceof Double number && Double.isFinite(number)) {
            BigDecimal held = Math.abs(number) < FIRST_INEXACT
                    ? new BigDecimal(NumberOutput.toString(number, /* useFastWriter= */ true))
                    : new BigDecimal(number);
            return held.compareTo(new BigDecimal(text)) == 0;
        }
        return !(value instanceof Long) || !BELOW_MICROS.matcher(text).find() || !text.contains(":");
    }

    private static Optional<?> parse(Type type, String text) {
        return switch (type.typeId()) {
            case STRING -> Optional.of(text);
            case BOOLEAN -> ColumnValues.toBoolean(text);
            case LONG -> ColumnValues.toLong(text);
            case DOUBLE -> NOT_FINITE.contains(text) ? Optional.of(Double.valueOf(text)) : ColumnValues.toDouble(text);
            case DECIMAL ->
                ColumnValues.toDecimal(
                        text, ((Types.DecimalType) type).precision(), ((Types.DecimalType) type).scale());
            case BINARY -> ofBytes(type, text.getBytes(UTF_8));
            case DATE -> toDays(text);
            case TIME ->
                ColumnTimes.parse("1970-01-01T" + text, Optional.of(ZoneOffset.UTC))
                        .filter(micros -> micros >= 0 && micros < TimeUnit.DAYS.toMicros(1));
            case TIMESTAMP ->
                ColumnTimes.parse(
                        ((Types.TimestampType) type).shouldAdjustToUTC() ? text : text + "Z", Optional.empty());
            default -> Optional.empty();
        };
    }

    private static Optional<?> ofBytes(Type type, byte[] bytes) {
        return switch (type.typeId()) {
            case BINARY -> Optional.of(ByteBuffer.wrap(bytes));
            case STRING -> ColumnValues.toText(Bytes.wrap(bytes));
            default -> Optional.empty();
        };
    }

    private static Optional<Integer> toDays(String text) {
        return ColumnTimes.parse(text + "T00:00Z", Optional.empty())
                .map(micros -> (int) TimeUnit.MICROSECONDS.toDays(micros));
    }
}

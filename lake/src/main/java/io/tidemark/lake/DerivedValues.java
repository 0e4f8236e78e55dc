package io.tidemark.lake;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.record.Bytes;
import io.tidemark.schemas.record.Shape;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;

/** Converts a decoded number, string or boolean to the type of its column, which an earlier schema may have chosen. */
final class DerivedValues {
    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

    private DerivedValues() {}

    /** Returns the value in Iceberg's internal form, or empty if it does not fit. */
    static Optional<?> convert(Type type, Shape shape, String text) {
        if (shape == Shape.Scalar.LATIN1_BYTES || shape == Shape.Scalar.BASE64_BYTES) {
            return ofBytes(
                    type,
                    shape == Shape.Scalar.LATIN1_BYTES
                            ? text.getBytes(ISO_8859_1)
                            : Base64.getDecoder().decode(text));
        }
        return switch (type.typeId()) {
            case STRING -> Optional.of(text);
            case BOOLEAN -> ColumnValues.toBoolean(text);
            case LONG -> ColumnValues.toLong(text);
            case DOUBLE -> NOT_FINITE.contains(text) ? Optional.of(Double.valueOf(text)) : ColumnValues.toDouble(text);
            case DECIMAL ->
                ColumnValues.toDecimal(
                        text, ((Types.DecimalType) type).precision(), ((Types.DecimalType) type).scale());
            case BINARY -> shape == Shape.Scalar.STRING ? ofBytes(type, text.getBytes(UTF_8)) : Optional.empty();
            case DATE -> toDays(text);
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

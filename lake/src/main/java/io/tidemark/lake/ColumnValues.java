package io.tidemark.lake;

import com.fasterxml.jackson.core.io.NumberInput;
import io.tidemark.common.Bytes;
import io.tidemark.topic.TableColumn;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Converts the text of a JSON field to the type of its column, without rounding or guessing. A string counts like the
 * value that it spells, because rows that were loaded from CSV hold only strings.
 */
final class ColumnValues {
    /** Parsing takes quadratic time, so longer numbers do not fit. */
    private static final int MAX_NUMBER_CHARS = 1_000;

    private static final int LONG_DIGITS = 19;
    private static final Pattern NUMBER =
            Pattern.compile("[+-]?+(?:[0-9]++(?:\\.[0-9]*+)?+|\\.[0-9]++)(?:[eE][+-]?+[0-9]{1,9}+)?+");

    private ColumnValues() {}

    /** Returns the value in Iceberg's internal form, or empty if it does not fit. */
    static Optional<?> convert(TableColumn column, String text) {
        return switch (column.type()) {
            case STRING -> Optional.of(text).filter(ColumnValues::isUnicode);
            case LONG -> toLong(text);
            case DOUBLE -> toDouble(text);
            case DECIMAL -> toDecimal(text, column.precision(), column.scale());
            case BOOLEAN -> toBoolean(text);
            case TIMESTAMP ->
                ColumnTimes.parse(text, column.zone())
                        .or(() -> toLong(text)
                                .filter(number -> !ColumnTimes.mayBeSeconds(number))
                                .flatMap(ColumnTimes::ofMillis));
        };
    }

    /** Returns the note for a text that does not fit. */
    static String whyMisfit(TableColumn column, String text) {
        String note = "not a " + column.typeName();
        if (column.type() == TableColumn.Type.TIMESTAMP
                && toLong(text).filter(ColumnTimes::mayBeSeconds).isPresent()) {
            return note + " in milliseconds, so declare a long for seconds";
        }
        if (column.type() != TableColumn.Type.TIMESTAMP
                || ColumnTimes.parse(text, Optional.of(ZoneOffset.UTC)).isEmpty()) {
            return note;
        }
        return note
                + (column.zone().isPresent()
                        ? ", because the clocks changed at that time"
                        : " without a zone, so declare one as in timestamp(UTC)");
    }

    /** Returns empty unless the bytes are UTF-8. */
    static Optional<String> toText(Bytes value) {
        String text = value.utf8();
        // Invalid bytes are decoded as the replacement character, but valid text may have it too.
        return text.indexOf('\uFFFD') < 0 || Bytes.utf8(text).equals(value) ? Optional.of(text) : Optional.empty();
    }

    /** A JSON escape can name half of a surrogate pair, which UTF-8 cannot store. */
    private static boolean isUnicode(String text) {
        int i = 0;
        while (i < text.length()) {
            int codePoint = text.codePointAt(i);
            if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
                return false;
            }
            i += Character.charCount(codePoint);
        }
        return true;
    }

    private static boolean isNumber(String text) {
        return text.length() <= MAX_NUMBER_CHARS
                && (isPlainFraction(text) || NUMBER.matcher(text).matches());
    }

    /** Recognizes the usual numbers, such as 12 and 1.5, faster than the pattern. */
    private static boolean isPlainFraction(String text) {
        int point = text.indexOf('.');
        return point < 0
                ? areDigits(text, 0, text.length())
                : areDigits(text, 0, point) && areDigits(text, point + 1, text.length());
    }

    private static boolean areDigits(String text, int from, int to) {
        for (int i = from; i < to; i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return false;
            }
        }
        return from < to;
    }

    static Optional<Long> toLong(String text) {
        if (text.length() < LONG_DIGITS && areDigits(text, 0, text.length())) {
            return Optional.of(Long.parseLong(text));
        }
        return toDecimal(text, LONG_DIGITS, 0)
                .filter(number -> number.unscaledValue().bitLength() < Long.SIZE)
                .map(BigDecimal::longValueExact);
    }

    static Optional<Double> toDouble(String text) {
        if (!isNumber(text)) {
            return Optional.empty();
        }
        double value = NumberInput.parseDouble(text, true);
        boolean isTooSmall = value == 0 && new BigDecimal(text).signum() != 0;
        return Double.isInfinite(value) || isTooSmall ? Optional.empty() : Optional.of(value);
    }

    static Optional<BigDecimal> toDecimal(String text, int precision, int scale) {
        if (!isNumber(text)) {
            return Optional.empty();
        }
        // Count the digits before scaling, which would build a number with a billion digits from 1e999999999.
        BigDecimal number = new BigDecimal(text).stripTrailingZeros();
        boolean fits = number.signum() == 0
                || (number.scale() <= scale && number.precision() - number.scale() <= precision - scale);
        return fits ? Optional.of(number.setScale(scale, RoundingMode.UNNECESSARY)) : Optional.empty();
    }

    static Optional<Boolean> toBoolean(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true" -> Optional.of(true);
            case "false" -> Optional.of(false);
            default -> Optional.empty();
        };
    }
}

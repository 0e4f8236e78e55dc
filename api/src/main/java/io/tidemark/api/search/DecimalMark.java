package io.tidemark.api.search;

import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Pattern;

/** Says how {@code compare} reads a number in a text. The other mark separates groups of three digits. */
public enum DecimalMark {
    /** Groups need a point behind them, because 1,200 has two meanings. */
    UNNAMED('.', ",", "(?=\\.)"),
    POINT('.', ",", ""),
    COMMA(',', ".", "");

    private static final int MAX_DIGITS_OF_LONG = 18;

    private final char mark;
    private final String separator;
    private final Pattern number;

    DecimalMark(char mark, String separator, String afterGroups) {
        this.mark = mark;
        this.separator = separator;
        String whole = "(?:\\d++|[1-9]\\d{0,2}+(?:[" + separator + "]\\d{3})++" + afterGroups + ")";
        this.number = Pattern.compile(
                "[-+]?+(?:" + whole + "(?:[" + mark + "]\\d*+)?+|[" + mark + "]\\d++)(?:[eE][-+]?+\\d{1,9}+)?+");
    }

    /** Returns whether a text is a number only with a named mark. */
    static boolean isNeededFor(String text) {
        return !UNNAMED.number.matcher(text).matches()
                && (POINT.number.matcher(text).matches()
                        || COMMA.number.matcher(text).matches());
    }

    Optional<BigDecimal> read(String text) {
        // Most numbers are short and whole, and the pattern would take longer than the scan of their record.
        if (isShortAndWhole(text)) {
            return Optional.of(BigDecimal.valueOf(Long.parseLong(text)));
        }
        return number.matcher(text).matches()
                ? Optional.of(new BigDecimal(text.replace(separator, "").replace(mark, '.')))
                : Optional.empty();
    }

    private static boolean isShortAndWhole(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return false;
            }
        }
        return !text.isEmpty() && text.length() <= MAX_DIGITS_OF_LONG;
    }
}

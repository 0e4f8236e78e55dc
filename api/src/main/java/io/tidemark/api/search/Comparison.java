package io.tidemark.api.search;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.range.Uncompared;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One pair of the operator {@code compare}, such as {@code ">", 10}. Only reads have this operator. It compares as SQL
 * would on a typed column: a text counts as the number, time or boolean that it spells, and null is only equal to null.
 */
public final class Comparison {
    public static final String NAME = "compare";

    private static final Set<String> OPERATORS = Set.of("=", "!=", "<", "<=", ">", ">=");

    /** Parsing takes quadratic time, so a longer text is no number. */
    private static final int MAX_CHARS = 400;

    private static final Pattern LEADING_ZERO = Pattern.compile("0\\d");
    private static final Pattern TEXT_WITH_EXPONENT = Pattern.compile("[-+.,\\d]++[eE]");
    private static final Pattern ZERO_WITH_EXPONENT = Pattern.compile("0[eE]\\d");
    private static final Pattern DURATION = Pattern.compile("-?\\d++(?:\\.\\d++)?+s");
    private static final Pattern CLOCK = Pattern.compile("\\d\\d:\\d\\d(?::\\d\\d(?:\\.\\d{1,9})?)?");
    private static final Pattern YEAR = Pattern.compile("\\d{4}");
    private static final Pattern MONTH = Pattern.compile("\\d{4}-\\d\\d");
    private static final Pattern SPAN = Pattern.compile("\\d{4}(?:-\\d\\d){0,2}");
    private static final List<ChronoUnit> SPAN_UNITS = List.of(ChronoUnit.YEARS, ChronoUnit.MONTHS, ChronoUnit.DAYS);
    private static final Pattern MOMENT =
            Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)(?:[T ](" + CLOCK + ") ?(Z|[-+]\\d\\d(?::?\\d\\d)?)?)?");

    private final String operator;
    private final JsonNode operand;
    private final Optional<Quantity> bound;

    /** What the operand means for a time. For a year, a month or a date, this is its first moment. */
    private final Optional<Quantity> timeBound;

    /** The first moment after the year, month or date that the operand names. All moments before it equal the operand. */
    private final Optional<Quantity> spanEnd;

    private final Optional<Glob> glob;

    private enum Kind {
        NUMBER,
        BOOLEAN,
        MOMENT,
        TIME_OF_DAY,
        DURATION
    }

    /** Only quantities of one kind have an order. */
    private record Quantity(Kind kind, BigDecimal amount) {}

    private Comparison(String operator, JsonNode operand) {
        this.operator = operator;
        this.operand = operand;
        this.bound = operand.isTextual() ? time(operand.asText()) : quantity(operand.asText(), DecimalMark.UNNAMED);
        this.timeBound =
                timeOrMonth(operand.asText() + (YEAR.matcher(operand.asText()).matches() ? "-01" : ""));
        this.spanEnd = timeBound.flatMap(start -> endOfSpan(start, operand.asText()));
        this.glob = Glob.of(operand);
    }

    private static Optional<Quantity> endOfSpan(Quantity start, String text) {
        if (!SPAN.matcher(text).matches()) {
            return Optional.empty();
        }
        ChronoUnit unit = SPAN_UNITS.get(text.split("-", -1).length - 1);
        long end = LocalDateTime.ofEpochSecond(start.amount().longValue(), 0, ZoneOffset.UTC)
                .plus(1, unit)
                .toEpochSecond(ZoneOffset.UTC);
        return Optional.of(new Quantity(Kind.MOMENT, BigDecimal.valueOf(end)));
    }

    /** @throws IllegalArgumentException unless the list has pairs of an operator and a value */
    static List<Comparison> allOf(JsonNode pairs) {
        List<Comparison> all = new ArrayList<>();
        for (int i = 0; i == 0 || i < pairs.size(); i += 2) {
            String operator = pairs.path(i).asText();
            JsonNode operand = pairs.path(i + 1);
            boolean isOperand = operand.isValueNode() || Glob.of(operand).isPresent();
            if (!OPERATORS.contains(operator) || !isOperand || pairs.size() > 4) {
                throw new IllegalArgumentException(
                        NAME + " needs one or two pairs of an operator and a value, such as [\">\",10]");
            }
            if (!operator.matches("!?=") && !operand.isNumber() && !isTimeOrMonth(operand.asText())) {
                throw new IllegalArgumentException(operator + " needs a number or a time");
            }
            all.add(new Comparison(operator, operand));
        }
        return all;
    }

    boolean hasGlob() {
        return glob.isPresent();
    }

    /** A condition adds a pair for the text "null" to that for null. */
    static boolean areAboutNull(List<Comparison> pairs, String operator) {
        return pairs.get(0).operand.isNull()
                && pairs.stream()
                        .allMatch(pair -> pair.operator.equals(operator)
                                && pair.operand.asText().equals("null"));
    }

    /** Returns whether a text is a date, a timestamp, a time of day, or a duration such as 1.5s. */
    public static boolean isTime(String text) {
        return time(text).isPresent();
    }

    /** Returns whether {@code <} and {@code >} take this text. */
    public static boolean isTimeOrMonth(String text) {
        return timeOrMonth(text).isPresent();
    }

    private static Optional<Quantity> timeOrMonth(String text) {
        return time(MONTH.matcher(text).matches() ? text + "-01" : text);
    }

    /**
     * @param spellings of one value: JSON literals, or strings in quotes but without escapes
     * @param isText whether the schema says that the value is a text
     */
    FilterResult test(String field, List<String> spellings, boolean isText, DecimalMark mark) {
        // An empty cell is null in a column of any other type than text.
        boolean isEmptyCell = spellings.get(0).equals("\"\"") && !isText && (bound.isPresent() || operand.isNull());
        if (isEmptyCell || spellings.get(0).equals("null")) {
            return FilterResult.of(operator.equals("=") && operand.isNull());
        }
        if (glob.isPresent()) {
            boolean isMatched = spellings.stream().map(Comparison::unquoted).anyMatch(glob.get()::matches);
            return FilterResult.of(isMatched == operator.equals("="));
        }
        return operator.equals("=") || operator.equals("!=")
                ? testEquality(field, spellings, isText, mark)
                : testOrder(field, spellings, isText, mark);
    }

    private FilterResult testOrder(String field, List<String> spellings, boolean isText, DecimalMark mark) {
        boolean isRead = false;
        for (String spelling : spellings) {
            Optional<Integer> order = orderOf(spelling, isText, mark);
            if (allows(order)) {
                return FilterResult.YES;
            }
            isRead |= order.isPresent();
        }
        if (isRead) {
            return FilterResult.NO;
        }
        List<Optional<Integer>> asTimes = ordersAsTimes(spellings);
        if (asTimes.isEmpty()) {
            return unread(field, spellings);
        }
        return FilterResult.of(asTimes.stream().anyMatch(this::allows));
    }

    private FilterResult testEquality(String field, List<String> spellings, boolean isText, DecimalMark mark) {
        boolean wantsEqual = operator.equals("=");
        boolean isRead = false;
        for (String spelling : spellings) {
            Optional<Integer> order = orderOf(spelling, isText, mark);
            if (isEqual(spelling, isText, order)) {
                return FilterResult.of(wantsEqual);
            }
            isRead |= order.isPresent();
        }
        if (!isRead && isYearOrMonth()) {
            List<Optional<Integer>> asTimes = ordersAsTimes(spellings);
            if (asTimes.contains(Optional.of(0))) {
                return FilterResult.of(wantsEqual);
            }
            isRead = !asTimes.isEmpty();
        }
        boolean needsReading = operand.isTextual() ? bound.isPresent() : operand.isNumber() && !isText;
        if (wantsEqual && needsReading && !isRead) {
            return unread(field, spellings);
        }
        return FilterResult.of(!wantsEqual);
    }

    /** Returns empty unless the spelling is of the same kind as the operand. */
    private Optional<Integer> orderOf(String spelling, boolean isText, DecimalMark mark) {
        boolean isString = spelling.startsWith("\"");
        if (bound.isEmpty() || (operand.isNumber() && isString && isCode(unquoted(spelling), isText))) {
            return Optional.empty();
        }
        return order(bound, quantity(unquoted(spelling), isString ? mark : DecimalMark.UNNAMED));
    }

    /** Returns the order of each spelling that is a time or a month. Only this takes a number as a year. */
    private List<Optional<Integer>> ordersAsTimes(List<String> spellings) {
        if (timeBound.isEmpty()) {
            return List.of();
        }
        return spellings.stream()
                .map(spelling -> order(timeBound, timeOrMonth(unquoted(spelling))))
                .filter(Optional::isPresent)
                .toList();
    }

    /** Returns the result for a value that is not of the operand's kind. A blank one counts as missing. */
    private FilterResult unread(String field, List<String> spellings) {
        String shown = unquoted(spellings.get(0));
        if (shown.isBlank()) {
            return FilterResult.NO;
        }
        return FilterResult.of(new Uncompared.Example(field, shown, operand.isNumber() ? "number" : "time"));
    }

    /** The string "2022" is equal only to itself. */
    private boolean isYearOrMonth() {
        return spanEnd.isPresent()
                && (operand.isNumber() || MONTH.matcher(operand.asText()).matches());
    }

    /** The airport 0E8 is no number, and neither is 1e3 if a schema calls it a text. */
    static boolean isCode(String text, boolean isText) {
        return (text.indexOf('e') > 0 || text.indexOf('E') > 0)
                && (isText ? TEXT_WITH_EXPONENT : ZERO_WITH_EXPONENT)
                        .matcher(text)
                        .lookingAt();
    }

    private boolean allows(Optional<Integer> order) {
        return order.isPresent() && operator.contains(order.get() < 0 ? "<" : order.get() > 0 ? ">" : "=");
    }

    /** A code is not equal to its number: neither the postal code 01234, nor what a schema calls a text. */
    private boolean isEqual(String spelling, boolean isText, Optional<Integer> order) {
        String text = unquoted(spelling);
        if (text.equals(operand.asText()) && order.orElse(0) == 0) {
            return spelling.startsWith("\"") || !operand.isTextual();
        }
        boolean isCode =
                !operand.isTextual() && (isText || LEADING_ZERO.matcher(text).lookingAt());
        return !isCode && order.equals(Optional.of(0));
    }

    /** Returns whether a value lies below, at or above a bound, as -1, 0 or 1. Returns empty for another kind. */
    private Optional<Integer> order(Optional<Quantity> start, Optional<Quantity> found) {
        if (start.isEmpty()
                || found.isEmpty()
                || found.get().kind() != start.get().kind()) {
            return Optional.empty();
        }
        int order = found.get().amount().compareTo(start.get().amount());
        boolean isInSpan = order > 0
                && found.get().kind() == Kind.MOMENT
                && spanEnd.isPresent()
                && found.get().amount().compareTo(spanEnd.get().amount()) < 0;
        return Optional.of(isInSpan ? 0 : order);
    }

    static String unquoted(String spelling) {
        return spelling.startsWith("\"") ? spelling.substring(1, spelling.length() - 1) : spelling;
    }

    private static Optional<Quantity> quantity(String text, DecimalMark mark) {
        Optional<BigDecimal> number = text.length() <= MAX_CHARS ? mark.read(text) : Optional.empty();
        if (number.isPresent()) {
            return Optional.of(new Quantity(Kind.NUMBER, number.get()));
        }
        if (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false")) {
            return Optional.of(
                    new Quantity(Kind.BOOLEAN, Boolean.parseBoolean(text) ? BigDecimal.ONE : BigDecimal.ZERO));
        }
        return time(text);
    }

    /** A time without a zone is in UTC, and a date is its first moment. */
    private static Optional<Quantity> time(String text) {
        if (text.length() <= MAX_CHARS && DURATION.matcher(text).matches()) {
            return Optional.of(new Quantity(Kind.DURATION, new BigDecimal(text.replace("s", ""))));
        }
        try {
            if (CLOCK.matcher(text).matches()) {
                return Optional.of(new Quantity(Kind.TIME_OF_DAY, secondsOfDay(text)));
            }
            Matcher moment = MOMENT.matcher(text);
            if (!moment.matches()) {
                return Optional.empty();
            }
            ZoneOffset zone = ZoneOffset.of(Objects.requireNonNullElse(moment.group(3), "Z"));
            long midnight = LocalDate.parse(moment.group(1)).toEpochSecond(LocalTime.MIDNIGHT, zone);
            BigDecimal inDay = secondsOfDay(Objects.requireNonNullElse(moment.group(2), "00:00"));
            return Optional.of(new Quantity(Kind.MOMENT, inDay.add(BigDecimal.valueOf(midnight))));
        } catch (DateTimeException noSuchTime) {
            return Optional.empty();
        }
    }

    private static BigDecimal secondsOfDay(String clock) {
        return BigDecimal.valueOf(LocalTime.parse(clock).toNanoOfDay(), 9);
    }
}

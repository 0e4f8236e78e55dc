package io.tidemark.api.search;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.range.Uncompared.Example;
import io.tidemark.schemas.record.ValueType;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What one record has in one field of a {@link Summary}: either its numbers, or its values as they are. Used by one thread. */
final class FieldValue {
    /** The most digits of a number, and its largest exponent. */
    private static final int MAX_DIGITS = 400;

    /** A record whose values have more characters is too large. */
    static final int MAX_CHARS = 100_000;

    static final int MAX_NAME_CHARS = 1_000;

    final String path;
    final boolean isSummed;
    Total total = Total.NONE;
    Optional<Example> unread = Optional.empty();
    long chars;

    private final DecimalMark mark;
    private final List<Value> values = new ArrayList<>();

    /** A text, or else JSON. */
    private record Value(String text, boolean isQuoted) {
        String json() {
            return isQuoted ? TextNode.valueOf(text).toString() : text;
        }
    }

    /** @param digits the most that one of the numbers has, with the zeros of its exponent */
    record Total(long count, BigDecimal sum, BigDecimal min, BigDecimal max, int digits) {
        static final Total NONE = new Total(0, BigDecimal.ZERO, BigDecimal.ZERO, BigDecimal.ZERO, 0);

        Total plus(Total more) {
            return count == 0 || more.count == 0
                    ? (count == 0 ? more : this)
                    : new Total(
                            count + more.count,
                            sum.add(more.sum),
                            min.min(more.min),
                            max.max(more.max),
                            Math.max(digits, more.digits));
        }
    }

    FieldValue(String name, boolean isSummed, DecimalMark mark) {
        this.path = Condition.fullPath(name);
        this.isSummed = isSummed;
        this.mark = mark;
    }

    void clear() {
        total = Total.NONE;
        unread = Optional.empty();
        chars = 0;
        values.clear();
    }

    /** @param spelling JSON, or a string in quotes but without escapes */
    void addSpelled(String spelling, ValueType type) {
        add(Comparison.unquoted(spelling), spelling.startsWith("\""), type);
    }

    /** Adds the number that a schema means by a value, or else its last spelling. The number for Infinity only has an order. */
    void add(String text, boolean isQuoted, ValueType type) {
        Value value = new Value(text, isQuoted);
        if (!type.equals(ValueType.ANY)) {
            for (String other : type.spellings(isQuoted ? '"' + text + '"' : text)) {
                boolean isMeant = other.startsWith("\"") ? value.isQuoted() : !other.contains("1e999");
                value = isMeant ? new Value(Comparison.unquoted(other), other.startsWith("\"")) : value;
            }
        }
        if (isSummed) {
            addNumber(value, type);
        } else if ((chars += value.text().length() + 3) <= MAX_CHARS) {
            values.add(value);
        }
    }

    private void addNumber(Value value, ValueType type) {
        String text = value.text();
        BigDecimal number = number(value, type);
        if (number != null) {
            total = total.plus(new Total(1, number, number, number, number.precision() + Math.abs(number.scale())));
        } else if (!text.isBlank()
                && (value.isQuoted() || !List.of("null", "[]", "{}").contains(text))) {
            boolean needsMark = mark == DecimalMark.UNNAMED && DecimalMark.isNeededFor(text);
            Example example = new Example(path, text, needsMark ? Example.DECIMAL_MARK : "number");
            unread = needsMark || unread.isEmpty() ? Optional.of(example) : unread;
        }
    }

    private @Nullable BigDecimal number(Value value, ValueType type) {
        String text = value.text();
        if (text.length() > 2 * MAX_DIGITS || (value.isQuoted() && Comparison.isCode(text, type.isText()))) {
            return null;
        }
        // Only a text has a choice of its mark.
        DecimalMark own = type.isText() || type.equals(ValueType.ANY) ? mark : DecimalMark.UNNAMED;
        try {
            BigDecimal number =
                    value.isQuoted() || text.charAt(0) > '9' ? own.read(text).orElse(null) : new BigDecimal(text);
            return number != null
                            && number.precision() <= MAX_DIGITS
                            && Math.abs(number.precision() - 1L - number.scale()) <= MAX_DIGITS
                    ? number
                    : null;
        } catch (NumberFormatException exponentBeyondAnInt) {
            return null;
        }
    }

    /** Returns the name of the record's group. A text stays as it is, and all else has only one spelling there. */
    @Nullable
    String name() {
        if (values.size() == 1 && values.get(0).isQuoted()) {
            return values.get(0).text();
        }
        String json = json();
        if ("[{".indexOf(json.charAt(0)) < 0) {
            return json.equals("null") ? null : nameOfScalar(new Value(json, false));
        }
        try (JsonParser parser = EventFilter.JSON_OF_SEARCH.createParser(json)) {
            parser.nextToken();
            return nameOf(parser);
        } catch (IOException nestedTooDeeply) {
            return json;
        }
    }

    private String nameOfScalar(Value value) {
        BigDecimal number = value.isQuoted() ? null : number(value, ValueType.ANY);
        return number == null ? value.json() : text(number);
    }

    /** Returns compact JSON in which objects are sorted. It stops as soon as the name is too long. */
    private String nameOf(JsonParser json) throws IOException {
        JsonToken first = json.currentToken();
        if (first.isScalarValue()) {
            return nameOfScalar(new Value(json.getText(), first == JsonToken.VALUE_STRING || json.isNaN()));
        }
        if (first == JsonToken.FIELD_NAME) {
            String name = new Value(json.getText(), true).json();
            json.nextToken();
            return name + ":" + nameOf(json);
        }
        List<String> parts = new ArrayList<>();
        for (int length = 0; length <= MAX_NAME_CHARS && !json.nextToken().isStructEnd(); ) {
            parts.add(nameOf(json));
            length += parts.getLast().length();
        }
        return first == JsonToken.START_ARRAY
                ? "[" + String.join(",", parts) + "]"
                : parts.stream().sorted().collect(Collectors.joining(",", "{", "}"));
    }

    /** Several values, as of a repeated name or of {@code items.sku}, become an array. */
    String json() {
        return values.size() > 1
                ? values.stream().map(Value::json).collect(Collectors.joining(",", "[", "]"))
                : values.isEmpty() ? "null" : values.get(0).json();
    }

    static String text(BigDecimal number) {
        return (number.scale() > 0 ? number.stripTrailingZeros() : number).toPlainString();
    }
}

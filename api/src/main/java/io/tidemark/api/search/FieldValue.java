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

/** What one record has in one field of a {@link StatsFields}: either its numbers, or its values as they are. Used by one thread. */
final class FieldValue implements StatsField {
    /** The most digits of a number, and its largest exponent. */
    private static final int MAX_DIGITS = 400;

    final String path;
    final boolean isSummed;
    Optional<String> array = Optional.empty();

    private final boolean keepsNumbers;
    private final List<BigDecimal> numbers = new ArrayList<>();
    private Total total = Total.NONE;
    private Optional<Example> unread = Optional.empty();
    private long chars;
    private final DecimalMark mark;
    private final List<Value> values = new ArrayList<>();

    /** A text, or else JSON. */
    private record Value(String text, boolean isQuoted) {
        String json() {
            return isQuoted ? TextNode.valueOf(text).toString() : text;
        }
    }

    FieldValue(String name, Use use, DecimalMark mark) {
        this.path = Condition.fullPath(name);
        this.isSummed = use != Use.VALUE;
        this.keepsNumbers = use == Use.NUMBERS;
        this.mark = mark;
    }

    void clear() {
        total = Total.NONE;
        unread = Optional.empty();
        chars = 0;
        array = Optional.empty();
        values.clear();
        numbers.clear();
    }

    @Override
    public Total total() {
        return total;
    }

    @Override
    public List<BigDecimal> numbers() {
        return numbers;
    }

    @Override
    public Optional<Example> notANumber() {
        return unread;
    }

    @Override
    public Optional<String> array() {
        return array;
    }

    @Override
    public long chars() {
        return chars;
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
            Total single = Total.of(number);
            total = total.plus(single);
            if (keepsNumbers) {
                keep(number, single.digits());
            }
        } else if (!text.isBlank()
                && (value.isQuoted() || !List.of("null", "[]", "{}").contains(text))) {
            boolean needsMark = mark == DecimalMark.UNNAMED && DecimalMark.isNeededFor(text);
            Example example = new Example(path, text, needsMark ? Example.DECIMAL_MARK : "number");
            unread = needsMark || unread.isEmpty() ? Optional.of(example) : unread;
        }
    }

    private void keep(BigDecimal number, int digits) {
        chars += digits + 3;
        if (chars <= MAX_CHARS) {
            numbers.add(number);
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

    @Override
    public @Nullable String name() {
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
        return number == null ? value.json() : Total.text(number);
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

    @Override
    public String json() {
        return values.size() > 1
                ? values.stream().map(Value::json).collect(Collectors.joining(",", "[", "]"))
                : values.isEmpty() ? "null" : values.get(0).json();
    }
}

package io.tidemark.api.search;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.api.search.FieldNode.Array;
import io.tidemark.api.search.FieldNode.Member;
import io.tidemark.api.search.FieldNode.Scalar;
import io.tidemark.api.search.FieldNode.Struct;
import io.tidemark.api.search.Fields.Found;
import io.tidemark.api.search.Fields.Header;
import io.tidemark.api.search.Fields.Part;
import io.tidemark.api.search.StatsField.Use;
import io.tidemark.range.Uncompared.Example;
import io.tidemark.schemas.record.ValueType;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What one record has in one {@link StatsField}: either its numbers, or its values as they are. Immutable once read.
 */
public final class FieldValue {
    /**
     * The most characters that are kept of one record. If {@link #chars} is higher, the values or numbers are
     * incomplete.
     */
    public static final int MAX_CHARS = 100_000;

    /** A {@link #name} with more characters may be incomplete. */
    public static final int MAX_NAME_CHARS = 1_000;

    /** The most digits of a number, and its largest exponent. */
    private static final int MAX_DIGITS = 400;

    /**
     * Limits the CPU time for one record to a fraction of a second. An addition's cost is the number of digits in its
     * sum.
     */
    private static final int MAX_ADDED_DIGITS = 10_000_000;

    private static final List<String> EMPTY_JSON = List.of("null", "[]", "{}");
    private static final JsonFactory JSON_OF_NAMES = FieldScanner.JSON_OF_READS
            .rebuild()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    private final String path;
    private final Use use;
    private final DecimalMark mark;
    private final List<Value> values = new ArrayList<>(1);
    private final List<BigDecimal> numbers = new ArrayList<>(0);
    private Total total = Total.NONE;
    private Optional<Example> notANumber = Optional.empty();
    private Optional<String> array = Optional.empty();
    private boolean isPresent;
    private long chars;
    private long addedDigits;

    /** A string without its quotes, or else JSON. */
    private record Value(String text, boolean isQuoted) {
        /** @param spelling JSON, or a string in quotes but without escapes */
        static Value spelled(String spelling) {
            return new Value(Comparison.unquoted(spelling), spelling.startsWith("\""));
        }

        String json() {
            return isQuoted ? TextNode.valueOf(text).toString() : text;
        }
    }

    private FieldValue(String path, Use use, DecimalMark mark) {
        this.path = path;
        this.use = use;
        this.mark = mark;
    }

    static FieldValue read(Fields fields, StatsField field, DecimalMark mark) throws TooCostlyException {
        FieldValue value = new FieldValue(fields.meant(field.path()), field.use(), mark);
        Found found = fields.find(value.path);
        value.array = found.array();
        for (int i = 0; i < found.values().size(); i++) {
            switch (found.values().get(i)) {
                case Member member -> value.add(member.value());
                case Part whole -> value.addWhole(whole);
                case Header header -> value.addHeader(header);
            }
        }
        return value;
    }

    private void addHeader(Header header) throws TooCostlyException {
        if (header.value().isPresent()) {
            add(new Value(Condition.textOf(header.value().get().textOrBase64()), true), ValueType.ANY);
        }
    }

    private void addWhole(Part part) throws TooCostlyException {
        if (part.json().isPresent()) {
            add(part.json().get());
        } else {
            add(new Value(part.textOrBase64(), true), ValueType.ANY);
        }
    }

    private void add(FieldNode node) throws TooCostlyException {
        isPresent = true;
        switch (node) {
            case Scalar scalar -> add(meantBy(scalar), scalar.type());
            case Array elements -> addArray(elements);
            case Struct struct
            when struct.meaning().isPresent() -> add(struct.meaning().get());
            case Struct _ -> add(new Value(node.json(), false), ValueType.ANY);
        }
    }

    /** A sum takes the elements of an array, and any other use the whole array. */
    private void addArray(Array node) throws TooCostlyException {
        if (array.isEmpty() && hasSeveralElements(node)) {
            array = Optional.of(path);
        }
        if (use == Use.VALUE) {
            add(Value.spelled(node.type().decode(node.json()).orElseGet(node::json)), ValueType.ANY);
            return;
        }
        for (int i = 0; i < node.elements().size(); i++) {
            add(node.elements().get(i));
        }
    }

    private static boolean hasSeveralElements(Array node) {
        return node.size() > 1
                || (node.size() == 1 && node.elements().getFirst() instanceof Array inner && hasSeveralElements(inner));
    }

    /**
     * Returns a value as its schema interprets it: as a number if it stands for one, and otherwise in the last of its
     * spellings.
     */
    private static Value meantBy(Scalar scalar) {
        Value value = new Value(scalar.text(), scalar.kind() != Scalar.Kind.LITERAL);
        if (scalar.type().equals(ValueType.ANY)) {
            return value;
        }
        for (String spelling : scalar.type().spellings(value.isQuoted() ? '"' + value.text() + '"' : value.text())) {
            Value other = Value.spelled(spelling);
            // 1e999 stands in for Infinity in comparisons, and must not be aggregated.
            if (other.isQuoted() ? value.isQuoted() : !spelling.contains("1e999")) {
                value = other;
            }
        }
        return value;
    }

    private void add(Value value, ValueType type) throws TooCostlyException {
        if (use == Use.VALUE) {
            chars += value.text().length() + 3;
            if (chars <= MAX_CHARS) {
                values.add(value);
            }
            return;
        }
        BigDecimal number = number(value, type);
        if (number != null) {
            addNumber(number);
        } else if (!value.text().isBlank() && (value.isQuoted() || !EMPTY_JSON.contains(value.text()))) {
            addOtherThanNumber(value.text());
        }
    }

    private void addNumber(BigDecimal number) throws TooCostlyException {
        Total single = Total.of(number);
        total = total.plus(single);
        addedDigits += total.digits();
        if (addedDigits > MAX_ADDED_DIGITS) {
            throw new TooCostlyException();
        }
        if (use == Use.NUMBERS) {
            chars += single.digits() + 3;
            if (chars <= MAX_CHARS) {
                numbers.add(number);
            }
        }
    }

    private void addOtherThanNumber(String text) {
        boolean needsMark = mark == DecimalMark.UNNAMED && DecimalMark.isNeededFor(text);
        if (needsMark || notANumber.isEmpty()) {
            notANumber = Optional.of(new Example(path, text, needsMark ? Example.DECIMAL_MARK : "number"));
        }
    }

    private @Nullable BigDecimal number(Value value, ValueType type) {
        String text = value.text();
        if (text.length() > 2 * MAX_DIGITS || (value.isQuoted() && Comparison.isCode(text, type.isText()))) {
            return null;
        }
        // The query's decimal separator applies only to strings.
        DecimalMark own = type.isText() || type.equals(ValueType.ANY) ? mark : DecimalMark.UNNAMED;
        try {
            boolean isJsonNumber = !value.isQuoted() && text.charAt(0) <= '9';
            BigDecimal number =
                    isJsonNumber ? new BigDecimal(text) : own.read(text).orElse(null);
            return number != null && isWithinLimit(number) ? number : null;
        } catch (NumberFormatException exponentBeyondAnInt) {
            return null;
        }
    }

    private static boolean isWithinLimit(BigDecimal number) {
        return number.precision() <= MAX_DIGITS && Math.abs(number.precision() - 1L - number.scale()) <= MAX_DIGITS;
    }

    /** Returns whether a key or value has the field, even if only as null. */
    boolean isPresent() {
        return isPresent;
    }

    public Total total() {
        return total;
    }

    public List<BigDecimal> numbers() {
        return numbers;
    }

    /** Returns a value that is left out of the total, although it is neither null nor empty. */
    public Optional<Example> notANumber() {
        return notANumber;
    }

    /** Returns the full path of the outermost array with several elements that is the field, or contains it. */
    public Optional<String> array() {
        return array;
    }

    /** Returns about how many characters the values or the single numbers have. */
    public long chars() {
        return chars;
    }

    public String json() {
        if (values.isEmpty()) {
            return "null";
        }
        List<String> all = new ArrayList<>(values.size());
        for (int i = 0; i < values.size(); i++) {
            all.add(values.get(i).json());
        }
        return FieldNode.joined(all);
    }

    /** Returns the value as a group key, or null if there is no value. All spellings of a value have the same key. */
    public @Nullable String name() {
        if (values.size() == 1 && values.getFirst().isQuoted()) {
            return values.getFirst().text();
        }
        String json = json();
        if ("[{".indexOf(json.charAt(0)) < 0) {
            return json.equals("null") ? null : nameOfScalar(new Value(json, false));
        }
        try (JsonParser parser = JSON_OF_NAMES.createParser(json)) {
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
        int length = 0;
        while (length <= MAX_NAME_CHARS && !json.nextToken().isStructEnd()) {
            parts.add(nameOf(json));
            length += parts.getLast().length();
        }
        return first == JsonToken.START_ARRAY
                ? "[" + String.join(",", parts) + "]"
                : parts.stream().sorted().collect(Collectors.joining(",", "{", "}"));
    }
}

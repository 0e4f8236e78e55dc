package io.tidemark.schemas.record;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.TextNode;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Says what a value in decoded JSON means, where the JSON shows a number as a text or leaves it out. It reads the
 * {@link Shape} from which a table gets its columns, and keeps only the parts that it is asked for. Thread-safe.
 */
public final class ValueType {
    /** The type of a value without a schema. */
    public static final ValueType ANY = new ValueType(Shape.Scalar.JSON, Optional.empty());

    public static final ValueType DOUBLE = of(Shape.Scalar.DOUBLE);

    private static final Pattern DIGITS = Pattern.compile("-?\\d{1,20}");

    /** Numbers beyond any double. NaN is above all numbers, as in the SQL of DuckDB and Spark. */
    private static final Map<String, String> NOT_FINITE =
            Map.of("Infinity", "1e999", "-Infinity", "-1e999", "NaN", "1e9999");

    private final Shape shape;
    private final Optional<Shape.Converted> meaning;
    private final Optional<String> unset;
    private final Map<String, ValueType> parts = new ConcurrentHashMap<>();

    /** A large struct takes milliseconds to build, and a recursive one can be on many paths. */
    private volatile SoftReference<Map<String, Shape.Field>> fields = new SoftReference<>(null);

    ValueType(Shape shape, Optional<String> unset) {
        this.shape = shape instanceof Shape.Encoded encoded ? encoded.raw() : shape;
        this.meaning = shape instanceof Shape.Encoded encoded ? Optional.of(encoded.meaning()) : Optional.empty();
        this.unset = unset;
    }

    /** Returns the type of a field of this object: of a struct, a map, or the wrapper of a union. */
    public ValueType field(String name) {
        return switch (shape) {
            case Shape.Struct struct ->
                parts.computeIfAbsent(
                        name,
                        _ -> Optional.ofNullable(fieldsOf(struct).get(name))
                                .map(field -> new ValueType(field.shape(), field.unset()))
                                .orElse(ANY));
            case Shape.Choice union
            when isWrapper() ->
                parts.computeIfAbsent(name, _ -> of(union.branches().get().getOrDefault(name, Shape.Scalar.JSON)));
            case Shape.MapOf map ->
                parts.computeIfAbsent("", _ -> of(map.value().get()));
            default -> ANY;
        };
    }

    private Map<String, Shape.Field> fieldsOf(Shape.Struct struct) {
        Map<String, Shape.Field> known = Objects.requireNonNullElseGet(fields.get(), struct.fields());
        fields = new SoftReference<>(known);
        return known;
    }

    public ValueType element() {
        return shape instanceof Shape.ListOf list
                ? parts.computeIfAbsent("", _ -> of(list.element().get()))
                : ANY;
    }

    private static ValueType of(Shape shape) {
        return new ValueType(shape, Optional.empty());
    }

    /** Returns whether a value is an object whose only field is named like a branch of a union. */
    public boolean isWrapper() {
        return shape instanceof Shape.Choice union && union.selector().isEmpty();
    }

    /** Returns whether the schema says that this is a text, even if it has only digits. */
    public boolean isText() {
        return shape == Shape.Scalar.STRING;
    }

    /** Returns the JSON of the value that is meant if this field is left out. */
    public Optional<String> unset() {
        return unset;
    }

    /** Returns whether a value stands for another one, as the objects and bytes of Connect's decimals do. */
    public boolean isEncoded() {
        return meaning.isPresent();
    }

    /** Returns the JSON of the number or time that the JSON of an encoded value stands for. */
    public Optional<String> decode(String json) {
        return meaning.flatMap(converted -> converted
                .convert()
                .apply(json)
                .map(text -> converted.result() instanceof Shape.Decimal ? text : '"' + text + '"'));
    }

    /**
     * Returns a single value, and then each other way to spell what it means.
     *
     * @param shown a JSON literal, or a string in quotes but without escapes. The results have that form too.
     */
    public List<String> spellings(String shown) {
        List<String> all = new ArrayList<>(List.of(shown));
        Optional<String> text =
                shown.startsWith("\"") ? Optional.of(shown.substring(1, shown.length() - 1)) : Optional.empty();
        if (!isEncoded() || shape == Shape.Scalar.LONG) {
            text.flatMap(this::plainMeaning)
                    .filter(other -> !other.equals(shown))
                    .ifPresent(all::add);
        }
        if (isEncoded() && !shown.equals("null")) {
            decode(text.map(TextNode::valueOf).map(TextNode::toString).orElse(shown))
                    .ifPresent(all::add);
        }
        return all;
    }

    private Optional<String> plainMeaning(String text) {
        if (shape == Shape.Scalar.LONG || shape instanceof Shape.Decimal) {
            return Optional.of(text).filter(DIGITS.asMatchPredicate());
        }
        if (shape == Shape.Scalar.LATIN1_BYTES) {
            return asText(text.getBytes(ISO_8859_1));
        }
        if (shape == Shape.Scalar.BASE64_BYTES) {
            return asText(Base64.getDecoder().decode(text));
        }
        return shape == Shape.Scalar.DOUBLE ? Optional.ofNullable(NOT_FINITE.get(text)) : Optional.empty();
    }

    private static Optional<String> asText(byte[] bytes) {
        return Optional.of('"' + new String(bytes, UTF_8) + '"').filter(text -> text.indexOf('\uFFFD') < 0);
    }
}

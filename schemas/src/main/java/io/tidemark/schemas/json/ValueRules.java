package io.tidemark.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.schemas.format.JsonText;
import io.tidemark.schemas.format.SchemaException;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Decides whether all values of a writer satisfy a keyword of the reader that has no schema inside. */
final class ValueRules {
    /** Dividing numbers with larger exponents takes too long. */
    private static final int MAX_SCALE = 1_000;

    private ValueRules() {}

    /** Returns why some values may not satisfy the keyword; empty if all do, or if it is not such a keyword. */
    static Optional<String> misfit(Values writer, Part reader, String keyword, ComparisonBudget budget) {
        JsonNode value = reader.value(keyword);
        return switch (keyword) {
            case "type" ->
                writer.kinds().stream()
                        .filter(Predicate.not(Kind.allowedBy(value)::contains))
                        .sorted()
                        .findFirst()
                        .map(kind -> "the writer allows the type " + kind.typeName() + ", and the reader does not");
            case "enum" -> unlisted(writer.listed(budget), budget.normalForms(value.valueStream()));
            case "const" -> unlisted(writer.listed(budget), budget.normalForms(Stream.of(value)));
            default ->
                holds(writer, reader, keyword)
                        ? Optional.empty()
                        : Optional.of("the reader's " + keyword + " is new or stricter than the writer's");
        };
    }

    private static Optional<String> unlisted(Optional<Set<String>> written, Set<String> allowed) {
        if (written.isEmpty()) {
            return Optional.of("the reader allows only the values that it lists, and the writer allows others");
        }
        return written.get().stream()
                .filter(value -> !allowed.contains(value))
                .findFirst()
                .map(value -> "the reader is missing the writer's value " + SchemaException.quoted(plain(value)));
    }

    /** Returns a normal form as people write it: 10 in place of 1E+1, and a string without its quotes. */
    private static String plain(String normalForm) {
        JsonNode value = JsonText.read(normalForm);
        if (value.isNumber() && Math.abs((long) value.decimalValue().scale()) <= MAX_SCALE) {
            return value.decimalValue().toPlainString();
        }
        return value.isTextual() ? value.asText() : normalForm;
    }

    private static boolean holds(Values writer, Part reader, String keyword) {
        JsonNode value = reader.value(keyword);
        boolean hasNumbers = writer.canBe(Kind.INTEGER) || writer.canBe(Kind.FRACTION);
        return switch (keyword) {
            case "minimum", "exclusiveMinimum" -> !hasNumbers || isWithin(writer, reader, Side.LOWER);
            case "maximum", "exclusiveMaximum" -> !hasNumbers || isWithin(writer, reader, Side.UPPER);
            case "multipleOf" -> !hasNumbers || writer.valuesOf(keyword).anyMatch(step -> isMultiple(step, value));
            case "minLength", "maxLength" -> !writer.canBe(Kind.STRING) || hasSize(writer, keyword, value);
            case "minItems", "maxItems" -> !writer.canBe(Kind.ARRAY) || hasSize(writer, keyword, value);
            case "minProperties", "maxProperties" -> !writer.canBe(Kind.OBJECT) || hasSize(writer, keyword, value);
            case "pattern", "format" ->
                !writer.canBe(Kind.STRING) || writer.valuesOf(keyword).anyMatch(value::equals);
            case "uniqueItems" ->
                !writer.canBe(Kind.ARRAY)
                        || !value.asBoolean()
                        || writer.valuesOf(keyword).anyMatch(value::equals);
            default -> true;
        };
    }

    private static boolean hasSize(Values writer, String keyword, JsonNode limit) {
        Stream<Double> own = writer.valuesOf(keyword).map(JsonNode::asDouble);
        return keyword.startsWith("min")
                ? limit.asDouble() <= 0 || own.anyMatch(size -> size >= limit.asDouble())
                : own.anyMatch(size -> size <= limit.asDouble());
    }

    private static boolean isMultiple(JsonNode number, JsonNode step) {
        BigDecimal dividend = number.decimalValue();
        BigDecimal divisor = step.decimalValue();
        return number.equals(step)
                || (divisor.signum() != 0
                        && Math.abs((long) dividend.scale() - divisor.scale()) <= MAX_SCALE
                        && dividend.remainder(divisor).signum() == 0);
    }

    private enum Side {
        LOWER("minimum", "exclusiveMinimum"),
        UPPER("maximum", "exclusiveMaximum");

        private final String inclusive;
        private final String exclusive;

        Side(String inclusive, String exclusive) {
            this.inclusive = inclusive;
            this.exclusive = exclusive;
        }

        /** In draft 4, the exclusive keyword is a flag for the inclusive one. Later it is a number. */
        Stream<Bound> boundsOf(Part schema) {
            return Stream.of(inclusive, exclusive)
                    .filter(keyword -> schema.value(keyword).isNumber())
                    .map(keyword -> new Bound(
                            schema.value(keyword).decimalValue(),
                            keyword.equals(exclusive) || schema.value(exclusive).booleanValue()));
        }

        boolean implies(Bound tight, Bound loose) {
            int inwards = this == LOWER
                    ? tight.value().compareTo(loose.value())
                    : loose.value().compareTo(tight.value());
            return inwards > 0 || (inwards == 0 && (tight.isExclusive() || !loose.isExclusive()));
        }
    }

    private record Bound(BigDecimal value, boolean isExclusive) {}

    private static boolean isWithin(Values writer, Part reader, Side side) {
        return side.boundsOf(reader)
                .allMatch(bound ->
                        writer.parts().stream().flatMap(side::boundsOf).anyMatch(own -> side.implies(own, bound)));
    }
}

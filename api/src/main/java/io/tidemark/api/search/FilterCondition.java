package io.tidemark.api.search;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.ErrorTextShortener;
import io.tidemark.range.Uncompared.Example;
import io.tidemark.schemas.record.ValueType;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.event.ruler.Machine;
import software.amazon.event.ruler.MachineComplexityEvaluator;

/**
 * A part of a pattern in the syntax of Lambda's event filters. Event Ruler compares the single values. It does not get
 * whole patterns, because it would expand each {@code $or}, and try each combination of the elements of arrays.
 */
sealed interface FilterCondition {
    String OR = "$or";

    /** Returns the conditions that name a field of the object at which this condition applies. */
    Stream<Field> fields();

    /** Returns whether this condition has the operator {@code compare}, at any depth. */
    default boolean compares() {
        return fields().anyMatch(field -> switch (field) {
            case Leaf leaf -> !leaf.comparisons().isEmpty();
            case Nested nested -> nested.content().compares();
        });
    }

    /** An object of a pattern. */
    record AllOf(List<FilterCondition> parts) implements FilterCondition {
        @Override
        public Stream<Field> fields() {
            return parts.stream().flatMap(FilterCondition::fields);
        }
    }

    /** The list of {@code $or}, or of all patterns. */
    record AnyOf(List<FilterCondition> parts) implements FilterCondition {
        @Override
        public Stream<Field> fields() {
            return parts.stream().flatMap(FilterCondition::fields);
        }
    }

    /** A condition for the value of one field. */
    sealed interface Field extends FilterCondition {
        String name();

        @Override
        default Stream<Field> fields() {
            return Stream.of(this);
        }
    }

    /** A field whose value must be an object that meets {@code content}. */
    record Nested(String name, FilterCondition content, List<Field> inner) implements Field {}

    /**
     * A field with a list of allowed values and operators.
     *
     * @param allowed the list, as the pattern has it
     * @param ranges the arguments of its operators {@code numeric}
     * @param comparisons the pairs of each of its operators {@code compare}
     * @param strings the other entries in quotes, if all are strings that only their own spelling matches
     * @param machine has the other entries of the list
     * @param affirming has those without {@code anything-but}
     * @param hidesSurrogates whether both need {@link HiddenSurrogates}
     * @param operators how many entries of the list are operators. They slow each comparison.
     * @param wildcardStates these slow the comparison of each character
     */
    record Leaf(
            String name,
            JsonNode allowed,
            List<JsonNode> ranges,
            List<List<Comparison>> comparisons,
            Optional<Set<String>> strings,
            boolean hasNumber,
            Machine machine,
            Machine affirming,
            boolean hidesSurrogates,
            int operators,
            int wildcardStates)
            implements Field {
        private static final int MAX_WILDCARD_STATES = 20;
        private static final String FIELD = "v";

        /**
         * Any spelling of a value can match. But {@code anything-but} must not let a value in by another spelling than
         * the one that it names. So it tests the one that the JSON shows, or else all.
         *
         * @param value a JSON literal, or a string in quotes but without escapes
         * @param isShown false if the record only means this value
         */
        boolean matches(String value, ValueType type, boolean isShown) {
            if (!isShown && value.equals("null")) {
                return allowed.valueStream().anyMatch(JsonNode::isNull);
            }
            if (isShown && type.equals(ValueType.ANY)) {
                return matches(machine, value);
            }
            List<String> spellings = type.spellings(value);
            return (isShown ? matches(machine, value) : spellings.stream().allMatch(each -> matches(machine, each)))
                    || (spellings.size() > 1 && spellings.stream().anyMatch(each -> matches(affirming, each)));
        }

        /** Tests a value that JSON without a schema shows. */
        FilterResult test(String value, DecimalMark mark) {
            // Event Ruler is slow, and finds no value in a range that isInARange does not find.
            boolean needsRuler = allowed.size() > comparisons.size() + ranges.size();
            boolean isMet = needsRuler ? matches(machine, value) : isInARange(value);
            return isMet || comparisons.isEmpty() ? FilterResult.of(isMet) : compare(value, ValueType.ANY, mark);
        }

        /** Tests a value against the operators {@code compare}, which {@link #matches} leaves out. */
        FilterResult compare(String value, ValueType type, DecimalMark mark) {
            if (mark == DecimalMark.UNNAMED
                    && value.indexOf(',') > 0
                    && DecimalMark.isNeededFor(Comparison.unquoted(value))) {
                FilterResult point = compare(value, type, DecimalMark.POINT);
                FilterResult comma = compare(value, type, DecimalMark.COMMA);
                return point.isYes() == comma.isYes()
                        ? point.and(comma)
                        : FilterResult.of(new Example(name, Comparison.unquoted(value), Example.DECIMAL_MARK));
            }
            List<String> spellings = type.equals(ValueType.ANY) ? List.of(value) : type.spellings(value);
            FilterResult any = FilterResult.NO;
            for (List<Comparison> pairs : comparisons) {
                FilterResult all = FilterResult.YES;
                for (Comparison pair : pairs) {
                    all = all.and(pair.test(name, spellings, type.isText(), mark));
                }
                any = any.or(all);
            }
            return any;
        }

        /** Returns whether the list has a comparison with nothing but null. */
        boolean comparesWithNull(String operator) {
            return comparisons.stream().anyMatch(pairs -> Comparison.areAboutNull(pairs, operator));
        }

        boolean hasGlob() {
            return comparisons.stream().flatMap(List::stream).anyMatch(Comparison::hasGlob);
        }

        /** Returns whether the list has only what a typed condition gives, and no other operator of Lambda. */
        boolean mayBeTyped() {
            return allowed.valueStream()
                    .allMatch(entry ->
                            entry.isValueNode() || entry.has(Comparison.NAME) || entry.has("equals-ignore-case"));
        }

        private boolean matches(Machine entries, String value) {
            // Event Ruler takes longer than the parser does for the whole record.
            if (strings.isPresent()) {
                return strings.get().contains(value);
            }
            return !entries.rulesForEvent(new String[] {FIELD, hidesSurrogates ? HiddenSurrogates.hide(value) : value})
                            .isEmpty()
                    || isInARange(value);
        }

        /** Event Ruler finds a number in no range unless a double holds it exactly, which is rare for 19 digits. */
        private boolean isInARange(String value) {
            boolean isNumber = value.startsWith("-") || Character.isDigit(value.charAt(0));
            if (!isNumber || ranges.isEmpty()) {
                return false;
            }
            try {
                BigDecimal number = new BigDecimal(value);
                for (JsonNode range : ranges) {
                    if (contains(range, number)) {
                        return true;
                    }
                }
                return false;
            } catch (NumberFormatException exponentBeyondAnInt) {
                return false;
            }
        }

        /** @param range pairs of a comparison and a bound, such as {@code [">", 0, "<=", 5]} */
        private static boolean contains(JsonNode range, BigDecimal number) {
            for (int i = 0; i < range.size(); i += 2) {
                int order = number.compareTo(range.path(i + 1).decimalValue());
                if (!range.path(i).asText().contains(order < 0 ? "<" : order > 0 ? ">" : "=")) {
                    return false;
                }
            }
            return true;
        }

        boolean allowsAbsence() {
            return allowed.valueStream().anyMatch(Leaf::asksForAbsence);
        }

        boolean allowsOnlyAbsence() {
            return allowed.valueStream().allMatch(Leaf::asksForAbsence);
        }

        boolean asksForPresence() {
            return allowed.valueStream()
                    .anyMatch(operator -> operator.path("exists").asBoolean(false));
        }

        private static boolean containsNumber(JsonNode node) {
            return node.isNumber() || node.valueStream().anyMatch(Leaf::containsNumber);
        }

        private static boolean asksForAbsence(JsonNode operator) {
            return !operator.path("exists").asBoolean(true);
        }
    }

    /** @throws IllegalArgumentException if the pattern is wrong; the message says where and why */
    static FilterCondition of(JsonNode pattern) {
        if (!pattern.isObject() || pattern.isEmpty()) {
            throw new IllegalArgumentException(
                    "it must be an object with a field, such as {\"value\":{\"type\":[\"paid\"]}}");
        }
        List<FilterCondition> parts = new ArrayList<>();
        for (Map.Entry<String, JsonNode> field : pattern.properties()) {
            try {
                parts.add(of(field.getKey(), field.getValue()));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(ErrorTextShortener.text(field.getKey()) + ": " + e.getMessage(), e);
            }
        }
        return new AllOf(parts);
    }

    private static FilterCondition of(String name, JsonNode value) {
        if (name.isEmpty() || name.endsWith(".")) {
            throw new IllegalArgumentException("a name must not be empty, or end with a dot");
        }
        if (name.equals(OR)) {
            if (!value.isArray() || value.isEmpty()) {
                throw new IllegalArgumentException("it must be a list of objects");
            }
            return new AnyOf(value.valueStream().map(FilterCondition::of).toList());
        }
        if (value.isObject()) {
            FilterCondition content = of(value);
            return new Nested(name, content, content.fields().toList());
        }
        if (!value.isArray()) {
            throw new IllegalArgumentException("it must be an object, or a list of values such as [\"paid\"]");
        }
        Predicate<JsonNode> isComparison = entry -> entry.has(Comparison.NAME) && entry.size() == 1;
        Predicate<JsonNode> isNegation = entry -> entry.has("anything-but");
        Machine machine = machine(value, isComparison);
        return new Leaf(
                name,
                value,
                value.findValues("numeric"),
                value.valueStream()
                        .filter(isComparison)
                        .map(entry -> Comparison.allOf(entry.path(Comparison.NAME)))
                        .toList(),
                strings(value.valueStream().filter(isComparison.negate()).toList()),
                Leaf.containsNumber(value),
                machine,
                value.valueStream().anyMatch(isNegation) ? machine(value, isComparison.or(isNegation)) : machine,
                HiddenSurrogates.areNeeded(value),
                operators(value),
                wildcardStates(value, machine));
    }

    /** In UTF-8, which Event Ruler compares, half of a surrogate pair is a question mark. */
    private static Optional<Set<String>> strings(List<JsonNode> entries) {
        boolean arePlain = entries.stream()
                .allMatch(entry -> entry.isTextual()
                        && FilterShortcut.isLiteral(entry)
                        && !entry.asText().contains("?"));
        return arePlain
                ? Optional.of(entries.stream()
                        .map(entry -> '"' + entry.asText() + '"')
                        .collect(Collectors.toSet()))
                : Optional.empty();
    }

    private static Machine machine(JsonNode allowed, Predicate<JsonNode> isLeftOut) {
        List<JsonNode> entries =
                allowed.valueStream().filter(isLeftOut.negate()).toList();
        try {
            Machine machine = Machine.builder().build();
            // Event Ruler refuses an empty list, and should say so if the user has written one.
            if (!entries.isEmpty() || allowed.isEmpty()) {
                String rule = "{\"" + Leaf.FIELD + "\":" + entries + "}";
                machine.addRule(Leaf.FIELD, HiddenSurrogates.areNeeded(allowed) ? HiddenSurrogates.hide(rule) : rule);
            }
            return machine;
        } catch (IOException | RuntimeException e) {
            String reason = e instanceof JsonProcessingException json
                    ? json.getOriginalMessage()
                    : String.valueOf(e.getMessage());
            throw new IllegalArgumentException(
                    reason.startsWith("Cannot compare number") ? reason + ". Round it to 15 digits" : reason, e);
        }
    }

    /** Returns how many positions of the wildcards a comparison may have to follow at once. */
    private static int wildcardStates(JsonNode allowed, Machine machine) {
        int states = stars(allowed) == 0
                ? 0
                : machine.evaluateComplexity(new MachineComplexityEvaluator(Leaf.MAX_WILDCARD_STATES + 1));
        if (states > Leaf.MAX_WILDCARD_STATES) {
            throw new IllegalArgumentException("its wildcards are too complex: use fewer asterisks, and fewer repeated"
                    + " characters after them");
        }
        return states;
    }

    /** Counts the operators of a pattern, such as {@code prefix}. */
    static int operators(JsonNode pattern) {
        return pattern.isArray()
                ? (int) pattern.valueStream().filter(JsonNode::isObject).count()
                : pattern.propertyStream()
                        .mapToInt(field -> field.getKey().equals(OR)
                                ? field.getValue()
                                        .valueStream()
                                        .mapToInt(FilterCondition::operators)
                                        .sum()
                                : operators(field.getValue()))
                        .sum();
    }

    /** Counts the stars in the wildcards of a pattern. */
    static int stars(JsonNode pattern) {
        int stars = pattern.valueStream().mapToInt(FilterCondition::stars).sum();
        return stars
                + (int) pattern.path("wildcard")
                        .toString()
                        .chars()
                        .filter(each -> each == '*')
                        .count();
    }
}

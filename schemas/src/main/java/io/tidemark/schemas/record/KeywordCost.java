package io.tidemark.schemas.record;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Estimates the work of one keyword of a JSON Schema, without that of the schemas inside it. Most need one step.
 *
 * @param schemaSize the size of the keyword's own value
 * @param patternSteps the size of the patterns that it tries
 */
record KeywordCost(String keyword, long schemaSize, long patternSteps) {
    private static final int VALUES_PER_STEP = 16;
    private static final int CHARS_PER_VALUE = 16;

    /** How many characters times steps of a pattern, or how many comparisons, take as long as a step. */
    private static final int COMPARISONS_PER_STEP = 500;

    private static final Set<String> WITH_DATA = Set.of("enum", "const", "multipleOf", "dependentRequired");

    static KeywordCost of(String keyword, JsonNode value, long patternSteps) {
        return new KeywordCost(
                keyword, WITH_DATA.contains(keyword) || value.isNumber() ? size(value) : value.size(), patternSteps);
    }

    /** @param notes gives the number of notes that other keywords have made about the value */
    long steps(JsonNode value, LongSupplier notes) {
        long values = switch (keyword) {
            case "$ref", "type" -> 0;
            case "enum" -> size(value);
            case "const", "multipleOf", "maxLength", "minLength" -> schemaSize + size(value);
            // Texts with equal hashes are compared in pairs.
            case "uniqueItems" ->
                size(value) + (long) value.size() * value.size() * VALUES_PER_STEP / COMPARISONS_PER_STEP;
            case "unevaluatedItems", "unevaluatedProperties" ->
                (value.size() + notes.getAsLong()) * (1 + notes.getAsLong());
            default -> schemaSize + value.size();
        };
        long comparisons = patternSteps == 0 ? 0 : patternSteps * matchedChars(value);
        return 1 + values / VALUES_PER_STEP + comparisons / COMPARISONS_PER_STEP;
    }

    private static long matchedChars(JsonNode value) {
        return value.isTextual()
                ? value.textValue().length()
                : value.propertyStream()
                        .mapToLong(field -> 1 + field.getKey().length())
                        .sum();
    }

    /** Returns the number of values. A long text or number counts as several. */
    private static long size(JsonNode value) {
        if (value.isNumber()) {
            BigDecimal number = JsonNumbers.requireShort(value.decimalValue());
            return 1L + (number.precision() + Math.abs(number.scale())) / 4;
        }
        long size = 1L + (value.isTextual() ? value.textValue().length() / CHARS_PER_VALUE : 0);
        for (JsonNode part : value) {
            size += size(part);
        }
        return size;
    }
}

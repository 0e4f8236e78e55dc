package io.tidemark.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.schemas.format.JsonText;
import io.tidemark.schemas.format.SchemaLimits;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Limits the work and the depth of one comparison of two JSON Schemas. Used by one thread. */
final class ComparisonBudget {
    private static final long MAX_STEPS = 15L * SchemaLimits.MAX_COMPARISONS;
    private static final int MAX_LEVELS = 2 * SchemaLimits.MAX_DEPTH;
    private static final int STEPS_PER_VALUE = 5;
    private static final int CHARS_PER_STEP = 4;

    /** Ends the comparison. */
    static final class Exhausted extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private long steps;
    private int level;

    /** Counts small steps, such as the look at one keyword. */
    void spend(int count) {
        steps += count;
        if (steps > MAX_STEPS) {
            throw new Exhausted();
        }
    }

    /** Returns the normal forms of values, in their order, and counts that work. */
    Set<String> normalForms(Stream<JsonNode> values) {
        Set<String> forms = new LinkedHashSet<>();
        values.map(JsonText::normalForm).forEachOrdered(form -> {
            spend(STEPS_PER_VALUE + form.length() / CHARS_PER_STEP);
            forms.add(form);
        });
        return forms;
    }

    /** Counts the comparison of a pair of schemas, and runs it one level deeper. */
    <T> T nested(Supplier<T> comparison) {
        spend((int) (MAX_STEPS / SchemaLimits.MAX_COMPARISONS));
        level++;
        if (level > MAX_LEVELS) {
            throw new Exhausted();
        }
        T result = comparison.get();
        level--;
        return result;
    }
}

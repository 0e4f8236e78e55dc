package io.tidemark.schemas.record;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.FailFastAssertionException;
import com.networknt.schema.JsonNodePath;
import com.networknt.schema.JsonSchema;
import com.networknt.schema.PathType;
import com.networknt.schema.ValidationMessage;
import io.tidemark.concurrent.WorkMemory;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.LongConsumer;

/** One run of a JSON Schema on one value. It ends when its steps are used up. Used by one thread. */
final class JsonValidation extends ExecutionContext {
    private static final int MAX_STEPS = 100_000;

    /** Each level of the data can be behind several keywords, such as properties, anyOf and $ref. */
    private static final int MAX_NESTED_KEYWORDS = 4 * RecordLimits.MAX_DEPTH;

    /** The most that the library keeps for a step, such as an error and its path. */
    private static final int STEP_BYTES = 200;

    private final WorkMemory.Share memory;
    private long steps;
    private int depth;

    private JsonValidation(WorkMemory.Share memory) {
        this.memory = memory;
        getExecutionConfig().setFailFast(true);
        getExecutionConfig().setLocale(Locale.ENGLISH);
    }

    /** @throws MisfitException with the first error, if the value is invalid */
    static void run(JsonSchema schema, JsonNode value) {
        Set<ValidationMessage> errors = errorsOf(schema, value, steps -> {});
        if (!errors.isEmpty()) {
            throw misfit(errors.iterator().next());
        }
    }

    /**
     * @param onEnd is told the number of steps
     * @throws MisfitException if the validation is too costly
     */
    static Set<ValidationMessage> errorsOf(JsonSchema schema, JsonNode value, LongConsumer onEnd) {
        try (WorkMemory.Share memory = WorkMemory.PROCESS.newShare()) {
            JsonValidation run = new JsonValidation(memory);
            try {
                return schema.validate(run, value, value, new JsonNodePath(PathType.JSON_PATH));
            } catch (FailFastAssertionException e) {
                return e.getValidationMessages();
            } finally {
                onEnd.accept(run.steps);
            }
        }
    }

    private static MisfitException misfit(ValidationMessage error) {
        JsonNodePath place = error.getInstanceLocation();
        String message = error.getMessage();
        String prefix = place + ": ";
        MisfitException misfit =
                new MisfitException(message.substring(message.startsWith(prefix) ? prefix.length() : 0));
        for (int i = place.getNameCount() - 1; i >= 0; i--) {
            misfit = place.getElement(i) instanceof Number index
                    ? misfit.inElement(index.longValue())
                    : misfit.inField(place.getName(i));
        }
        return misfit;
    }

    void enter(long cost) {
        steps += cost;
        if (steps > MAX_STEPS) {
            throw MisfitException.costly("the validation needs more than " + MAX_STEPS + " steps");
        }
        if (++depth > MAX_NESTED_KEYWORDS) {
            throw MisfitException.costly("the validation goes through more than " + MAX_NESTED_KEYWORDS
                    + " nested keywords. Does a $ref lead in a circle?");
        }
        memory.growTo(Long.highestOneBit(steps) * 2 * STEP_BYTES);
    }

    void leave() {
        depth--;
    }

    long notesAt(JsonNodePath place) {
        return getAnnotations().asMap().getOrDefault(place, List.of()).size();
    }
}

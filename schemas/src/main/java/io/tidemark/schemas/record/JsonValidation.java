package io.tidemark.schemas.record;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Error;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.FailFastAssertionException;
import com.networknt.schema.Schema;
import com.networknt.schema.path.NodePath;
import io.tidemark.concurrent.WorkMemory;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.LongConsumer;

/** One run of a JSON Schema on one value. It ends when its steps are used up. Used by one thread. */
final class JsonValidation extends ExecutionContext {
    private static final int MAX_STEPS = 100_000;

    /** Each level of the data can be behind several keywords, such as properties, anyOf and $ref. */
    private static final int MAX_NESTED_KEYWORDS = 4 * RecordLimits.MAX_DEPTH;

    /** The most that the library keeps for a step, such as an error and its path. */
    private static final int STEP_BYTES = 200;

    private static final ExecutionConfig CONFIG =
            ExecutionConfig.builder().failFast(true).locale(Locale.ENGLISH).build();

    private final WorkMemory.Share memory;
    private long steps;
    private int depth;

    private JsonValidation(WorkMemory.Share memory) {
        super(CONFIG);
        this.memory = memory;
    }

    /** @throws MisfitException with the first error, if the value is invalid */
    static void run(Schema schema, JsonNode value) {
        Optional<Error> error = firstError(schema, value, _ -> {});
        if (error.isPresent()) {
            throw misfit(error.get());
        }
    }

    /**
     * @param onEnd is told the number of steps
     * @throws MisfitException if the validation is too costly
     */
    static Optional<Error> firstError(Schema schema, JsonNode value, LongConsumer onEnd) {
        try (WorkMemory.Share memory = WorkMemory.PROCESS.newShare()) {
            JsonValidation run = new JsonValidation(memory);
            try {
                schema.validate(run, value);
                return run.getErrors().stream().findFirst();
            } catch (FailFastAssertionException e) {
                return Optional.of(e.getError());
            } finally {
                onEnd.accept(run.steps);
            }
        }
    }

    private static MisfitException misfit(Error error) {
        NodePath path = error.getInstanceLocation();
        MisfitException misfit = new MisfitException(error.getMessage());
        for (int i = path.getNameCount() - 1; i >= 0; i--) {
            misfit = path.getElement(i) instanceof Number index
                    ? misfit.inElement(index.longValue())
                    : misfit.inField(path.getName(i));
        }
        return misfit;
    }

    void enter(long cost) {
        steps += cost;
        if (steps > MAX_STEPS) {
            throw MisfitException.costly("the validation needs more than " + MAX_STEPS + " steps");
        }
        depth++;
        if (depth > MAX_NESTED_KEYWORDS) {
            throw MisfitException.costly("the validation goes through more than " + MAX_NESTED_KEYWORDS
                    + " nested keywords. Check for a circular $ref.");
        }
        memory.growTo(Long.highestOneBit(steps) * 2 * STEP_BYTES);
    }

    void leave() {
        depth--;
    }

    long notesAt(NodePath path) {
        return getAnnotations().asMap().getOrDefault(path, List.of()).size();
    }
}

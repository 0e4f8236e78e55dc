package io.tidemark.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Position of a simulated consumer: the offset that it reads next. If the record there has been deleted, the consumer
 * continues at the log start. Used by one thread.
 */
public final class ConsumerPosition {
    private final SimulatedProcess process;
    private long next;

    public ConsumerPosition(SimulatedProcess process) {
        this.process = process;
    }

    public long next() {
        return next;
    }

    public void moveTo(long offset) {
        next = offset;
    }

    /**
     * Fetches from the current position. An out-of-range position is reset to the log start.
     *
     * @return the fetched batches; empty if the fetch failed or was out of range
     */
    public Optional<FetchedBatches> fetch(BiFunction<TestProcess, Long, FetchResult> request) {
        Optional<FetchResult> answer = process.ask(log -> request.apply(log, next));
        if (answer.isEmpty() || answer.get() instanceof FetchResult.FailedFetch) {
            assertThat(process.wasFaulty()).as("%s", answer).isTrue();
            return Optional.empty();
        }
        if (answer.get() instanceof FetchResult.OutOfRange outOfRange) {
            assertThat(next).as("only deleted offsets are out of range").isLessThan(outOfRange.logStartOffset());
            next = outOfRange.logStartOffset();
            return Optional.empty();
        }
        return Optional.of((FetchedBatches) answer.get());
    }
}

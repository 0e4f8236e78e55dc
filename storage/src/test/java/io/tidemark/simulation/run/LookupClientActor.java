package io.tidemark.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.ResultOrError;
import io.tidemark.log.OffsetLookupResult;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.TopicEnvironment;
import java.util.Optional;
import java.util.Random;

/** Simulated client that looks up offsets by timestamp. Each lookup must find the same offset as a full scan. */
record LookupClientActor(
        SimulatedProcess process, PartitionSimulationModel model, RandomTimestamps times, Random random)
        implements Runnable {
    private static final int LOOKUPS = 30;
    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final long MAX_TIMESTAMP = -3;

    @Override
    public void run() {
        for (int i = 0; i < LOOKUPS; i++) {
            ask(random.nextInt(4) == 0 ? -1 - random.nextInt(3) : times.forLookup());
        }
    }

    private void ask(long timestamp) {
        int mark = model.mark();
        Optional<ResultOrError<OffsetLookupResult>> answer =
                process.ask(log -> TopicEnvironment.list(log, 0, timestamp));
        if (answer.isPresent() && answer.get() instanceof ResultOrError.Success<OffsetLookupResult> success) {
            claim(model, mark, timestamp, success.value());
            return;
        }
        assertThat(process.wasFaulty()).as("%s", answer).isTrue();
    }

    /**
     * Saves the result of an offset lookup, to check it at the end of the simulation. The log can change during a
     * lookup. So the result must be correct for at least one state that the log had during the lookup.
     *
     * @param mark the value that {@link PartitionSimulationModel#mark} returned just before the lookup
     */
    static void claim(PartitionSimulationModel model, int mark, long timestamp, OffsetLookupResult answer) {
        model.claimScan("lookup of " + timestamp, mark, answer, state -> scan(model, state, timestamp));
    }

    private static OffsetLookupResult scan(
            PartitionSimulationModel model, PartitionSimulationModel.LogBounds state, long timestamp) {
        if (timestamp == LATEST) {
            return at(state.high(), Optional.empty());
        }
        if (timestamp == EARLIEST) {
            return at(state.low(), Optional.empty());
        }
        Optional<StoredRecord> found =
                timestamp == MAX_TIMESTAMP ? model.scanMaximum(state) : model.scan(state, timestamp);
        return found.map(match -> at(match.offset(), Optional.of(match.timestampMs())))
                .orElse(OffsetLookupResult.NO_MATCH);
    }

    private static OffsetLookupResult at(long offset, Optional<Long> timestampMs) {
        return new OffsetLookupResult(Optional.of(offset), timestampMs, Optional.of(0));
    }
}

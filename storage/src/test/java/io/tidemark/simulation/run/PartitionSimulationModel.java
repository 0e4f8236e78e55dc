package io.tidemark.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.BatchReferenceWithOffset;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.ReferencedBatches;
import io.tidemark.simulation.TopicEnvironment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reference model of the simulated partition: remembers every record ever stored, and validates the head after each
 * store call. Simulated clients can register assertions, which run at the end of the simulation.
 */
final class PartitionSimulationModel {
    private final TopicEnvironment env;
    private final ModelHistory<LogBounds> states = new ModelHistory<>(new LogBounds(0, 0));
    private final List<BatchReferenceWithOffset> batches = new ArrayList<>();
    private final Map<Long, StoredRecord> records = new HashMap<>();
    private final List<Runnable> claims = new ArrayList<>();

    /** State of the log at one moment: its log start ({@code low}) and its high watermark ({@code high}). */
    record LogBounds(long low, long high) {}

    PartitionSimulationModel(TopicEnvironment env) {
        this.env = env;
    }

    /**
     * Reads the partition's head after a store call, and remembers the new records for later assertions. Checks that
     * the log start and the high watermark never decrease, and that offsets have no gaps.
     */
    void observe() {
        PartitionHead head = env.head(0);
        LogBounds last = now();
        LogBounds next = new LogBounds(head.offsets().low(), head.offsets().high());
        assertThat(next.low()).as("log start").isBetween(last.low(), next.high());
        assertThat(next.high()).as("high watermark").isGreaterThanOrEqualTo(last.high());
        assertThat(head.offsets().sealed())
                .as("new batches are in the tail")
                .isLessThanOrEqualTo(next.high() > last.high() ? last.high() : next.high());
        head.tailWithOffsets().stream()
                .filter(batch -> batch.baseOffset() >= last.high())
                .forEach(this::addBatch);
        states.add(next);
    }

    LogBounds now() {
        return states.now();
    }

    int mark() {
        return states.mark();
    }

    List<LogBounds> during(int mark) {
        return states.during(mark);
    }

    /** Adds an assertion that runs at the end of the simulation, when all stored records are known. */
    void claim(Runnable check) {
        claims.add(check);
    }

    StoredRecord recordAt(long offset) {
        return Optional.ofNullable(records.get(offset)).orElseThrow(() -> new AssertionError("no record at " + offset));
    }

    /** Returns the offsets of all records with this value. If there are several, a batch was stored twice. */
    List<Long> offsetsOf(String value) {
        return records.values().stream()
                .filter(found -> value(found).equals(value))
                .map(StoredRecord::offset)
                .toList();
    }

    static String value(StoredRecord found) {
        return found.value().orElseThrow().utf8();
    }

    /**
     * Saves a lookup's result, to check it when the simulation ends. The log can change during a lookup. So the result
     * must be correct for at least one state that the log had during the lookup.
     *
     * @param query describes the lookup in the failure message
     * @param startMark the value that {@link #mark} returned just before the lookup
     * @param answer the result that Tidemark returned
     * @param scan computes the correct result for one state of the log, by reading all its records
     */
    void claimScan(String query, int startMark, Object answer, Function<LogBounds, Object> scan) {
        List<LogBounds> during = during(startMark);
        claim(() -> assertThat(during.stream().map(scan))
                .as("%s at %s", query, during)
                .contains(answer));
    }

    /** Returns the first record in the given log state whose timestamp is at least {@code timestampMs}. */
    Optional<StoredRecord> scan(LogBounds state, long timestampMs) {
        for (long offset = state.low(); offset < state.high(); offset++) {
            if (recordAt(offset).timestampMs() >= timestampMs) {
                return Optional.of(recordAt(offset));
            }
        }
        return Optional.empty();
    }

    /** Returns the first record with the largest timestamp in the given log state. */
    Optional<StoredRecord> scanMaximum(LogBounds state) {
        Optional<StoredRecord> best = Optional.empty();
        for (long offset = state.low(); offset < state.high(); offset++) {
            StoredRecord found = recordAt(offset);
            if (best.isEmpty() || found.timestampMs() > best.get().timestampMs()) {
                best = Optional.of(found);
            }
        }
        return best;
    }

    void checkClaims() {
        claims.forEach(Runnable::run);
    }

    /**
     * Asserts that an entry of the index for lookups by timestamp is correct. An entry says, for example, "offsets 10
     * to 19 have no timestamp above 500". Lookups rely on this to skip those offsets.
     */
    void assertTrue(TimeIndexEntry entry) {
        assertThat(batches)
                .as("%s is true", entry)
                .noneMatch(batch -> batch.baseOffset() >= entry.fromOffset()
                        && batch.baseOffset() < entry.offset()
                        && batch.maxTimestampMs() > entry.previousMaxMs());
    }

    private void addBatch(BatchReferenceWithOffset batch) {
        batches.add(batch);
        for (StoredBatch stored : ReferencedBatches.read(env.objects(), batch)) {
            stored.records().forEach(found -> records.put(found.offset(), found));
        }
        assertThat(records).as("offsets have no gap").hasSize((int) batch.lastOffset() + 1);
    }
}

package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.CompactionCursor;
import io.tidemark.layout.SwapItem;
import io.tidemark.log.FetchedBatches;
import io.tidemark.maintenance.compaction.LogCompactor;
import io.tidemark.record.StoredBatch;
import io.tidemark.simulation.FaultInjector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * Runs compactions with limited time and memory. Time is measured in store calls: each call advances the test clock by
 * 1 ms.
 */
record LimitedCompactionRunner(CompactedTopicEnvironment compacted, int mapSizeBytes) {
    static final int ENDLESS = 1_000_000_000;

    private static final int A_LOT = 1 << 20;
    private static final Duration CALL = Duration.ofMillis(1);

    LimitedCompactionRunner(CompactedTopicEnvironment compacted) {
        this(compacted, MaintenanceSettings.USUAL.compactionMapBytes());
    }

    MaintenanceStepResult run(int calls) {
        return run(new FaultInjector(), calls, _ -> {});
    }

    /**
     * Compacts until the compaction ends or reaches its time limit.
     *
     * @param maxCalls the time limit, as a number of store calls. Each store call advances the test clock by 1 ms.
     * @param beforeCall hook that runs before each store call, with the call's index
     */
    MaintenanceStepResult run(FaultInjector watched, int maxCalls, IntConsumer beforeCall) {
        watched.beforeEach((_, number) -> {
            compacted.passes(CALL);
            beforeCall.accept(number);
        });
        CompactLogStep step = new CompactLogStep(new LogCompactor(
                compacted.items(watched), compacted.objects(watched), compacted.environment(), mapSizeBytes));
        return step.run(new MaintenanceStepInput(
                compacted.topic,
                compacted.partition,
                compacted.head(compacted.partition),
                compacted.now(),
                compacted.now().plus(CALL.multipliedBy(maxCalls))));
    }

    /**
     * Runs compaction until no work is left, and returns how many runs were needed. Each run must make progress.
     *
     * @param calls the time limit of each run, as a number of store calls
     */
    int runUntilIdle(int calls) {
        for (int runs = 0; ; runs++) {
            CompactionPosition before = progress();
            SwapItem.Passes passesBefore = passes();
            MaintenanceStepResult outcome = run(calls);
            if (outcome instanceof MaintenanceStepResult.Idle) {
                return runs;
            }
            assertThat(outcome).as("run %d", runs).isNotInstanceOf(MaintenanceStepResult.Skipped.class);
            // A pass for tombstones moves no offset.
            if (!(outcome instanceof MaintenanceStepResult.Done) || passes().equals(passesBefore)) {
                assertThat(progress()).as("run %d, %s", runs, outcome).isGreaterThan(before);
            }
        }
    }

    /**
     * Progress of a compaction.
     *
     * @param cleaned the offset below which the log is already compacted
     * @param next the offset at which an unfinished compaction continues; -1 if there is none
     */
    private record CompactionPosition(long cleaned, long next) implements Comparable<CompactionPosition> {
        @Override
        public int compareTo(CompactionPosition other) {
            return cleaned == other.cleaned ? Long.compare(next, other.next) : Long.compare(cleaned, other.cleaned);
        }
    }

    private CompactionPosition progress() {
        long cleaned = compacted.offsets().cleaned();
        return new CompactionPosition(
                cleaned,
                cursor().filter(cursor -> cursor.cleaned() == cleaned)
                        .map(CompactionCursor::next)
                        .orElse(-1L));
    }

    Optional<CompactionCursor> cursor() {
        return passes().unfinished();
    }

    private SwapItem.Passes passes() {
        return SwapItem.read(compacted.items(), compacted.partition).passes();
    }

    /**
     * Returns the stored batches as strings, so that a test can compare the results of two compactions. Omits the time
     * when tombstones expire (Kafka's delete horizon), because it depends on when compaction ran.
     */
    List<String> batches() {
        List<String> batches = new ArrayList<>();
        for (long next = compacted.offsets().low(); next < compacted.offsets().high(); ) {
            FetchedBatches fetched = compacted.fetch(next, A_LOT);
            fetched.batches().forEach(batch -> batches.add(describe(batch)));
            next = fetched.nextOffset();
        }
        return batches;
    }

    private static String describe(StoredBatch batch) {
        return batch.baseOffset() + ".." + batch.lastOffset() + " " + batch.records()
                + (batch.deleteHorizonMs().isPresent() ? " until a horizon" : "")
                + " max " + batch.maxTimestampMs() + " " + batch.timestampType()
                + (batch.isControl() ? " marker" : "")
                + (batch.isTransactional() ? " in a transaction of " + batch.producerId() : "");
    }

    /** Returns the item keys of all aborted transactions that are stored for the partition. */
    List<String> abortedTransactionKeys() {
        return compacted.itemsOf(compacted.partition).stream()
                .map(entry -> entry.key().sortKey())
                .filter(sort -> sort.startsWith("A#"))
                .toList();
    }
}

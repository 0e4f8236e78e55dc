package io.tidemark.queue;

import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.concurrent.CpuBudget;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.record.StoredBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * What one read has found for share consumers. They get only offsets that have a record for their program, because some
 * clients never acknowledge an answer without one.
 *
 * @param passed the offsets that the read has seen. Those outside {@code batches} have nothing to deliver.
 */
record ReadWindow(OffsetRange passed, List<Batch> batches, Optional<KafkaErrorDetails> failure) {
    static final ReadWindow NONE = new ReadWindow(OffsetRange.NONE, List.of(), Optional.empty());

    record Batch(OffsetRange offsets, ByteBuffer bytes, LongPredicate hasRecord) {}

    static ReadWindow of(long from, FetchResult result, IsolationLevel isolation) {
        return switch (result) {
            case FetchResult.FailedFetch failed ->
                new ReadWindow(new OffsetRange(from, from), List.of(), Optional.of(failed.details()));
            case FetchResult.OutOfRange outside ->
                new ReadWindow(
                        new OffsetRange(from, Math.max(from, outside.logStartOffset())), List.of(), Optional.empty());
            case FetchedBatches fetched -> ofBatches(from, fetched, isolation);
        };
    }

    private static ReadWindow ofBatches(long from, FetchedBatches fetched, IsolationLevel isolation) {
        Set<StoredBatch> visible = Set.copyOf(fetched.visibleBatches(isolation));
        List<Batch> batches = new ArrayList<>();
        int position = fetched.bytes().position();
        for (StoredBatch batch : fetched.batches()) {
            if (batch.recordCount() > 0 && visible.contains(batch)) {
                if (!batches.isEmpty() && CpuBudget.isUsedUp()) {
                    return new ReadWindow(new OffsetRange(from, batch.baseOffset()), batches, Optional.empty());
                }
                batches.add(new Batch(
                        new OffsetRange(batch.baseOffset(), batch.lastOffset() + 1),
                        fetched.bytes().slice(position, batch.sizeBytes()),
                        recordsOf(batch)));
            }
            position += batch.sizeBytes();
        }
        return new ReadWindow(new OffsetRange(from, fetched.nextOffset()), batches, Optional.empty());
    }

    /** Opens a batch only if compaction has removed some of its records. */
    private static LongPredicate recordsOf(StoredBatch batch) {
        long base = batch.baseOffset();
        if (batch.recordCount() == batch.lastOffset() - base + 1) {
            return _ -> true;
        }
        BitSet kept = new BitSet();
        batch.readTimestamps(record -> kept.set((int) (record.offset() - base)));
        return offset -> kept.get((int) (offset - base));
    }

    boolean hasPassed(long offset) {
        return passed.from() <= offset && offset < passed.to();
    }

    /** Returns the passed offsets before the first batch. */
    OffsetRange emptyStart() {
        return new OffsetRange(
                passed.from(),
                batches.isEmpty() ? passed.to() : batches.get(0).offsets().from());
    }

    /**
     * Returns how many offsets from this one on a consumer should claim, so that it gets all of them from this window.
     *
     * @param hasRead whether the consumer's own memory has admitted the window. Only then may a batch exceed its limit.
     */
    int claimSize(long from, int wanted, BatchDemand demand, boolean hasRead) {
        long to = from;
        long sizeBytes = 0;
        if (hasPassed(from)) {
            for (Batch batch : batches) {
                if (batch.offsets().to() <= from) {
                    continue;
                }
                boolean isFirst = to == from;
                sizeBytes += batch.bytes().remaining();
                boolean isTooLarge = sizeBytes > demand.maxBytes() && !(isFirst && hasRead);
                if (isTooLarge || (!isFirst && batch.offsets().from() >= from + wanted)) {
                    break;
                }
                to = batch.offsets().to();
            }
        }
        return (int) Math.min(to - from, demand.roundsUp() ? Integer.MAX_VALUE : wanted);
    }
}

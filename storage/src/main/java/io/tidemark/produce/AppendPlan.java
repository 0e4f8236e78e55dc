package io.tidemark.produce;

import io.tidemark.layout.BatchReference;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.ProducerStateCodec;
import io.tidemark.partition.PartitionHeadStore.CachedHead;
import io.tidemark.produce.AppendDecision.ProducerChange;
import io.tidemark.producer.ProducerState;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Collects the batches that one head update appends. Used by one thread.
 *
 * <p>Several batches can come from one producer. Each batch is checked as if the earlier batches of its producer were
 * already appended.
 *
 * <p>Accepted batches that are neighbours in their object share one reference, a run. The bytes of a duplicate or
 * rejected batch lie between its neighbours, so it ends the run, and no reference covers it.
 */
final class AppendPlan {
    /** Maximum number of references, and of producers, in one update. The size of an update expression is limited. */
    static final int MAX_ENTRIES = 32;

    private final CachedHead seen;
    private final int minute;
    private final int capacity;
    private final int maxPerProducer;
    private final List<PendingBatch> batches = new ArrayList<>();
    private final List<BatchReference.InObject> references = new ArrayList<>();
    private final Map<Long, ProducerEntry> producers = new HashMap<>();
    private final ItemUpdate.Builder update = ItemUpdate.builder().when(ItemFormatVersion.currentCondition());
    private long recordCount;
    private boolean mayBeOffloaded;
    private boolean needsExactOffsets;

    /**
     * One producer's newest batch in the planned head update. The producer's next batch is checked against the state
     * that this batch leaves.
     *
     * @param count how many batches the producer has in the update
     * @param change how this batch changes the producer's state
     * @param offsetsBefore how many records come before this batch in the update
     * @param after the producer's state after this batch
     * @param head the head against which this batch was checked
     */
    private record ProducerEntry(
            int count, ProducerChange change, long offsetsBefore, ProducerState after, PartitionHead head) {
        PartitionHead headAfter() {
            return head.withProducer(change.idAndSequence().producerId(), after, change.begun());
        }
    }

    /**
     * Starts an empty list of batches that one head update will append.
     *
     * @param maxPerProducer maximum number of batches of one producer
     */
    AppendPlan(CachedHead seen, Instant now, int maxPerProducer) {
        this.seen = seen;
        this.minute = ProducerState.minuteOf(now);
        this.maxPerProducer = maxPerProducer;
        int freeInTail = AppendDecision.MAX_TAIL_LENGTH - seen.head().tail().size();
        this.capacity = Math.min(freeInTail, MAX_ENTRIES);
    }

    List<PendingBatch> batches() {
        return batches;
    }

    List<BatchReference.InObject> references() {
        return references;
    }

    long recordCount() {
        return recordCount;
    }

    /** Returns whether this batch, and all batches after it, must wait for the next update. */
    boolean isFullFor(PendingBatch batch) {
        // After a lost response, the log is searched for the update's first reference to see whether the update was
        // applied. If an earlier update may have appended that same batch, finding it proves nothing about other
        // batches. So such a batch gets an update of its own.
        boolean mustStayAlone = !batches.isEmpty() && batches.get(0).isOutcomeUnknown();
        boolean isNewProducer =
                batch.content().producer().isPresent() && newestOf(batch).isEmpty();
        return mustStayAlone
                || (references.size() == capacity && joinedToLastRun(batch).isEmpty())
                || (isNewProducer && producers.size() == MAX_ENTRIES);
    }

    /** Returns whether the update has as many batches of this batch's producer as it may have. */
    boolean isFullForProducerOf(PendingBatch batch) {
        return newestOf(batch)
                .filter(newest -> newest.count() == maxPerProducer)
                .isPresent();
    }

    private Optional<BatchReference.Run> joinedToLastRun(PendingBatch batch) {
        return !references.isEmpty()
                        && references.getLast() instanceof BatchReference.Run last
                        && batch.reference().orElseThrow() instanceof BatchReference.Run next
                ? last.join(next)
                : Optional.empty();
    }

    /**
     * Adds a batch to the planned head update. Returns false if the batch cannot be appended now, for example if it is
     * out of order.
     */
    boolean add(PendingBatch batch) {
        Optional<ProducerEntry> newest = newestOf(batch);
        PartitionHead head = newest.map(ProducerEntry::headAfter).orElse(seen.head());
        boolean isNext = batch.queuePosition()
                .map(queuePosition -> queuePosition.mayFollow(batches))
                .orElse(true);
        if (!isNext
                || !(AppendDecision.decide(new CachedHead(head, seen.requestedAt()), batch)
                        instanceof AppendDecision.Append append)) {
            return false;
        }
        append.producer().ifPresent(change -> add(change, batch, newest, head));
        joinedToLastRun(batch)
                .ifPresentOrElse(
                        run -> references.set(references.size() - 1, run),
                        () -> references.add(batch.reference().orElseThrow()));
        batches.add(batch);
        recordCount += batch.content().recordCount();
        return true;
    }

    private Optional<ProducerEntry> newestOf(PendingBatch batch) {
        return batch.content().producer().map(idAndSequence -> producers.get(idAndSequence.producerId()));
    }

    private void add(ProducerChange change, PendingBatch batch, Optional<ProducerEntry> previous, PartitionHead head) {
        long producerId = change.idAndSequence().producerId();
        if (previous.isPresent()) {
            needsExactOffsets = true;
        } else {
            AttributePath path = PartitionHead.producer(producerId);
            mayBeOffloaded |= change.before().isEmpty();
            update.when(change.before()
                    .map(state -> ItemCondition.equal(path, ItemValue.of(ProducerStateCodec.pack(state))))
                    .orElseGet(() -> ItemCondition.absent(path)));
        }
        change.begun()
                .ifPresent(transaction ->
                        update.setFrom(PartitionHead.openTransaction(transaction), PartitionHead.HIGH, recordCount));
        ProducerState after = change.after(
                new ProducerState.Batch(
                        batch.content().recordCount(), seen.head().offsets().high() + recordCount),
                minute);
        int count = previous.map(ProducerEntry::count).orElse(0) + 1;
        producers.put(producerId, new ProducerEntry(count, change, recordCount, after, head));
    }

    ItemUpdate update() {
        producers.forEach((id, newest) -> update.set(
                        PartitionHead.producer(id), ItemValue.of(ProducerStateCodec.pack(newest.after())))
                .setFrom(PartitionHead.producerOffset(id), PartitionHead.HIGH, newest.offsetsBefore()));
        long high = seen.head().offsets().high();
        if (mayBeOffloaded) {
            // A producer of this update is not in the head. The condition "still not in the head" can miss a
            // duplicate. Another process could append the same batch, and then move the producer out of the head. That
            // move raises OFFLOADED_BELOW above the cached high watermark, so this extra condition detects it.
            update.when(ItemCondition.atMost(PartitionHead.OFFLOADED_BELOW, high));
        }
        if (needsExactOffsets || batches.get(0).condition().isPresent()) {
            // This update appends several batches of one producer, and stores their offsets in the producer's state.
            // The offsets come from the cached high watermark. So the update must fail if another append comes first.
            // The same applies to a conditional write, which is the only batch of its update. Its condition has been
            // checked only up to this high watermark.
            update.when(ItemCondition.atMost(PartitionHead.HIGH, high));
        }
        // Only one server, the leader, may append to a partition of an internal topic. Make the update fail if the
        // leader has changed. All batches of one update come from the same leader, so the first batch is enough.
        batches.get(0)
                .leaderToken()
                .ifPresent(leaderToken ->
                        update.when(ItemCondition.equal(PartitionHead.LEADER_TOKEN, ItemValue.of(leaderToken))));
        long oldestMs =
                references.stream().mapToLong(BatchReference::timeMs).min().orElseThrow();
        long sizeBytes =
                references.stream().mapToLong(BatchReference::sizeBytes).sum();
        return PartitionHead.appendToTail(update, references)
                .when(ItemCondition.atMost(
                        PartitionHead.FENCING_COUNTER, seen.head().fencing().fencingCounter()))
                .when(ItemCondition.atMost(PartitionHead.OBJECT_CUTOFF, oldestMs))
                .when(ItemCondition.listShorterThan(
                        PartitionHead.TAIL, AppendDecision.MAX_TAIL_LENGTH + 1 - references.size()))
                .add(PartitionHead.HIGH, recordCount)
                .add(PartitionHead.SIZE, sizeBytes)
                .build();
    }
}

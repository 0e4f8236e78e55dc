package io.tidemark.transaction;

import io.tidemark.layout.AbortedTransaction;
import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.ProducerStateCodec;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.producer.ProducerState;
import io.tidemark.record.TransactionResult;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Plans the head updates that end one transaction in one partition. Does no I/O.
 *
 * <p>A batch that arrives after its transaction has ended must be rejected. There are three cases:
 *
 * <ul>
 *   <li>Normally, the update that writes the marker also stores the producer's new epoch. Batches with the old epoch
 *       are then rejected.
 *   <li>Clients before Kafka 4.0 keep their epoch. For them, that update increments a counter in the head
 *       ({@link PartitionHead.Fencing#fencingCounter}). Appends in flight expect the old counter value, so they fail.
 *   <li>If the transaction is not open in the partition, no marker is written. The counter is incremented, unless the
 *       head already has a newer epoch of the producer.
 * </ul>
 *
 * <p>An abort has three steps:
 *
 * <ol>
 *   <li>Write the marker.
 *   <li>Store the aborted transaction as an item, so that readers can skip its records.
 *   <li>Remove the transaction from the open transactions in the head. READ_COMMITTED readers can read past the
 *       transaction only after this step, so they always find the item.
 * </ol>
 *
 * @param transaction the transaction to end
 * @param marker the marker to write if the transaction is open
 */
record TransactionEndPlan(ProducerAndTransactionNumber transaction, BatchReference.Marker marker) {

    /** What the caller must do next to end the transaction in the partition. */
    sealed interface Step {

        record WriteMarker(ItemUpdate update) implements Step {}

        /**
         * Complete the abort: first store the {@link AbortedTransaction}. Then remove the transaction from the open
         * transactions in the head.
         */
        record CloseAborted(AbortedTransaction aborted, ItemUpdate close) implements Step {}

        /**
         * The transaction is not open in the partition, so write no marker. But its first batch may still be in flight.
         * To reject that batch, increment the head's fencing counter, which makes all appends in flight fail.
         */
        record IncrementFencingCounter(ItemUpdate update) implements Step {}

        /** Make room for the marker by moving the head's batch references into a page. Then retry the marker. */
        record SealTail(PartitionHead head) implements Step {}

        record NothingToDo() implements Step {}
    }

    private boolean aborts() {
        return marker.result() == TransactionResult.ABORT;
    }

    /**
     * Returns the first step: write the marker. The caller does not have to read the head first. If the transaction is
     * not open in the partition, the update fails, and {@link #afterConflict} returns the next step.
     */
    Step begin() {
        return new Step.WriteMarker(writeMarkers(List.of(this)));
    }

    /**
     * Returns one update that writes the markers of all these plans, or none. Several plans must be commits of
     * different producers that get a new epoch.
     */
    static ItemUpdate writeMarkers(List<TransactionEndPlan> plans) {
        List<BatchReference.Marker> markers =
                plans.stream().map(TransactionEndPlan::marker).toList();
        ItemUpdate.Builder update = ItemUpdate.builder()
                .when(ItemFormatVersion.currentCondition())
                .when(ItemCondition.listShorterThan(
                        PartitionHead.TAIL, BatchReferencePage.MAX_REFERENCES + 1 - markers.size()));
        PartitionHead.appendToTail(update, markers)
                .add(PartitionHead.HIGH, markers.size())
                .add(
                        PartitionHead.SIZE,
                        markers.stream().mapToLong(BatchReference::sizeBytes).sum());
        plans.forEach(plan -> plan.end(update));
        return update.build();
    }

    private void end(ItemUpdate.Builder update) {
        AttributePath open = PartitionHead.openTransaction(transaction);
        AttributePath aborting = PartitionHead.abortingTransaction(transaction);
        update.when(ItemCondition.atMost(open, Long.MAX_VALUE)).when(ItemCondition.absent(aborting));
        rejectLateBatches(update);
        if (aborts()) {
            update.setFrom(aborting, PartitionHead.HIGH, 0);
        } else {
            update.remove(open);
        }
    }

    private void rejectLateBatches(ItemUpdate.Builder update) {
        short epoch = marker.producer().epoch();
        if (epoch == transaction.producer().epoch()) {
            update.add(PartitionHead.FENCING_COUNTER, 1);
            return;
        }
        int minute = ProducerState.minuteOf(Instant.ofEpochMilli(marker.timeMs()));
        ProducerState nextEpoch = new ProducerState(epoch, 0, minute, List.of());
        update.set(PartitionHead.producer(transaction.producerId()), ItemValue.of(ProducerStateCodec.pack(nextEpoch)))
                .remove(PartitionHead.producerOffset(transaction.producerId()));
    }

    /**
     * Returns the next step after the marker was written.
     *
     * @param head the head with the marker
     */
    Step afterMarker(PartitionHead head) {
        if (!aborts()) {
            return new Step.NothingToDo();
        }
        long markerOffset = head.transactions().abortMarker(transaction).orElseThrow();
        long stableOffset = head.transactions().open().entrySet().stream()
                .filter(other -> !other.getKey().equals(transaction))
                .mapToLong(other -> other.getValue())
                .reduce(markerOffset + 1, Math::min);
        return closeAborted(head, markerOffset, stableOffset);
    }

    /**
     * Returns the next step after a head update has failed, because one of its conditions was false.
     *
     * @param current the head as it is now; empty if the partition was deleted
     */
    Step afterConflict(Optional<PartitionHead> current) {
        if (current.isEmpty()) {
            return new Step.NothingToDo();
        }
        PartitionHead head = current.get();
        Optional<Long> markerOffset = head.transactions().abortMarker(transaction);
        if (markerOffset.isPresent()) {
            if (!aborts()) {
                throw new IllegalStateException("cannot commit transaction " + transaction
                        + ": its abort marker is at offset " + markerOffset.get());
            }
            // An earlier attempt wrote the abort marker, but did not finish the abort. Finish it now.
            // Pass 0 ("unknown") as the last stable offset at the time of the marker. Readers use that offset to stop
            // loading aborted transactions. With the current, maybe higher offset, they could stop too early.
            return closeAborted(head, markerOffset.get(), 0);
        }
        if (head.transactions().firstOffset(transaction).isEmpty()) {
            boolean hasNextEpoch = head.knownProducer(transaction.producerId())
                    .filter(state -> state.epoch() > transaction.producer().epoch())
                    .isPresent();
            if (hasNextEpoch) {
                // The head has a newer epoch of this producer, so it already rejects late batches of this transaction.
                return new Step.NothingToDo();
            }
            return new Step.IncrementFencingCounter(ItemUpdate.builder()
                    .when(ItemFormatVersion.currentCondition())
                    .when(ItemCondition.absent(PartitionHead.openTransaction(transaction)))
                    .add(PartitionHead.FENCING_COUNTER, 1)
                    .build());
        }
        return head.tail().size() >= BatchReferencePage.MAX_REFERENCES ? new Step.SealTail(head) : begin();
    }

    private Step closeAborted(PartitionHead head, long markerOffset, long stableOffset) {
        long firstOffset = head.transactions().firstOffset(transaction).orElseThrow();
        AttributePath aborting = PartitionHead.abortingTransaction(transaction);
        ItemUpdate close = ItemUpdate.builder()
                .when(ItemFormatVersion.currentCondition())
                .when(ItemCondition.equal(aborting, ItemValue.of(markerOffset)))
                .remove(PartitionHead.openTransaction(transaction))
                .remove(aborting)
                .build();
        return new Step.CloseAborted(
                new AbortedTransaction(markerOffset, transaction.producerId(), firstOffset, stableOffset), close);
    }
}

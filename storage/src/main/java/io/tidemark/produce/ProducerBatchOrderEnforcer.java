package io.tidemark.produce;

import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.topic.PartitionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Keeps each producer's batches in arrival order. Batches of pipelined requests are uploaded in parallel, but must get
 * their offsets in order. Thread-safe.
 */
final class ProducerBatchOrderEnforcer {
    private final Map<Sender, QueuePosition> last = new HashMap<>();
    private final FailedBatches failed;

    ProducerBatchOrderEnforcer(FailedBatches failed) {
        this.failed = failed;
    }

    /**
     * Identifies one producer on one partition. Batches with the same sender must be appended in arrival order.
     *
     * @param id the producer id, or the request's source (such as a connection) if the batch has no producer id
     */
    private record Sender(PartitionId partition, Object id) {}

    /**
     * Adds each batch of a request to its producer's queue for the partition. All batches are added under one lock.
     * Otherwise two requests could enter two queues in opposite order, and wait for each other forever.
     * A batch from a source fails at once if it continues one of the {@link FailedBatches}.
     *
     * @param source where the request came from, such as a connection. Batches without a producer id are ordered per
     *     source. If the source is empty, they are not ordered.
     * @param arrivalNumber when the request arrived; see {@link PendingBatch#isFreshEnough}
     */
    synchronized void enter(List<PendingBatch> batches, Optional<Object> source, long arrivalNumber) {
        for (PendingBatch batch : batches) {
            Optional<QueuePosition> queuePosition = batch.content()
                    .producer()
                    .<Object>map(idAndSequence -> idAndSequence.producerId())
                    .or(() -> source)
                    .map(id -> addLast(new Sender(batch.partition(), id), batch));
            batch.arrived(arrivalNumber, queuePosition);
            if (source.isPresent() && batch.content().producer().isPresent()) {
                failed.arrived(batch).ifPresent(error -> batch.fail(afterFailedBatch(error)));
            }
        }
    }

    private static KafkaErrorDetails afterFailedBatch(KafkaError error) {
        return new KafkaErrorDetails(
                error,
                "An earlier batch from this producer failed, so this batch was not appended." + " Send both again.");
    }

    private QueuePosition addLast(Sender sender, PendingBatch batch) {
        QueuePosition queuePosition = new QueuePosition(
                sender, batch, Optional.ofNullable(last.get(sender)).map(before -> before.own));
        last.put(sender, queuePosition);
        return queuePosition;
    }

    private synchronized void remove(QueuePosition queuePosition) {
        last.remove(queuePosition.sender, queuePosition);
    }

    /**
     * The progress of one batch. The same producer's next batch for the partition waits for these futures.
     *
     * @param ready completes when the batch is ready for its head update, or has ended. The value has no meaning.
     * @param end completes when the batch is appended or has failed. Holds an error if the next batch must fail too.
     */
    private record BatchFutures(CompletableFuture<Boolean> ready, CompletableFuture<Optional<KafkaErrorDetails>> end) {}

    /** A batch's position in a queue that keeps one producer's batches for one partition in arrival order. */
    final class QueuePosition {
        private final Sender sender;
        private final PendingBatch batch;
        private final Optional<BatchFutures> previous;
        private final BatchFutures own = new BatchFutures(new CompletableFuture<>(), new CompletableFuture<>());

        private QueuePosition(Sender sender, PendingBatch batch, Optional<BatchFutures> previous) {
            this.sender = sender;
            this.batch = batch;
            this.previous = previous;
        }

        /** Returns false while the producer's previous batch for this partition is still in progress. */
        boolean isFirst() {
            return previous.isEmpty() || previous.get().end().isDone();
        }

        /** Returns the error with which this batch must fail, if the previous batch has already ended with one. */
        Optional<KafkaErrorDetails> inheritedError() {
            return previous.flatMap(before -> before.end().getNow(Optional.empty()));
        }

        /**
         * Returns whether this batch can be added to a head update without overtaking the producer's previous batch.
         *
         * <ul>
         *   <li>If the previous batch is in progress, it must be in the same update.
         *   <li>If the previous batch has failed, this batch may have to fail too; see {@link #errorForNextBatch}.
         * </ul>
         *
         * @param batches the batches that are already in the head update
         */
        boolean mayFollow(List<PendingBatch> batches) {
            if (isFirst()) {
                return inheritedError().isEmpty();
            }
            // Search backwards, because the previous batch is usually among the last of a long list.
            for (int i = batches.size() - 1; i >= 0; i--) {
                if (batches.get(i).queuePosition().map(other -> other.own).equals(previous)) {
                    return true;
                }
            }
            return false;
        }

        /**
         * Waits until the producer's previous batch for this partition is also ready to commit. Then one head update
         * can append both batches.
         */
        void awaitPreviousReady(Consumer<CompletableFuture<?>> waiter) {
            previous.map(BatchFutures::ready).ifPresent(waiter);
            own.ready().complete(true);
        }

        /**
         * Waits until the producer's previous batch for this partition is appended or has failed.
         *
         * @return an error if an earlier batch has failed and this batch must not be appended. The caller must fail
         *     this batch with that error, so that the client retries the batches in order.
         */
        Optional<KafkaErrorDetails> awaitPrevious(Consumer<CompletableFuture<?>> waiter) {
            previous.map(BatchFutures::end).ifPresent(waiter);
            return previous.flatMap(before -> before.end().join());
        }

        /** Marks this batch as finished, so that the producer's next batch stops waiting. Safe to call twice. */
        void leave(Optional<KafkaErrorDetails> refusal) {
            if (own.end().isDone()) {
                return;
            }
            Optional<KafkaErrorDetails> errorForNext = refusal.flatMap(this::errorForNextBatch);
            // This comes before the batch leaves the queue, so that the next batch finds it in one of the two places.
            errorForNext.ifPresent(
                    next -> failed.add(batch.partition(), batch.content().bytes(), next.error()));
            if (isFirst()) {
                remove(this);
            } else {
                // An earlier batch of this producer is still in progress. Keep this batch in the queue until that one
                // ends. Otherwise the queue would look empty, and new batches would not wait for the earlier one.
                CompletableFuture<?> _ = previous.get().end().whenComplete((_, _) -> remove(this));
            }
            own.ready().complete(true);
            own.end().complete(errorForNext);
        }

        /**
         * Returns the error for the producer's next batch after this batch has failed. Returns empty if the next batch
         * may be appended.
         *
         * <p>The next batch must fail too if it could overtake another batch of the producer:
         *
         * <ul>
         *   <li>The client may retry this batch, or a batch before this one.
         *   <li>A batch before this one is still in progress.
         * </ul>
         */
        private Optional<KafkaErrorDetails> errorForNextBatch(KafkaErrorDetails failure) {
            boolean isRetriable = failure.error().retriable();
            if (!isRetriable && mayFollow(List.of())) {
                return Optional.empty();
            }
            return Optional.of(afterFailedBatch(isRetriable ? failure.error() : KafkaError.REQUEST_TIMED_OUT));
        }

        /**
         * Cleans up when the request ends. Does nothing if this batch has a result. Otherwise the producer's next
         * queued batch fails with REQUEST_TIMED_OUT, so that the client sends both again in order.
         */
        void leave() {
            leave(Optional.of(new KafkaErrorDetails(KafkaError.REQUEST_TIMED_OUT, "")));
        }
    }
}

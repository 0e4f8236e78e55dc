package io.tidemark.produce;

import io.tidemark.record.KafkaError;
import io.tidemark.record.KafkaErrorDetails;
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

    /**
     * Key of a queue: each sender has one queue per partition.
     *
     * @param id the producer id, or the request's source (such as a connection) if the batch has no producer id
     */
    private record Sender(PartitionId partition, Object id) {}

    /**
     * Adds each batch of a request to its producer's queue for the partition. All batches are added under one lock.
     * Otherwise two requests could enter two queues in opposite order, and wait for each other forever.
     *
     * @param source where the request came from, such as a connection. Batches without a producer id are ordered per
     *     source. If the source is empty, they are not ordered.
     */
    synchronized void enter(List<PendingBatch> batches, Optional<Object> source, long logicalTime) {
        for (PendingBatch batch : batches) {
            Optional<QueuePosition> queuePosition = batch.content()
                    .producer()
                    .<Object>map(idAndSequence -> idAndSequence.producerId())
                    .or(() -> source)
                    .map(id -> addLast(new Sender(batch.partition(), id)));
            batch.arrived(logicalTime, queuePosition);
        }
    }

    private QueuePosition addLast(Sender sender) {
        QueuePosition queuePosition =
                new QueuePosition(sender, Optional.ofNullable(last.get(sender)).map(before -> before.own));
        last.put(sender, queuePosition);
        return queuePosition;
    }

    private synchronized void remove(QueuePosition queuePosition) {
        last.remove(queuePosition.sender, queuePosition);
    }

    /**
     * Signals a batch's progress to the next batch in the queue.
     *
     * @param ready completes when the batch is ready to commit, or has finished
     * @param end completes when the batch has finished, with its retriable error, if any
     */
    private record BatchFutures(CompletableFuture<Boolean> ready, CompletableFuture<Optional<KafkaErrorDetails>> end) {}

    /** A batch's position in the queue of its {@link Sender}. */
    final class QueuePosition {
        private final Sender sender;
        private final Optional<BatchFutures> previous;
        private final BatchFutures own = new BatchFutures(new CompletableFuture<>(), new CompletableFuture<>());

        private QueuePosition(Sender sender, Optional<BatchFutures> previous) {
            this.sender = sender;
            this.previous = previous;
        }

        /** Returns whether the previous batch in the queue, if any, has finished. */
        boolean isFirst() {
            return previous.isEmpty() || previous.get().end().isDone();
        }

        /**
         * Returns whether this batch can join a head update without breaking its producer's order. The producer's
         * previous batch, if any, must be in that update, or have finished without a retriable error.
         *
         * @param batches the batches that are already in the head update
         */
        boolean mayFollow(List<PendingBatch> batches) {
            if (isFirst()) {
                return previous.flatMap(before -> before.end().join()).isEmpty();
            }
            return batches.stream()
                    .flatMap(batch -> batch.queuePosition().stream())
                    .anyMatch(queuePosition ->
                            queuePosition.own.end() == previous.get().end());
        }

        /** Waits until the previous batch is also ready to commit, so that both can share one head update. */
        void followPrevious(Consumer<CompletableFuture<?>> waiter) {
            previous.map(BatchFutures::ready).ifPresent(waiter);
            own.ready().complete(true);
        }

        /**
         * Waits until the previous batch in the queue has finished.
         *
         * @return the previous batch's retriable error, if any. The caller must then fail this batch too, to keep the
         *     order when the client retries.
         */
        Optional<KafkaErrorDetails> awaitPrevious(Consumer<CompletableFuture<?>> waiter) {
            previous.map(BatchFutures::end).ifPresent(waiter);
            return previous.flatMap(before -> before.end().join());
        }

        /** Marks this batch as finished, which unblocks the next batch in the queue. Idempotent. */
        void leave(Optional<KafkaErrorDetails> refusal) {
            if (isFirst()) {
                remove(this);
            } else {
                // This batch has finished before the previous one. Keep it in the queue until the previous one finishes
                // too. Otherwise a new batch could find the queue empty, and overtake the previous batch.
                CompletableFuture<?> unused = previous.get().end().whenComplete((error, failure) -> remove(this));
            }
            own.ready().complete(true);
            own.end().complete(refusal.flatMap(this::errorForNextBatch));
        }

        /**
         * Decides whether the next batch must fail because this one has failed. The next batch must not overtake a
         * retry of this batch, or an earlier batch that is not appended yet.
         */
        private Optional<KafkaErrorDetails> errorForNextBatch(KafkaErrorDetails failure) {
            boolean isRetriable = failure.error().retriable();
            if (!isRetriable && mayFollow(List.of())) {
                return Optional.empty();
            }
            return Optional.of(new KafkaErrorDetails(
                    isRetriable ? failure.error() : KafkaError.REQUEST_TIMED_OUT,
                    "An earlier batch of this producer has failed, so this one was not appended. Send both again."));
        }

        /**
         * Gives up on this batch, unless it has already finished. The producer's next queued batch then fails with
         * REQUEST_TIMED_OUT, so that the client sends both again in order.
         */
        void leave() {
            leave(Optional.of(new KafkaErrorDetails(KafkaError.REQUEST_TIMED_OUT, "")));
        }
    }
}

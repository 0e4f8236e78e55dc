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
 * Keeps the batches of each producer in the order in which they arrived. A client can send several requests without
 * waiting for answers. The batches are stored in parallel, but must get their offsets in arrival order. Thread-safe.
 */
final class ProducerBatchOrder {
    private final Map<Sender, Place> last = new HashMap<>();

    /**
     * The sender of batches.
     *
     * @param id the producer id; for batches without one, the source of the request, such as a connection
     */
    private record Sender(PartitionId partition, Object id) {}

    /**
     * Adds each batch to the end of its producer's queue. Adds all batches of a request atomically, because two
     * requests could otherwise wait for each other.
     *
     * @param source the source of the request, such as a connection. Batches without a producer id are ordered per
     *     source. They are not ordered if {@code source} is empty.
     */
    synchronized void enter(List<PendingBatch> batches, Optional<Object> source, long moment) {
        for (PendingBatch batch : batches) {
            Optional<Place> place = batch.content()
                    .producer()
                    .<Object>map(stamp -> stamp.producerId())
                    .or(() -> source)
                    .map(id -> addLast(new Sender(batch.partition(), id)));
            batch.arrived(moment, place);
        }
    }

    private Place addLast(Sender sender) {
        Place place = new Place(sender, Optional.ofNullable(last.get(sender)).map(before -> before.own));
        last.put(sender, place);
        return place;
    }

    private synchronized void remove(Place place) {
        last.remove(place.sender, place);
    }

    /**
     * Progress of one batch. The next batch of the same sender waits for these futures.
     *
     * @param ready completes when the batch is ready for its head update, or has its answer
     * @param end completes when the batch has its answer. Contains the error if the client will send the batch again.
     */
    private record Progress(CompletableFuture<Boolean> ready, CompletableFuture<Optional<KafkaErrorDetails>> end) {}

    /** The entry of one batch in the queue of its sender. */
    final class Place {
        private final Sender sender;
        private final Optional<Progress> previous;
        private final Progress own = new Progress(new CompletableFuture<>(), new CompletableFuture<>());

        private Place(Sender sender, Optional<Progress> previous) {
            this.sender = sender;
            this.previous = previous;
        }

        /** Returns whether no earlier batch of the sender is pending. */
        boolean isFirst() {
            return previous.isEmpty() || previous.get().end().isDone();
        }

        /**
         * Returns whether this batch may follow {@code batches} in the same head update. The sender's previous batch
         * must be in that list, or must have finished without a retriable error.
         */
        boolean mayFollow(List<PendingBatch> batches) {
            if (isFirst()) {
                return previous.flatMap(before -> before.end().join()).isEmpty();
            }
            return batches.stream()
                    .flatMap(batch -> batch.place().stream())
                    .anyMatch(place -> place.own.end() == previous.get().end());
        }

        /**
         * Waits until the previous batch of the sender is ready for its head update. Then marks this batch as ready.
         * This lets one head update append several batches of the sender.
         */
        void followPrevious(Consumer<CompletableFuture<?>> waiter) {
            previous.map(Progress::ready).ifPresent(waiter);
            own.ready().complete(true);
        }

        /**
         * Waits until the previous batch of the sender has its answer.
         *
         * @return the error of the previous batch, if the client will send that batch again. To keep the order, this
         *     batch must then fail too.
         */
        Optional<KafkaErrorDetails> awaitPrevious(Consumer<CompletableFuture<?>> waiter) {
            previous.map(Progress::end).ifPresent(waiter);
            return previous.flatMap(before -> before.end().join());
        }

        /** Allows the next batch of the sender to continue. Only the first call has an effect. */
        void leave(Optional<KafkaErrorDetails> refusal) {
            if (isFirst()) {
                remove(this);
            } else {
                // Stay in the queue until the previous batch ends, so that a new batch cannot overtake it.
                CompletableFuture<?> unused = previous.get().end().whenComplete((error, failure) -> remove(this));
            }
            own.ready().complete(true);
            own.end()
                    .complete(refusal.filter(error -> error.error().retriable())
                            .map(error -> new KafkaErrorDetails(
                                    error.error(),
                                    "An earlier batch of this producer has failed, so this one was not appended. Send"
                                            + " both again.")));
        }

        /** Leaves the queue when the request ends. If this batch has no answer yet, it counts as timed out. */
        void leave() {
            leave(Optional.of(new KafkaErrorDetails(KafkaError.REQUEST_TIMED_OUT, "")));
        }
    }
}

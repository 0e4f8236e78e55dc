package io.tidemark.queue.function;

import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.CpuBudget;
import io.tidemark.concurrent.HeapShare;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.PartitionFetcher;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import io.tidemark.queue.DeadLetter;
import io.tidemark.queue.QueueHandle;
import io.tidemark.queue.QueueService;
import io.tidemark.queue.group.QueueFunction;
import io.tidemark.queue.group.QueueFunction.Redrive;
import io.tidemark.record.NewRecord;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Reads the dead letters for one call of a redrive. It passes over those of other queues, and erased ones. Not thread-safe. */
final class DeadLetterReader {
    private static final int FETCH_BYTES = 1 << 20;

    private final QueueHandle queue;
    private final Redrive redrive;
    private final int batchSize;
    private final EventCapacity capacity;
    private final Predicate<DeliveredRecord> isErased;
    private final List<DeadLetter> deadLetters = new ArrayList<>();
    private final List<DeliveredRecord> sent = new ArrayList<>();
    private long next;
    private boolean isOver;

    /**
     * A call with dead letters.
     *
     * @param deadLetters one for each sent record; or a single one that cannot be sent
     * @param after the redrive once the call is settled
     */
    record DeadLetterCall(List<DeliveredRecord> sent, List<DeadLetter> deadLetters, Redrive after) implements Call {
        /** Returns a call without dead letters, which ends the redrive. */
        static DeadLetterCall ending(Redrive redrive) {
            return new DeadLetterCall(List.of(), List.of(), redrive.at(redrive.end()));
        }

        /**
         * Moves the redrive past the dead letters that need no further call. If the function has failed without naming
         * a dead letter, that is none of them. Then, and after a refusal, the next call has half as many.
         */
        QueueFunction passedIn(QueueFunction function, Response response) {
            int settled = settled(response);
            long next = settled < deadLetters.size()
                    ? deadLetters.get(settled).stored().offset()
                    : after.next();
            return change(function, now -> now.at(Math.max(now.next(), next)).inBatchesOf(nextBatchSize(response)));
        }

        private int nextBatchSize(Response response) {
            if (response instanceof Response.Unavailable
                    || (response instanceof Response.Failed failed
                            && failed.firstFailed().isEmpty())) {
                return (sent.size() + 1) / 2;
            }
            return after.batchSize() < QueueService.MAX_RECORDS ? 2 * after.batchSize() : 0;
        }

        /** Ends the redrive before this offset, where the next one begins. */
        QueueFunction stoppedIn(QueueFunction function, long offset) {
            return change(function, now -> now.at(Math.max(now.next(), offset)).endingAt(offset));
        }

        /** A request may have given the redrive a later end, or another topic, meanwhile. */
        private QueueFunction change(QueueFunction function, UnaryOperator<Redrive> change) {
            return function.redrive()
                    .filter(now -> now.deadLetters().equals(after.deadLetters()))
                    .map(now -> function.with(change.apply(now)))
                    .orElse(function);
        }

        /** Returns of how many dead letters the response says whether they have failed. */
        private int settled(Response response) {
            if (response instanceof Response.Unavailable refusal) {
                return isRefusedAlone(response) ? 1 : refusal.firstUntried();
            }
            return response instanceof Response.Failed failed
                            && failed.onlyFailed().isEmpty()
                            && sent.size() > 1
                    ? failed.firstFailed().map(index -> index + 1).orElse(0)
                    : deadLetters.size();
        }

        /** Such a dead letter becomes a new one, without a further delivery, so that those behind it go on. */
        boolean isRefusedAlone(Response response) {
            return response instanceof Response.Unavailable refusal && refusal.mayTakeOthers() && sent.size() == 1;
        }

        /** Returns the new dead letters for those that have failed again, by the offset of the old one. */
        SortedMap<Long, NewRecord> failedAgain(Response response, long nowMs) {
            SortedMap<Long, NewRecord> again = new TreeMap<>();
            for (int i = 0; i < settled(response); i++) {
                DeadLetter deadLetter = deadLetters.get(i);
                if (sent.isEmpty() || isRefusedAlone(response)) {
                    again.put(deadLetter.stored().offset(), deadLetter.copy(nowMs));
                } else if (response.failureOf(i).isPresent()) {
                    again.put(
                            deadLetter.stored().offset(),
                            deadLetter.failedAgain(response.failureOf(i).get().reasonOf(i), nowMs));
                }
            }
            return again;
        }
    }

    DeadLetterReader(
            QueueHandle queue,
            Redrive redrive,
            int batchSize,
            EventCapacity capacity,
            Predicate<DeliveredRecord> isErased) {
        this.isErased = isErased;
        this.queue = queue;
        this.redrive = redrive;
        this.batchSize = redrive.batchSize() == 0 ? batchSize : Math.min(batchSize, redrive.batchSize());
        this.capacity = capacity;
        this.next = redrive.next();
    }

    ResultOrError<DeadLetterCall> read(PartitionFetcher fetcher, Topic topic) {
        FetchRequest request = new FetchRequest(
                new TopicPartition(topic.name(), 0),
                next,
                FETCH_BYTES,
                IsolationLevel.READ_COMMITTED,
                Duration.ZERO,
                Optional.empty());
        FetchResult result =
                fetcher.fetch(request.wanting(batchSize), new ResolvedPartition(topic, topic.partition(0)));
        switch (result) {
            case FetchResult.FailedFetch failed -> {
                return ResultOrError.failure(failed.details());
            }
            case FetchedBatches fetched -> collect(fetched);
            case FetchResult.OutOfRange outOfRange -> next = Math.max(next, outOfRange.logStartOffset());
        }
        return ResultOrError.of(new DeadLetterCall(sent, deadLetters, redrive.at(next)));
    }

    private void collect(FetchedBatches fetched) {
        for (StoredBatch batch : fetched.visibleBatches(IsolationLevel.READ_COMMITTED)) {
            // A dead letter that is too large to read has no headers here, so it counts as one of another queue.
            batch.visit(HeapShare.LARGEST_PIECE_BYTES, (record, _) -> take(batch, record));
            if (isOver) {
                return;
            }
        }
        next = Math.max(next, Math.min(fetched.nextOffset(), redrive.end()));
    }

    private boolean take(StoredBatch batch, StoredRecord record) {
        if (record.offset() < next) {
            return true;
        }
        next = Math.min(record.offset(), redrive.end());
        isOver = next == redrive.end()
                || !DeadLetter.of(queue.topic(), queue.name().group(), record)
                        .map(deadLetter -> add(batch, deadLetter))
                        .orElse(true);
        if (!isOver) {
            next++;
            isOver = deadLetters.size() > sent.size() || sent.size() == batchSize || CpuBudget.isUsedUp();
        }
        return !isOver;
    }

    /** Returns false if the dead letter must wait for the next call. */
    private boolean add(StoredBatch batch, DeadLetter deadLetter) {
        TopicPartition source = new TopicPartition(queue.name().topic(), deadLetter.partition());
        DeliveredRecord record = new DeliveredRecord(
                        source, deadLetter.offset(), batch.timestampType(), deadLetter.content())
                .withDeliveryCount(deadLetter.deliveries() + 1);
        if (isErased.test(record)) {
            return true;
        }
        if (!deadLetter.hasContent() || record.maxJsonBytes() > EventCapacity.BYTES) {
            return deadLetters.isEmpty() && deadLetters.add(deadLetter);
        }
        // An event has no order between partitions, so "all later records" would have no meaning.
        if (!sent.isEmpty() && !sent.get(0).source().equals(source)) {
            return false;
        }
        return capacity.take(record)
                .map(fitting -> sent.add(fitting) && deadLetters.add(deadLetter))
                .orElse(false);
    }
}

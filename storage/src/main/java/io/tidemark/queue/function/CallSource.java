package io.tidemark.queue.function;

import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.layout.LeaseToken;
import io.tidemark.layout.SubscriptionCursor.Totals;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.queue.QueueHandle;
import io.tidemark.queue.QueueHandle.Choice;
import io.tidemark.queue.QueueHandle.Locked;
import io.tidemark.queue.QueueHandle.Losses;
import io.tidemark.queue.QueueHandle.Work;
import io.tidemark.queue.RecordLock;
import io.tidemark.queue.function.DeadLetterReader.DeadLetterCall;
import io.tidemark.queue.group.QueueFunction;
import io.tidemark.queue.group.QueueFunction.Redrive;
import io.tidemark.queue.group.QueueFunction.Settings;
import io.tidemark.range.PageLimits;
import io.tidemark.record.NewRecord;
import io.tidemark.record.TimestampType;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Makes the calls of one run from records and dead letters, and stores what has become of them. Not thread-safe. */
final class CallSource {
    private final QueueFunctionService.LogAccess log;
    private final long memoryBytes;
    private final Consumer<Totals> counts;
    /** The tokens of leases that this run may have acquired, but has not made a call of. Each has the time of its claim. */
    private final Map<LeaseToken, Long> strays = new HashMap<>();

    private QueueHandle queue;
    /** The average size of the last records, as part of an event. */
    private long recordBytes = 1;

    /**
     * Calls that are ready to start.
     *
     * @param offsets how much of the backlog they have taken; 0 if nothing is left
     * @param refusal why they must go back without being made
     */
    record Taken(List<? extends Call> calls, int offsets, Optional<String> refusal) {}

    /** A dead letter that has failed again, and whose successor could not be appended. */
    record RefusedDeadLetter(long offset, KafkaErrorDetails details) {}

    /** @param memoryBytes for the records of all running calls */
    CallSource(QueueFunctionService.LogAccess log, QueueHandle queue, long memoryBytes, Consumer<Totals> counts) {
        this.log = log;
        this.queue = queue;
        this.memoryBytes = memoryBytes;
        this.counts = counts;
    }

    QueueHandle queue() {
        return queue;
    }

    /** Reads the topic and the group again. Returns false if the queue was deleted. */
    boolean reopen() {
        if (log.queues().open(queue.name()) instanceof ResultOrError.Success<QueueHandle> found
                && found.value().queueId() == queue.queueId()) {
            queue = found.value();
            return true;
        }
        return false;
    }

    /** Large records get smaller batches, so that all threads have memory for a call. */
    int batchSize(Settings settings) {
        return (int) Math.max(1, Math.min(settings.batchSize(), memoryBytes / settings.concurrency() / recordBytes));
    }

    /** Unless {@link #started} follows, the next scan gives the records back. */
    ResultOrError<Taken> take(int partition, List<Integer> sizes, Settings settings, Choice choice, long nowMs) {
        TopicPartition source = new TopicPartition(queue.name().topic(), partition);
        PageLimits page = new PageLimits(
                Collections.max(sizes),
                EventCapacity.BYTES,
                record -> new DeliveredRecord(source, 0, TimestampType.CREATE_TIME, record).maxJsonBytes(),
                RequestDeadline.NONE);
        return queue.receive(partition, sizes, page, RunLease.TIME, choice, token -> strays.put(token, nowMs))
                .map(locked -> {
                    count(locked.losses());
                    int records = locked.parts().stream().mapToInt(List::size).sum();
                    int offsets = records == 0 && locked.mayHaveMore() ? 1 : records;
                    try {
                        return new Taken(calls(locked, capacity(settings)::take), offsets, Optional.empty());
                    } catch (StoreUnavailableException e) {
                        return new Taken(
                                calls(locked, Optional::of),
                                offsets,
                                Optional.of("cannot read a schema: " + e.kind().advice()));
                    }
                });
    }

    /** Lets the locks of these calls outlast a call again. Returns false if one is lost. */
    boolean renew(int partition, Taken taken) {
        List<RecordLock> locks = locks(taken);
        return locks.isEmpty() || queue.renew(partition, locks, RunLease.TIME);
    }

    void started(Taken taken) {
        locks(taken).forEach(lock -> strays.remove(lock.token()));
    }

    private static List<RecordLock> locks(Taken taken) {
        return taken.calls().stream()
                .flatMap(call -> call instanceof QueueCall records ? Stream.of(records.lock()) : Stream.empty())
                .toList();
    }

    /**
     * Gives back the leases that a failure of the store has left to this run, so that their records do not wait for the end
     * of the lock. Returns the scan, or a new one if that has changed something.
     */
    List<Work> withoutStrays(List<Work> scan, long nowMs) {
        strays.values().removeIf(claimedMs -> claimedMs + RunLease.TIME.toMillis() < nowMs);
        int before = strays.size();
        for (Work work : scan) {
            for (LeaseToken token :
                    work.busy().stream().filter(strays::containsKey).toList()) {
                queue.leave(work.partition(), token);
                strays.remove(token);
            }
        }
        return strays.size() == before ? scan : queue.scan(queue.partitions());
    }

    private List<QueueCall> calls(Locked locked, Function<DeliveredRecord, Optional<DeliveredRecord>> capacity) {
        List<QueueCall> calls = locked.parts().stream()
                .map(part -> QueueCall.of(queue.name().topic(), part, capacity))
                .toList();
        calls.stream()
                .flatMap(call -> call.sent().stream())
                .mapToLong(DeliveredRecord::maxJsonBytes)
                .average()
                .ifPresent(average -> recordBytes = (long) average);
        return calls;
    }

    private EventCapacity capacity(Settings settings) {
        return new EventCapacity(settings.decodes() ? log.decoders().get() : UnaryOperator.identity());
    }

    void settle(QueueHandle.Settlement settlement) {
        count(queue.settle(settlement));
    }

    private void count(Losses losses) {
        counts.accept(new Totals(losses.skipped(), losses.deadLetters()));
    }

    /** Returns the next call of the redrive. If the dead letters are gone with their topic, that call only ends it. */
    ResultOrError<Taken> takeDeadLetters(QueueFunction function) {
        Redrive redrive = function.redrive().orElseThrow();
        Settings settings = function.settings();
        var isErased = log.deadLetters().erasedValues(new TopicPartition(redrive.topic(), 0));
        return PartitionErrorConverter.guard(queue.name().topic(), () -> {
            ResultOrError<DeadLetterCall> deadLetters =
                    log.topics().describe(redrive.topic()) instanceof ResultOrError.Success<Topic> topic
                                    && topic.value().id().equals(redrive.deadLetters())
                            ? new DeadLetterReader(queue, redrive, batchSize(settings), capacity(settings), isErased)
                                    .read(log.fetcher(), topic.value())
                            : ResultOrError.of(DeadLetterCall.ending(redrive));
            return deadLetters.map(call -> new Taken(List.of(call), 0, Optional.empty()));
        });
    }

    /** Appends a new dead letter for each one that has failed again, up to the first that is refused. */
    Optional<RefusedDeadLetter> appendFailed(DeadLetterCall deadLetters, Response response, long nowMs) {
        TopicName topic = deadLetters.after().topic();
        TopicId topicId = deadLetters.after().deadLetters();
        for (Map.Entry<Long, NewRecord> deadLetter :
                deadLetters.failedAgain(response, nowMs).entrySet()) {
            // Together, the dead letters could be larger than the topic allows.
            if (log.deadLetters().append(topic, new TopicPartition(topic, 0), topicId, Map.ofEntries(deadLetter))
                    instanceof ResultOrError.Failure<?> failure) {
                return Optional.of(new RefusedDeadLetter(deadLetter.getKey(), failure.details()));
            }
            count(new Losses(0, 1));
        }
        return Optional.empty();
    }
}

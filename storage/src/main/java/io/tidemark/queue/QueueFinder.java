package io.tidemark.queue;

import io.tidemark.admin.GroupStore;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.log.ListOffsetsRequest;
import io.tidemark.log.ListOffsetsService;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.queue.ShareStore.Stored;
import io.tidemark.queue.group.Group;
import io.tidemark.queue.group.QueueEntry;
import io.tidemark.topic.Topic;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Finds queues and their partitions, and creates the share items that are missing. So any request completes a creation
 * that has stopped. Thread-safe.
 */
record QueueFinder(
        TopicAndPartitionFinder topics,
        GroupStore groups,
        ShareStore shares,
        ListOffsetsService listOffsets,
        Executor executor) {
    /** How many share items a request writes at the same time. */
    static final int WRITES_AT_ONCE = 25;

    private static final int MAX_ATTEMPTS = 3;
    private static final Logger LOG = LoggerFactory.getLogger(QueueFinder.class);

    /**
     * Runs a request on a ready queue, which may come from the caches. If that turns out to be stale, runs the request
     * again. Converts exceptions into errors.
     *
     * @param partitions those that the request names; the topic must have them
     */
    <T> ResultOrError<T> withRecent(
            QueueName name, Collection<Integer> partitions, Function<OpenQueue, ResultOrError<T>> request) {
        return with(name, partitions, false, request);
    }

    /** Works like {@link #withRecent}, but reads the topic and the group from the store. */
    <T> ResultOrError<T> withFresh(
            QueueName name, Collection<Integer> partitions, Function<OpenQueue, ResultOrError<T>> request) {
        return with(name, partitions, true, request);
    }

    private <T> ResultOrError<T> with(
            QueueName name,
            Collection<Integer> partitions,
            boolean isFresh,
            Function<OpenQueue, ResultOrError<T>> request) {
        return PartitionErrorConverter.guard(name.topic(), () -> {
            for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
                try {
                    Optional<OpenQueue> recent = isFresh || attempt > 1 ? Optional.empty() : recent(name, partitions);
                    return recent.map(ResultOrError::of)
                            .orElseGet(() -> fresh(name, partitions).then(this::completed))
                            .then(request);
                } catch (StaleQueueException e) {
                    LOG.atLevel(attempt == MAX_ATTEMPTS ? Level.WARN : Level.DEBUG)
                            .log("the stored items do not match the {}, reason={}", name, e.getMessage());
                }
            }
            return ResultOrError.failure(
                    KafkaError.KAFKA_STORAGE_ERROR,
                    "The " + name + " keeps changing, or a partition is damaged. Try again."
                            + " If the error persists, see the service's log for details.");
        });
    }

    /** Returns empty for all that may end in a refusal, because a refusal needs a fresh read. */
    private Optional<OpenQueue> recent(QueueName name, Collection<Integer> partitions) {
        return topics.topic(name.topic(), partitions) instanceof ResultOrError.Success<Topic> topic
                ? open(topic.value(), groups.recent(name.group()))
                        .filter(queue ->
                                queue.entry().ready() && partitions.stream().allMatch(queue.topic()::hasPartition))
                : Optional.empty();
    }

    /** Reads a queue from the store. It may be unready. */
    ResultOrError<OpenQueue> fresh(QueueName name, Collection<Integer> partitions) {
        return topics.topicNow(name.topic(), partitions)
                .then(topic -> open(topic, groups.fresh(name.group()))
                        .map(ResultOrError::of)
                        .orElseGet(() -> ResultOrError.failure(
                                KafkaError.RESOURCE_NOT_FOUND,
                                "The topic " + name.topic() + " has no queue " + name.group() + ". Create it first.")));
    }

    private static Optional<OpenQueue> open(Topic topic, Group group) {
        return group.queue(topic.id()).map(entry -> OpenQueue.of(topic, group, entry));
    }

    /**
     * Gives each partition of an unready queue its share item, and marks the queue as ready.
     *
     * <p>The offsets are found before the group is read again. So they are from a time when the queue was unready, and no
     * record is skipped that was appended after somebody saw it ready.
     */
    private ResultOrError<OpenQueue> completed(OpenQueue queue) {
        if (queue.entry().ready()) {
            return ResultOrError.of(queue);
        }
        List<Stored> missing = shares.read(queue, queue.partitions()).stream()
                .filter(stored -> stored.shared().isEmpty())
                .toList();
        List<Integer> numbers = missing.stream().map(Stored::number).toList();
        return offsetsAt(queue, numbers, queue.entry().start()).then(offsets -> {
            if (!currentEntry(queue).ready() && !replaceAll(missing, offsets, /* isForwardOnly= */ false)) {
                // The winner may be a late write of a deleted queue, so look again.
                requireShareItems(queue, numbers);
            }
            QueueEntry ready = queue.entry().asReady();
            return groups.change(
                            queue.group(),
                            group -> group.queue(ready.topicId()).equals(Optional.of(queue.entry()))
                                    ? group.withQueue(ready)
                                    : ResultOrError.of(group))
                    .map(group -> OpenQueue.of(queue.topic(), group, ready));
        });
    }

    private void requireShareItems(OpenQueue queue, List<Integer> partitions) {
        if (shares.read(queue, partitions).stream()
                .anyMatch(stored -> stored.shared().isEmpty())) {
            throw new StaleQueueException("a partition has the share item of another queue");
        }
    }

    /** Reads a partition of a ready queue. One without a share item was added later, and starts at its beginning. */
    SharedPartition partition(OpenQueue queue, int number) {
        return partition(shares.read(queue, List.of(number)).get(0));
    }

    /** Works like {@link #partition(OpenQueue, int)}, with items that the caller has just read. */
    SharedPartition partition(Stored stored) {
        OpenQueue queue = stored.queue();
        int number = stored.number();
        return stored.shared().orElseGet(() -> {
            currentEntry(queue);
            shares.replace(stored, 0, /* isForwardOnly= */ false);
            return shares.read(queue, List.of(number))
                    .get(0)
                    .shared()
                    .orElseThrow(() -> new StaleQueueException("partition " + number + " has no share item"));
        });
    }

    /**
     * Makes partitions begin again at these offsets, which ends their locks.
     *
     * @throws StaleQueueException if somebody else has replaced one of the items meanwhile
     */
    void restart(OpenQueue queue, Map<Integer, Long> offsets, boolean isForwardOnly) {
        List<Stored> stored = shares.read(queue, List.copyOf(offsets.keySet()));
        currentEntry(queue);
        if (!replaceAll(stored, offsets, isForwardOnly)) {
            throw new StaleQueueException("a share item was replaced during a seek");
        }
    }

    private boolean replaceAll(List<Stored> stored, Map<Integer, Long> offsets, boolean isForwardOnly) {
        return !ParallelTaskRunner.map(
                        executor,
                        WRITES_AT_ONCE,
                        stored,
                        each -> shares.replace(each, Objects.requireNonNull(offsets.get(each.number())), isForwardOnly))
                .contains(false);
    }

    /**
     * Returns for each partition where a reader must start to get every record from a time on.
     *
     * @param start as in {@link QueueEntry#start}
     */
    ResultOrError<Map<Integer, Long>> offsetsAt(OpenQueue queue, List<Integer> partitions, long start) {
        List<ListOffsetsRequest.OffsetQuery> queries = partitions.stream()
                .map(number ->
                        new ListOffsetsRequest.OffsetQuery(queue.topicPartition(number), start, Optional.empty()))
                .toList();
        List<ResultOrError<Long>> found =
                listOffsets.findOffsetsOrEnd(new ListOffsetsRequest(queue.isolation(), false, queries));
        ResultOrError<Map<Integer, Long>> all = ResultOrError.of(new TreeMap<>());
        for (int i = 0; i < partitions.size(); i++) {
            int partition = partitions.get(i);
            ResultOrError<Long> one = found.get(i);
            all = all.then(offsets -> one.map(offset -> {
                offsets.put(partition, offset);
                return offsets;
            }));
        }
        return all;
    }

    /** @throws StaleQueueException if the stored group no longer has this queue */
    private QueueEntry currentEntry(OpenQueue queue) {
        return groups.fresh(queue.group())
                .queue(queue.topic().id())
                .filter(entry -> entry.queueId() == queue.entry().queueId())
                .orElseThrow(() -> new StaleQueueException("the queue was deleted"));
    }
}

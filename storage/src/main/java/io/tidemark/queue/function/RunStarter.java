package io.tidemark.queue.function;

import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.delivery.subscription.SubscriptionStore;
import io.tidemark.layout.QueueFunctionItem;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.queue.QueueAdmin;
import io.tidemark.queue.QueueHandle;
import io.tidemark.queue.QueueHandle.Work;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.QueueService;
import io.tidemark.queue.group.QueueFunction;
import io.tidemark.store.ItemQueryResult.ItemWithKey;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a {@link FunctionRun} for each queue that has a function and work. It stores nothing about a start. One that is
 * lost is repeated by the next {@link #checkAll}, and one too many finds the lease taken. Thread-safe.
 */
record RunStarter(
        QueueFunctionStore store, QueueService queues, SubscriptionStore heads, RuntimeEnvironment environment) {
    private static final int PARALLEL = 32;
    private static final Logger LOG = LoggerFactory.getLogger(RunStarter.class);

    static boolean resumesSoon(QueueFunction function, long nowMs) {
        return function.pause().left(nowMs).compareTo(Backlog.MAX_STAY) <= 0;
    }

    /** Looks only at the changed partitions. A queue that cannot be read is left to {@link #checkAll}, which reports it. */
    void wake(List<PartitionId> changed, Consumer<QueueName> start) {
        Map<TopicId, List<Integer>> byTopic = changed.stream()
                .collect(Collectors.groupingBy(
                        PartitionId::topic,
                        LinkedHashMap::new,
                        Collectors.mapping(PartitionId::partition, Collectors.toList())));
        byTopic.forEach((topic, partitions) -> store.list(Optional.of(topic)).forEach(entry -> {
            try {
                QueueFunctionItem item = QueueFunctionItem.decode(entry.key(), entry.item());
                if (mayStart(item.function())) {
                    open(item)
                            .filter(queue -> hasWork(item.function(), queue.scan(partitions)))
                            .ifPresent(queue -> start.accept(queue.name()));
                }
            } catch (UnreadableItemException e) {
                LOG.debug("cannot read the function of a queue, reason={}", e.toString());
            }
        }));
    }

    /** Looks at all partitions, and returns the highest age of an unfinished record that is not paused; empty if a queue has failed. */
    Optional<Duration> checkAll(Consumer<QueueName> start) {
        List<Optional<Duration>> lags = ParallelTaskRunner.map(
                environment.executor(), PARALLEL, store.list(Optional.empty()), entry -> check(entry, start));
        return lags.contains(Optional.<Duration>empty())
                ? Optional.empty()
                : lags.stream()
                        .flatMap(Optional::stream)
                        .max(Comparator.naturalOrder())
                        .or(() -> Optional.of(Duration.ZERO));
    }

    private Optional<Duration> check(ItemWithKey entry, Consumer<QueueName> start) {
        try {
            QueueFunctionItem item = QueueFunctionItem.decode(entry.key(), entry.item());
            Optional<QueueHandle> queue = open(item);
            return queue.isEmpty() ? Optional.of(Duration.ZERO) : check(item.function(), queue.get(), start);
        } catch (StoreUnavailableException | UnreadableItemException e) {
            LOG.warn(
                    "cannot check a queue with a function, item={} reason={}",
                    entry.key().sortKey(),
                    e.toString());
            return Optional.empty();
        }
    }

    private Optional<Duration> check(QueueFunction function, QueueHandle queue, Consumer<QueueName> start) {
        List<Work> scan = queue.poll();
        if (mayStart(function) && hasWork(function, scan)) {
            start.accept(queue.name());
        }
        // These partitions were added after the function was set.
        scan.stream()
                .filter(work -> !work.hasPushFlag())
                .forEach(work -> heads.wake(queue.topic().partition(work.partition())));
        if (function.isStopped() || scan.stream().noneMatch(Work::hasLag)) {
            return Optional.of(Duration.ZERO);
        }
        QueueAdmin admin = queues.admin();
        return admin.describe(queue.name())
                .toOptional()
                .flatMap(status -> admin.ages(status).highest());
    }

    private boolean mayStart(QueueFunction function) {
        long nowMs = environment.clock().millis();
        return !function.runs().isLeased(nowMs) && resumesSoon(function, nowMs);
    }

    private boolean hasWork(QueueFunction function, List<Work> scan) {
        return function.isRedriveDue(environment.clock().millis())
                || (!function.isStopped() && scan.stream().anyMatch(Backlog::isDueSoon));
    }

    /** Deletes the function if its queue is gone. The item was read first, so it cannot be that of a newer queue. */
    private Optional<QueueHandle> open(QueueFunctionItem item) {
        Optional<QueueHandle> queue = find(item);
        // A copy brings the topic last. It may also have ended just now.
        if (queue.isEmpty() && !UnfinishedCopy.isIn(store.items()) && find(item).isEmpty()) {
            store.delete(item);
        }
        return queue;
    }

    private Optional<QueueHandle> find(QueueFunctionItem item) {
        return queues.open(new QueueName(item.topic(), item.group()))
                .toOptional()
                .filter(queue -> queue.queueId() == item.function().queueId());
    }
}

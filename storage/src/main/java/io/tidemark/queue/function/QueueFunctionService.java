package io.tidemark.queue.function;

import io.tidemark.admin.GroupStore;
import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.KafkaError;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.JoinedTasks;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.delivery.DeadLetterTopics;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.DeliveryMemory;
import io.tidemark.delivery.SubscriberInvoker;
import io.tidemark.delivery.subscription.SubscriptionStore;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.QueueFunctionItem;
import io.tidemark.layout.SubscriptionCursor.Totals;
import io.tidemark.log.PartitionFetcher;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.queue.QueueAdmin;
import io.tidemark.queue.QueueHandle;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.QueueService;
import io.tidemark.queue.group.GroupConfigKey;
import io.tidemark.queue.group.QueueFunction;
import io.tidemark.queue.group.QueueFunction.Redrive;
import io.tidemark.queue.group.QueueFunction.Runs;
import io.tidemark.queue.group.QueueFunction.Settings;
import io.tidemark.queue.group.QueueFunction.Stop;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Sets the functions of queues, and calls them. Thread-safe.
 *
 * <p>If the store fails, a method throws {@link io.tidemark.store.StoreUnavailableException}. It is safe to repeat the call.
 */
public final class QueueFunctionService {
    /** A partition has no more locks than this. */
    public static final int MAX_CONCURRENCY = 100;

    private static final int WRITES_AT_ONCE = 25;

    private final LogAccess log;
    private final QueueFunctionStore store;
    private final SubscriptionStore triggers;
    private final RunStarter starter;
    private final DeliveryMemory memory;
    private final RuntimeEnvironment environment;

    /**
     * The parts of the log that the functions of queues use.
     *
     * @param decoders creates what decodes the records of one event
     */
    public record LogAccess(
            TopicAdmin topics,
            GroupStore groups,
            QueueService queues,
            PartitionHeadStore heads,
            PartitionFetcher fetcher,
            DeadLetterTopics deadLetters,
            Supplier<UnaryOperator<DeliveredRecord>> decoders) {}

    /**
     * What the host gives to a run.
     *
     * @param threads must give each task a thread of its own, at once
     * @param deadline no call starts after it
     * @param counts learns of dead letters and skipped offsets, on the thread of the run
     */
    public record Host(
            SubscriberInvoker invoker, Executor threads, RequestDeadline deadline, Consumer<Totals> counts) {}

    /** @param memory for the records of running calls */
    public QueueFunctionService(LogAccess log, DeliveryMemory memory, RuntimeEnvironment environment) {
        ItemStore items = log.heads().observedItems();
        this.log = log;
        this.memory = memory;
        this.store = new QueueFunctionStore(items, environment);
        this.triggers = new SubscriptionStore(items, environment);
        this.starter = new RunStarter(store, log.queues(), triggers, environment);
        this.environment = environment;
    }

    /**
     * Gives a queue a function, or changes its settings. That also ends the pause after a refusal.
     *
     * @param maxFunctions how many queues may have one
     * @param startsPaused whether a new function is paused. One that exists keeps its state.
     * @return whether the queue had no function before
     */
    public ResultOrError<Boolean> put(QueueName name, Settings settings, int maxFunctions, boolean startsPaused) {
        Stop first = startsPaused ? Stop.ALL : Stop.NONE;
        // The description completes a creation that has stopped. The item is read before the queue is opened, so
        // one with another id is left from a deleted queue.
        return log.queues()
                .admin()
                .describe(name)
                .map(status -> store.findAny(status.topicId(), name.group()))
                .then(stored ->
                        log.queues().open(name).then(queue -> put(queue, stored, settings, maxFunctions, first)));
    }

    private ResultOrError<Boolean> put(
            QueueHandle queue, Optional<QueueFunctionItem> stored, Settings settings, int maxFunctions, Stop first) {
        if (stored.isEmpty() && store.list(Optional.empty()).size() >= maxFunctions) {
            return ResultOrError.failure(
                    KafkaError.POLICY_VIOLATION,
                    "At most " + maxFunctions
                            + " queues can have a function. An operator can raise max_subscribed_partitions,"
                            + " together with the \"Concurrent executions\" quota of AWS Lambda.");
        }
        return log.groups()
                .change(
                        queue.name().group(),
                        group -> group.config()
                                .altered(group.config().notSetAmong(QueueAdmin.SAFE_DEFAULTS))
                                .map(group::withConfig))
                .then(_ -> save(queue, stored, settings, first))
                .map(isNew -> {
                    touchHeads(queue);
                    return isNew;
                });
    }

    private ResultOrError<Boolean> save(
            QueueHandle queue, Optional<QueueFunctionItem> stored, Settings settings, Stop first) {
        Optional<QueueFunctionItem> own = stored.filter(item -> item.function().queueId() == queue.queueId());
        if (own.isEmpty()) {
            stored.ifPresent(store::delete);
            if (store.create(queue, settings, first)) {
                return ResultOrError.of(true);
            }
        }
        return own.or(() -> store.find(queue))
                .flatMap(item ->
                        store.change(item, function -> function.with(settings).cleared()))
                .map(_ -> ResultOrError.of(false))
                .orElseGet(() -> ResultOrError.failure(
                        KafkaError.REQUEST_TIMED_OUT, "Another request has deleted this function. Try again."));
    }

    private void touchHeads(QueueHandle queue) {
        ParallelTaskRunner.map(environment.executor(), WRITES_AT_ONCE, queue.partitions(), partition -> {
            triggers.wake(queue.topic().partition(partition));
            return partition;
        });
    }

    /** Returns the function of a queue; empty if it has none. */
    public ResultOrError<Optional<QueueFunction>> find(QueueName name) {
        return log.queues().open(name).map(queue -> store.find(queue).map(QueueFunctionItem::function));
    }

    /** Returns how many offsets of the dead-letter topic the redrive has not passed yet. */
    public long redriveLag(QueueFunction function) {
        return function.unfinishedRedrive()
                .map(redrive -> log.heads()
                        .read(new PartitionId(redrive.deadLetters(), 0))
                        .map(head -> head.offsets().dropped())
                        .orElse(DroppedOffsets.NONE)
                        .keptBetween(redrive.next(), redrive.end()))
                .orElse(0L);
    }

    /** Starts the function of a queue, if it has one. Call it when records have become due without an append. */
    public void restart(QueueName name) {
        if (log.queues().open(name) instanceof ResultOrError.Success<QueueHandle> queue
                && store.find(queue.value()).isPresent()) {
            touchHeads(queue.value());
        }
    }

    /** Starts no more calls, also none of a redrive. Running ones end as usual. */
    public ResultOrError<QueueName> pause(QueueName name) {
        return log.queues().open(name).then(this::require).map(item -> {
            store.change(item, function -> function.with(Stop.ALL));
            return name;
        });
    }

    /** Lets the calls go on at once: after {@link #pause}, after a refusal, and after answers that were lost. */
    public ResultOrError<QueueName> resume(QueueName name) {
        return log.queues()
                .open(name)
                .then(queue -> require(queue).map(item -> {
                    store.change(
                            item,
                            function -> function.with(Stop.NONE)
                                    .with(function.runs().withoutLostCalls())
                                    .cleared());
                    touchHeads(queue);
                    return name;
                }));
    }

    /** Removes the function. Its running calls end as usual, and the queue stays. */
    public ResultOrError<QueueName> delete(QueueName name) {
        return log.queues().open(name).then(this::require).map(item -> {
            store.delete(item);
            return name;
        });
    }

    private ResultOrError<QueueFunctionItem> require(QueueHandle queue) {
        return store.find(queue)
                .map(ResultOrError::of)
                .orElseGet(() -> ResultOrError.failure(
                        KafkaError.RESOURCE_NOT_FOUND,
                        "The " + queue.name() + " has no function. To pause the queue, stop its workers."
                                + " To redrive it, run the workers on the dead-letter topic."));
    }

    /** Gives the function the queue's dead letters that exist now, except those that an earlier redrive has passed. */
    public ResultOrError<QueueName> redrive(QueueName name) {
        return log.queues()
                .open(name)
                .then(queue -> require(queue)
                        .then(item -> deadLettersOf(queue).map(deadLetters -> {
                            long end = log.heads()
                                    .read(deadLetters.partition(0))
                                    .map(PartitionHead::lastStableOffset)
                                    .orElse(0L);
                            store.change(item, function -> redriving(function, deadLetters, end));
                            triggers.wake(queue.topic().partition(0));
                            return name;
                        })));
    }

    /** As in a subscription, a redrive also runs if the function was paused before. */
    private static QueueFunction redriving(QueueFunction function, Topic deadLetters, long end) {
        long next = function.redrive()
                .filter(last -> last.deadLetters().equals(deadLetters.id()))
                .map(Redrive::next)
                .orElse(0L);
        return function.with(new Redrive(deadLetters.name(), deadLetters.id(), next, end, 0))
                .with(function.isStopped() ? Stop.ALL_BUT_REDRIVE : Stop.NONE);
    }

    private ResultOrError<Topic> deadLettersOf(QueueHandle queue) {
        if (queue.isOnDeadLetters()) {
            return ResultOrError.failure(
                    KafkaError.INVALID_REQUEST, "A queue on a dead-letter topic has no dead letters of its own.");
        }
        if (queue.deadLetterTopic().isEmpty() || !queue.config().copiesDeadRecords()) {
            return ResultOrError.failure(
                    KafkaError.INVALID_REQUEST,
                    "The " + queue.name()
                            + " does not keep the content of its dead letters. Its group needs the configs "
                            + GroupConfigKey.DEAD_LETTER_TOPIC.configName() + " and "
                            + GroupConfigKey.DEAD_LETTER_COPY.configName() + "=true.");
        }
        return log.topics().describe(queue.deadLetterTopic().get());
    }

    /**
     * Starts a run for each queue that has a function and work in one of these partitions.
     *
     * @param start starts {@link #deliver}, and does not wait for it
     */
    public void wake(List<PartitionId> changed, Consumer<QueueName> start) {
        starter.wake(changed, start);
    }

    /** Returns a listener that runs {@link #wake} on these threads. Changes that arrive before a task begins share it. */
    public Consumer<PartitionId> wakingOn(Executor threads, Consumer<QueueName> start) {
        return JoinedTasks.on(threads, partition -> wake(List.of(partition), start));
    }

    /** Works like {@link #wake} for the keys of changed items. Ignores those that are not heads. */
    public void wakeForItems(List<ItemKey> changed, Consumer<QueueName> start) {
        wake(
                changed.stream()
                        .flatMap(key -> PartitionHead.partitionOf(key).stream())
                        .distinct()
                        .toList(),
                start);
    }

    /**
     * Starts the runs that were lost, have crashed, or have left a long wait. Deletes the functions of deleted queues. Call
     * it every minute.
     *
     * @return the highest age of an unfinished record; empty if a queue could not be checked
     */
    public Optional<Duration> wakeDueAndMeasureLag(Consumer<QueueName> start) {
        return starter.checkAll(start);
    }

    /** Ends all leases, so that no run waits for a dead process. Only the one process of a store may call it, at its start. */
    public void releaseLeases() {
        store.list(Optional.empty())
                .forEach(entry -> store.change(
                        QueueFunctionItem.decode(entry.key(), entry.item()), function -> function.with(Runs.NONE)));
    }

    /** Calls the function of a queue until nothing is due, and returns when the last call has ended. */
    public void deliver(QueueName name, Host host) {
        if (log.queues().open(name) instanceof ResultOrError.Success<QueueHandle> queue) {
            store.find(queue.value()).ifPresent(item -> deliver(queue.value(), item, host));
        }
    }

    private void deliver(QueueHandle queue, QueueFunctionItem item, Host host) {
        try (RunningCalls calls = new RunningCalls(host.invoker(), host.threads(), memory, environment)) {
            CallSource source = new CallSource(log, queue, memory.budget().limitBytes() / 2, host.counts());
            RunLease lease = new RunLease(store, item, environment.clock());
            new FunctionRun(source, lease, calls, triggers, host.deadline(), environment).run();
        }
    }
}

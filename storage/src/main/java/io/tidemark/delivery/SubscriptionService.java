package io.tidemark.delivery;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.KafkaError;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.JoinedTasks;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.delivery.SubscriptionStatus.DeadLetters;
import io.tidemark.delivery.subscription.RedriveStore;
import io.tidemark.delivery.subscription.SubscriptionStore;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.Subscription;
import io.tidemark.layout.Subscription.Replay;
import io.tidemark.layout.Subscription.Settings;
import io.tidemark.layout.SubscriptionCursor;
import io.tidemark.layout.SubscriptionCursor.Attempts;
import io.tidemark.layout.SubscriptionCursor.State;
import io.tidemark.layout.SubscriptionCursor.Totals;
import io.tidemark.log.EndOfRecordsFinder;
import io.tidemark.log.ListOffsetsService;
import io.tidemark.log.PartitionFetcher;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.range.TimeRangeService;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SubscriptionAndPartition;
import io.tidemark.topic.SubscriptionName;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Manages subscriptions, and delivers records to their functions. Thread-safe.
 *
 * <p>If the store does not answer, a method throws {@link io.tidemark.store.StoreUnavailableException}. The caller can
 * safely repeat the call.
 */
public final class SubscriptionService {
    private final TopicAdmin topics;
    private final SubscriptionStore store;
    private final SubscriptionStartOffsetLookup startFinder;
    private final SubscriptionCreator creation;
    private final ReplayStarter replays;
    private final DeliveryFilter.Compiler filters;
    private final PartitionDeliveryWorker delivery;
    private final SubscriptionDeliveryStarter starter;
    private final PartitionReader reader;
    private final RuntimeEnvironment environment;

    /**
     * The services through which subscriptions access the log.
     *
     * @param decoders creates what decodes the records of one call
     */
    public record LogAccess(
            TopicAdmin topics,
            TopicAndPartitionFinder partitions,
            PartitionHeadStore heads,
            PartitionReader reader,
            PartitionFetcher fetch,
            ListOffsetsService listOffsets,
            DeadLetterTopics deadLetters,
            Supplier<UnaryOperator<DeliveredRecord>> decoders) {}

    public SubscriptionService(
            ItemStore items,
            LogAccess log,
            DeliveryPools pools,
            DeliveryFilter.Compiler filters,
            RuntimeEnvironment environment) {
        this.topics = log.topics();
        this.store = new SubscriptionStore(items, environment);
        this.startFinder = new SubscriptionStartOffsetLookup(log.listOffsets());
        this.creation = new SubscriptionCreator(topics, store, startFinder, log.deadLetters(), filters, environment);
        this.replays = new ReplayStarter(
                store,
                creation,
                startFinder,
                new TimeRangeService(log.partitions(), log.reader(), environment),
                environment);
        this.filters = filters;
        this.delivery = new PartitionDeliveryWorker(
                store,
                log.deadLetters(),
                new PartitionDeliveryWorker.Reader(log.partitions(), log.heads(), log.fetch(), log.decoders(), filters),
                new DeliveryMemory(pools.batches()),
                pools.records(),
                environment);
        this.starter = new SubscriptionDeliveryStarter(store, log.heads(), log.reader(), environment);
        this.reader = log.reader();
        this.environment = environment;
    }

    /**
     * Creates a subscription, or changes its settings. Idempotent: after a crash, a retry completes the creation.
     *
     * @param maxPartitions limit on the total number of subscribed partitions. For example, two subscriptions to a
     *     topic with 3 partitions count as 6.
     * @param startsPaused whether a new subscription is paused. One that exists keeps its state.
     */
    public ResultOrError<Subscription> put(SubscriptionRequest request, int maxPartitions, boolean startsPaused) {
        return creation.put(request, maxPartitions, startsPaused);
    }

    /** Returns the subscriptions of a topic, sorted by name. A redrive is only a part of its owner's status. */
    public ResultOrError<List<SubscriptionStatus>> list(TopicName topic) {
        return topics.describe(topic)
                .map(found -> store.list(Optional.of(found.id())).stream()
                        .filter(subscription -> !subscription.isRedrive())
                        .map(subscription -> status(found, subscription))
                        .toList());
    }

    /** Returns the subscriptions of all wanted topics without progress and redrives, sorted by topic and name. */
    public List<Subscription> listAll(Predicate<TopicName> isWanted) {
        return store.list(Optional.empty()).stream()
                .filter(subscription -> !subscription.isRedrive())
                .filter(subscription -> isWanted.test(subscription.topic()) && hasItsTopic(subscription))
                .sorted(Comparator.comparing(Subscription::topic)
                        .thenComparing(each -> each.name().value()))
                .toList();
    }

    /** The subscriptions of a deleted topic stay in the store until maintenance removes them. */
    private boolean hasItsTopic(Subscription subscription) {
        return topics.describe(subscription.topic()) instanceof ResultOrError.Success<Topic> topic
                && topic.value().id().equals(subscription.topicId());
    }

    public ResultOrError<SubscriptionStatus> describe(TopicName topic, String name) {
        return topics.describe(topic).then(found -> find(found, name).map(subscription -> status(found, subscription)));
    }

    private ResultOrError<Subscription> find(Topic topic, String name) {
        return SubscriptionName.parse(name)
                .then(valid ->
                        store.find(topic.id(), valid).map(ResultOrError::of).orElseGet(() -> missing(topic, name)));
    }

    private static ResultOrError<Subscription> missing(Topic topic, String name) {
        return ResultOrError.failure(
                KafkaError.RESOURCE_NOT_FOUND, "The topic " + topic.name() + " has no subscription " + name + ".");
    }

    private SubscriptionStatus status(Topic topic, Subscription subscription) {
        Map<Integer, SubscriptionStatus.Progress> partitions = new ConcurrentSkipListMap<>();
        creation.forEachPartition(
                topic,
                number -> read(subscription, number, (progress, _) -> progress)
                        .or(() -> subscription.replay().map(_ -> SubscriptionStatus.Progress.unstarted(number)))
                        .ifPresent(found -> partitions.put(number, found)));
        return new SubscriptionStatus(subscription, List.copyOf(partitions.values()), deadLetters(subscription));
    }

    private Optional<DeadLetters> deadLetters(Subscription subscription) {
        if (subscription.isReplay() || subscription.isRedrive()) {
            return Optional.empty();
        }
        // A user can delete the topic. The next dead letter creates it again.
        return subscription
                .deadLetters()
                .map(name -> topics.describe(name)
                        .toOptional()
                        .map(this::deadLettersIn)
                        .orElseGet(() -> new DeadLetters(0, Optional.empty())));
    }

    private DeadLetters deadLettersIn(Topic deadLetters) {
        Optional<SubscriptionStatus> redrive =
                store.find(deadLetters.id(), RedriveStore.NAME).map(found -> status(deadLetters, found));
        long redriven = redrive.flatMap(found -> found.partitions().stream().findFirst())
                .map(progress -> progress.cursor().next())
                .orElse(0L);
        long pending = reader.read(deadLetters.partition(0), snapshot -> {
                    long first = Math.max(redriven, snapshot.logStartOffset());
                    long end = Math.max(first, snapshot.lastStableOffset());
                    return snapshot.head().offsets().dropped().keptBetween(first, end);
                })
                .orElse(0L);
        return new DeadLetters(pending, redrive);
    }

    private <T> Optional<T> read(
            Subscription subscription,
            int number,
            BiFunction<SubscriptionStatus.Progress, PartitionHead.Offsets, T> result) {
        PartitionId partition = new PartitionId(subscription.topicId(), number);
        return store.cursor(new SubscriptionAndPartition(partition, subscription.name()))
                .filter(cursor -> cursor.subscription() == subscription.incarnationId())
                .flatMap(cursor -> reader.read(
                        partition,
                        snapshot -> result.apply(
                                progress(new TopicPartition(subscription.topic(), number), cursor, snapshot),
                                snapshot.head().offsets())));
    }

    private SubscriptionStatus.Progress progress(
            TopicPartition partition, SubscriptionCursor cursor, PartitionSnapshot snapshot) {
        PartitionHead head = snapshot.head();
        long next = Math.max(cursor.next(), snapshot.logStartOffset());
        long end = cursor.end(head);
        DroppedOffsets dropped = head.offsets().dropped();
        long lag = next < end ? dropped.keptBetween(next, EndOfRecordsFinder.find(partition, snapshot, end)) : 0;
        Instant now = environment.clock().instant();
        Optional<Duration> behind = lag > 0 ? SubscriptionDeliveryStarter.lag(cursor, snapshot, now) : Optional.empty();
        // Deleted offsets count as skipped before a delivery has stored that, unless a running call can have them.
        long deleted = cursor.isLeased(now) ? 0 : dropped.keptBetween(cursor.next(), Math.min(next, end));
        Totals totals = cursor.totals().plus(deleted, 0, 0);
        SubscriptionCursor shown = cursor.isLeased(now) ? cursor : cursor.with(Optional.empty());
        // The end of a replay can lie above the last stable offset, where no delivery can read yet.
        long firstUnreadable = Math.max(next, end);
        long until = cursor.until().orElse(end);
        long heldBack = firstUnreadable < until ? dropped.keptBetween(firstUnreadable, until) : 0;
        return new SubscriptionStatus.Progress(partition.partition(), shown.with(totals), lag, behind, heldBack);
    }

    /**
     * Moves the subscription to the first record at or after a time, in all partitions. The time is in epoch
     * milliseconds.
     *
     * @param isWanted sees the effect first, and says whether the subscription moves. It skips at most that.
     */
    public ResultOrError<Subscription> seekToTime(
            TopicName topic, String name, long timestampMs, Predicate<List<SeekEffect>> isWanted) {
        return topics.describe(topic)
                .then(found -> findToSeek(found, name).map(subscription -> {
                    Map<Integer, SeekEffect> effects = new ConcurrentSkipListMap<>();
                    creation.forEachPartition(found, partition -> {
                        long offset = startFinder.find(found, partition, timestampMs);
                        read(
                                        subscription,
                                        partition,
                                        (now, log) -> SeekEffect.of(
                                                partition,
                                                Optional.of(now.cursor().next()),
                                                Math.max(log.low(), now.cursor().next()),
                                                now.lag(),
                                                offset,
                                                log.dropped()))
                                .ifPresent(effect -> effects.put(partition, effect));
                    });
                    if (isWanted.test(List.copyOf(effects.values()))) {
                        creation.forEachPartition(
                                found,
                                partition -> Optional.ofNullable(effects.get(partition))
                                        .ifPresent(effect -> move(
                                                subscription, found.partition(partition), effect.offset(), false)));
                    }
                    return subscription;
                }));
    }

    private ResultOrError<Subscription> findToSeek(Topic topic, String name) {
        return find(topic, name)
                .then(found -> found.isReplay()
                        ? SubscriptionCreator.refused("A replay cannot be moved. Delete it, and start another one.")
                        : ResultOrError.of(found));
    }

    private void move(Subscription subscription, PartitionId partition, long offset, boolean isForwardOnly) {
        store.changeCursor(
                subscription,
                partition,
                cursor -> isForwardOnly && cursor.next() > offset
                        ? cursor
                        : cursor.withoutFailures().soughtTo(offset));
        store.wake(partition);
    }

    /**
     * Moves the subscription to an offset in one partition. Returns OFFSET_OUT_OF_RANGE if the partition does not have
     * this offset.
     *
     * @param isForwardOnly whether the subscription stays as it is if it has passed the offset
     */
    public ResultOrError<Subscription> seekToOffset(
            TopicName topic, String name, int partition, long offset, boolean isForwardOnly) {
        return topics.describe(topic)
                .then(found -> findToSeek(found, name).then(subscription -> {
                    if (!found.hasPartition(partition)) {
                        return ResultOrError.failure(
                                KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
                                "Topic " + topic + " has no partition " + partition + ".");
                    }
                    long first = startFinder.find(found, partition, Settings.EARLIEST);
                    long end = startFinder.find(found, partition, Settings.LATEST);
                    DroppedOffsets gaps = reader.read(
                                    found.partition(partition),
                                    snapshot -> snapshot.head().offsets().dropped())
                            .orElse(DroppedOffsets.NONE);
                    if (gaps.hasMissedRecords(offset, first) || offset > end) {
                        return ResultOrError.failure(
                                KafkaError.OFFSET_OUT_OF_RANGE,
                                "Offset " + offset + " is out of range: the log start offset is " + first
                                        + " and the end offset is " + end + ".");
                    }
                    move(subscription, found.partition(partition), Math.max(offset, first), isForwardOnly);
                    return ResultOrError.of(subscription);
                }));
    }

    /** Pauses a subscription, its redrive and its replay. Does not interrupt a running invocation of its function. */
    public ResultOrError<Subscription> pause(TopicName topic, String name) {
        return change(topic, name, true, cursor -> cursor.with(State.PAUSED, Attempts.NONE));
    }

    /** Returns whether a call of a subscription, its redrive or its replay may be running. A call holds a lease until it ends. */
    public boolean isCalling(Subscription subscription) {
        Instant now = environment.clock().instant();
        List<SubscriptionAndPartition> cursors = Stream.concat(
                        Stream.of(subscription), store.followersOf(subscription).stream())
                .flatMap(each ->
                        partitionsOf(each).map(partition -> new SubscriptionAndPartition(partition, each.name())))
                .toList();
        return ParallelTaskRunner.map(environment.executor(), SubscriptionCreator.PARALLEL, cursors, store::cursor)
                .stream()
                .flatMap(Optional::stream)
                .anyMatch(cursor -> cursor.isLeased(now));
    }

    /** Resumes a subscription, its redrive and its replay, if they are paused, or back off after a failed invocation. */
    public ResultOrError<Subscription> resume(TopicName topic, String name) {
        return change(topic, name, false, cursor -> cursor.with(State.ACTIVE, Attempts.NONE));
    }

    private ResultOrError<Subscription> change(
            TopicName topic, String name, boolean paused, UnaryOperator<SubscriptionCursor> change) {
        return topics.describe(topic)
                .then(found -> find(found, name)
                        .then(subscription -> store.update(subscription, subscription.pausedUpdate(paused))
                                .map(ResultOrError::of)
                                .orElseGet(() -> missing(found, name)))
                        .then(changed -> topics.restartPartitionCreation(found).map(current -> {
                            creation.forEachPartition(
                                    current,
                                    partition -> store.changeCursor(changed, current.partition(partition), change));
                            if (!paused) {
                                creation.wakeAll(current);
                            }
                            store.followersOf(changed)
                                    .forEach(follower -> change(
                                            follower.topic(), follower.name().value(), paused, change));
                            return changed;
                        })));
    }

    /** Deletes a subscription with its redrive and its replay, but keeps the topic with its dead letters. */
    public ResultOrError<Subscription> delete(TopicName topic, String name) {
        return topics.describe(topic).then(found -> SubscriptionName.parse(name).then(valid -> delete(found, valid)));
    }

    /** Looks for cursors even if the subscription is gone, so that a repeated call completes one that has crashed. */
    private ResultOrError<Subscription> delete(Topic topic, SubscriptionName name) {
        Optional<Subscription> subscription = store.find(topic.id(), name);
        if (subscription.filter(Subscription::isRedrive).isPresent()) {
            return SubscriptionCreator.refused(
                    "A redrive cannot be deleted, because the next redrive would resend dead letters that"
                            + " were already handled. To stop it, pause the redrive or its subscription.");
        }
        subscription.ifPresent(store::delete);
        creation.forEachPartition(
                topic,
                partition -> Stream.concat(Stream.of(name), Replay.nameFor(name).stream())
                        .forEach(each -> store.deleteCursorIfOrphan(
                                new SubscriptionAndPartition(topic.partition(partition), each))));
        return subscription.map(ResultOrError::of).orElseGet(() -> missing(topic, name.value()));
    }

    /**
     * Delivers a subscription's dead letters again, like an SQS redrive. Skips dead letters that were already
     * redelivered. A record that fails again becomes a new dead letter. Also works while the subscription is paused.
     *
     * <p>The delivery uses a second subscription, named {@code redrive}, on the dead-letter topic.
     */
    public ResultOrError<Subscription> redrive(TopicName topic, String name) {
        return topics.describe(topic).then(found -> find(found, name)).then(subscription -> {
            if (subscription.deadLetters().isEmpty()) {
                return SubscriptionCreator.refused("The subscription " + name + " has no dead letters.");
            }
            return topics.describe(subscription.deadLetters().get())
                    .then(deadLetters -> redrive(subscription, deadLetters));
        });
    }

    private ResultOrError<Subscription> redrive(Subscription subscription, Topic deadLetters) {
        Optional<Subscription> existing = store.find(deadLetters.id(), RedriveStore.NAME);
        Subscription wanted = RedriveStore.redrive(
                subscription,
                deadLetters.name(),
                deadLetters.id(),
                existing.map(Subscription::incarnationId)
                        .orElseGet(() -> environment.random().nextLong()));
        long end = startFinder.find(deadLetters, 0, Settings.LATEST);
        // A call can begin as soon as the cursor has its end. A second write of the cursor would repeat that call.
        return creation.complete(existing, wanted, deadLetters)
                .then(redrive -> change(
                        deadLetters.name(),
                        redrive.name().value(),
                        false,
                        cursor -> cursor.with(State.ACTIVE, Attempts.NONE).endingAt(end)));
    }

    /**
     * Sends the selected records to the function of a subscription again, also while it is paused. The subscription
     * itself does not move.
     *
     * @param restarts whether it replaces a replay that has not ended
     * @return the second subscription, which delivers them
     */
    public ResultOrError<SubscriptionStatus> replay(
            TopicName topic, String name, Replay.Selection wanted, boolean restarts) {
        return filters.of(List.of(), wanted.conditions())
                .then(_ -> topics.describe(topic))
                .then(found -> find(found, name)
                        .then(owner -> replays.start(
                                found,
                                owner,
                                wanted,
                                last -> restarts || status(found, last).isDone()))
                        .map(replay -> status(found, replay)));
    }

    /**
     * Starts to deliver new records to subscriber functions. Skips partitions that have no undelivered records.
     *
     * @param changed the partitions that may have new records
     * @param start starts {@link #deliver} for a partition, and returns without waiting for it
     */
    public void wake(List<PartitionId> changed, Consumer<SubscriptionAndPartition> start) {
        starter.wake(changed, start);
    }

    /**
     * Returns a listener that runs {@link #wake} on these threads for a changed partition, and does not wait for it.
     * Changes of a partition that arrive before its task begins share that task.
     */
    public Consumer<PartitionId> wakingOn(Executor threads, Consumer<SubscriptionAndPartition> start) {
        return JoinedTasks.on(threads, partition -> wake(List.of(partition), start));
    }

    /** Like {@link #wake}, for the keys of changed items. Ignores items that are not the head of a partition. */
    public void wakeForItems(List<ItemKey> changed, Consumer<SubscriptionAndPartition> start) {
        wake(
                changed.stream()
                        .flatMap(key -> PartitionHead.partitionOf(key).stream())
                        .distinct()
                        .toList(),
                start);
    }

    /**
     * Ends all leases, so that no delivery waits for a process that has died. Only the one process of a store may call
     * this, before it delivers. Otherwise a function could get two calls for one partition at the same time.
     */
    public void releaseLeases() {
        store.forEachSubscription(subscription ->
                partitionsOf(subscription).forEach(partition -> store.releaseLease(subscription, partition)));
    }

    /** Starts to deliver the undelivered records of all subscriptions. Call this at startup to catch up. */
    public void wakeAll(Consumer<SubscriptionAndPartition> start) {
        wakeDueAndMeasureLag(start);
    }

    private Stream<PartitionId> partitionsOf(Subscription subscription) {
        return topics.find(subscription.topic(), List.of()) instanceof ResultOrError.Success<Topic> topic
                ? topic.value().partitions().stream()
                : Stream.empty();
    }

    /**
     * Restarts deliveries that crashed, never started, or have finished their retry delay. Also starts those for which
     * {@link #wake} was never called, because the notice of a change was lost. Call this every minute.
     *
     * <p>It measures the lag from the stored positions, so it also sees a subscription whose
     * deliveries do not run at all.
     *
     * @return the highest age of the next record, among all subscriptions that are no replay and not paused; empty if a
     *     subscription, a topic or a partition could not be checked
     */
    public Optional<Duration> wakeDueAndMeasureLag(Consumer<SubscriptionAndPartition> start) {
        Set<PartitionId> partitions = new LinkedHashSet<>();
        Set<Long> replayIds = new HashSet<>();
        boolean isComplete = store.forEachSubscription(subscription -> {
            subscription.replay().ifPresent(replay -> {
                replayIds.add(subscription.incarnationId());
                if (replay.hasOldConditions(environment.clock().millis()) && hasEnded(subscription)) {
                    store.update(subscription, subscription.droppedConditionsUpdate());
                }
            });
            boolean isDeleted = store.deleteIfOrphan(subscription);
            if (!isDeleted && !subscription.paused()) {
                partitionsOf(subscription).forEach(partitions::add);
            }
        });
        Optional<Duration> lag = starter.check(List.copyOf(partitions), replayIds, start);
        return isComplete ? lag : Optional.empty();
    }

    /** Reads only cursors, because the function that checks each minute has no access to the bucket. */
    private boolean hasEnded(Subscription replay) {
        return partitionsOf(replay)
                .map(partition -> store.cursor(new SubscriptionAndPartition(partition, replay.name())))
                .allMatch(found -> found.filter(cursor -> cursor.subscription() == replay.incarnationId())
                        .filter(cursor -> cursor.next() >= cursor.until().orElseThrow())
                        .isPresent());
    }

    /**
     * Delivers the records of one partition to the function of a subscription, until there are no more.
     *
     * @param deadline no new invocation starts after this time
     * @param counts receives the numbers of new dead letters and skipped offsets
     */
    public void deliver(
            SubscriptionAndPartition partition,
            SubscriberInvoker invoker,
            RequestDeadline deadline,
            Consumer<SubscriptionCursor.Totals> counts) {
        delivery.run(partition, invoker, deadline, counts);
    }
}

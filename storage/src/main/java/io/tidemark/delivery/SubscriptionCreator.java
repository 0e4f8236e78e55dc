package io.tidemark.delivery;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.delivery.subscription.RedriveStore;
import io.tidemark.delivery.subscription.SubscriptionStore;
import io.tidemark.layout.Subscription;
import io.tidemark.layout.Subscription.Settings;
import io.tidemark.layout.SubscriptionCursor;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.DeadLetterNames;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SubscriptionName;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Creates subscriptions. Thread-safe.
 *
 * <p>First stores the subscription. Then stores a delivery position (cursor) for each partition. Finally starts
 * delivery in all partitions. After a crash between these steps, the client can repeat its request to complete the
 * subscription.
 */
public record SubscriptionCreator(
        TopicAdmin topics,
        SubscriptionStore store,
        SubscriptionStartOffsetLookup startFinder,
        DeadLetterTopics deadLetters,
        DeliveryFilter.Compiler filters,
        RuntimeEnvironment environment) {
    static final int MAX_BATCH_SIZE = 10_000;
    static final int MAX_TRIES = 100;

    static final int PARALLEL = 32;
    private static final long CLOCK_ERROR_MS = 60_000;
    private static final int DEFAULT_BATCH_SIZE = 100;
    private static final int DEFAULT_TRIES = 5;

    /**
     * Creates a subscription, or changes its settings.
     *
     * @param maxPartitions how many partitions all subscriptions together may have
     */
    ResultOrError<Subscription> put(SubscriptionRequest request, int maxPartitions, boolean startsPaused) {
        return nameOf(request)
                .then(name -> topics.describe(request.topic())
                        .then(topic -> put(request, name, topic, maxPartitions, startsPaused)));
    }

    /** Checks the name and the settings, but not the filters, and nothing that needs the store. */
    public static ResultOrError<Settings> check(SubscriptionRequest request) {
        return nameOf(request)
                .then(name -> deadLetterName(request, name))
                .then(_ -> checked(settings(request, request.start().orElse(Settings.LATEST))));
    }

    private static ResultOrError<SubscriptionName> nameOf(SubscriptionRequest request) {
        return SubscriptionName.parse(request.name())
                .then(name -> name.equals(RedriveStore.NAME)
                        ? refused("The name " + RedriveStore.NAME + " is reserved. Choose another one.")
                        : ResultOrError.of(name));
    }

    private ResultOrError<Subscription> put(
            SubscriptionRequest request, SubscriptionName name, Topic topic, int maxPartitions, boolean startsPaused) {
        Optional<Subscription> existing = store.find(topic.id(), name);
        if (existing.filter(Subscription::isReplay).isPresent()) {
            return refused(name
                    + " is a replay, which uses the settings of its subscription. Change that subscription instead.");
        }
        long start = request.start()
                .orElseGet(() -> existing.map(found -> found.settings().start()).orElse(Settings.LATEST));
        if (existing.filter(found -> found.settings().start() != start).isPresent()) {
            return refused("The start position of an existing subscription cannot be changed."
                    + " Omit it, and use :seek to move the subscription.");
        }
        Settings settings = settings(request, start);
        return checked(settings)
                .then(this::checkFilters)
                .then(_ -> existing.isPresent()
                        ? ResultOrError.of(topic)
                        : checkStart(start, environment.clock())
                                .then(_ -> topics.checkSubscribedPartitions(topic, maxPartitions)))
                .then(_ -> deadLetterTopic(request, name))
                .then(deadLetterTopic -> complete(
                        existing,
                        new Subscription(
                                topic.name(),
                                topic.id(),
                                name,
                                settings,
                                deadLetterTopic,
                                existing.map(Subscription::paused).orElse(startsPaused),
                                existing.map(Subscription::incarnationId)
                                        .orElseGet(() -> environment.random().nextLong())),
                        topic))
                .map(stored -> {
                    store.updateFollowersOf(stored);
                    existing.filter(old -> !old.equals(stored)).ifPresent(old -> announce(old, stored, topic));
                    return stored;
                });
    }

    /**
     * Gives each cursor a new revision, so that a running delivery reads the settings before its next call. Another
     * function inherits neither the used tries nor the retry delay of the old one.
     */
    private void announce(Subscription before, Subscription owner, Topic topic) {
        boolean isSameFunction =
                before.settings().function().equals(owner.settings().function());
        Stream.concat(Stream.of(owner), store.followersOf(owner).stream())
                .forEach(each -> forEachPartition(topic, number -> {
                    PartitionId partition = new PartitionId(each.topicId(), number);
                    store.changeCursor(each, partition, cursor -> isSameFunction ? cursor : cursor.withoutFailures());
                    store.wake(partition);
                }));
    }

    private static Settings settings(SubscriptionRequest request, long start) {
        return new Settings(
                request.function(),
                start,
                request.batchSize().orElse(DEFAULT_BATCH_SIZE),
                request.tries().orElse(DEFAULT_TRIES),
                request.decodes().orElse(false),
                request.filters(),
                request.batchWindow());
    }

    private static ResultOrError<Settings> checked(Settings settings) {
        if (settings.batchSize() < 1 || settings.batchSize() > MAX_BATCH_SIZE) {
            return refused("The batch size must be 1 to " + MAX_BATCH_SIZE + ", not " + settings.batchSize() + ".");
        }
        if (settings.tries() < 1 || settings.tries() > MAX_TRIES) {
            return refused("The number of tries must be 1 to " + MAX_TRIES + ", not " + settings.tries() + ".");
        }
        if (settings.batchWindow().isNegative() || settings.batchWindow().compareTo(BatchWindow.MAX) > 0) {
            return refused("The batch window must be 0 to " + BatchWindow.MAX.toMillis() + " ms, not "
                    + settings.batchWindow().toMillis() + ".");
        }
        return settings.start() < Settings.EARLIEST
                ? refused("The start must be earliest, latest, or a time in 1970 or later.")
                : ResultOrError.of(settings);
    }

    private ResultOrError<Settings> checkFilters(Settings settings) {
        return settings.filters().isEmpty()
                ? ResultOrError.of(settings)
                : filters.compile(settings.filters()).map(_ -> settings);
    }

    /** Refuses a start in the future, because a new subscription or queue would get the records before it too. */
    public static ResultOrError<Long> checkStart(long start, Clock clock) {
        return start <= clock.millis() + CLOCK_ERROR_MS
                ? ResultOrError.of(start)
                : refused("The start " + Instant.ofEpochMilli(start)
                        + " is in the future, but delivery would begin immediately. Choose latest or an earlier time.");
    }

    private ResultOrError<Optional<TopicName>> deadLetterTopic(SubscriptionRequest request, SubscriptionName name) {
        return deadLetterName(request, name)
                .then(deadLetterTopic -> deadLetterTopic.isEmpty()
                        ? ResultOrError.of(deadLetterTopic)
                        : deadLetters.createTopic(deadLetterTopic.get()).map(_ -> deadLetterTopic));
    }

    private static ResultOrError<Optional<TopicName>> deadLetterName(
            SubscriptionRequest request, SubscriptionName name) {
        boolean isForDeadLetters =
                DeadLetterNames.isForSubscription(request.topic().value());
        if (isForDeadLetters && request.deadLetters().orElse(false)) {
            return refused("This is a dead-letter topic. Its subscriptions cannot have dead letters.");
        }
        if (isForDeadLetters || !request.deadLetters().orElse(true)) {
            return ResultOrError.of(Optional.empty());
        }
        return DeadLetterTopics.topicOf(request.topic(), name).map(Optional::of);
    }

    /**
     * Stores the subscription, creates a cursor (the stored delivery position) for each partition that has none, and
     * starts delivery.
     */
    ResultOrError<Subscription> complete(Optional<Subscription> existing, Subscription wanted, Topic topic) {
        return complete(
                existing,
                wanted,
                topic,
                partition -> SubscriptionCursor.first(
                        wanted,
                        startFinder.find(topic, partition, wanted.settings().start())));
    }

    ResultOrError<Subscription> complete(
            Optional<Subscription> existing, Subscription wanted, Topic topic, IntFunction<SubscriptionCursor> first) {
        Optional<Subscription> saved = existing;
        if (!existing.equals(Optional.of(wanted))) {
            saved = save(wanted, existing.isEmpty());
        }
        if (saved.isEmpty()) {
            return ResultOrError.failure(
                    KafkaError.REQUEST_TIMED_OUT,
                    "Another request has created or deleted this subscription. Try again.");
        }
        Subscription stored = saved.get();
        // A running CreatePartitions request may not know this subscription, and would create no cursors for it.
        // Records in the new partitions would then not be delivered. So force such requests to retry.
        return topics.restartPartitionCreation(topic).map(current -> {
            forEachPartition(
                    current,
                    partition -> store.createCursor(stored, current.partition(partition), () -> {
                        // With all its cursors, a subscription looks complete. So the head gets its flag first.
                        store.wake(current.partition(partition));
                        return first.apply(partition);
                    }));
            wakeAll(current);
            return stored;
        });
    }

    private Optional<Subscription> save(Subscription wanted, boolean isNew) {
        if (isNew) {
            return Optional.of(wanted).filter(store::create);
        }
        return store.update(wanted, wanted.settingsUpdate());
    }

    void wakeAll(Topic topic) {
        forEachPartition(topic, partition -> store.wake(topic.partition(partition)));
    }

    /** Calls {@code action} for each partition of the topic, in parallel. */
    void forEachPartition(Topic topic, IntConsumer action) {
        List<Integer> partitions =
                IntStream.range(0, topic.partitionCount()).boxed().toList();
        ParallelTaskRunner.map(environment.executor(), PARALLEL, partitions, partition -> {
            action.accept(partition);
            return true;
        });
    }

    static <T> ResultOrError<T> refused(String message) {
        return ResultOrError.failure(KafkaError.INVALID_REQUEST, message);
    }
}

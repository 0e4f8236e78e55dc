package io.tidemark.delivery.subscription;

import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.Subscription;
import io.tidemark.layout.Subscription.Replay;
import io.tidemark.layout.SubscriptionCursor;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult.ItemWithKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.retry.Backoff;
import io.tidemark.store.retry.ConflictRetry;
import io.tidemark.store.retry.OutageRetry;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SubscriptionAndPartition;
import io.tidemark.topic.SubscriptionName;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes subscriptions and their cursors. A cursor stores how far delivery has come in one partition.
 * Thread-safe.
 */
public final class SubscriptionStore {
    /**
     * Maximum number of attempts to update a subscription's stored delivery progress. An attempt fails if a running
     * delivery updates the progress first.
     */
    private static final int MAX_TRIES = 50;

    private static final int DELETES_AT_ONCE = 32;
    private static final int ITEMS_PER_QUERY = 100;
    private static final OutageRetry RETRY =
            new OutageRetry(3, new Backoff(Duration.ofMillis(50), Duration.ofMillis(100)));
    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionStore.class);

    private final ItemStore items;
    private final RedriveStore redrives;
    private final RuntimeEnvironment environment;

    public SubscriptionStore(ItemStore items, RuntimeEnvironment environment) {
        this.items = items;
        this.redrives = new RedriveStore(items);
        this.environment = environment;
    }

    public Optional<Subscription> find(TopicId topic, SubscriptionName name) {
        ItemKey key = Subscription.key(topic, name);
        return items.get(key).map(item -> Subscription.decode(key, item));
    }

    /** Returns the subscriptions of a topic, sorted by name. If no topic is given, returns all subscriptions. */
    public List<Subscription> list(Optional<TopicId> topic) {
        return ItemIterator.stream(items, Subscription.range(topic, ITEMS_PER_QUERY), Subscription::decode)
                .toList();
    }

    /** Runs an action for each subscription. Passes over one that is unreadable or fails, and then returns false. */
    public boolean forEachSubscription(Consumer<Subscription> action) {
        return forEach(
                Subscription.range(Optional.empty(), ITEMS_PER_QUERY),
                (key, item) -> action.accept(Subscription.decode(key, item)));
    }

    /** Works like {@link #forEachSubscription} for the cursors of a partition. Some may belong to deleted subscriptions. */
    public boolean forEachCursor(
            PartitionId partition, BiConsumer<SubscriptionAndPartition, SubscriptionCursor> action) {
        return forEach(
                SubscriptionCursor.range(partition, ITEMS_PER_QUERY),
                (key, item) -> action.accept(
                        new SubscriptionAndPartition(partition, SubscriptionCursor.subscriptionOf(key)),
                        SubscriptionCursor.decode(key, item)));
    }

    private boolean forEach(ItemRangeQuery range, BiConsumer<ItemKey, Item> action) {
        boolean isComplete = true;
        for (ItemIterator entries = new ItemIterator(items, range); entries.hasNext(); ) {
            ItemWithKey entry = entries.next();
            try {
                action.accept(entry.key(), entry.item());
            } catch (RuntimeException e) {
                LOG.warn(
                        "cannot check a subscription, so its delivery is delayed, item={} reason={}",
                        entry.key(),
                        e.toString());
                isComplete = false;
            }
        }
        return isComplete;
    }

    /** Stores a new subscription. Returns false if the topic already has a subscription with this name. */
    public boolean create(Subscription subscription) {
        return items.put(subscription.key(), subscription.encode(), List.of(ItemFormatVersion.absentCondition()))
                instanceof ConditionalWriteResult.Applied;
    }

    /**
     * Changes the stored subscription, and returns the changed subscription. Returns empty if the subscription was
     * deleted.
     */
    public Optional<Subscription> update(Subscription subscription, ItemUpdate update) {
        return switch (items.update(subscription.key(), update)) {
            case ConditionalWriteResult.Applied(var item) -> Optional.of(Subscription.decode(subscription.key(), item));
            case ConditionalWriteResult.ConditionFailed<?> _ -> Optional.empty();
        };
    }

    /**
     * Deletes a subscription with its redrive and its replay. Call {@link #deleteCursor} for each partition afterwards.
     * These two go first, so that a caller who repeats the call after a crash still finds the subscription.
     */
    public void delete(Subscription subscription) {
        redrives.deleteOf(subscription.topic(), subscription.name());
        replayOf(subscription).ifPresent(this::delete);
        items.delete(subscription.key(), subscription.sameSubscriptionConditions());
    }

    /**
     * Deletes all subscriptions of a deleted topic, with their redrives and cursors. The cursors go first, because a
     * running delivery goes on with the records that it has fetched until it misses its cursor.
     */
    public void deleteAll(TopicId topic, TopicName name, int partitionCount) {
        new ItemIterator(items, Subscription.range(Optional.of(topic), ITEMS_PER_QUERY)).forEachRemaining(entry -> {
            SubscriptionName subscription = Subscription.nameOf(entry.key());
            List<ItemKey> cursors = IntStream.range(0, partitionCount)
                    .mapToObj(number -> SubscriptionCursor.key(
                            new SubscriptionAndPartition(new PartitionId(topic, number), subscription)))
                    .toList();
            ParallelTaskRunner.map(
                    environment.executor(), DELETES_AT_ONCE, cursors, key -> items.delete(key, List.of()));
            redrives.deleteOf(name, subscription);
            items.delete(entry.key(), List.of());
        });
    }

    /**
     * Deletes a redrive or a replay whose owner is gone, and returns whether it did. A request can create one while the
     * owner is being deleted, and earlier releases left redrives behind.
     */
    public boolean deleteIfOrphan(Subscription subscription) {
        boolean isOrphan = isOrphan(subscription);
        // A copy may still bring the owner. It may also have ended just now.
        if (isOrphan && !UnfinishedCopy.isIn(items) && isOrphan(subscription)) {
            if (subscription.isReplay()) {
                delete(subscription);
            } else {
                redrives.delete(subscription.topicId());
            }
        }
        return isOrphan;
    }

    private boolean isOrphan(Subscription follower) {
        return follower.isReplay()
                ? find(follower.topicId(), Replay.ownerOf(follower.name())).isEmpty()
                : follower.isRedrive() && redrives.ownerOf(follower).isEmpty();
    }

    /** Returns the redrive and the replay of a subscription, as far as it has them. */
    public List<Subscription> followersOf(Subscription owner) {
        return Stream.concat(redrives.of(owner.topic(), owner.name()).stream(), replayOf(owner).stream())
                .toList();
    }

    private Optional<Subscription> replayOf(Subscription owner) {
        return Replay.nameFor(owner.name())
                .flatMap(name -> find(owner.topicId(), name))
                .filter(Subscription::isReplay);
    }

    /** Gives the redrive and the replay of a subscription the function and the settings that it has now. */
    public void updateFollowersOf(Subscription owner) {
        followersOf(owner).forEach(follower -> {
            Subscription wanted = follower.replay()
                    .map(replay -> owner.replayWith(replay, follower.incarnationId()))
                    .orElseGet(() -> RedriveStore.redrive(
                            owner, follower.topic(), follower.topicId(), follower.incarnationId()));
            update(wanted, wanted.settingsUpdate());
        });
    }

    /** Deletes a cursor if its subscription is gone. */
    public void deleteCursorIfOrphan(SubscriptionAndPartition id) {
        // A subscription is created before its cursors, so the cursor must be read first.
        cursor(id)
                .filter(cursor -> find(id.partition().topic(), id.subscription())
                        .filter(found -> found.incarnationId() == cursor.subscription())
                        .isEmpty())
                .ifPresent(cursor -> deleteCursor(id, cursor.subscription()));
    }

    public Optional<SubscriptionCursor> cursor(SubscriptionAndPartition id) {
        ItemKey key = SubscriptionCursor.key(id);
        return items.get(key).map(item -> SubscriptionCursor.decode(key, item));
    }

    /**
     * Stores a subscription's first delivery position (cursor) in a partition, unless it already has one. Replaces the
     * cursor of a deleted subscription that had the same name.
     *
     * @param first is called only if the cursor is missing
     */
    public void createCursor(Subscription subscription, PartitionId partition, Supplier<SubscriptionCursor> first) {
        SubscriptionAndPartition id = new SubscriptionAndPartition(partition, subscription.name());
        untilDone(
                id,
                current -> isOf(subscription, current)
                        || replace(id, current, first.get()) instanceof ConditionalWriteResult.Applied);
    }

    /** Resumes delivery in one partition, if it is paused there. */
    public void resume(Subscription subscription, PartitionId partition) {
        SubscriptionAndPartition id = new SubscriptionAndPartition(partition, subscription.name());
        boolean isPaused = cursor(id)
                .filter(cursor -> cursor.state() == SubscriptionCursor.State.PAUSED)
                .isPresent();
        if (isPaused) {
            changeCursor(
                    subscription, partition, cursor -> cursor.with(SubscriptionCursor.State.ACTIVE, cursor.attempts()));
        }
    }

    /** Ends the lease in one partition, whoever holds it. Writes nothing if there is none. */
    public void releaseLease(Subscription subscription, PartitionId partition) {
        SubscriptionAndPartition id = new SubscriptionAndPartition(partition, subscription.name());
        if (cursor(id).flatMap(SubscriptionCursor::lease).isPresent()) {
            changeCursor(subscription, partition, cursor -> cursor.with(Optional.empty()));
        }
    }

    /** Updates a subscription's cursor in one partition, retrying on conflicts. No-op if there is no cursor. */
    public void changeCursor(
            Subscription subscription, PartitionId partition, UnaryOperator<SubscriptionCursor> change) {
        SubscriptionAndPartition id = new SubscriptionAndPartition(partition, subscription.name());
        untilDone(
                id,
                current -> !isOf(subscription, current)
                        || replace(id, current, change.apply(current.orElseThrow()))
                                instanceof ConditionalWriteResult.Applied);
    }

    private static boolean isOf(Subscription subscription, Optional<SubscriptionCursor> cursor) {
        return cursor.filter(found -> found.subscription() == subscription.incarnationId())
                .isPresent();
    }

    /** @param attempt gets the stored cursor, and returns false after a conflict */
    private void untilDone(SubscriptionAndPartition id, Predicate<Optional<SubscriptionCursor>> attempt) {
        if (!ConflictRetry.succeeds(environment, MAX_TRIES, () -> attempt.test(cursor(id)))) {
            throw new StoreUnavailableException(
                    StoreUnavailableException.Effect.NONE,
                    "cannot update the cursor of " + id + ": too many concurrent changes");
        }
    }

    /**
     * Deletes the delivery position (cursor) that a deleted subscription had in one partition. Keeps the cursor if it
     * belongs to a newer subscription with the same name.
     */
    public void deleteCursor(SubscriptionAndPartition id, long subscription) {
        untilDone(
                id,
                current -> current.filter(found -> found.subscription() == subscription)
                                .isEmpty()
                        || items.delete(
                                        SubscriptionCursor.key(id),
                                        current.orElseThrow().unchangedConditions())
                                instanceof ConditionalWriteResult.Applied);
    }

    /**
     * Stores a subscription's delivery progress (its cursor), unless the stored cursor has changed since it was read.
     * Retries if the store does not answer. A retry recognizes its own earlier write by a random revision number, so it
     * never applies the change twice.
     *
     * @param expected the stored cursor, as this process has read it; empty to create a new one
     * @throws StoreUnavailableException if the store does not answer; the change may have been applied
     */
    public ConditionalWriteResult<SubscriptionCursor> replace(
            SubscriptionAndPartition id, Optional<SubscriptionCursor> expected, SubscriptionCursor cursor) {
        SubscriptionCursor revised = cursor.withRevision(environment.random().nextLong());
        List<ItemCondition> conditions = expected.map(SubscriptionCursor::unchangedConditions)
                .orElseGet(() -> List.of(ItemFormatVersion.absentCondition()));
        return RETRY.call(environment, () -> put(id, revised, conditions));
    }

    private ConditionalWriteResult<SubscriptionCursor> put(
            SubscriptionAndPartition id, SubscriptionCursor cursor, List<ItemCondition> conditions) {
        ItemKey key = SubscriptionCursor.key(id);
        ConditionalWriteResult<Item> outcome = items.put(key, cursor.encode(), conditions);
        if (outcome instanceof ConditionalWriteResult.ConditionFailed<Item> failed) {
            Optional<SubscriptionCursor> current = failed.current().map(item -> SubscriptionCursor.decode(key, item));
            boolean earlierSendApplied = current.equals(Optional.of(cursor));
            if (!earlierSendApplied) {
                return new ConditionalWriteResult.ConditionFailed<>(current);
            }
        }
        return new ConditionalWriteResult.Applied<>(cursor);
    }

    /**
     * Triggers delivery for all subscriptions of a partition. Does nothing if the partition was deleted.
     *
     * <p>On AWS, delivery starts when DynamoDB Streams reports a change of a head that has the
     * {@link PartitionHead#SUBSCRIBED_FLAG}. This method sets that flag. It also writes a random number, because
     * DynamoDB does not report an update that changes nothing.
     */
    public void wake(PartitionId partition) {
        ItemUpdate update = ItemUpdate.builder()
                .when(ItemFormatVersion.currentCondition())
                .set(PartitionHead.SUBSCRIBED_FLAG, PartitionHead.SUBSCRIBED)
                .set(
                        PartitionHead.DELIVERY_TRIGGER,
                        ItemValue.of(environment.random().nextInt(Integer.MAX_VALUE)))
                .build();
        items.update(PartitionHead.key(partition), update);
    }
}

package io.tidemark.admin;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.delivery.subscription.SubscriptionStore;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.Subscription;
import io.tidemark.layout.SubscriptionCursor;
import io.tidemark.layout.TopicItem;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Adds partitions to a topic. Thread-safe.
 *
 * <p>The order of the writes matters:
 *
 * <ol>
 *   <li>Write the new heads in partition order, so that a crash leaves no gap between them. {@link TopicDeleter}
 *       stops at the first missing head, and would never delete the heads after a gap.
 *   <li>Extend the topic's subscriptions to the new partitions, so that subscribers miss no record.
 *   <li>Raise the topic's partition count. This makes the new partitions visible.
 * </ol>
 */
final class PartitionCreator {
    /** Maximum number of attempts to add the partitions. A concurrent change of the topic causes a retry. */
    static final int MAX_TRIES = 10;

    private final ItemStore items;
    private final RuntimeEnvironment environment;
    private final UncachedTopicReader topics;
    private final SubscriptionStore subscriptions;
    volatile int maxSubscribedPartitions = Integer.MAX_VALUE;

    PartitionCreator(ItemStore items, RuntimeEnvironment environment) {
        this.items = items;
        this.environment = environment;
        this.topics = new UncachedTopicReader(items, environment.executor());
        this.subscriptions = new SubscriptionStore(items, environment);
    }

    /**
     * Raises the number of partitions of a topic, and returns the changed topic.
     *
     * @param validateOnly if true, only checks whether the request is valid
     */
    ResultOrError<Topic> grow(TopicName name, int partitionCount, boolean validateOnly, Consumer<Topic> guard) {
        for (int i = 0; i < MAX_TRIES; i++) {
            ResultOrError<TopicItem> found = topics.findLive(name)
                    .then(item -> checked(item, partitionCount))
                    .then(item -> checkSubscribed(
                                    item.topic().withPartitions(partitionCount), 0, maxSubscribedPartitions)
                            .map(_ -> item));
            if (found instanceof ResultOrError.Failure<TopicItem> refused) {
                return ResultOrError.failure(refused.details());
            }
            TopicItem item = ((ResultOrError.Success<TopicItem>) found).value();
            guard.accept(item.topic());
            Topic grown = item.topic().withPartitions(partitionCount);
            if (validateOnly || grow(item, grown, guard)) {
                return ResultOrError.of(grown);
            }
        }
        return ResultOrError.failure(
                KafkaError.REQUEST_TIMED_OUT,
                "Too many requests are changing the topic " + name + " at once. Try again.");
    }

    private static ResultOrError<TopicItem> checked(TopicItem item, int partitionCount) {
        int current = item.topic().partitionCount();
        if (partitionCount > current && partitionCount <= NewTopic.MAX_PARTITIONS) {
            return ResultOrError.of(item);
        }
        return ResultOrError.failure(
                KafkaError.INVALID_PARTITIONS,
                "The topic " + item.topic().name() + " has " + current + " partitions. The new number must be higher,"
                        + " and at most " + NewTopic.MAX_PARTITIONS + ", but the request has " + partitionCount + ".");
    }

    /**
     * Refuses a topic that would bring all subscriptions together above the limit. Each subscribed partition can keep one
     * Lambda invocation busy, so slow subscribers could use up the account's quota.
     *
     * @param added how many subscriptions the topic is about to get
     */
    ResultOrError<Topic> checkSubscribed(Topic topic, int added, int limit) {
        if (added == 0 && subscriptions.list(Optional.of(topic.id())).isEmpty()) {
            return ResultOrError.of(topic);
        }
        long partitions = (long) added * topic.partitionCount()
                + subscriptions.list(Optional.empty()).stream()
                        .filter(each -> !each.isReplay())
                        .flatMap(each -> (each.topicId().equals(topic.id())
                                        ? Optional.of(topic)
                                        : live(each.topic(), each.topicId()))
                                .stream())
                        .mapToLong(Topic::partitionCount)
                        .sum();
        return partitions <= limit
                ? ResultOrError.of(topic)
                : ResultOrError.failure(
                        KafkaError.POLICY_VIOLATION,
                        "Subscriptions would cover " + partitions + " partitions in total, which exceeds the limit of "
                                + limit + ". An operator can raise max_subscribed_partitions, together with the"
                                + " \"Concurrent executions\" quota of AWS Lambda.");
    }

    private Optional<Topic> live(TopicName name, TopicId id) {
        return topics.findByKey(name)
                .map(TopicItem::topic)
                .filter(topic -> topic.id().equals(id) && !topic.deleting());
    }

    /**
     * Makes one attempt to add the partitions. Returns false if the caller must try again: another request has changed
     * the topic, or the attempt took longer than {@link TopicCreator#MAX_TIME}.
     */
    private boolean grow(TopicItem current, Topic grown, Consumer<Topic> guard) {
        Instant begin = items.now(environment.clock());
        long objectCutoffMs = begin.minus(TopicCreator.OBJECT_CUTOFF_MARGIN).toEpochMilli();
        // The log from before a jump may have had these partitions too, and have used their offsets.
        long start = new PartitionHeadStore(items)
                .readAll(List.of(grown.partition(0))).values().stream()
                        .mapToLong(head -> head.offsets().dropped().endOfJumps())
                        .sum();
        for (int i = current.topic().partitionCount(); i < grown.partitionCount(); i++) {
            putHead(grown.partition(i), objectCutoffMs, start);
        }
        subscribe(current.topic(), grown);
        // The writes above can take seconds, and the topic may have got its first record meanwhile.
        guard.accept(current.topic());
        boolean inTime = !items.now(environment.clock()).isAfter(begin.plus(TopicCreator.MAX_TIME));
        if (inTime && commit(current, grown.partitionCount())) {
            return true;
        }
        deleteHeadsOfDeletedTopic(current.topic(), grown);
        return false;
    }

    /**
     * Creates the head of a new partition. If a failed earlier attempt has already created the head, only raises its
     * {@code objectCutoffMs}.
     *
     * @param objectCutoffMs time in epoch milliseconds. An append uploads an object, and then adds it to the head. The
     *     head rejects objects created before this time, because the sweep may have deleted them as unused.
     */
    private void putHead(PartitionId partition, long objectCutoffMs, long start) {
        ItemKey key = PartitionHead.key(partition);
        ConditionalWriteResult<Item> outcome = items.put(
                key, PartitionHead.empty(objectCutoffMs, start).encode(), List.of(ItemFormatVersion.absentCondition()));
        if (outcome instanceof ConditionalWriteResult.ConditionFailed<Item>) {
            items.update(
                    key,
                    ItemUpdate.builder()
                            .when(ItemFormatVersion.currentCondition())
                            .when(ItemCondition.atMost(PartitionHead.OBJECT_CUTOFF, objectCutoffMs))
                            .set(PartitionHead.OBJECT_CUTOFF, ItemValue.of(objectCutoffMs))
                            .build());
        }
    }

    /**
     * Extends the topic's subscriptions to the new partitions. A subscription stores its delivery position (cursor) per
     * partition. The new cursors start at offset 0.
     */
    private void subscribe(Topic current, Topic grown) {
        for (Subscription subscription : subscriptions.list(Optional.of(current.id()))) {
            for (int i = current.partitionCount(); i < grown.partitionCount(); i++) {
                subscriptions.createCursor(
                        subscription, grown.partition(i), () -> SubscriptionCursor.first(subscription, 0));
                if (!subscription.paused()) {
                    // A failed earlier attempt may have left a paused cursor here. Resuming the subscription changes
                    // only the cursors of visible partitions, so resume this cursor now.
                    subscriptions.resume(subscription, grown.partition(i));
                }
                subscriptions.wake(grown.partition(i));
            }
        }
    }

    /**
     * Forces every request that is adding partitions to this topic to retry. Raises the revision number of the topic
     * item, so that the conditional write of such a request fails.
     *
     * <p>Call this after storing a new subscription. A request in progress may not have seen that subscription. It
     * would then add partitions that the subscription does not cover.
     *
     * @return the current topic, or UNKNOWN_TOPIC_OR_PARTITION if it was deleted
     */
    ResultOrError<Topic> restart(Topic topic) {
        ItemUpdate.Builder update = ItemUpdate.builder().when(ItemCondition.absent(TopicItem.DELETING));
        TopicItem.sameTopicConditions(topic.id()).forEach(update::when);
        ItemKey key = TopicItem.key(topic.name());
        ConditionalWriteResult<Item> outcome =
                items.update(key, update.add(TopicItem.REVISION, 1).build());
        return outcome instanceof ConditionalWriteResult.Applied<Item> applied
                ? ResultOrError.of(TopicItem.decode(key, applied.item()).topic())
                : UncachedTopicReader.unknown(topic.name());
    }

    private boolean commit(TopicItem current, int partitionCount) {
        ItemUpdate.Builder update = ItemUpdate.builder();
        current.unchangedConditions().forEach(update::when);
        update.set(TopicItem.PARTITIONS, ItemValue.of(partitionCount))
                .set(TopicItem.GROWN, ItemValue.of(1))
                .add(TopicItem.REVISION, 1);
        ItemKey key = TopicItem.key(current.topic().name());
        return items.update(key, update.build()) instanceof ConditionalWriteResult.Applied;
    }

    /**
     * Deletes the heads of the new partitions if the topic was deleted concurrently. The topic deletion may have missed
     * these heads.
     */
    private void deleteHeadsOfDeletedTopic(Topic before, Topic grown) {
        if (live(before.name(), before.id()).isEmpty()) {
            for (int i = before.partitionCount(); i < grown.partitionCount(); i++) {
                items.delete(PartitionHead.key(grown.partition(i)), List.of());
            }
        }
    }
}

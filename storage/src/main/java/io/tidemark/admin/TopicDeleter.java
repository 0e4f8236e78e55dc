package io.tidemark.admin;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.delivery.subscription.SubscriptionStore;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PendingTopicPurge;
import io.tidemark.layout.PendingTopicPurge.Cause;
import io.tidemark.layout.TopicItem;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Clock;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Predicate;

/** Deletes topics with their partition heads and subscriptions. Maintenance deletes the log data later. Thread-safe. */
final class TopicDeleter {
    private final ItemStore items;
    private final Clock clock;
    private final UncachedTopicReader topics;
    private final SubscriptionStore subscriptions;

    TopicDeleter(ItemStore items, RuntimeEnvironment environment) {
        this.items = items;
        this.clock = environment.clock();
        this.topics = new UncachedTopicReader(items, environment.executor());
        this.subscriptions = new SubscriptionStore(items, environment);
    }

    /**
     * Deletes the topic and returns it, or returns UNKNOWN_TOPIC_OR_PARTITION. If an earlier deletion of the topic was
     * interrupted by a crash, finishes that deletion.
     */
    ResultOrError<Topic> delete(TopicName name) {
        return delete(name, _ -> true);
    }

    /**
     * Deletes the topic with this name only if it has the id {@code expected}. Returns UNKNOWN_TOPIC_ID if another
     * topic has the name now.
     */
    ResultOrError<Topic> delete(TopicName name, TopicId expected) {
        return delete(name, expected::equals);
    }

    private ResultOrError<Topic> delete(TopicName name, Predicate<TopicId> isExpected) {
        return topics.find(name).then(found -> {
            if (!isExpected.test(found.topic().id())) {
                return ResultOrError.failure(KafkaError.UNKNOWN_TOPIC_ID, "There is no topic with this id.");
            }
            return delete(found, TopicConfigUpdater.MAX_TRIES);
        });
    }

    private ResultOrError<Topic> delete(TopicItem found, int triesLeft) {
        Topic topic = found.topic();
        // An earlier release ignores the protection, and may have begun to delete the topic.
        if (topic.config().hasDeleteProtection() && !topic.deleting()) {
            return ResultOrError.failure(
                    KafkaError.POLICY_VIOLATION,
                    "The topic " + topic.name() + " is protected. To delete it, first set its config "
                            + TopicConfig.DELETE_PROTECTION + "=false.");
        }
        if (triesLeft == 0) {
            return ResultOrError.failure(
                    KafkaError.REQUEST_TIMED_OUT,
                    "Other requests keep changing the topic " + topic.name() + ". Try again.");
        }
        putPurgeEntry(topic);
        if (markAsDeleting(found) instanceof ConditionalWriteResult.ConditionFailed<Item> changed) {
            return changed.current()
                    .map(item -> TopicItem.decode(TopicItem.key(topic.name()), item))
                    .filter(current -> current.topic().id().equals(topic.id()))
                    .map(current -> delete(current, triesLeft - 1))
                    .orElseGet(() -> UncachedTopicReader.unknown(topic.name()));
        }
        remove(topic);
        return ResultOrError.of(topic);
    }

    /** Finishes the deletion of a topic that is already marked as deleting. */
    void finish(Topic deleting) {
        putPurgeEntry(deleting);
        remove(deleting);
    }

    private void putPurgeEntry(Topic topic) {
        PendingTopicPurge entry = new PendingTopicPurge(
                topic.id(),
                topic.name(),
                topic.partitionCount(),
                Cause.DELETING,
                clock.instant().truncatedTo(ChronoUnit.MILLIS));
        items.put(PendingTopicPurge.key(topic.id()), entry.encode(), List.of());
    }

    /** Marks the topic as deleting, unless another request has deleted or changed it, for example to protect it. */
    private ConditionalWriteResult<Item> markAsDeleting(TopicItem found) {
        Topic topic = found.topic();
        ItemUpdate.Builder update =
                ItemUpdate.builder().when(ItemCondition.equal(TopicItem.REVISION, ItemValue.of(found.revision())));
        TopicItem.sameTopicConditions(topic.id()).forEach(update::when);
        update.set(TopicItem.DELETING, ItemValue.of(1));
        return items.update(TopicItem.key(topic.name()), update.build());
    }

    /**
     * Deletes the heads of all partitions, and then the topic item. An append fails if the partition has no head. So
     * when the topic name becomes free, no append to the old topic can succeed any more.
     */
    private void remove(Topic topic) {
        new PartitionHeadStore(items).closeErasureChains(topic.partitions(), clock.instant());
        topics.forEachPartition(topic, partition -> items.delete(PartitionHead.key(partition), List.of()));
        removeHeadsOfInterruptedGrowth(topic);
        subscriptions.deleteAll(topic.id(), topic.name(), topic.partitionCount());
        items.delete(TopicItem.key(topic.name()), TopicItem.sameTopicConditions(topic.id()));
    }

    /**
     * Deletes partition heads beyond the topic's partition count. A crash while adding partitions can leave them
     * behind.
     */
    private void removeHeadsOfInterruptedGrowth(Topic topic) {
        int next = topic.partitionCount();
        while (items.delete(
                        PartitionHead.key(new PartitionId(topic.id(), next)),
                        List.of(ItemFormatVersion.currentCondition()))
                instanceof ConditionalWriteResult.Applied) {
            next++;
        }
    }
}

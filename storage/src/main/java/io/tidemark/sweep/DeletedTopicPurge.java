package io.tidemark.sweep;

import io.tidemark.admin.GroupStore;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.delivery.subscription.SubscriptionStore;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PartitionItemKeys;
import io.tidemark.layout.PendingTopicPurge;
import io.tidemark.layout.QueueBoard;
import io.tidemark.layout.QueueFunctionItem;
import io.tidemark.layout.TopicItem;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.queue.group.Group;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Deletes all items of deleted topics, and of topics whose creation failed. If a process has crashed while it was
 * deleting a topic, the purge completes the deletion. {@link OrphanObjectSweep} deletes the topic's objects later.
 * Thread-safe.
 */
public final class DeletedTopicPurge {
    private static final int ENTRIES_PER_QUERY = 100;
    private static final int ITEMS_PER_QUERY = 100;
    private static final int DELETES_AT_ONCE = 25;

    private final ItemStore items;
    private final Executor executor;
    private final SubscriptionStore subscriptions;
    private final GroupStore groups;

    public DeletedTopicPurge(ItemStore items, RuntimeEnvironment environment) {
        this.items = items;
        this.executor = environment.executor();
        this.subscriptions = new SubscriptionStore(items, environment);
        this.groups = new GroupStore(items, environment);
    }

    /**
     * Deletes the items that deleted or half-created topics have left behind, until the deadline passes. If one topic
     * fails, continues with the next.
     *
     * @param isOver returns whether the deadline has passed
     */
    public TopicPurgeResult run(Instant now, BooleanSupplier isOver) {
        PurgeRun run = new PurgeRun(now.truncatedTo(ChronoUnit.MILLIS), isOver);
        ItemIterator stored = new ItemIterator(items, PendingTopicPurge.range(ENTRIES_PER_QUERY));
        while (stored.hasNextPage()) {
            List<ItemQueryResult.ItemWithKey> page = stored.nextPage();
            if (!page.isEmpty() && UnfinishedCopy.isIn(items)) {
                break;
            }
            page.forEach(run::handle);
        }
        return new TopicPurgeResult(run.entries, run.removed, run.failures);
    }

    /** One run of the purge, with its results so far. Used by one thread. */
    private final class PurgeRun {
        private final Instant now;
        private final BooleanSupplier isOver;
        private final List<TopicPurgeResult.PurgeFailure> failures = new ArrayList<>();
        private int entries;
        private long removed;

        PurgeRun(Instant now, BooleanSupplier isOver) {
            this.now = now;
            this.isOver = isOver;
        }

        void handle(ItemQueryResult.ItemWithKey stored) {
            if (isOver.getAsBoolean()) {
                return;
            }
            try {
                handle(PendingTopicPurge.decode(stored.key(), stored.item()));
            } catch (RuntimeException e) {
                failures.add(new TopicPurgeResult.PurgeFailure(stored.key().sortKey(), e));
            }
        }

        private void handle(PendingTopicPurge entry) {
            ItemKey name = TopicItem.key(entry.name());
            Optional<Topic> topic =
                    items.get(name).map(item -> TopicItem.decode(name, item).topic());
            TopicPurgePlan plan = TopicPurgePlan.of(entry, topic, now);
            if (plan == TopicPurgePlan.WAIT) {
                return;
            }
            if (plan != TopicPurgePlan.DELETE_ENTRY) {
                boolean areItemsDeleted = deleteItems(entry);
                if (!areItemsDeleted) {
                    return;
                }
            }
            entries++;
            if (plan == TopicPurgePlan.DELETE_ITEMS) {
                completeDeletion(entry);
                PendingTopicPurge again = entry.purgedAt(now);
                items.put(PendingTopicPurge.key(entry.topic()), again.encode(), entry.unchangedConditions());
            } else {
                items.delete(PendingTopicPurge.key(entry.topic()), entry.unchangedConditions());
            }
        }

        /**
         * Deletes the subscriptions and queues of the topic, and all items of its partitions. Returns false if the maintenance run
         * reached its deadline before all items were deleted.
         *
         * <p>Deletes the heads first, so that no process can read or write the partitions any more.
         */
        private boolean deleteItems(PendingTopicPurge entry) {
            subscriptions.deleteAll(entry.topic(), entry.name(), entry.partitionCount());
            List<PartitionId> partitions = IntStream.range(0, entry.partitionCount())
                    .mapToObj(i -> new PartitionId(entry.topic(), i))
                    .toList();
            if (entry.cause() == PendingTopicPurge.Cause.DELETING) {
                new PartitionHeadStore(items).closeErasureChains(partitions, now);
            }
            partitions.forEach(partition -> items.delete(PartitionHead.key(partition), List.of()));
            for (PartitionId partition : partitions) {
                if (!deleteItems(PartitionItemKeys.everything(partition, ITEMS_PER_QUERY))) {
                    return false;
                }
            }
            return deleteQueues(entry.topic());
        }

        /** Deletes the boards, the functions and the entries in groups. The share items have gone with their partitions. */
        private boolean deleteQueues(TopicId topic) {
            Iterator<Group> all = groups.all().iterator();
            while (all.hasNext()) {
                Group group = all.next();
                if (group.queue(topic).isPresent()) {
                    if (isOver.getAsBoolean()) {
                        return false;
                    }
                    groups.change(group.id(), stored -> ResultOrError.of(stored.withoutQueue(topic)));
                }
            }
            return deleteItems(QueueBoard.range(topic, ITEMS_PER_QUERY))
                    && deleteItems(QueueFunctionItem.range(Optional.of(topic), ITEMS_PER_QUERY));
        }

        private boolean deleteItems(ItemRangeQuery range) {
            ItemIterator stored = new ItemIterator(items, range);
            while (stored.hasNextPage()) {
                if (isOver.getAsBoolean()) {
                    return false;
                }
                List<ItemQueryResult.ItemWithKey> found = stored.nextPage();
                ParallelTaskRunner.map(executor, DELETES_AT_ONCE, found, entry -> items.delete(entry.key(), List.of()));
                removed += found.size();
            }
            return true;
        }

        /** Deletes the item of the topic itself, if it still exists. After that, the topic name can be used again. */
        private void completeDeletion(PendingTopicPurge entry) {
            items.delete(TopicItem.key(entry.name()), TopicItem.sameTopicConditions(entry.topic()));
        }
    }
}

package io.tidemark.ops.repair;

import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.layout.BucketMark;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.TableIdItem;
import io.tidemark.layout.TopicItem;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.maintenance.DeadlineEnforcingItemStore;
import io.tidemark.ops.migration.LayoutRaisingItemStore;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.SizeRoutingObjectStore;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.partition.TopicCache;
import io.tidemark.record.UnreadableDataException;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.retry.RetryingItemStore;
import io.tidemark.sweep.BucketOwnership;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Makes partitions readable again whose objects are missing or damaged. A restored table is a prefix of the table that it came
 * from, so the missing records can be read there. What no table has any more is given up. Thread-safe.
 *
 * <p>{@link #survey} only reads, and says what would be lost. {@link #repair} never gives up more than that.
 */
public final class LogRepair {
    private static final int TOPICS_PER_QUERY = 500;
    private static final int PARTITIONS_AT_ONCE = 4;
    private static final int MAX_PLANS = 5;

    private final Stores stores;
    private final Optional<Stores> old;
    private final boolean acceptsAnyBucket;

    /** A table with the bucket. */
    record Stores(ObjectStore objects, ItemStore items, RuntimeEnvironment environment) {
        static Stores of(ObjectStore bucket, ItemStore table, RuntimeEnvironment environment) {
            ItemStore items = new RetryingItemStore(table, environment);
            return new Stores(
                    SizeRoutingObjectStore.through(bucket, items, environment.executor()), items, environment);
        }

        Executor executor() {
            return objects.isLocal() ? ParallelTaskRunner.CALLER : environment.executor();
        }

        PartitionHead head(PartitionId partition) {
            return new PartitionHeadStore(items)
                    .read(partition)
                    .orElseThrow(() -> new StalePartitionHeadException("its head is missing"));
        }
    }

    /**
     * What a survey has found.
     *
     * @param plans one for each partition that needs a repair
     * @param problems describes the partitions whose items are missing or damaged. A repair cannot help these.
     */
    public record Survey(Set<TopicName> topics, int partitions, List<RepairPlan> plans, List<String> problems) {}

    /** @param oldTable the table that {@code table} was restored from. It is only read. */
    public LogRepair(
            ObjectStore bucket,
            ItemStore table,
            Optional<ItemStore> oldTable,
            boolean acceptsAnyBucket,
            RuntimeEnvironment environment) {
        this.acceptsAnyBucket = acceptsAnyBucket;
        this.stores = Stores.of(bucket, LayoutRaisingItemStore.of(table), environment);
        this.old = oldTable.map(items -> Stores.of(bucket, items, environment));
    }

    /**
     * Reads every byte of the log, and changes nothing. Throws if the tables and the bucket do not belong together.
     *
     * @param progress gets the name of each topic before it is read
     */
    public Survey survey(Consumer<TopicName> progress) {
        requireFittingStores();
        List<RepairPlan> plans = new ArrayList<>();
        List<String> problems = Collections.synchronizedList(new ArrayList<>());
        Set<TopicName> names = new HashSet<>();
        int partitions = 0;
        for (Topic topic : TopicItem.topics(stores.items(), TOPICS_PER_QUERY)) {
            if (!topic.deleting()) {
                progress.accept(topic.name());
                names.add(topic.name());
                partitions += topic.partitionCount();
                ParallelTaskRunner.map(
                                stores.executor(),
                                PARTITIONS_AT_ONCE,
                                topic.partitions(),
                                id -> tryToPlan(topic, id, problems))
                        .forEach(plan -> plan.filter(found -> !found.isSound()).ifPresent(plans::add));
            }
        }
        return new Survey(names, partitions, plans, problems.stream().sorted().toList());
    }

    private Optional<RepairPlan> tryToPlan(Topic topic, PartitionId partition, List<String> problems) {
        try {
            return Optional.of(new PartitionSurvey(stores, old, topic, partition).plan());
        } catch (StalePartitionHeadException | UnreadableDataException e) {
            if (exists(topic)) {
                problems.add(topic.name() + "-" + partition.partition() + ": " + e.getMessage());
            }
            return Optional.empty();
        }
    }

    private boolean exists(Topic topic) {
        return new TopicCache(stores.items(), stores.environment().clock())
                .fresh(topic.name())
                .filter(found -> found.id().equals(topic.id()) && !found.deleting())
                .isPresent();
    }

    /** Carries out a plan of {@link #survey}, with its losses. After a failure or a kill, begin again with a new survey. */
    public void repair(RepairPlan shown) {
        requireFittingStores();
        String name = shown.topic().name() + "-" + shown.partition().partition();
        for (int plans = 1; ; plans++) {
            try {
                RepairPlan plan =
                        plans == 1 ? shown : new PartitionSurvey(stores, old, shown.topic(), shown.partition()).plan();
                if (!plan.losesNoMoreThan(shown)) {
                    throw new RepairException(
                            name + " has lost more records since it was read. Run the command again.");
                }
                new PartitionRepair(stores, old, plan).run();
                return;
            } catch (StalePartitionHeadException e) {
                if (plans == MAX_PLANS) {
                    throw new RepairException(name + ": " + e.getMessage() + ". Run the command again.");
                }
            } catch (DeadlineEnforcingItemStore.RunTooOldException _) {
                throw new RepairException("one segment of " + name + " took over an hour. Run the command again.");
            }
        }
    }

    /** Returns whether a repair of a restored table accepts the old table as a source of records. Only reads. */
    public static boolean haveSameHistory(ObjectStore bucket, ItemStore table, ItemStore oldTable) {
        try {
            requireSameHistory(table, oldTable, new BucketOwnership(bucket, table));
            return true;
        } catch (RepairException _) {
            return false;
        }
    }

    private void requireFittingStores() {
        ItemStore items = stores.items();
        if (UnfinishedCopy.isIn(items)) {
            throw new RepairException(UnfinishedCopy.MESSAGE);
        }
        if (items.tableName().isPresent()) {
            BucketOwnership ownership = new BucketOwnership(stores.objects(), items);
            old.ifPresentOrElse(
                    table -> requireSameHistory(items, table.items(), ownership), () -> requireOwnBucket(ownership));
        }
    }

    /** In the bucket of another log, every record would look lost. */
    private void requireOwnBucket(BucketOwnership ownership) {
        if (!acceptsAnyBucket && !ownership.hasEverOwned()) {
            throw new RepairException("there is no evidence that this bucket ever belonged to this DynamoDB table."
                    + " Check both names. If they are correct, add --force.");
        }
    }

    /** Each adoption gives a table a new id. Before 0.12.0, the table then used offsets again that had other records before. */
    private static void requireSameHistory(ItemStore table, ItemStore oldTable, BucketOwnership ownership) {
        List<BucketMark> marks = ownership.readAllMarks();
        Optional<String> id = TableIdItem.read(table);
        Optional<String> oldId = TableIdItem.read(oldTable);
        if (marks.isEmpty() || !oldId.equals(Optional.of(marks.getLast().tableId()))) {
            String owner = marks.isEmpty()
                    ? "no table"
                    : "the table " + marks.getLast().tableName();
            throw new RepairException("the --from-table table does not have the id in the bucket's ownership marker,"
                    + " which refers to " + owner
                    + ". Specify the table that owns the bucket, or a restore of its latest state."
                    + " This works only before `tidemark adopt-bucket`.");
        }
        // A table without an id is older than the first mark. A later owner of the bucket may be older still.
        if (id.map(own -> !oldId.get().equals(own))
                .orElseGet(() ->
                        marks.stream().map(BucketMark::tableName).distinct().count() > 1)) {
            throw new RepairException(
                    "the --from-table table may have a different history: either it adopted the bucket"
                            + " after the restore time, or it belongs to a different log.");
        }
    }
}

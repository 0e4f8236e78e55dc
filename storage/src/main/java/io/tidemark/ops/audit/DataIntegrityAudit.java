package io.tidemark.ops.audit;

import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.layout.AccessVersion;
import io.tidemark.layout.AclItem;
import io.tidemark.layout.CompactionCursor;
import io.tidemark.layout.ErasureLink;
import io.tidemark.layout.ErasureRecord;
import io.tidemark.layout.GroupItem;
import io.tidemark.layout.LastMaintenanceRun;
import io.tidemark.layout.MaintenancePause;
import io.tidemark.layout.MaintenanceQueueEntry;
import io.tidemark.layout.OrphanSweepCursor;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.layout.PendingTopicPurge;
import io.tidemark.layout.QueueBoard;
import io.tidemark.layout.QueueFunctionItem;
import io.tidemark.layout.QuotaItem;
import io.tidemark.layout.StoreLayout;
import io.tidemark.layout.SwapItem;
import io.tidemark.layout.TableItem;
import io.tidemark.layout.TopicItem;
import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.layout.UserItem;
import io.tidemark.partition.EarlyDownloads;
import io.tidemark.partition.SizeRoutingObjectStore;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.store.Item;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import io.tidemark.store.ObjectStore;
import io.tidemark.topic.NearestName;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks all stored data for errors, such as lost objects, damaged items, and gaps in a log. {@link AuditRule} lists
 * what is checked. Thread-safe.
 *
 * <p>By default, checks one partition after the other, so that it needs little memory.
 */
public final class DataIntegrityAudit {
    /**
     * Maximum number of times that an audit checks one partition. A check that finds problems is retried if data was
     * moved or deleted meanwhile, because the problems may be false alarms.
     */
    static final int MAX_TRIES = 12;

    private static final int ITEMS_PER_QUERY = 500;
    private static final Instant END_OF_TIME = Instant.ofEpochMilli(Long.MAX_VALUE);

    private final ObjectStore objects;
    private final ItemStore items;
    private final Clock clock;
    private final Executor executor;
    private final int partitionsAtOnce;
    private final Map<String, Long> objectSizes;

    /** @param executor runs the downloads of one partition side by side */
    public DataIntegrityAudit(ObjectStore objects, ItemStore items, Clock clock, Executor executor) {
        this(objects, items, clock, executor, 1, Map.of());
    }

    /**
     * @param partitionsAtOnce how many partitions of a topic are checked side by side; with several, orphans are counted meanwhile
     * @param objectSizes what a listing has just shown, by key; only a deep audit reads the batches that fit into these objects
     */
    public DataIntegrityAudit(
            ObjectStore objects,
            ItemStore items,
            Clock clock,
            Executor executor,
            int partitionsAtOnce,
            Map<String, Long> objectSizes) {
        this.objectSizes = objectSizes;
        this.executor = executor;
        this.partitionsAtOnce = partitionsAtOnce;
        this.objects = SizeRoutingObjectStore.of(objects, items, executor);
        this.items = items;
        this.clock = clock;
    }

    /**
     * Checks the data that {@code scope} selects, and returns the problems that were found.
     *
     * @throws io.tidemark.store.StoreUnavailableException if a store does not answer; no report is created
     * @throws IllegalArgumentException if a topic in the scope does not exist
     */
    public AuditReport run(AuditScope scope) {
        if (!UnfinishedCopy.isIn(items)) {
            return runAtEndOfCopy(scope);
        }
        AuditReportBuilder findings = new AuditReportBuilder();
        findings.add(AuditRule.COPY_IS_FINISHED, "the whole log", "nothing else was checked");
        return findings.report();
    }

    /** Works like {@link #run}, but ignores the mark of an unfinished copy. */
    public AuditReport runAtEndOfCopy(AuditScope scope) {
        AuditReportBuilder findings = new AuditReportBuilder();
        Optional<Instant> pausedUntil = findings.decode("maintenance pause", () -> MaintenancePause.until(items, clock))
                .flatMap(until -> until);
        pausedUntil.ifPresent(findings::showPause);
        if (scope.topics().isEmpty()) {
            checkEverything(scope, pausedUntil.isPresent(), findings);
        } else {
            scope.topics().stream().sorted().forEach(name -> checkTopic(name, scope.deep(), findings));
        }
        return findings.report();
    }

    private void checkTopic(TopicName name, boolean deep, AuditReportBuilder findings) {
        ItemKey key = TopicItem.key(name);
        Item item = items.get(key).orElseThrow(() -> missing(name));
        decodeTopic(new ItemQueryResult.ItemWithKey(key, item), findings).ifPresent(topic -> {
            // The topic names "a.b" and "a_b" have the same DynamoDB key. So the item may belong to another topic.
            if (!topic.name().equals(name) || topic.deleting()) {
                throw missing(name);
            }
            checkPartitions(topic, deep, findings);
        });
    }

    private IllegalArgumentException missing(TopicName name) {
        List<String> names = new ArrayList<>();
        new ItemIterator(items, TopicItem.range(Optional.empty(), ITEMS_PER_QUERY))
                .forEachRemaining(entry -> decodeTopic(entry, new AuditReportBuilder())
                        .ifPresent(topic -> names.add(topic.name().value())));
        String hint = NearestName.hint(name.value(), names);
        return new IllegalArgumentException("there is no topic " + name + (hint.isEmpty() ? "" : "." + hint));
    }

    private void checkEverything(AuditScope scope, boolean isPaused, AuditReportBuilder findings) {
        AuditReportBuilder orphans = new AuditReportBuilder();
        ParallelTaskRunner.runBoth(
                partitionsAtOnce > 1 ? executor : ParallelTaskRunner.CALLER,
                () -> checkItems(scope.deep(), findings),
                () -> new OrphanObjectAudit(objects, items, clock.instant(), scope.maxOrphanAge())
                        .check(isPaused, orphans));
        findings.addAll(orphans);
    }

    private void checkItems(boolean deep, AuditReportBuilder findings) {
        new ItemIterator(items, TopicItem.range(Optional.empty(), ITEMS_PER_QUERY))
                .forEachRemaining(entry -> decodeTopic(entry, findings)
                        .filter(topic -> !topic.deleting())
                        .ifPresent(topic -> checkPartitions(topic, deep, findings)));
        for (ItemRangeQuery transactions : TransactionItem.ranges(ITEMS_PER_QUERY)) {
            checkReadable(transactions, TransactionItem::decode, findings);
        }
        for (int shard = 0; shard < PartitionMaintenanceTask.SHARDS; shard++) {
            checkReadable(
                    PartitionMaintenanceTask.due(shard, END_OF_TIME, ITEMS_PER_QUERY),
                    MaintenanceQueueEntry::decode,
                    findings);
        }
        checkReadable(PendingTopicPurge.range(ITEMS_PER_QUERY), PendingTopicPurge::decode, findings);
        checkReadable(TableItem.range(ITEMS_PER_QUERY), TableItem::decode, findings);
        checkReadable(GroupItem.range(ITEMS_PER_QUERY), GroupItem::decode, findings);
        items.get(OrphanSweepCursor.key())
                .ifPresent(item -> findings.decode("sweep cursor", () -> OrphanSweepCursor.decode(item)));
        items.get(LastMaintenanceRun.key())
                .ifPresent(item -> findings.decode("last run", () -> LastMaintenanceRun.decode(item)));
        items.get(StoreLayout.key()).ifPresent(item -> findings.decode("layout", () -> StoreLayout.decode(item)));
        checkReadable(UserItem.range(ITEMS_PER_QUERY), UserItem::decode, findings);
        checkReadable(AclItem.range(ITEMS_PER_QUERY), AclItem::decode, findings);
        items.get(AccessVersion.key())
                .ifPresent(item -> findings.decode("version of users and ACLs", () -> AccessVersion.decode(item)));
        items.get(QuotaItem.key()).ifPresent(item -> findings.decode("quotas", () -> QuotaItem.decode(item)));
        checkReadable(ErasureRecord.all(), ErasureRecord::decode, findings);
        checkReadable(ErasureLink.all(), ErasureLink::decode, findings);
        new RegistryAudit(items, findings).check();
    }

    private static Optional<Topic> decodeTopic(ItemQueryResult.ItemWithKey entry, AuditReportBuilder findings) {
        return findings.decode(
                "topic " + entry.key().sortKey(),
                () -> TopicItem.decode(entry.key(), entry.item()).topic());
    }

    private void checkReadable(
            ItemRangeQuery range, BiFunction<ItemKey, Item, ?> decoder, AuditReportBuilder findings) {
        new ItemIterator(items, range)
                .forEachRemaining(entry ->
                        findings.decode(entry.key().sortKey(), () -> decoder.apply(entry.key(), entry.item())));
    }

    private void checkPartitions(Topic topic, boolean deep, AuditReportBuilder findings) {
        for (int from = 0; from < topic.partitionCount(); from += partitionsAtOnce) {
            List<PartitionId> some = IntStream.range(from, topic.partitionCount())
                    .limit(partitionsAtOnce)
                    .mapToObj(topic::partition)
                    .toList();
            for (AuditReportBuilder found :
                    ParallelTaskRunner.map(executor, some, id -> checkPartition(topic, id, deep))) {
                findings.countPartition();
                findings.addAll(found);
            }
        }
        checkReadable(QueueBoard.range(topic.id(), ITEMS_PER_QUERY), QueueBoard::decode, findings);
        checkReadable(
                QueueFunctionItem.range(Optional.of(topic.id()), ITEMS_PER_QUERY), QueueFunctionItem::decode, findings);
    }

    /**
     * Checks a partition, up to {@link #MAX_TRIES} times. Retries if the problems found may be false alarms, because
     * data was moved or deleted during the check.
     */
    private AuditReportBuilder checkPartition(Topic topic, PartitionId partition, boolean deep) {
        for (int tries = 1; ; tries++) {
            AuditReportBuilder found = new AuditReportBuilder();
            Optional<Item> head = items.get(PartitionHead.key(partition));
            Optional<Item> swaps = items.get(CompactionCursor.key(partition));
            if (head.isPresent()) {
                try {
                    checkPartition(topic, partition, head.get(), deep, found);
                } catch (CorruptBatchException e) {
                    // A local store refuses to return a damaged object.
                    found.add(
                            AuditRule.FILE_IS_INTACT,
                            topic.name() + "-" + partition.partition(),
                            e.details().message());
                }
            } else if (exists(topic)) {
                found.add(AuditRule.HEAD_EXISTS, topic.name() + "-" + partition.partition(), "the head is missing");
            }
            if (found.isEmpty()
                    || tries == MAX_TRIES
                    || !(hasChanged(partition, head) || mayHaveSwapped(partition, swaps))) {
                return found;
            }
        }
    }

    private void checkPartition(
            Topic topic, PartitionId partition, Item head, boolean deep, AuditReportBuilder findings) {
        String where = topic.name() + "-" + partition.partition() + " head";
        try (EarlyDownloads downloads = new EarlyDownloads(objects)) {
            findings.decode(where, () -> PartitionHead.decode(PartitionHead.key(partition), head))
                    .map(decoded -> new PartitionUnderAudit(topic, partition, decoded, deep, objectSizes))
                    .ifPresent(audited -> {
                        new PartitionAudit(downloads, items, audited, findings).check();
                        if (deep && topic.config().hasKeyIndex()) {
                            new KeyIndexAudit(items, objects, audited, findings).check();
                        }
                    });
        }
    }

    /** Returns whether data was sealed, merged or deleted since {@code earlierHead} was read. Ignores appends. */
    private boolean hasChanged(PartitionId partition, Optional<Item> earlierHead) {
        Optional<Item> now = items.get(PartitionHead.key(partition));
        return !now.map(DataIntegrityAudit::movedOffsets).equals(earlierHead.map(DataIntegrityAudit::movedOffsets));
    }

    /** A swap that was committed before the check goes on without a change of its item. */
    private boolean mayHaveSwapped(PartitionId partition, Optional<Item> before) {
        return !items.get(CompactionCursor.key(partition)).equals(before)
                || before.filter(SwapItem::hasSwap).isPresent();
    }

    private static List<Optional<ItemValue>> movedOffsets(Item head) {
        return Stream.of(PartitionHead.LOW, PartitionHead.SEALED, PartitionHead.MERGED)
                .map(path -> head.attribute(path.attribute()))
                .toList();
    }

    private boolean exists(Topic topic) {
        ItemKey key = TopicItem.key(topic.name());
        return items.get(key)
                .map(item -> TopicItem.decode(key, item).topic())
                .filter(found -> found.id().equals(topic.id()) && !found.deleting())
                .isPresent();
    }
}

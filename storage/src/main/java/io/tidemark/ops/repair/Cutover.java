package io.tidemark.ops.repair;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.cluster.InternalTopicWriter;
import io.tidemark.common.Bytes;
import io.tidemark.concurrent.ParallelLoop;
import io.tidemark.layout.AccessVersion;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.LastMaintenanceRun;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.ProducerIdBlock;
import io.tidemark.layout.RowRemoval;
import io.tidemark.layout.SchemaGuidItem;
import io.tidemark.layout.SchemaItem;
import io.tidemark.layout.StoreLayout;
import io.tidemark.layout.TableIdItem;
import io.tidemark.layout.TableItem;
import io.tidemark.layout.TopicItem;
import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.TransactionState;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.maintenance.GapWriter;
import io.tidemark.ops.audit.AuditRule;
import io.tidemark.ops.audit.AuditScope;
import io.tidemark.ops.audit.DataIntegrityAudit;
import io.tidemark.ops.migration.LayoutRaisingItemStore;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.SizeRoutingObjectStore;
import io.tidemark.partition.TailWriter;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicCache;
import io.tidemark.produce.BatchProduceService;
import io.tidemark.produce.ErasureService;
import io.tidemark.produce.RecordProduceService;
import io.tidemark.record.ValueCheck;
import io.tidemark.registry.subject.SchemaContent;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.registry.subject.StoredSchema;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult.ItemWithKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.retry.RetryingItemStore;
import io.tidemark.sweep.BucketOwnership;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.topic.DroppedOffsets.Range;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicDefaults;
import io.tidemark.transaction.InitProducerIdParameters;
import io.tidemark.transaction.TransactionCoordinator;
import io.tidemark.transaction.TransactionMarkerWriter;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Performs the cutover of a restore, which replaces the old log with the restored one.
 *
 * <p><b>Invariants.</b> The old DynamoDB table acknowledges no more writes. No offset, schema id or producer id is
 * reused with a different meaning, so every reader can resume at its saved position. No transaction commits if some of
 * its records may have been dropped. No deleted user or ACL comes back, and no erased record. No consumer group loses
 * its position in a partition that both logs have.
 *
 * <p><b>Steps.</b> Both tables are {@linkplain RetiredTable retired}, so that no other process can write. The restored
 * table is then {@linkplain #follow made the continuation} of the old one, adopts the bucket, and is put back into
 * service. After a crash at any point, a second run completes the first.
 *
 * <p>The old log can be current, gone, or present but of little use: a data directory can hold an outdated copy of the
 * log, or an unrelated one ({@link ReplacedLog.Kind}). Only a current log knows which offsets were used. Without one, a
 * partition <i>jumps</i>: its next offset is the number of microseconds since 2026. No partition takes a million
 * records a second forever, so that offset is unused. A jump by a fixed distance would give two restores of one backup
 * the same numbers. Schema ids jump in the same way if all partitions do. Producer ids always jump, because they have
 * 64 bits and nobody needs them to be consecutive.
 */
public final class Cutover {
    static final int ITEMS_PER_QUERY = 1_000;
    static final int AT_ONCE = 16;

    private final RetiredTable items;
    private final ObjectStore objects;
    private final GapWriter gaps;
    private final TransactionCoordinator transactions;
    private final ErasureRepeater erasures;
    private final GroupOffsetCarrier groupOffsets;
    private final RuntimeEnvironment environment;

    /**
     * The result of a cutover.
     *
     * @param dropped how many offsets of the old log the restore has dropped, including those of markers and compacted
     *     records; empty if that is unknown
     * @param usersMatchOldLog whether the users, ACLs and quotas are now those of the old log, which includes the case
     *     that neither log has any. If false, they are those of the backup.
     */
    public record Outcome(
            Optional<Long> dropped,
            List<String> droppedTopics,
            int jumpedPartitions,
            boolean usersMatchOldLog,
            ErasurePlan erasures,
            CarriedOffsets groupOffsets) {}

    /**
     * The committed offsets that the restored log has taken from the old one.
     *
     * @param groups the consumer groups that they belong to
     * @param isComplete false if the old log is gone, or if its offsets are damaged
     */
    public record CarriedOffsets(List<String> groups, boolean isComplete) {
        static final CarriedOffsets UNKNOWN = new CarriedOffsets(List.of(), false);
    }

    /** The stores of the old log. */
    public record Replaced(ObjectStore objects, ItemStore items) {}

    public Cutover(ObjectStore bucket, ItemStore restored, RuntimeEnvironment environment) {
        this.items =
                new RetiredTable(LayoutRaisingItemStore.of(new RetryingItemStore(restored, environment)), environment);
        this.objects = SizeRoutingObjectStore.through(bucket, items, environment.executor());
        this.gaps = new GapWriter(objects, items, environment);
        this.environment = environment;
        PartitionHeadStore heads = new PartitionHeadStore(items);
        TailWriter tails = new TailWriter(heads, environment);
        TopicCache topics = new TopicCache(items, environment.clock());
        this.transactions =
                new TransactionCoordinator(items, new TransactionMarkerWriter(topics, tails, environment), environment);
        TopicAndPartitionFinder partitions = new TopicAndPartitionFinder(topics);
        // Only tombstones and the offsets of groups are appended, and they have no schema to check.
        ValueCheck acceptsAll = (_, _) -> Optional.empty();
        BatchProduceService batches = new BatchProduceService(
                objects, partitions, tails, transactions::addPartitions, _ -> acceptsAll, environment);
        RecordProduceService producer = new RecordProduceService(
                batches, partitions, new PartitionReader(heads, objects), tails.offloadedProducers(), environment);
        this.erasures = new ErasureRepeater(
                objects, items, new ErasureService(producer, partitions, heads, environment), environment);
        this.groupOffsets = new GroupOffsetCarrier(
                new LogRepair.Stores(objects, items, environment),
                new TopicAdmin(items, environment, topics, TopicDefaults.KAFKA),
                new InternalTopicWriter(partitions, heads, batches, transactions));
    }

    /** Returns the ownership of the bucket, which also works while the table is retired. */
    public BucketOwnership ownership() {
        return new BucketOwnership(objects, items);
    }

    /** Returns whether the log refers to missing objects, so that it needs a repair first. Only reads. */
    public boolean lacksObjects() {
        if (UnfinishedCopy.isIn(items)) {
            throw new RepairException(UnfinishedCopy.MESSAGE);
        }
        return new DataIntegrityAudit(objects, items, environment.clock(), environment.executor())
                .run(AuditScope.quick()).findings().stream()
                        .anyMatch(finding -> finding.rule() == AuditRule.OBJECT_IS_COMPLETE);
    }

    /**
     * Returns whether this log replaces the given DynamoDB table, which is the case if that table owns the bucket. If
     * maintenance has never marked an owner in the bucket, any table that holds the same log qualifies. Only reads.
     */
    public boolean replaces(ItemStore table) {
        RetiredTable other = evenIfRetired(table);
        return ownership().readAllMarks().isEmpty()
                ? ReplacedLog.isSameLog(items, other)
                : new BucketOwnership(objects, other).isOwner();
    }

    /**
     * Returns the erasures that {@link #adopt} would repeat now. Only reads.
     *
     * @param replaced a table that this log {@link #replaces}; empty if it is deleted
     */
    public ErasurePlan planErasures(Optional<ItemStore> replaced) {
        return planErasures(ReplacedLog.of(items, replaced.map(this::evenIfRetired)));
    }

    private ErasurePlan planErasures(ReplacedLog replaced) {
        return ErasurePlan.of(items, replaced, items.now(environment.clock()));
    }

    /** Returns what {@link #adopt} would undo now, given a table that this log {@link #replaces}. Only reads. */
    public RevertedSettings revertedSettings(ItemStore replaced) {
        return RevertedSettings.of(items, evenIfRetired(replaced));
    }

    private RetiredTable evenIfRetired(ItemStore table) {
        return new RetiredTable(new RetryingItemStore(table, environment), environment);
    }

    /**
     * Performs the cutover, and makes the restored table the owner of the bucket. If it already is the owner, it is
     * only put back into service.
     *
     * @param named the old table; empty if it has been deleted. It is ignored unless this log {@link #replaces} it.
     * @return empty if there was no log to continue
     */
    public Optional<Outcome> adopt(Optional<ItemStore> named) {
        BucketOwnership ownership = ownership();
        Optional<Outcome> outcome = Optional.empty();
        if (!ownership.isOwner()) {
            Optional<ItemStore> owner = named.filter(this::replaces);
            Optional<RetiredTable> old = owner.map(this::evenIfRetired);
            String name = items.tableName().orElseThrow();
            // Merge and search while the old table is still in service. That is most of the work, so the downtime stays
            // short, and a corrupt batch is found before the downtime begins.
            mergeAll();
            erasures.search(planErasures(owner));
            // Retiring blocks only the writes that depend on existing items. The old table still has clients and
            // scheduled maintenance, so first keep them from starting new work, such as creating a topic.
            old.ifPresent(other -> other.preventNewWork(name));
            old.ifPresent(other -> other.retire(name));
            // A table that was never used must stay empty. Otherwise it could no longer be the target of a copy.
            if (StoreLayout.hasTopics(items) || TableIdItem.read(items).isPresent()) {
                items.retire(name);
                outcome = Optional.of(follow(old.map(table -> new Replaced(objects, table))));
            }
            ownership.adopt(environment);
        }
        items.revive();
        return outcome;
    }

    /** A gap can only follow a partition's last segment, so all batches must be in segments before it is added. */
    private void mergeAll() {
        publicTopics(items).forEach(topic -> gaps.mergeAll(topic, partitionsOf(topic, List.of(items))));
    }

    /**
     * Makes this log the continuation of the one that it replaces. Nobody else may write to either.
     *
     * @param replaced empty if that log is gone
     */
    public Outcome follow(Optional<Replaced> replaced) {
        ReplacedLog old = ReplacedLog.of(items, replaced.map(Replaced::items));
        ErasurePlan plan = planErasures(old);
        mergeAll();
        List<ErasureRepeater.Search> erased = erasures.search(plan);
        List<Topic> topics = publicTopics(items);
        int jumped = leaveGaps(topics, old);
        // The abort markers and the tombstones must lie above the gaps.
        endTransactions();
        erasures.repeat(plan, erased, old);
        int partitions = topics.stream().mapToInt(Topic::partitionCount).sum();
        preventReuseOfSchemaIds(old, /* allPartitionsJumped= */ jumped == partitions);
        skipProducerIds(old);
        boolean usersMatchOldLog = carryUsers(old);
        CarriedOffsets carried = carryGroupOffsets(old, replaced);
        markAsInService();
        return new Outcome(old.countDropped(items), old.droppedTopics(items), jumped, usersMatchOldLog, plan, carried);
    }

    /**
     * Copies the old log's newer schemas, and makes the ids jump if that may not be enough.
     *
     * @param allPartitionsJumped true if the old log is not current, but also if it has none of the backup's
     *     partitions, or the backup has no topics. No partition then confirms that the old log continues the backup, so
     *     it may not know every id that was used. A needless jump does no harm.
     */
    private void preventReuseOfSchemaIds(ReplacedLog old, boolean allPartitionsJumped) {
        old.itemsIfCurrent().ifPresent(this::takeSchemas);
        if (allPartitionsJumped) {
            skipSchemaIds();
        }
    }

    /**
     * Takes over the old log's users, ACLs and quotas if it is current. Returns whether both logs now have the same.
     */
    private boolean carryUsers(ReplacedLog old) {
        Optional<ItemStore> current = old.itemsIfCurrent();
        if (current.isEmpty()) {
            return false;
        }
        if (hasEverHadUsers(current.get())) {
            takeUsers(current.get());
            return true;
        }
        // The old log has never had a user, so it has deleted none, and any users of the backup can stay.
        return !hasEverHadUsers(items);
    }

    /** The first user, ACL or quota creates the version item, which stays even if all of them are deleted. */
    private static boolean hasEverHadUsers(ItemStore log) {
        return log.get(AccessVersion.key()).isPresent();
    }

    private CarriedOffsets carryGroupOffsets(ReplacedLog old, Optional<Replaced> replaced) {
        if (old.itemsIfCurrent().isEmpty()) {
            return CarriedOffsets.UNKNOWN;
        }
        Replaced stores = replaced.orElseThrow();
        return groupOffsets.carryFrom(LogRepair.Stores.of(stores.objects(), stores.items(), environment));
    }

    /** Leaves the gaps in all these topics, and returns how many partitions had to jump. */
    private int leaveGaps(List<Topic> topics, ReplacedLog old) {
        int jumped = 0;
        for (Topic topic : topics) {
            jumped += leaveGaps(topic, old);
        }
        return jumped;
    }

    /**
     * Moves the end of each partition above all offsets that the old log has used, and requests the removal of the
     * Iceberg rows of the dropped offsets. Returns how many partitions had to jump because their old end is unknown. A
     * partition that exists only in the old log gets a head too, because the topic may later grow to include it again.
     */
    private int leaveGaps(Topic topic, ReplacedLog old) {
        List<PartitionId> partitions = partitionsOf(
                topic, Stream.concat(Stream.of(items), old.items().stream()).toList());
        partitions.stream()
                .skip(topic.partitionCount())
                .forEach(added -> items.put(
                        PartitionHead.key(added),
                        PartitionHead.empty(0).encode(),
                        List.of(ItemFormatVersion.absentCondition())));
        // An outdated log does not know where a partition ended, but a jump must still pass the offsets that it has.
        Map<PartitionId, PartitionHead> oldHeads = old.items()
                .map(log -> new PartitionHeadStore(log).readAll(partitions))
                .orElse(Map.of());
        Predicate<PartitionId> jumps = partition -> old.itemsIfCurrent().isEmpty() || !oldHeads.containsKey(partition);
        Map<PartitionId, PartitionHead> heads = new PartitionHeadStore(items).readAll(partitions);
        boolean hasIcebergTable = items.get(TableItem.key(topic.name())).isPresent();
        new ParallelLoop(environment.executor(), AT_ONCE).forEach(List.copyOf(heads.keySet()), partition -> {
            PartitionHead.Offsets own =
                    Objects.requireNonNull(heads.get(partition)).offsets();
            PartitionHead.Offsets used =
                    oldHeads.getOrDefault(partition, PartitionHead.empty(0)).offsets();
            long end = jumps.test(partition) ? endOfJump(Math.max(own.high(), used.high())) : endOfGap(own, used);
            DroppedOffsets allGaps = gaps.dropUpTo(partition, end);
            if (hasIcebergTable) {
                requestRowRemovals(partition, allGaps, used.dropped());
            }
        });
        return (int) topic.partitions().stream().filter(jumps).count();
    }

    /** Skips the gaps that the old log has too, because the restore that left them has made the request already. */
    private void requestRowRemovals(PartitionId partition, DroppedOffsets allGaps, DroppedOffsets gapsOfOldLog) {
        for (Range gap : allGaps.ranges()) {
            if (!gapsOfOldLog.ranges().contains(gap)) {
                RowRemoval rows = RowRemoval.ofGap(partition, gap.from(), gap.to());
                items.put(rows.key(), rows.encode(), List.of(ItemFormatVersion.absentCondition()));
            }
        }
    }

    /**
     * Returns the next offset of a partition whose old end is known. If records were dropped, it is one above the old
     * end. A conditional write that is based on the dropped records expects exactly the old end, and must not be
     * accepted.
     */
    private static long endOfGap(PartitionHead.Offsets own, PartitionHead.Offsets used) {
        boolean isUnchanged = used.high() == own.high() && used.dropped().equals(own.dropped());
        return isUnchanged ? own.high() : used.high() + 1;
    }

    /** Returns the next offset of a partition whose old end is unknown. */
    private long endOfJump(long highestKnown) {
        long jump = DroppedOffsets.unusedOffsetAt(items.now(environment.clock()));
        return jump > highestKnown ? jump : highestKnown + DroppedOffsets.SHORTEST_JUMP;
    }

    private void skipProducerIds(ReplacedLog old) {
        long next = Stream.concat(Stream.of(items), old.itemsIfCurrent().stream())
                .flatMap(log -> log.get(ProducerIdBlock.key()).stream())
                .map(item -> ProducerIdBlock.decode(item).end())
                .reduce(since2026(ChronoUnit.MICROS), Math::max);
        replace(ProducerIdBlock.key(), new ProducerIdBlock(next).encode());
    }

    /**
     * Stores the current time as that of the last maintenance run, which shows how recently a log was in service.
     * Otherwise a rollback to the replaced log would mistake this log for an outdated copy.
     */
    private void markAsInService() {
        items.put(LastMaintenanceRun.key(), LastMaintenanceRun.encode(items.now(environment.clock())), List.of());
    }

    /**
     * Ends all open transactions, and deletes all transactional ids. Their stored state cannot be trusted: since the
     * backup, a producer may have reached any later epoch, and may have begun another transaction.
     */
    private void endTransactions() {
        transactions.forEach(transaction -> transaction
                .startedAt()
                .ifPresent(_ -> transactions.initProducer(InitProducerIdParameters.begin(
                        Optional.of(transaction.transactionalId()), Duration.ofMinutes(1)))));
        TransactionItem.ranges(ITEMS_PER_QUERY)
                .forEach(range -> forEach(items, range, entry -> {
                    TransactionItem id = TransactionItem.decode(entry.key(), entry.item());
                    boolean isOpen = id.state() instanceof TransactionState.Ongoing
                            || id.state() instanceof TransactionState.Prepare;
                    if (isOpen) {
                        throw notEnded(id);
                    }
                    ConditionalWriteResult<Item> result = items.delete(entry.key(), id.unchangedConditions());
                    if (result instanceof ConditionalWriteResult.ConditionFailed) {
                        throw notEnded(id);
                    }
                }));
    }

    private static RepairException notEnded(TransactionItem id) {
        return new RepairException("the transaction of " + id.id() + " could not be ended");
    }

    /**
     * Copies the schemas that were registered after the backup, but not their subjects. Producers have cached the ids
     * of those schemas, so the ids must keep their meaning.
     */
    private void takeSchemas(ItemStore old) {
        for (String kind : List.of(SchemaItem.PARTITION_KEY, SchemaGuidItem.PARTITION_KEY)) {
            forEach(old, ItemRangeQuery.allOf(kind, ITEMS_PER_QUERY), entry -> {
                // A GUID is copied only if its id means the same schema in both logs. Before release 0.12.0, a restore
                // could reuse an id for another schema.
                ItemKey schema = kind.equals(SchemaItem.PARTITION_KEY)
                        ? entry.key()
                        : SchemaItem.key(SchemaGuidItem.decode(entry.key(), entry.item()));
                if (items.get(entry.key()).isEmpty()
                        && (schema.equals(entry.key()) || items.get(schema).equals(old.get(schema)))) {
                    items.put(entry.key(), entry.item(), List.of(ItemFormatVersion.absentCondition()));
                }
            });
        }
    }

    /**
     * Makes the schema ids jump, by storing a placeholder with a high id. A new schema gets the id after the highest
     * one. No real schema has the placeholder's hash, so it is never found by content.
     */
    private void skipSchemaIds() {
        SchemaContent content = new SchemaContent(
                SchemaType.AVRO, "\"null\"", Bytes.EMPTY, Optional.empty(), List.of(), Bytes.wrap(new byte[32]));
        StoredSchema placeholder =
                new StoredSchema(Math.toIntExact(since2026(ChronoUnit.SECONDS)), content.fingerprint(), content);
        items.put(
                SchemaItem.key(placeholder.id()),
                SchemaItem.encode(placeholder),
                List.of(ItemFormatVersion.absentCondition()));
    }

    /** Replaces the users, ACLs and quotas with those of the old log. */
    private void takeUsers(ItemStore old) {
        ItemRangeQuery all = ItemRangeQuery.allOf(AccessVersion.key().partitionKey(), ITEMS_PER_QUERY);
        forEach(old, all, entry -> replace(entry.key(), entry.item()));
        forEach(items, all, entry -> {
            if (old.get(entry.key()).isEmpty()) {
                items.delete(entry.key(), ItemFormatVersion.unchangedConditions(Optional.of(entry.item())));
            }
        });
    }

    private void replace(ItemKey key, Item item) {
        if (items.put(key, item, ItemFormatVersion.unchangedConditions(items.get(key)))
                instanceof ConditionalWriteResult.ConditionFailed) {
            throw new RepairException("another process has changed the item " + key);
        }
    }

    private void forEach(ItemStore log, ItemRangeQuery range, Consumer<ItemWithKey> action) {
        for (ItemIterator stored = new ItemIterator(log, range); stored.hasNextPage(); ) {
            new ParallelLoop(environment.executor(), AT_ONCE).forEach(stored.nextPage(), action);
        }
    }

    private long since2026(ChronoUnit unit) {
        return Math.max(0, unit.between(DroppedOffsets.JUMP_EPOCH, items.now(environment.clock())));
    }

    /**
     * Returns the topics that need offset gaps. Internal topics need none, because no reader saves a position in them.
     */
    static List<Topic> publicTopics(ItemStore log) {
        return topicsOf(log).stream()
                .filter(topic -> !topic.deleting() && !topic.name().isInternal())
                .toList();
    }

    /**
     * Returns all topics except those whose item is damaged. Skipping these is safe, because nobody can write to them.
     */
    static List<Topic> topicsOf(ItemStore log) {
        return readSound(
                log,
                TopicItem.range(Optional.empty(), ITEMS_PER_QUERY),
                (key, item) -> TopicItem.decode(key, item).topic());
    }

    /**
     * Decodes the items of a range, and skips damaged ones. Damage is a common reason for a restore, so it must not
     * stop one.
     */
    static <T> List<T> readSound(ItemStore log, ItemRangeQuery range, BiFunction<ItemKey, Item, T> decoder) {
        List<T> values = new ArrayList<>();
        new ItemIterator(log, range).forEachRemaining(entry -> {
            try {
                values.add(decoder.apply(entry.key(), entry.item()));
            } catch (UnreadableItemException _) {
                // The audit reports it.
            }
        });
        return values;
    }

    /** Returns the partitions of a topic, plus any higher-numbered ones that have a head in one of the logs. */
    static List<PartitionId> partitionsOf(Topic topic, List<ItemStore> logs) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> new PartitionId(topic.id(), i))
                .takeWhile(partition -> topic.hasPartition(partition.partition())
                        || logs.stream()
                                .anyMatch(log ->
                                        log.get(PartitionHead.key(partition)).isPresent()))
                .toList();
    }
}

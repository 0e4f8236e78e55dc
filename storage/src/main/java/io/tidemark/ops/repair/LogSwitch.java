package io.tidemark.ops.repair;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.Lanes;
import io.tidemark.layout.AccessVersion;
import io.tidemark.layout.ItemFormatVersion;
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
import io.tidemark.layout.UserItem;
import io.tidemark.maintenance.GapWriter;
import io.tidemark.ops.audit.AuditRule;
import io.tidemark.ops.audit.AuditScope;
import io.tidemark.ops.audit.DataIntegrityAudit;
import io.tidemark.ops.migration.LayoutRaisingItemStore;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.SizeRoutingObjectStore;
import io.tidemark.partition.TailWriter;
import io.tidemark.partition.TopicCache;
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
import io.tidemark.topic.TopicId;
import io.tidemark.transaction.InitProducerIdParameters;
import io.tidemark.transaction.TransactionCoordinator;
import io.tidemark.transaction.TransactionMarkerWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Puts a restored log in the place of the old one.
 *
 * <p><b>What must hold.</b> The old table acknowledges nothing. No offset, schema id or producer id gets a second meaning, so each
 * saved position goes on. No transaction commits whose records may be dropped. No removed user or ACL comes back.
 *
 * <p><b>The steps.</b> Both tables are {@linkplain RetiredTable retired}, so nobody else writes. The restored one takes the ids and
 * users of the old one, gets its gaps with requests to remove their Iceberg rows, ends its transactions, takes the bucket, and is revived. A second run goes on after any stop.
 *
 * <p>Where the old log is gone, a number continues at the time since 2026, which none grows fast enough to pass. A fixed distance
 * would give two restores of one backup the same numbers.
 */
public final class LogSwitch {
    static final int ITEMS_PER_QUERY = 1_000;
    static final int AT_ONCE = 16;
    private static final Instant YEAR_2026 = Instant.parse("2026-01-01T00:00:00Z");

    private final RetiredTable items;
    private final ObjectStore objects;
    private final GapWriter gaps;
    private final RuntimeEnvironment environment;

    /** @param dropped counts offsets, so also those of markers and compacted records; empty if the old log is gone */
    public record Outcome(
            Optional<Long> dropped,
            List<String> droppedTopics,
            int jumpedPartitions,
            boolean hasOldUsers,
            boolean replacesAnotherLog) {}

    public LogSwitch(ObjectStore bucket, ItemStore restored, RuntimeEnvironment environment) {
        this.items =
                new RetiredTable(LayoutRaisingItemStore.of(new RetryingItemStore(restored, environment)), environment);
        this.objects = SizeRoutingObjectStore.through(bucket, items, environment.executor());
        this.gaps = new GapWriter(objects, items, environment);
        this.environment = environment;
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
     * Hands the bucket to this table. A table that has it already is only revived.
     *
     * @param named the table with the name in the bucket's mark, unless it is deleted
     * @return whether that table was the owner, and is retired now
     */
    public boolean adopt(Optional<ItemStore> named) {
        BucketOwnership ownership = ownership();
        Optional<RetiredTable> old = named.map(
                        other -> new RetiredTable(new RetryingItemStore(other, environment), environment))
                .filter(other -> new BucketOwnership(objects, other).isOwner());
        if (!ownership.isOwner()) {
            String name = items.tableName().orElseThrow();
            // Most of the work, and each damaged batch, comes while the old table still serves.
            publicTopics(items).forEach(topic -> gaps.mergeAll(topic, partitionsOf(topic, List.of(items))));
            old.ifPresent(other -> other.close(name));
            old.ifPresent(other -> other.retire(name));
            // An unused table must stay so, or it could not be the target of a copy.
            if (StoreLayout.hasTopics(items) || TableIdItem.read(items).isPresent()) {
                items.retire(name);
                follow(old.map(ItemStore.class::cast));
            }
            ownership.adopt(environment);
        }
        items.revive();
        return old.isPresent();
    }

    /**
     * Makes this log the continuation of the one that it replaces, which is empty if it is gone. Nobody else may write to either.
     * A directory can have held any log, and another log counts as gone.
     */
    public Outcome follow(Optional<ItemStore> replaced) {
        Optional<ItemStore> old = replaced.filter(log -> items.tableName().isPresent() || isSameLog(log));
        int partitions = 0;
        int known = 0;
        for (Topic topic : publicTopics(items)) {
            partitions += topic.partitionCount();
            known += leaveGaps(topic, old);
        }
        // The markers must lie above the gaps.
        endTransactions();
        old.ifPresent(this::takeSchemas);
        if (known == 0) {
            skipSchemaIds();
        }
        long nextProducer = Stream.concat(Stream.of(items), old.stream())
                .flatMap(log -> log.get(ProducerIdBlock.key()).stream())
                .map(item -> ProducerIdBlock.decode(item).end())
                .reduce(since2026(ChronoUnit.MICROS), Math::max);
        replace(ProducerIdBlock.key(), new ProducerIdBlock(nextProducer).encode());
        old.filter(LogSwitch::hasUsers).ifPresent(this::takeUsers);
        List<TopicId> kept = publicTopics(items).stream().map(Topic::id).toList();
        return new Outcome(
                replaced.map(this::countDropped),
                replaced.map(LogSwitch::publicTopics).orElse(List.of()).stream()
                        .filter(topic -> !kept.contains(topic.id()))
                        .map(topic -> topic.name().value())
                        .toList(),
                partitions - known,
                old.filter(log -> hasUsers(log) == hasUsers(items)).isPresent(),
                replaced.isPresent() && old.isEmpty());
    }

    private static boolean hasUsers(ItemStore log) {
        return log.get(AccessVersion.key()).isPresent();
    }

    /** Topic ids and the salts of passwords are random, so only copies of one log have the same. */
    private boolean isSameLog(ItemStore other) {
        return topicsOf(items).stream()
                        .anyMatch(topic ->
                                other.get(PartitionHead.key(topic.partition(0))).isPresent())
                || ItemIterator.stream(
                                items,
                                UserItem.range(ITEMS_PER_QUERY),
                                (key, user) -> other.get(key).equals(Optional.of(user)))
                        .anyMatch(isSame -> isSame);
    }

    private long countDropped(ItemStore old) {
        long count = 0;
        for (Topic topic : publicTopics(old)) {
            Map<PartitionId, PartitionHead> heads = new PartitionHeadStore(items).readAll(topic.partitions());
            for (var had :
                    new PartitionHeadStore(old).readAll(topic.partitions()).entrySet()) {
                PartitionHead.Offsets used = had.getValue().offsets();
                PartitionHead own = heads.get(had.getKey());
                for (Range gap : own == null
                        ? List.of(new Range(0, used.high()))
                        : own.offsets().dropped().ranges()) {
                    count += used.dropped()
                            .keptBetween(Math.max(gap.from(), used.low()), Math.min(gap.to(), used.high()));
                }
            }
        }
        return count;
    }

    /** Returns how many partitions of the topic the old log has. One that only the old log has gets a head for a later growth. */
    private int leaveGaps(Topic topic, Optional<ItemStore> old) {
        List<PartitionId> partitions = partitionsOf(
                topic, Stream.concat(Stream.of(items), old.stream()).toList());
        partitions.stream()
                .skip(topic.partitionCount())
                .forEach(added -> items.put(
                        PartitionHead.key(added),
                        PartitionHead.empty(0).encode(),
                        List.of(ItemFormatVersion.absentCondition())));
        gaps.mergeAll(topic, partitions);
        Map<PartitionId, PartitionHead> oldHeads =
                old.map(log -> new PartitionHeadStore(log).readAll(partitions)).orElse(Map.of());
        Map<PartitionId, PartitionHead> heads = new PartitionHeadStore(items).readAll(partitions);
        boolean hasRows = items.get(TableItem.key(topic.name())).isPresent();
        new Lanes(environment.executor(), AT_ONCE).forEach(List.copyOf(heads.keySet()), partition -> {
            Optional<PartitionHead.Offsets> used =
                    Optional.ofNullable(oldHeads.get(partition)).map(PartitionHead::offsets);
            long end = nextOffset(Objects.requireNonNull(heads.get(partition)).offsets(), used);
            for (Range gap : gaps.dropUpTo(partition, end).ranges()) {
                if (hasRows
                        && used.filter(known -> known.dropped().ranges().contains(gap))
                                .isEmpty()) {
                    RowRemoval rows = RowRemoval.of(partition, Bytes.EMPTY, gap.from(), gap.to());
                    items.put(rows.key(), rows.encode(), List.of(ItemFormatVersion.absentCondition()));
                }
            }
        });
        return (int) topic.partitions().stream().filter(oldHeads::containsKey).count();
    }

    /** The gap also has the old end, so that a condition with that end differs from one with the new end. */
    private long nextOffset(PartitionHead.Offsets own, Optional<PartitionHead.Offsets> old) {
        long jump = since2026(ChronoUnit.MICROS);
        return old.map(used -> used.high() == own.high() && used.dropped().equals(own.dropped())
                        ? own.high()
                        : used.high() + 1)
                .orElse(jump > own.high() ? jump : own.high() + DroppedOffsets.SHORTEST_JUMP);
    }

    /** A producer may have any later epoch, and be inside a transaction that began after the restored time. So no id stays. */
    private void endTransactions() {
        TailWriter tails = new TailWriter(new PartitionHeadStore(items), environment);
        TransactionCoordinator coordinator = new TransactionCoordinator(
                items,
                new TransactionMarkerWriter(new TopicCache(items, environment.clock()), tails, environment),
                environment);
        coordinator.forEach(transaction -> transaction
                .startedAt()
                .ifPresent(open -> coordinator.initProducer(InitProducerIdParameters.begin(
                        Optional.of(transaction.transactionalId()), Duration.ofMinutes(1)))));
        TransactionItem.ranges(ITEMS_PER_QUERY)
                .forEach(range -> forEach(items, range, entry -> {
                    TransactionItem id = TransactionItem.decode(entry.key(), entry.item());
                    if (id.state() instanceof TransactionState.Ongoing
                            || id.state() instanceof TransactionState.Prepare
                            || items.delete(entry.key(), id.unchangedConditions())
                                    instanceof ConditionalWriteResult.ConditionFailed) {
                        throw new RepairException("the transaction of " + id.id() + " could not be ended");
                    }
                }));
    }

    /** Producers remember the ids of the later schemas, so these must keep their meaning. Their subjects are not taken. */
    private void takeSchemas(ItemStore old) {
        for (String kind : List.of(SchemaItem.PARTITION_KEY, SchemaGuidItem.PARTITION_KEY)) {
            forEach(old, ItemRangeQuery.allOf(kind, ITEMS_PER_QUERY), entry -> {
                // Before 0.12.0, a restore could give an id a second meaning.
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

    /** A new schema gets the id after the highest one. No schema has the hash of this placeholder. */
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

    /** Replaces the users, ACLs and quotas. */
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
            new Lanes(environment.executor(), AT_ONCE).forEach(stored.nextPage(), action);
        }
    }

    private long since2026(ChronoUnit unit) {
        return Math.max(0, unit.between(YEAR_2026, items.now(environment.clock())));
    }

    /** No reader saves a position in an internal topic. */
    private static List<Topic> publicTopics(ItemStore log) {
        return topicsOf(log).stream()
                .filter(topic -> !topic.deleting() && !topic.name().isInternal())
                .toList();
    }

    /** Leaves out damaged topics, because damage is a reason for a restore. Nobody can write to them. */
    static List<Topic> topicsOf(ItemStore log) {
        List<Topic> topics = new ArrayList<>();
        new ItemIterator(log, TopicItem.range(Optional.empty(), ITEMS_PER_QUERY)).forEachRemaining(entry -> {
            try {
                topics.add(TopicItem.decode(entry.key(), entry.item()).topic());
            } catch (UnreadableItemException expected) {
                // The audit reports it.
            }
        });
        return topics;
    }

    /** Returns the partitions of a topic, and those behind them that have a head in one of the logs. */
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

package io.tidemark.table;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.Bytes;
import io.tidemark.layout.ErasureRecord;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.RowRemoval;
import io.tidemark.layout.TableItem;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.log.ErasedKeys;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.StoredTable;
import io.tidemark.topic.TableProgress;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a run which tables to copy and to drop, and stores what it reports. Thread-safe.
 *
 * <p>If the store is unavailable, a method throws {@link io.tidemark.store.StoreUnavailableException}. The caller can
 * safely repeat the call.
 */
public final class TableRegistry {
    private static final int ITEMS_PER_QUERY = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger(TableRegistry.class);

    private final ItemStore items;
    private final TopicAdmin topics;
    private final ErasedKeys erased;
    private final Clock clock;

    public TableRegistry(ItemStore items, TopicAdmin topics, ErasedKeys erased, Clock clock) {
        this.items = items;
        this.topics = topics;
        this.erased = erased;
        this.clock = clock;
    }

    /**
     * Returns the work of one run, with the drops first. Stores each newly enabled table before it is created, so that
     * users can see and drop every table that exists. A table that is enabled again during its drop waits a run.
     */
    public List<TableJob> jobs() {
        // Read the tables before the topics. A drop disables the table before its item goes, so a dropped table is
        // never seen as enabled but missing, which would create it again.
        Map<String, StoredTable> stored = all();
        List<TableJob> jobs = new ArrayList<>();
        stored.values().stream().filter(StoredTable::dropping).forEach(table -> jobs.add(new TableJob.Drop(table)));
        for (Topic topic : topics.all()) {
            if (topic.config().isTableEnabled()) {
                Optional.ofNullable(stored.get(StoredTable.nameFor(topic.name())))
                        .or(() -> register(topic))
                        .filter(table -> !table.dropping())
                        .ifPresent(table -> jobs.add(
                                table.belongsTo(topic)
                                        ? new TableJob.Copy(table, topic)
                                        : new TableJob.Blocked(table, topic, whyBlocked(table, topic))));
            }
        }
        return jobs;
    }

    /** Returns all tables, also those without a job: the paused ones, and those of deleted topics. */
    public List<StoredTable> list() {
        return List.copyOf(all().values());
    }

    /** Returns the topics, also deleted ones, whose table keeps its rows. An unreadable table counts for the {@code live} ones that it fits. */
    public List<TopicName> topicsWithRows(List<TopicName> live) {
        List<TopicName> found = new ArrayList<>();
        new ItemIterator(items, TableItem.range(ITEMS_PER_QUERY)).forEachRemaining(entry -> {
            Optional<StoredTable> table = decode(entry.key(), entry.item());
            if (table.isEmpty()) {
                live.stream()
                        .filter(name -> TableItem.key(name).equals(entry.key()))
                        .forEach(found::add);
            } else if (!table.get().dropping()) {
                found.add(table.get().topic());
            }
        });
        return found;
    }

    /**
     * Stores the progress of a table. Writes nothing if it is unchanged, or if a user has dropped the table or has asked
     * for a repair meanwhile.
     */
    public void report(StoredTable table, TableProgress progress) {
        if (!progress.equals(table.progress())) {
            StoredTable changed =
                    new StoredTable(table.topic(), table.topicId(), table.createdAt(), table.dropping(), progress);
            items.put(TableItem.key(table.topic()), TableItem.encode(changed), TableItem.reportConditions(table));
        }
    }

    /** Forgets a table after its {@link TableJob.Drop} is done. */
    public void dropped(StoredTable table) {
        removals(table).forEach(this::removed);
        items.delete(TableItem.key(table.topic()), TableItem.unchangedConditions(table));
    }

    public List<RowRemoval> removals(StoredTable table) {
        List<RowRemoval> found = new ArrayList<>();
        new ItemIterator(items, RowRemoval.range(table.topicId(), ITEMS_PER_QUERY))
                .forEachRemaining(entry -> found.add(RowRemoval.decode(table.topicId(), entry.item())));
        return found;
    }

    public void request(RowRemoval removal) {
        items.put(removal.key(), removal.encode(), List.of(ItemFormatVersion.absentCondition()));
    }

    /** Records the erasure of a key's rows for a later restore. Call it after {@link #request}. */
    void recordErasure(TopicName topic, TopicId id, Bytes key, String origin, List<Long> ends) {
        Bytes hash = ErasureRecord.hashOf(id, key);
        new ErasureRecord(clock.millis(), topic, id, hash, ErasureRecord.Scope.TABLE, origin, ends).store(items);
    }

    /** Call this before a table is created. It can copy records whose erasure has begun, and which found no table. */
    public void requestUnfinishedErasures(Topic topic) {
        for (int i = 0; i < topic.partitionCount(); i++) {
            PartitionId id = topic.partition(i);
            erased.read(new TopicPartition(topic.name(), i), 0)
                    .forEach((hash, tombstone) -> request(RowRemoval.of(id, hash, 0, tombstone + 1)));
        }
    }

    /** Stores the cursor of a request, unless that has ended. */
    public void report(RowRemoval removal) {
        items.put(removal.key(), removal.encode(), List.of(ItemFormatVersion.currentCondition()));
    }

    public void removed(RowRemoval removal) {
        items.delete(removal.key(), List.of());
    }

    /** Returns the table that has the table name of this topic. It may belong to another topic. */
    public Optional<StoredTable> find(TopicName topic) {
        ItemKey key = TableItem.key(topic);
        return items.get(key).map(item -> TableItem.decode(key, item));
    }

    /** Returns the tables by name. */
    Map<String, StoredTable> all() {
        Map<String, StoredTable> tables = new TreeMap<>();
        new ItemIterator(items, TableItem.range(ITEMS_PER_QUERY))
                .forEachRemaining(
                        entry -> decode(entry.key(), entry.item()).ifPresent(table -> tables.put(table.name(), table)));
        return tables;
    }

    /** Returns whether retention or compaction waits for a table with this progress in a partition. */
    boolean holds(Topic topic, int partition, TableProgress progress) {
        return new TableHold(items, topic, topic.partition(partition), clock.instant(), Optional.of(progress))
                .isHolding();
    }

    void requestDrop(StoredTable table) {
        items.update(TableItem.key(table.topic()), TableItem.drop(table));
    }

    void requestRepair(StoredTable table) {
        items.update(TableItem.key(table.topic()), TableItem.repair(table, clock.instant()));
    }

    static String whyBlocked(StoredTable table, Topic topic) {
        String owner = table.topic().equals(topic.name())
                ? "an earlier topic with the same name"
                : "the topic " + table.topic();
        return "The Iceberg table " + table.name() + " holds the rows of " + owner
                + ". To start a new table, run `tidemark tables drop " + table.topic() + "`.";
    }

    private Optional<StoredTable> register(Topic topic) {
        Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
        StoredTable table = new StoredTable(topic.name(), topic.id(), now, false, TableProgress.NONE);
        ItemKey key = TableItem.key(topic.name());
        ConditionalWriteResult<Item> result =
                items.put(key, TableItem.encode(table), List.of(ItemFormatVersion.absentCondition()));
        return result instanceof ConditionalWriteResult.ConditionFailed<Item> failed
                ? failed.current().flatMap(item -> decode(key, item))
                : Optional.of(table);
    }

    /** One damaged item must not stop the other tables. */
    static Optional<StoredTable> decode(ItemKey key, Item item) {
        try {
            return Optional.of(TableItem.decode(key, item));
        } catch (UnreadableItemException e) {
            LOG.atError().addKeyValue("table", key.sortKey()).setCause(e).log("skipping a table that cannot be read");
            return Optional.empty();
        }
    }
}

package io.tidemark.ops.copy;

import io.tidemark.concurrent.ParallelLoop;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.PartitionItemKeys;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.layout.PendingTopicPurge;
import io.tidemark.layout.QueueBoard;
import io.tidemark.layout.TopicItem;
import io.tidemark.layout.TransactionItem;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult.ItemWithKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.retry.ThrottlingRetry;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Reads and writes the items that belong to a log. A store cannot list its partition keys, so this class knows them. Thread-safe. */
record LogItems(ItemStore store, RuntimeEnvironment environment) {
    /**
     * The partition keys that do not depend on a topic. These stay behind: {@code L} names Iceberg files of the source, {@code O}
     * belongs to the sweep, and nothing reads {@code W}.
     */
    private static final List<String> FIXED_KEYS = List.of("N", "U", "R", "RS", "RG", "G", "V", "F", "E");

    /** The rest of {@code N} describes the deployment: its servers and their usage, its maintenance, and the id of its table. */
    private static final Pattern OF_THE_LOG = Pattern.compile("layout|producer-ids|purge#.*");

    private static final int ITEMS_PER_QUERY = 1_000;

    /** With {@link #WRITES_AT_ONCE}, this uses the 128 connections of a store. */
    static final int RANGES_AT_ONCE = 4;

    private static final int WRITES_AT_ONCE = 32;
    private static final int READS_AT_ONCE = 32;

    /** Gets each page of items, on several threads. */
    interface PageVisitor {
        /** @param partition present for the items of a partition */
        void visit(Optional<PartitionId> partition, List<ItemWithKey> page);
    }

    private record Range(Optional<PartitionId> partition, ItemRangeQuery query) {}

    List<ItemWithKey> topics() {
        return readAll(TopicItem.range(Optional.empty(), ITEMS_PER_QUERY));
    }

    /** Reads all items but the topics and the small objects. The map has the number of partitions of each topic. */
    void read(Map<TopicId, Integer> topics, PageVisitor visitor) {
        walk(topics, READS_AT_ONCE, visitor);
    }

    /** Works like {@link #read}, for a visitor that writes in parallel itself. */
    void readToWrite(Map<TopicId, Integer> topics, PageVisitor visitor) {
        walk(topics, RANGES_AT_ONCE, visitor);
    }

    private void walk(Map<TopicId, Integer> topics, int lanes, PageVisitor visitor) {
        List<ItemRangeQuery> shared = new ArrayList<>(TransactionItem.ranges(ITEMS_PER_QUERY));
        FIXED_KEYS.forEach(key -> shared.add(ItemRangeQuery.allOf(key, ITEMS_PER_QUERY)));
        for (int shard = 0; shard < PartitionMaintenanceTask.SHARDS; shard++) {
            shared.add(PartitionMaintenanceTask.due(shard, Instant.ofEpochMilli(Long.MAX_VALUE), ITEMS_PER_QUERY));
        }
        List<Range> ranges = new ArrayList<>();
        topics.forEach((topic, partitions) -> {
            shared.add(QueueBoard.range(topic, ITEMS_PER_QUERY));
            for (int i = 0; i < partitions; i++) {
                PartitionId partition = new PartitionId(topic, i);
                ranges.add(new Range(Optional.of(partition), PartitionItemKeys.everything(partition, ITEMS_PER_QUERY)));
            }
        });
        shared.forEach(query -> ranges.add(new Range(Optional.empty(), query)));
        // The purge entry of a live topic is left from a crash. A copy uses that key itself.
        Set<ItemKey> ownPurges =
                topics.keySet().stream().map(PendingTopicPurge::key).collect(Collectors.toSet());
        new ParallelLoop(environment.executor(), lanes)
                .forEach(
                        ranges,
                        range -> forEachPage(
                                range.query(),
                                page -> visitor.visit(
                                        range.partition(),
                                        page.stream()
                                                .filter(entry ->
                                                        belongsToLog(entry.key()) && !ownPurges.contains(entry.key()))
                                                .toList())));
    }

    private static boolean belongsToLog(ItemKey key) {
        return !key.partitionKey().equals("N")
                || OF_THE_LOG.matcher(key.sortKey()).matches();
    }

    List<ItemWithKey> purgeEntries() {
        return readAll(PendingTopicPurge.range(ITEMS_PER_QUERY));
    }

    /** Writes the items that are missing, and returns the keys of those that the store has with other content. */
    List<ItemKey> putMissing(List<ItemWithKey> entries) {
        List<ItemKey> different = Collections.synchronizedList(new ArrayList<>());
        for (List<ItemWithKey> part : inRequests(entries)) {
            // After a restart, a read is cheaper than a refused write.
            Map<ItemKey, Item> present =
                    getAll(part.stream().map(ItemWithKey::key).toList());
            new ParallelLoop(environment.executor(), WRITES_AT_ONCE).forEach(part, entry -> {
                if (entry.item().equals(present.get(entry.key()))) {
                    return;
                }
                if (!putIfAbsent(entry)) {
                    different.add(entry.key());
                }
            });
        }
        return different;
    }

    /** Returns whether the store has all these items, with this content. */
    boolean hasAll(List<ItemWithKey> entries) {
        return inRequests(entries).stream().allMatch(part -> {
            Map<ItemKey, Item> present =
                    getAll(part.stream().map(ItemWithKey::key).toList());
            return part.stream().allMatch(entry -> entry.item().equals(present.get(entry.key())));
        });
    }

    private boolean putIfAbsent(ItemWithKey entry) {
        return !(retry(() -> store.put(entry.key(), entry.item(), List.of(ItemFormatVersion.absentCondition())))
                        instanceof ConditionalWriteResult.ConditionFailed<Item> failed)
                || failed.current().equals(Optional.of(entry.item()));
    }

    /** Deletes the items that still have this content. So a late request spares the item that takes the key next. */
    void delete(List<ItemWithKey> entries) {
        new ParallelLoop(environment.executor(), WRITES_AT_ONCE).forEach(entries, entry -> {
            List<ItemCondition> unchanged = new ArrayList<>();
            entry.item()
                    .attributes()
                    .forEach((name, value) -> unchanged.add(ItemCondition.equal(AttributePath.of(name), value)));
            retry(() -> store.delete(entry.key(), unchanged));
        });
    }

    Map<ItemKey, Item> getAll(List<ItemKey> keys) {
        return retry(() -> store.getAll(Set.copyOf(keys)));
    }

    /** Cuts a list into parts for {@link #getAll}. */
    static <T> List<List<T>> inRequests(List<T> all) {
        return IntStream.iterate(0, from -> from < all.size(), from -> from + ItemStore.MAX_KEYS)
                .mapToObj(from -> all.subList(from, Math.min(all.size(), from + ItemStore.MAX_KEYS)))
                .toList();
    }

    private List<ItemWithKey> readAll(ItemRangeQuery range) {
        List<ItemWithKey> all = new ArrayList<>();
        forEachPage(range, all::addAll);
        return all;
    }

    private void forEachPage(ItemRangeQuery range, Consumer<List<ItemWithKey>> action) {
        ItemIterator stored = new ItemIterator(store, range);
        while (stored.hasNextPage()) {
            action.accept(retry(stored::nextPage));
        }
    }

    <T> T retry(Supplier<T> call) {
        return ThrottlingRetry.patiently(environment, call);
    }
}

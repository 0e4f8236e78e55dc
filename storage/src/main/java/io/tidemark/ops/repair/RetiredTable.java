package io.tidemark.ops.repair;

import io.tidemark.concurrent.ParallelLoop;
import io.tidemark.layout.AccessVersion;
import io.tidemark.layout.GroupItem;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.ProducerIdBlock;
import io.tidemark.layout.ShareItem;
import io.tidemark.layout.SubjectItem;
import io.tidemark.layout.TopicItem;
import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.registry.subject.Subject;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemQueryResult.ItemWithKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemUpdateAction;
import io.tidemark.store.ItemValue;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.retry.ThrottlingRetry;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Retires a DynamoDB table, so that it acknowledges no more writes, and gives access to it while it is retired.
 * Thread-safe.
 *
 * <p>Retiring adds {@link ItemFormatVersion#RETIRED} to the format version of every item that writes depend on. All
 * releases reject such a version. Calls through this class still work, and see the items with their original version.
 */
final class RetiredTable extends ForwardingItemStore {
    private static final AttributePath VERSION = ItemFormatVersion.PATH;
    private static final AttributePath SUCCESSOR = ItemFormatVersion.SUCCESSOR;
    private static final long ADDED = ItemFormatVersion.RETIRED;
    private static final int MAX_UPDATES = 100;

    private final ItemStore table;
    private final RuntimeEnvironment environment;

    RetiredTable(ItemStore table, RuntimeEnvironment environment) {
        super(table);
        this.table = table;
        this.environment = environment;
    }

    /**
     * Prevents new topics, the start of servers, and maintenance. It does so by storing the marker of an
     * {@link UnfinishedCopy}.
     */
    void preventNewWork(String successor) {
        Map<String, ItemValue> mark = Map.of(
                VERSION.attribute(),
                ItemValue.of(ADDED + ItemFormatVersion.CURRENT),
                SUCCESSOR.attribute(),
                ItemValue.of(successor));
        table.put(UnfinishedCopy.KEY, new Item(mark), List.of(ItemFormatVersion.absentCondition()));
    }

    /**
     * Retires all items that writes depend on. First creates the schema registry's global settings if they are missing,
     * because they are the only item that the creation of a subject depends on.
     */
    void retire(String successor) {
        table.put(
                SubjectItem.key(Subject.GLOBAL),
                SubjectItem.absent(Subject.GLOBAL)
                        .next(Subject.unused(Subject.GLOBAL), 0)
                        .encode(),
                List.of(ItemFormatVersion.absentCondition()));
        // Each item is retired in two updates. The first stores the successor's name, and the second requires that
        // name. Reviving the table removes the name, so a delayed second update cannot retire the item again.
        ItemValue name = ItemValue.of(successor);
        ItemCondition isInService = ItemCondition.atMost(VERSION, ADDED - 1);
        ItemUpdate announce =
                ItemUpdate.builder().when(isInService).set(SUCCESSOR, name).build();
        ItemUpdate raise = ItemUpdate.builder()
                .when(isInService)
                .when(ItemCondition.equal(SUCCESSOR, name))
                .add(VERSION, ADDED)
                .build();
        // The second round retires the items that in-flight requests have created during the first.
        for (int round = 0; round < 2; round++) {
            changeAll(item -> {
                if (versionOf(item) <= 0 || versionOf(item) >= ADDED) {
                    return Optional.empty();
                }
                boolean hasSuccessor = item.valueAt(SUCCESSOR).equals(Optional.of(name));
                return Optional.of(hasSuccessor ? raise : announce);
            });
        }
    }

    void revive() {
        changeAll(item -> item.valueAt(SUCCESSOR)
                .map(successor -> ItemUpdate.builder()
                        .when(ItemCondition.equal(VERSION, ItemValue.of(versionOf(item))))
                        .when(ItemCondition.equal(SUCCESSOR, successor))
                        .set(VERSION, ItemValue.of(versionOf(item) % ADDED))
                        .remove(SUCCESSOR)
                        .build()));
        table.get(UnfinishedCopy.KEY)
                .filter(mark -> versionOf(mark) >= ADDED)
                .ifPresent(mark ->
                        table.delete(UnfinishedCopy.KEY, ItemFormatVersion.unchangedConditions(Optional.of(mark))));
    }

    private void changeAll(Function<Item, Optional<ItemUpdate>> change) {
        List<ItemRangeQuery> ranges = new ArrayList<>(TransactionItem.ranges(Cutover.ITEMS_PER_QUERY));
        ranges.add(ItemRangeQuery.allOf(SubjectItem.PARTITION_KEY, Cutover.ITEMS_PER_QUERY));
        ranges.add(TopicItem.range(Optional.empty(), Cutover.ITEMS_PER_QUERY));
        ranges.add(GroupItem.range(Cutover.ITEMS_PER_QUERY));
        List<ItemKey> keys =
                Collections.synchronizedList(new ArrayList<>(List.of(ProducerIdBlock.key(), AccessVersion.key())));
        for (Topic topic : Cutover.topicsOf(this)) {
            for (PartitionId partition : Cutover.partitionsOf(topic, List.of(this))) {
                keys.add(PartitionHead.key(partition));
                ranges.add(ShareItem.range(partition, Cutover.ITEMS_PER_QUERY));
            }
        }
        ParallelLoop loop = new ParallelLoop(environment.executor(), Cutover.AT_ONCE);
        loop.forEach(ranges, range -> new ItemIterator(table, range).forEachRemaining(entry -> keys.add(entry.key())));
        loop.forEach(keys, key -> ThrottlingRetry.patiently(environment, () -> change(key, change)));
    }

    /** Updates an item until it needs no change, and returns the number of updates. */
    private int change(ItemKey key, Function<Item, Optional<ItemUpdate>> change) {
        for (int updates = 0; updates < MAX_UPDATES; updates++) {
            Optional<ItemUpdate> update = table.get(key).flatMap(change);
            if (update.isEmpty()) {
                return updates;
            }
            table.update(key, update.get());
        }
        throw new RepairException("another process keeps replacing the item " + key);
    }

    private static long versionOf(Item item) {
        return item.valueAt(VERSION).orElse(null) instanceof ItemValue.Number version ? version.value() : 0;
    }

    private static Item asItWas(Item item) {
        Map<String, ItemValue> attributes = new HashMap<>(item.attributes());
        attributes.remove(SUCCESSOR.attribute());
        attributes.put(VERSION.attribute(), ItemValue.of(versionOf(item) - ADDED));
        return versionOf(item) < ADDED ? item : new Item(attributes);
    }

    private static List<ItemCondition> alsoIfRetired(List<ItemCondition> conditions) {
        return conditions.stream()
                .map(condition -> condition instanceof ItemCondition.AtMost limit
                                && limit.path().equals(VERSION)
                        ? ItemCondition.atMost(VERSION, limit.value() + ADDED)
                        : condition)
                .toList();
    }

    /**
     * Returns the update's actions, adjusted so that a retired item stays retired. An append sets the format version of
     * its head, which would otherwise put the head back into service.
     */
    private List<ItemUpdateAction> keepingRetired(ItemKey key, ItemUpdate update) {
        return update.actions().stream()
                .map(action -> action instanceof ItemUpdateAction.Set(var path, ItemValue.Number(long version))
                                && path.equals(VERSION)
                                && table.get(key).map(RetiredTable::versionOf).orElse(0L) >= ADDED
                        ? new ItemUpdateAction.Set(VERSION, ItemValue.of(version + ADDED))
                        : action)
                .toList();
    }

    @Override
    public Optional<Item> get(ItemKey key) {
        return table.get(key)
                .filter(item -> !key.equals(UnfinishedCopy.KEY) || versionOf(item) < ADDED)
                .map(RetiredTable::asItWas);
    }

    @Override
    public Map<ItemKey, Item> getAll(Set<ItemKey> keys) {
        Map<ItemKey, Item> found = new HashMap<>(table.getAll(keys));
        found.replaceAll((_, item) -> asItWas(item));
        return found;
    }

    @Override
    public ItemQueryResult query(ItemRangeQuery range) {
        ItemQueryResult found = table.query(range);
        return new ItemQueryResult(
                found.entries().stream()
                        .map(entry -> new ItemWithKey(entry.key(), asItWas(entry.item())))
                        .toList(),
                found.next());
    }

    @Override
    public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
        return table.put(key, item, alsoIfRetired(conditions)).map(RetiredTable::asItWas);
    }

    @Override
    public ConditionalWriteResult<Item> delete(ItemKey key, List<ItemCondition> conditions) {
        return table.delete(key, alsoIfRetired(conditions)).map(RetiredTable::asItWas);
    }

    @Override
    public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
        return table.update(key, new ItemUpdate(alsoIfRetired(update.conditions()), keepingRetired(key, update)))
                .map(RetiredTable::asItWas);
    }
}

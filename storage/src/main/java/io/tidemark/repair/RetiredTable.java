package io.tidemark.repair;

import io.tidemark.layout.AccessVersion;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.ProducerIdBlock;
import io.tidemark.layout.SubjectItem;
import io.tidemark.layout.TopicItem;
import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.maintenance.Lanes;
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
import io.tidemark.store.ItemValue;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.ThrottlingRetry;
import io.tidemark.subject.Subject;
import io.tidemark.topic.Topic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Stops a table from acknowledging writes, and shows it as it was. To retire it, {@link ItemFormatVersion#RETIRED} is added to the
 * version of the items that writes depend on, which each release then refuses. Calls through this class still work. Thread-safe.
 */
final class RetiredTable extends ForwardingItemStore {
    private static final AttributePath VERSION = ItemFormatVersion.PATH;
    private static final long ADDED = ItemFormatVersion.RETIRED;

    private final ItemStore table;
    private final RuntimeEnvironment environment;

    RetiredTable(ItemStore table, RuntimeEnvironment environment) {
        super(table);
        this.table = table;
        this.environment = environment;
    }

    /** The mark of a copy stops new topics, servers and maintenance. A new subject depends only on the registry's settings. */
    void retire(String successor) {
        List<ItemCondition> isNew = List.of(ItemFormatVersion.absentCondition());
        ItemValue name = ItemValue.of(successor);
        Map<String, ItemValue> mark = Map.of(
                VERSION.attribute(),
                ItemValue.of(ADDED + ItemFormatVersion.CURRENT),
                ItemFormatVersion.SUCCESSOR.attribute(),
                name);
        table.put(UnfinishedCopy.KEY, new Item(mark), isNew);
        table.put(
                SubjectItem.key(Subject.GLOBAL),
                SubjectItem.absent(Subject.GLOBAL)
                        .next(Subject.unused(Subject.GLOBAL), 0)
                        .encode(),
                isNew);
        ItemUpdate update = ItemUpdate.builder()
                .when(ItemCondition.atMost(VERSION, ADDED - 1))
                .add(VERSION, ADDED)
                .set(ItemFormatVersion.SUCCESSOR, name)
                .build();
        // The second round finds what requests in flight have created during the first.
        for (int round = 0; round < 2; round++) {
            changeAll(item -> Optional.of(update).filter(any -> versionOf(item) < ADDED));
        }
    }

    void revive() {
        changeAll(item -> Optional.of(versionOf(item))
                .filter(version -> version >= ADDED)
                .map(version -> ItemUpdate.builder()
                        .when(ItemCondition.equal(VERSION, ItemValue.of(version)))
                        .add(VERSION, -ADDED)
                        .remove(ItemFormatVersion.SUCCESSOR)
                        .build()));
        table.delete(
                UnfinishedCopy.KEY,
                List.of(ItemCondition.equal(VERSION, ItemValue.of(ADDED + ItemFormatVersion.CURRENT))));
    }

    private void changeAll(Function<Item, Optional<ItemUpdate>> change) {
        List<ItemRangeQuery> ranges = new ArrayList<>(TransactionItem.ranges(LogSwitch.ITEMS_PER_QUERY));
        ranges.add(ItemRangeQuery.allOf(SubjectItem.PARTITION_KEY, LogSwitch.ITEMS_PER_QUERY));
        ranges.add(TopicItem.range(Optional.empty(), LogSwitch.ITEMS_PER_QUERY));
        List<ItemKey> keys = new ArrayList<>(List.of(ProducerIdBlock.key(), AccessVersion.key()));
        ranges.forEach(range -> new ItemIterator(table, range).forEachRemaining(entry -> keys.add(entry.key())));
        for (Topic topic : LogSwitch.topicsOf(this)) {
            LogSwitch.partitionsOf(topic, List.of(this)).forEach(partition -> keys.add(PartitionHead.key(partition)));
        }
        new Lanes(environment.executor(), LogSwitch.AT_ONCE)
                .forEach(
                        keys,
                        key -> ThrottlingRetry.patiently(
                                environment,
                                () -> table.get(key).flatMap(change).map(update -> table.update(key, update))));
    }

    private static long versionOf(Item item) {
        return item.valueAt(VERSION).orElse(null) instanceof ItemValue.Number version ? version.value() : 0;
    }

    private static Item asItWas(Item item) {
        Map<String, ItemValue> attributes = new HashMap<>(item.attributes());
        attributes.remove(ItemFormatVersion.SUCCESSOR.attribute());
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

    @Override
    public Optional<Item> get(ItemKey key) {
        return table.get(key)
                .filter(item -> !key.equals(UnfinishedCopy.KEY) || versionOf(item) < ADDED)
                .map(RetiredTable::asItWas);
    }

    @Override
    public Map<ItemKey, Item> getAll(Set<ItemKey> keys) {
        Map<ItemKey, Item> found = new HashMap<>(table.getAll(keys));
        found.replaceAll((key, item) -> asItWas(item));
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
        return table.update(key, new ItemUpdate(alsoIfRetired(update.conditions()), update.actions()))
                .map(RetiredTable::asItWas);
    }
}

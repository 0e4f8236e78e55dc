package io.tidemark.oracle;

import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.store.ItemQueryResult.ItemWithKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Deletes random entries of a topic's time index, and stores some of them again later. Lookups must still return
 * correct results, because they use the index only to search faster. Used by one thread.
 */
final class RandomTimeIndexLoss {
    private static final int MANY = 1_000;
    private static final long ANY_VERSION = 1;

    private final ItemStore items;
    private final Topic topic;
    private final RandomGenerator random;
    private final List<ItemWithKey> lost = new ArrayList<>();

    RandomTimeIndexLoss(ItemStore items, Topic topic, RandomGenerator random) {
        this.items = items;
        this.topic = topic;
        this.random = random;
    }

    /**
     * Deletes a random time index entry, or restores a deleted one. Like a delayed write, the restored entry may
     * overwrite a newer entry with the same key.
     */
    void disturb() {
        if (!lost.isEmpty() && random.nextBoolean()) {
            ItemWithKey late = lost.remove(random.nextInt(lost.size()));
            items.put(late.key(), late.item(), List.of());
            return;
        }
        List<ItemWithKey> standing = standing(random.nextInt(topic.partitionCount()));
        if (!standing.isEmpty()) {
            ItemWithKey victim = standing.get(random.nextInt(standing.size()));
            items.delete(victim.key(), List.of());
            lost.add(victim);
        }
    }

    List<TimeIndexEntry> of(int partition) {
        return standing(partition).stream()
                .map(entry -> TimeIndexEntry.decode(entry.key(), entry.item()))
                .toList();
    }

    private List<ItemWithKey> standing(int partition) {
        PartitionId id = topic.partition(partition);
        String key = TimeIndexEntry.key(id, ANY_VERSION, 0).partitionKey();
        return items.query(ItemRangeQuery.ascending(key, "I", "I~", MANY)).entries();
    }
}

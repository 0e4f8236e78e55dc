package io.tidemark.simulation;

import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Item store that remembers every write to the time index, which is the index for lookups by timestamp. So a test can
 * check all index entries at its end, even those that were replaced. Thread-safe.
 */
public final class IndexEntryRecorder extends ForwardingItemStore {
    private final ItemStore items;
    private final List<WrittenIndexEntry> written = new CopyOnWriteArrayList<>();

    private record WrittenIndexEntry(String partition, TimeIndexEntry entry) {}

    public IndexEntryRecorder(ItemStore items) {
        super(items);
        this.items = items;
    }

    /**
     * Checks all time-index entries that were ever written for the partition. Each entry states a maximum timestamp for
     * a range of offsets. No batch in that range may have a larger timestamp.
     *
     * @return the number of checked entries
     */
    public int assertAllTrue(PartitionId partition) {
        StoredPartition log = StoredPartition.read(items, partition);
        String key = PartitionHead.key(partition).partitionKey();
        List<WrittenIndexEntry> own =
                written.stream().filter(entry -> entry.partition().equals(key)).toList();
        own.forEach(entry -> log.assertTrue(entry.entry()));
        log.assertMaximumCovers();
        return own.size();
    }

    /** Runs the check on each time-index entry that was ever written. */
    public void assertAllTrue(Consumer<TimeIndexEntry> check) {
        written.forEach(entry -> check.accept(entry.entry()));
    }

    @Override
    public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
        StoredPartition.entryIn(key, item)
                .ifPresent(entry -> written.add(new WrittenIndexEntry(key.partitionKey(), entry)));
        return super.put(key, item, conditions);
    }
}

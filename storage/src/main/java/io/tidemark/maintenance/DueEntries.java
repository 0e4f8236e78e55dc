package io.tidemark.maintenance;

import io.tidemark.layout.MaintenanceQueueEntry;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reads the queue entries that were due at the start of one maintenance run, a portion at a time. It never goes back,
 * so an entry that stays due cannot keep the run busy. Not thread-safe.
 *
 * <p>If there is more than one portion, the run also looks through the rest from its newest end. A transaction that has
 * just expired is there, however long the queue is.
 */
final class DueEntries {
    /** A portion has at most this many entries of each shard, and needs about 3 MB. */
    static final int ENTRIES_PER_QUERY = 1_000;

    private static final int MAX_COUNTED_PARTITIONS = 50_000;

    private final ItemStore items;
    private final MaintenanceFailureLog failures;

    // The next query of each shard that has more entries.
    private final Map<Integer, ItemRangeQuery> forwards = new TreeMap<>();
    private final Map<Integer, ItemRangeQuery> backwards = new TreeMap<>();

    /** The time of each partition's newest entry, until a portion has that entry. */
    private final Map<PartitionId, Instant> waiting = new HashMap<>();

    DueEntries(ItemStore items, Instant now, MaintenanceFailureLog failures) {
        this.items = items;
        this.failures = failures;
        for (int shard = 0; shard < PartitionMaintenanceTask.SHARDS; shard++) {
            forwards.put(shard, PartitionMaintenanceTask.due(shard, now, ENTRIES_PER_QUERY));
        }
    }

    boolean hasNextPortion() {
        return !forwards.isEmpty();
    }

    /** Returns the oldest entries that no portion had. Reports entries and shards that cannot be read, and skips them. */
    List<MaintenanceQueueEntry> nextPortion() {
        List<MaintenanceQueueEntry> portion = read(forwards);
        only(PartitionMaintenanceTask.class, portion).forEach(entry -> waiting.remove(entry.partition(), entry.at()));
        return portion;
    }

    /** Begins to look through the entries that no portion had. */
    void beginLookAhead() {
        forwards.forEach((shard, rest) -> backwards.put(
                shard,
                ItemRangeQuery.descending(rest.partition(), rest.after().orElseThrow(), rest.to(), ENTRIES_PER_QUERY)));
    }

    boolean canLookAhead() {
        return !backwards.isEmpty();
    }

    /** Returns the newest entries that this method has not returned yet. Later portions have them too. */
    List<MaintenanceQueueEntry> lookAhead() {
        List<MaintenanceQueueEntry> entries = read(backwards);
        for (PartitionMaintenanceTask entry : only(PartitionMaintenanceTask.class, entries)) {
            if (waiting.size() < MAX_COUNTED_PARTITIONS) {
                waiting.putIfAbsent(entry.partition(), entry.at());
            }
        }
        return entries;
    }

    /** Returns the partitions that {@link #lookAhead} has seen in later portions. */
    Set<PartitionId> waitingPartitions() {
        return hasNextPortion() ? waiting.keySet() : Set.of();
    }

    static <E> List<E> only(Class<E> kind, List<MaintenanceQueueEntry> entries) {
        return entries.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    private List<MaintenanceQueueEntry> read(Map<Integer, ItemRangeQuery> queries) {
        List<MaintenanceQueueEntry> entries = new ArrayList<>();
        new TreeMap<>(queries).forEach((shard, query) -> {
            queries.remove(shard);
            try {
                ItemQueryResult found = items.query(query);
                found.entries().forEach(stored -> decode(stored, query).ifPresent(entries::add));
                found.next().ifPresent(next -> queries.put(shard, next));
            } catch (RuntimeException e) {
                failures.failed(Optional.empty(), "shard " + shard + " of the maintenance queue", e);
            }
        });
        return entries;
    }

    private Optional<MaintenanceQueueEntry> decode(ItemQueryResult.ItemWithKey stored, ItemRangeQuery query) {
        boolean looksAhead = query.direction() == ItemRangeQuery.Direction.DESCENDING;
        if (looksAhead && stored.key().sortKey().equals(query.from())) {
            // The last portion ended with this entry.
            return Optional.empty();
        }
        try {
            return Optional.of(MaintenanceQueueEntry.decode(stored.key(), stored.item()));
        } catch (UnreadableItemException | IllegalArgumentException e) {
            if (!looksAhead) {
                failures.failed(Optional.empty(), "due entry " + stored.key().sortKey(), e);
            }
            return Optional.empty();
        }
    }
}

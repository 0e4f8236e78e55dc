package io.tidemark.transaction;

import io.tidemark.concurrent.LruCache;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.TransactionState;
import io.tidemark.producer.TransactionalId;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.Consumer;

/**
 * Reads and writes the items of transactional ids. Each transactional id has one item, with the state of its
 * transaction.
 *
 * <p>Caches the items that this process has seen. A cached item may be stale. This is safe, because a write fails if
 * the stored item has changed. Thread-safe.
 */
final class TransactionStateStore {
    private static final int MAX_CACHED = 1_000;
    private static final int MAX_TRIES = 3;
    private static final int ITEMS_PER_QUERY = 20;
    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

    private final ItemStore items;
    private final RuntimeEnvironment environment;
    private final LruCache<TransactionalId, TransactionItem> cache =
            LruCache.ofVaryingEntries(MAX_CACHED, TransactionStateStore::heapBytes);

    TransactionStateStore(ItemStore items, RuntimeEnvironment environment) {
        this.items = items;
        this.environment = environment;
    }

    /** Returns the item of this transactional id from the cache, if it is there. The item may be stale. */
    Optional<TransactionItem> cached(TransactionalId id) {
        return cache.get(id);
    }

    void removeCached(TransactionalId id) {
        cache.remove(id);
    }

    void clearCache() {
        cache.clear();
    }

    /** Reads the current item of this transactional id from the store. */
    Optional<TransactionItem> read(TransactionalId id) {
        ItemKey key = TransactionItem.key(id);
        Optional<TransactionItem> current = items.get(key).map(item -> TransactionItem.decode(key, item));
        updateCache(id, current);
        return current;
    }

    /**
     * Returns the items of up to {@code limit} transactional ids, ordered by id. The items are spread over several
     * DynamoDB partition keys, so this method merges several queries.
     *
     * @param after returns only ids after this one; if empty, begins with the first id
     */
    List<TransactionItem> list(Optional<TransactionalId> after, int limit) {
        PriorityQueue<QueryResults> sources =
                new PriorityQueue<>(Comparator.comparing(source -> source.next().key(), ItemKey.BY_SORT_KEY));
        for (ItemRangeQuery range : TransactionItem.ranges(ITEMS_PER_QUERY)) {
            ItemRangeQuery rest =
                    after.map(id -> range.continuedAfter(id.value())).orElse(range);
            addNext(sources, new ItemIterator(items, rest));
        }
        List<TransactionItem> found = new ArrayList<>();
        while (found.size() < limit && !sources.isEmpty()) {
            QueryResults first = sources.remove();
            found.add(TransactionItem.decode(first.next().key(), first.next().item()));
            addNext(sources, first.rest());
        }
        return found;
    }

    void forEach(Consumer<TransactionItem> action) {
        for (ItemRangeQuery range : TransactionItem.ranges(ITEMS_PER_QUERY)) {
            ItemIterator.stream(items, range, TransactionItem::decode).forEach(action);
        }
    }

    private static void addNext(PriorityQueue<QueryResults> sources, ItemIterator rest) {
        if (rest.hasNext()) {
            sources.add(new QueryResults(rest.next(), rest));
        }
    }

    /**
     * Replaces the item of a transactional id with compare-and-set.
     *
     * <p>Retries after a lost response. The retry is idempotent: it recognizes its own earlier write by a random
     * revision number.
     *
     * @param expected the stored item, as this process has read it; empty to create a new item
     * @throws StoreUnavailableException if the store does not answer; the change may have been applied
     */
    ConditionalWriteResult<TransactionItem> replace(Optional<TransactionItem> expected, TransactionItem item) {
        TransactionItem revised = item.withRevision(
                environment.clock().instant().truncatedTo(ChronoUnit.MILLIS),
                environment.random().nextLong());
        List<ItemCondition> conditions = expected.map(TransactionItem::unchangedConditions)
                .orElseGet(() -> List.of(ItemFormatVersion.absentCondition()));
        for (int tries = 1; ; tries++) {
            try {
                return put(revised, conditions);
            } catch (StoreUnavailableException e) {
                if (tries == MAX_TRIES) {
                    throw e;
                }
                environment.sleeper().sleep(RETRY_PAUSE);
            }
        }
    }

    private ConditionalWriteResult<TransactionItem> put(TransactionItem item, List<ItemCondition> conditions) {
        ItemKey key = TransactionItem.key(item.id());
        ConditionalWriteResult<Item> outcome = items.put(key, item.encode(), conditions);
        if (outcome instanceof ConditionalWriteResult.ConditionFailed<Item> failed) {
            Optional<TransactionItem> current = failed.current().map(found -> TransactionItem.decode(key, found));
            boolean earlierTryApplied = current.equals(Optional.of(item));
            if (!earlierTryApplied) {
                updateCache(item.id(), current);
                return new ConditionalWriteResult.ConditionFailed<>(current);
            }
        }
        cache.put(item.id(), item);
        return new ConditionalWriteResult.Applied<>(item);
    }

    /**
     * Deletes the item of a transactional id, unless another process has changed it since it was read. Returns whether
     * the item was deleted.
     */
    boolean delete(TransactionItem expected) {
        cache.remove(expected.id());
        return items.delete(TransactionItem.key(expected.id()), expected.unchangedConditions())
                instanceof ConditionalWriteResult.Applied;
    }

    private void updateCache(TransactionalId id, Optional<TransactionItem> current) {
        current.ifPresentOrElse(item -> cache.put(id, item), () -> cache.remove(id));
    }

    /**
     * The remaining results of one query. Transactional ids are spread over several DynamoDB partition keys. So
     * {@link #list} runs one query per key, and combines the results in sorted order.
     */
    private record QueryResults(ItemQueryResult.ItemWithKey next, ItemIterator rest) {}

    private static int heapBytes(TransactionItem item) {
        int partitions = switch (item.state()) {
            case TransactionState.Ongoing ongoing -> ongoing.partitions().size();
            case TransactionState.Prepare prepare -> prepare.partitions().size();
            case TransactionState.Empty _, TransactionState.Complete _ -> 0;
        };
        return item.id().value().length() + (2 + partitions) * LruCache.SMALL_ENTRY_BYTES;
    }
}

package io.tidemark.log;

import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.common.Sha256;
import io.tidemark.concurrent.LruCache;
import io.tidemark.layout.ErasureOrders;
import io.tidemark.layout.ErasureOrders.Order;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import io.tidemark.store.ItemStore;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Says which keys the unfinished erasures of a partition remove. Readers get their records until the pass. Thread-safe. */
public final class ErasedKeys {
    private final ItemStore items;
    private final TopicAndPartitionFinder partitions;
    private final PartitionFetcher fetcher;
    private final LruCache<Tombstone, Bytes> hashes = new LruCache<>(2 * ErasureOrders.MAX_ORDERS);

    private record Tombstone(TopicPartition partition, long offset, long timestampMs) {}

    public ErasedKeys(ItemStore items, TopicAndPartitionFinder partitions, PartitionFetcher fetcher) {
        this.partitions = partitions;
        this.items = items;
        this.fetcher = fetcher;
    }

    /** Says whether a record is the tombstone of an erasure, or lies before it and has its key. Used by one thread. */
    public interface Check {
        boolean covers(TopicPartition partition, long offset, Optional<Bytes> key);
    }

    /** Returns a check for offsets from this one on. It reads the orders of a partition once, for its first key. */
    public Check check(long from) {
        Map<TopicPartition, Map<Bytes, Long>> known = new HashMap<>();
        return (partition, offset, key) -> key.map(bytes -> Sha256.of(bytes.asByteBuffer()))
                .map(hash -> known.computeIfAbsent(partition, name -> read(name, from))
                        .get(hash))
                .filter(tombstone -> offset <= tombstone)
                .isPresent();
    }

    /** Returns the offset of the last tombstone of each key, by the key's SHA-256. Leaves out those below {@code from}. */
    public Map<Bytes, Long> read(TopicPartition name, long from) {
        if (!(partitions.find(name) instanceof ResultOrError.Success<ResolvedPartition> found)) {
            return Map.of();
        }
        Map<Bytes, Long> keys = new HashMap<>();
        for (Order order : ErasureOrders.read(items, found.value().id()).where(order -> order.offset() >= from)) {
            Tombstone tombstone = new Tombstone(name, order.offset(), order.orderedMs());
            hashes.get(tombstone).or(() -> fetchHash(name, order)).ifPresent(hash -> {
                hashes.put(tombstone, hash);
                keys.put(hash, order.offset());
            });
        }
        return keys;
    }

    private Optional<Bytes> fetchHash(TopicPartition name, Order order) {
        FetchResult result = fetcher.fetch(new FetchRequest(
                name, order.offset(), 1, IsolationLevel.READ_UNCOMMITTED, Duration.ZERO, Optional.empty()));
        if (result instanceof FetchResult.FailedFetch failed) {
            throw new StoreUnavailableException(Effect.NONE, failed.details().message());
        }
        return result instanceof FetchedBatches fetched
                ? fetched.batches().stream()
                        .filter(order::names)
                        .flatMap(batch -> batch.records().stream())
                        .flatMap(tombstone -> tombstone.key().stream())
                        .map(key -> Sha256.of(key.asByteBuffer()))
                        .findFirst()
                : Optional.empty();
    }
}

package io.tidemark.log;

import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.common.Sha256;
import io.tidemark.concurrent.LruCache;
import io.tidemark.layout.ErasureRequests;
import io.tidemark.layout.ErasureRequests.ErasureRequest;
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

/**
 * Finds the keys for which a partition has unfinished erasure requests. Their records can still be read until the
 * erasure pass has run, so code that copies records elsewhere must check for them. Thread-safe.
 */
public final class ErasedKeys {
    private final ItemStore items;
    private final TopicAndPartitionFinder partitions;
    private final PartitionFetcher fetcher;
    private final LruCache<Tombstone, Bytes> hashes = new LruCache<>(2 * ErasureRequests.MAX_REQUESTS);

    private record Tombstone(TopicPartition partition, long offset, long timestampMs) {}

    public ErasedKeys(ItemStore items, TopicAndPartitionFinder partitions, PartitionFetcher fetcher) {
        this.partitions = partitions;
        this.items = items;
        this.fetcher = fetcher;
    }

    /**
     * Tests whether an erasure request covers a record: the record is the request's tombstone, or an earlier record
     * with the same key. Used by one thread.
     */
    public interface Check {
        boolean covers(TopicPartition partition, long offset, Optional<Bytes> key);
    }

    /**
     * Returns a check for records at or after {@code from}. The check reads a partition's erasure requests only once,
     * when it gets the first record of that partition with a key.
     */
    public Check check(long from) {
        Map<TopicPartition, Map<Bytes, Long>> known = new HashMap<>();
        return (partition, offset, key) -> key.map(bytes -> Sha256.of(bytes.asByteBuffer()))
                .map(hash -> known.computeIfAbsent(partition, name -> read(name, from))
                        .get(hash))
                .filter(tombstone -> offset <= tombstone)
                .isPresent();
    }

    /**
     * Returns a map from the SHA-256 of each key that is being erased to the offset of its last tombstone. Omits
     * tombstones below {@code from}.
     */
    public Map<Bytes, Long> read(TopicPartition name, long from) {
        if (!(partitions.find(name) instanceof ResultOrError.Success<ResolvedPartition> found)) {
            return Map.of();
        }
        Map<Bytes, Long> keys = new HashMap<>();
        for (ErasureRequest request :
                ErasureRequests.read(items, found.value().id()).where(request -> request.offset() >= from)) {
            Tombstone tombstone = new Tombstone(name, request.offset(), request.requestedMs());
            hashes.get(tombstone).or(() -> fetchHash(name, request)).ifPresent(hash -> {
                hashes.put(tombstone, hash);
                keys.put(hash, request.offset());
            });
        }
        return keys;
    }

    private Optional<Bytes> fetchHash(TopicPartition name, ErasureRequest request) {
        FetchResult result = fetcher.fetch(new FetchRequest(
                name, request.offset(), 1, IsolationLevel.READ_UNCOMMITTED, Duration.ZERO, Optional.empty()));
        if (result instanceof FetchResult.FailedFetch failed) {
            throw new StoreUnavailableException(Effect.NONE, failed.details().message());
        }
        return result instanceof FetchedBatches fetched
                ? fetched.batches().stream()
                        .filter(request::names)
                        .flatMap(batch -> batch.records().stream())
                        .flatMap(tombstone -> tombstone.key().stream())
                        .map(key -> Sha256.of(key.asByteBuffer()))
                        .findFirst()
                : Optional.empty();
    }
}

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
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the keys for which a partition has unfinished erasure requests. Their records can still be read until the
 * erasure pass has run, so code that copies records elsewhere must check for them. Thread-safe.
 *
 * <p>A request stores the offset of its tombstone, but not the key, so this class fetches the tombstone. If a store
 * fails, the methods throw.
 */
public final class ErasedKeys {
    private final ItemStore items;
    private final TopicAndPartitionFinder partitions;
    private final PartitionFetcher fetcher;
    private final LruCache<Tombstone, Bytes> hashes = new LruCache<>(2 * ErasureRequests.MAX_REQUESTS);

    /** The key of the cache. The timestamp tells tombstones apart if a recreated topic uses the same offset again. */
    private record Tombstone(TopicPartition partition, long offset, long timestampMs) {}

    /**
     * The erasure requests of a partition.
     *
     * @param tombstones the offset of the last tombstone of each key that is being erased, by the SHA-256 of the key
     * @param unknownBelow a record below this offset may have been erased by a request whose key is no longer known.
     *     All such records have been deleted from the log.
     */
    private record Erasures(Map<Bytes, Long> tombstones, long unknownBelow) {}

    public ErasedKeys(ItemStore items, TopicAndPartitionFinder partitions, PartitionFetcher fetcher) {
        this.partitions = partitions;
        this.items = items;
        this.fetcher = fetcher;
    }

    /**
     * Tests records against the erasure requests. It reads a partition's requests only once, when it gets the first
     * record of that partition with a key. Used by one thread.
     */
    public final class Check {
        private final long from;
        private final Map<TopicPartition, Erasures> known = new HashMap<>();

        private Check(long from) {
            this.from = from;
        }

        /** Returns whether the record is the tombstone of a request, or an earlier record with the same key. */
        public boolean covers(TopicPartition partition, long offset, Optional<Bytes> key) {
            if (key.isEmpty()) {
                return false;
            }
            Long tombstone =
                    erasuresOf(partition).tombstones().get(Sha256.of(key.get().asByteBuffer()));
            return tombstone != null && offset <= tombstone;
        }

        /**
         * Returns whether the record may have been erased although {@link #covers} is false, because a later
         * tombstone has been deleted. The record has then been deleted too, so this matters only to a caller that has
         * kept it in memory, such as during the invocation of a function. That caller must also check that the topic
         * has not been deleted.
         */
        public boolean cannotTell(TopicPartition partition, long offset, Optional<Bytes> key) {
            return key.isPresent() && offset < erasuresOf(partition).unknownBelow();
        }

        private Erasures erasuresOf(TopicPartition partition) {
            return known.computeIfAbsent(partition, name -> readErasures(name, from));
        }
    }

    /** Returns a check for records at or after {@code from}. */
    public Check check(long from) {
        return new Check(from);
    }

    /**
     * Returns a map from the SHA-256 of each key that is being erased to the offset of its last tombstone. Omits
     * tombstones below {@code from}. Also omits deleted tombstones, because the log has no record of their key before
     * them.
     */
    public Map<Bytes, Long> read(TopicPartition name, long from) {
        return readErasures(name, from).tombstones();
    }

    private Erasures readErasures(TopicPartition name, long from) {
        return switch (partitions.find(name)) {
            case ResultOrError.Success<ResolvedPartition>(var found) ->
                findKeys(name, ErasureRequests.read(items, found.id()).where(request -> request.offset() >= from));
            // The lookup returns an error only if the partition does not exist. A failure of the store throws.
            case ResultOrError.Failure<ResolvedPartition> _ -> new Erasures(Map.of(), 0);
        };
    }

    private Erasures findKeys(TopicPartition name, List<ErasureRequest> requests) {
        Map<Bytes, Long> tombstones = new HashMap<>();
        long unknownBelow = 0;
        for (ErasureRequest request : requests) {
            Tombstone tombstone = new Tombstone(name, request.offset(), request.requestedMs());
            Optional<Bytes> hash = hashes.get(tombstone);
            if (hash.isEmpty()) {
                switch (fetchTombstone(name, request)) {
                    case FetchedBatches fetched -> hash = keyHashIn(fetched, request);
                    // Retention or a trim has deleted the tombstone, and with it all earlier records.
                    case FetchResult.OutOfRange range ->
                        unknownBelow = Math.max(unknownBelow, Math.min(request.offset() + 1, range.logStartOffset()));
                    case FetchResult.FailedFetch failed ->
                        throw new StoreUnavailableException(
                                Effect.NONE, failed.details().message());
                }
            }
            if (hash.isPresent()) {
                hashes.put(tombstone, hash.get());
                tombstones.put(hash.get(), request.offset());
            }
        }
        return new Erasures(tombstones, unknownBelow);
    }

    private FetchResult fetchTombstone(TopicPartition name, ErasureRequest request) {
        return fetcher.fetch(new FetchRequest(
                name, request.offset(), 1, IsolationLevel.READ_UNCOMMITTED, Duration.ZERO, Optional.empty()));
    }

    /**
     * Returns empty if the log does not have the tombstone at its offset. Then either maintenance has removed it after
     * the key's earlier records, or the request is invalid in a restored log, and erases nothing.
     */
    private static Optional<Bytes> keyHashIn(FetchedBatches fetched, ErasureRequest request) {
        return fetched.batches().stream()
                .filter(request::isTombstoneBatch)
                .flatMap(batch -> batch.records().stream())
                .flatMap(tombstone -> tombstone.key().stream())
                .map(key -> Sha256.of(key.asByteBuffer()))
                .findFirst();
    }
}

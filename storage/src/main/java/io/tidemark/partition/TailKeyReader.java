package io.tidemark.partition;

import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.SmallObjectItem;
import io.tidemark.record.KeyHashes;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.topic.PartitionId;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the keys of a tail for the {@link PageKeyFilter}s of its page. A reference that would take too long gets no filter, and
 * no failure stops the seal. Thread-safe.
 *
 * @param usesBucket false if an append waits. Batches then come only from memory, local files, or one request to the table.
 */
public record TailKeyReader(ObjectStore objects, Clock clock, boolean usesBucket) {

    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_RECORDS = 4_096;
    private static final long MAX_MS = 50;
    private static final Set<Long> UNKNOWN = Set.of(KeyHashes.ANY);
    private static final Logger LOG = LoggerFactory.getLogger(TailKeyReader.class);

    BatchReferencePage addFilters(PartitionId partition, BatchReferencePage page) {
        List<BatchByteRange> all = BatchByteRange.of(partition, page);
        List<BatchByteRange> cheap = choose(all);
        Map<BatchByteRange, Set<Long>> hashes = new HashMap<>();
        try {
            List<List<StoredBatch>> batches =
                    new BatchLoader(objects).loadEach(cheap, ByteBuffer.allocate(BatchLoader.sizeBytes(cheap)));
            long endMs = clock.millis() + MAX_MS;
            for (int i = 0; i < cheap.size() && clock.millis() <= endMs; i++) {
                hashes.put(cheap.get(i), hashesOf(batches.get(i), endMs));
            }
        } catch (RuntimeException e) {
            LOG.debug("cannot build the key filters of a page, partition={} reason={}", partition, e.getMessage());
        }
        return page.withKeys(
                partition,
                all.stream().map(range -> hashes.getOrDefault(range, UNKNOWN)).toList());
    }

    private List<BatchByteRange> choose(List<BatchByteRange> ranges) {
        List<BatchByteRange> chosen = new ArrayList<>();
        long bytes = 0;
        long records = 0;
        for (BatchByteRange range : ranges) {
            if (chosen.size() < ItemStore.MAX_KEYS
                    && bytes + range.sizeBytes() <= MAX_BYTES
                    && records + range.maxRecordCount() <= MAX_RECORDS
                    && range.inObject().map(part -> isNear(part.key())).orElse(true)) {
                chosen.add(range);
                bytes += range.sizeBytes();
                records += range.maxRecordCount();
            }
        }
        return chosen;
    }

    private boolean isNear(String key) {
        return usesBucket
                || objects.isLocal()
                || SmallObjectItem.key(key).isPresent()
                || (objects instanceof RecentObjectCache cache && cache.has(key));
    }

    private Set<Long> hashesOf(List<StoredBatch> batches, long endMs) {
        Set<Long> found = new HashSet<>();
        KeyHashes hasher = new KeyHashes();
        for (int i = 0; i < batches.size() && !found.contains(KeyHashes.ANY); i++) {
            hasher.visit(batches.get(i), (_, hashes) -> {
                found.addAll(clock.millis() > endMs ? UNKNOWN : hashes);
                return !found.contains(KeyHashes.ANY);
            });
        }
        return found;
    }
}

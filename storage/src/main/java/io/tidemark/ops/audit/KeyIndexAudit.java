package io.tidemark.ops.audit;

import io.tidemark.concurrent.HeapShare;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.KeyFile;
import io.tidemark.layout.KeyFileList;
import io.tidemark.layout.PageKeyFilter;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.LogIterator;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.partition.keyindex.KeyFileReader;
import io.tidemark.partition.keyindex.SegmentKeys;
import io.tidemark.partition.keyindex.UnreadableKeyFileException;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.KeyHashes;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.PrimitiveIterator;
import java.util.TreeMap;

/** Checks that the key index of a partition has each record. A missing file is no finding: readers scan, and the sweep mends it. */
record KeyIndexAudit(ItemStore items, ObjectStore objects, PartitionUnderAudit partition, AuditReportBuilder findings) {

    void check() {
        PartitionHead.Offsets offsets = partition.offsets();
        for (KeyFile file : KeyFileList.read(items, partition.id()).files()) {
            if (!file.isGap()) {
                unlessLogIsUnreadable(() -> check(file));
            }
        }
        unlessLogIsUnreadable(
                () -> LogIterator.of(items, partition.id(), partition.head(), Math.max(offsets.low(), offsets.merged()))
                        .forEachRemaining(page -> check((BatchReferencePage) page)));
    }

    private static void unlessLogIsUnreadable(Runnable check) {
        try {
            check.run();
        } catch (StalePartitionHeadException | CorruptBatchException | UnreadableItemException _) {
            // Maintenance has just moved these records, or the audit of the log has reported them.
        }
    }

    private void check(KeyFile file) {
        try {
            KeyFileReader reader = new KeyFileReader(objects, partition.id(), file, _ -> {});
            long next = Math.max(file.from(), partition.offsets().low());
            while (next < file.end()) {
                SegmentKeys keys = new SegmentKeys(items, objects, partition.id(), HeapShare.MAINTENANCE_TABLE.bytes());
                next = keys.read(next, file.end(), _ -> true);
                firstLacking(keys.sorted(), reader.entriesFrom(0)).ifPresent(entry -> lacks(file.offsetOf(entry)));
            }
        } catch (UnreadableKeyFileException _) {
            String key = KeyFile.objectKey(partition.id(), file.id());
            if (!objects.list(key, "", 1).isEmpty()) {
                findings.add(AuditRule.KEY_INDEX_IS_CORRECT, partition.name(), "the key file " + key + " is damaged");
            }
        }
    }

    private static OptionalLong firstLacking(PrimitiveIterator.OfLong needed, PrimitiveIterator.OfLong stored) {
        long last = -1;
        while (needed.hasNext()) {
            long entry = needed.nextLong();
            while (last < entry && stored.hasNext()) {
                last = stored.nextLong();
            }
            if (last != entry) {
                return OptionalLong.of(entry);
            }
        }
        return OptionalLong.empty();
    }

    private void check(BatchReferencePage page) {
        if (page.keys().isEmpty()) {
            return;
        }
        List<BatchByteRange> ranges = BatchByteRange.of(partition.id(), page);
        List<PageKeyFilter> filters = page.keyFilters();
        NavigableMap<Long, PageKeyFilter> byOffset = new TreeMap<>();
        for (int i = 0; i < ranges.size(); i++) {
            if (!filters.get(i).bits().isEmpty()) {
                byOffset.put(ranges.get(i).baseOffset(), filters.get(i));
            }
        }
        KeyHashes hasher = new KeyHashes();
        for (StoredBatch batch : new BatchLoader(objects)
                .load(ranges.stream()
                        .filter(range -> byOffset.containsKey(range.baseOffset()))
                        .toList())) {
            PageKeyFilter filter = Objects.requireNonNull(byOffset.floorEntry(batch.baseOffset()))
                    .getValue();
            hasher.visit(batch, (offset, hashes) -> {
                boolean isKnown = hashes.stream().allMatch(hash -> filter.mayHave(hash));
                if (!isKnown) {
                    lacks(offset);
                }
                return isKnown;
            });
        }
    }

    private void lacks(long offset) {
        findings.add(
                AuditRule.KEY_INDEX_IS_CORRECT, partition.name(), "the index is missing the key at offset " + offset);
    }
}

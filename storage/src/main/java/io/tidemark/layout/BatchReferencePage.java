package io.tidemark.layout;

import io.tidemark.common.Bytes;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemSize;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A page: a list of references to consecutive batches. New references are first added to the tail, a list in the
 * partition's head. Later they are moved ("sealed") into a new page. The item of a page has the sort key {@code B#<base
 * offset>} and never changes.
 *
 * @param baseOffset the base offset of the first batch
 * @param references 1 to {@link #MAX_REFERENCES} references, in offset order
 * @param keys the packed {@link PageKeyFilter}s; empty without a key index
 */
public record BatchReferencePage(long baseOffset, List<BatchReference> references, Bytes keys)
        implements SegmentOrPage {
    public static final int MAX_REFERENCES = 128;

    private static final String PREFIX = "B#";
    private static final String LAST_OFFSET = "last";
    private static final String MAX_TIMESTAMP = "maxTs";
    private static final String NEWEST_OBJECT = "newest";
    private static final String SIZE = "bytes";
    private static final String REFERENCES = "refs";

    private static final String KEYS = "keys";
    private static final int WRITE_UNIT_BYTES = 1_024;

    public BatchReferencePage(long baseOffset, List<BatchReference> references) {
        this(baseOffset, references, Bytes.EMPTY);
    }

    public BatchReferencePage {
        references = List.copyOf(references);
        if (references.isEmpty() || references.size() > MAX_REFERENCES) {
            throw new IllegalArgumentException(
                    "a page needs 1 to " + MAX_REFERENCES + " references, not " + references.size());
        }
    }

    /**
     * Returns this page with a key filter for each reference. The filters are sized to fit into the unused part of the
     * item's last DynamoDB write unit, so that they cost nothing extra.
     *
     * @param hashes for each reference, the key hashes of its records
     */
    public BatchReferencePage withKeys(PartitionId partition, List<Set<Long>> hashes) {
        int freeBytes =
                Math.floorMod(-ItemSize.bytes(key(partition, baseOffset), encode()), WRITE_UNIT_BYTES) - KEYS.length();
        return new BatchReferencePage(baseOffset, references, PageKeyFilter.pack(hashes, freeBytes));
    }

    /** Returns one filter for each reference. */
    public List<PageKeyFilter> keyFilters() {
        return PageKeyFilter.unpack(keys, references.size());
    }

    public static ItemKey key(PartitionId partition, long baseOffset) {
        return new ItemKey(PartitionItemKeys.partitionKey(partition), sortKey(baseOffset));
    }

    /**
     * Returns the query for the last page that begins at or below {@code offset}. Only this page can contain the
     * offset.
     */
    public static ItemRangeQuery atOrBelow(PartitionId partition, long offset) {
        return ItemRangeQuery.descending(PartitionItemKeys.partitionKey(partition), sortKey(0), sortKey(offset), 1);
    }

    /** Returns the query for the pages that begin in the range {@code [startOffset, endOffset)}. */
    public static ItemRangeQuery between(PartitionId partition, long startOffset, long endOffset, int limit) {
        return ItemRangeQuery.ascending(
                PartitionItemKeys.partitionKey(partition), sortKey(startOffset), sortKey(endOffset - 1), limit);
    }

    /** Returns the query for the pages that begin below {@code endOffset}, in descending order. */
    public static ItemRangeQuery below(PartitionId partition, long endOffset, int limit) {
        return ItemRangeQuery.descending(
                PartitionItemKeys.partitionKey(partition), sortKey(0), sortKey(endOffset - 1), limit);
    }

    public List<BatchReferenceWithOffset> referencesWithOffsets() {
        return BatchReferenceWithOffset.assignOffsets(baseOffset, references);
    }

    @Override
    public long beginOffset() {
        return baseOffset;
    }

    @Override
    public long lastOffset() {
        return baseOffset + BatchReference.offsetCount(references) - 1;
    }

    @Override
    public long maxTimestampMs() {
        return references.stream()
                .mapToLong(BatchReference::maxTimestampMs)
                .max()
                .orElseThrow();
    }

    @Override
    public Optional<Long> firstOffsetAbove(long timestampMs) {
        return referencesWithOffsets().stream()
                .filter(batch -> batch.maxTimestampMs() > timestampMs)
                .map(BatchReferenceWithOffset::baseOffset)
                .findFirst();
    }

    @Override
    public long newestObjectMs() {
        return references.stream().mapToLong(BatchReference::timeMs).max().orElseThrow();
    }

    @Override
    public long sizeBytes() {
        long sizeBytes = 0;
        for (BatchReference reference : references) {
            sizeBytes += reference.sizeBytes();
        }
        return sizeBytes;
    }

    public Item encode() {
        ItemBuilder item = new ItemBuilder();
        if (!keys.isEmpty()) {
            item.set(KEYS, ItemValue.of(keys));
        }
        return item.version(BatchReference.layoutOf(references))
                .set(LAST_OFFSET, ItemValue.of(lastOffset()))
                .set(MAX_TIMESTAMP, ItemValue.of(maxTimestampMs()))
                .set(NEWEST_OBJECT, ItemValue.of(newestObjectMs()))
                .set(SIZE, ItemValue.of(sizeBytes()))
                .set(REFERENCES, ItemValue.of(BatchReference.packAll(references)))
                .build();
    }

    public static BatchReferencePage decode(ItemKey key, Item item) {
        AttributeReader attributes = ItemFormatVersion.read(
                "page " + key.sortKey() + " of " + key.partitionKey(), item, ItemFormatVersion.NEWEST);
        long baseOffset = Long.parseLong(key.sortKey().substring(PREFIX.length()));
        List<BatchReference> references = BatchReference.unpackAll(attributes.bytes(REFERENCES));
        if (references.isEmpty() || references.size() > MAX_REFERENCES) {
            throw attributes.damaged(REFERENCES, "1 to " + MAX_REFERENCES + " references, but " + references.size());
        }
        attributes.requireVersionFor(REFERENCES, references);
        BatchReferencePage page = new BatchReferencePage(
                baseOffset,
                references,
                item.attribute(KEYS).orElse(null) instanceof ItemValue.Blob keys ? keys.value() : Bytes.EMPTY);
        if (page.lastOffset() != attributes.number(LAST_OFFSET)) {
            throw attributes.damaged(LAST_OFFSET, "the last offset of its references, " + page.lastOffset());
        }
        return page;
    }

    private static String sortKey(long baseOffset) {
        return PREFIX + PartitionItemKeys.sortable(baseOffset);
    }
}

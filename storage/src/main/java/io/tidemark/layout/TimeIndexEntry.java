package io.tidemark.layout;

import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * An entry of the time index, which tells a timestamp search where to start reading. A page or segment gets an entry
 * only if it has a higher timestamp than all batches before it. The sort key is {@code I<index version>#<timestamp>}.
 *
 * <p>Example: {@code fromOffset} is 10, {@code offset} is 20 and {@code previousMaxMs} is 500. This guarantees that
 * <b>offsets 10 to 19 have no timestamp above 500.</b> A search for 501 can skip them.
 *
 * <p>The timestamp of a stored record never changes, so this guarantee stays true. A delayed write of an old entry is
 * therefore harmless. A missing entry only makes searches slower.
 *
 * <p>An entry can also contain batch locations ({@link BatchLocations}), so that a lookup can read the right batch
 * directly. A segment gets several entries if its batch locations do not fit into one.
 *
 * @param timestampMs the largest timestamp of the page, segment or spans that contain {@code offset}; 0 or above. A
 *     search for 501 uses the first entry whose {@code timestampMs} is at least 501.
 * @param offset the base offset of the first batch with a timestamp above {@code previousMaxMs}
 * @param previousMaxMs the largest timestamp of the batches before these
 * @param fromOffset the first offset for which the guarantee is valid
 */
public record TimeIndexEntry(
        long timestampMs, long offset, long previousMaxMs, long fromOffset, Optional<BatchLocations> locations) {
    private static final String PREFIX = "I";
    private static final char SEPARATOR = '#';
    private static final char AFTER_SEPARATOR = SEPARATOR + 1;
    private static final char AFTER_DIGITS = '9' + 1;
    private static final String OFFSET = "offset";
    private static final String PREVIOUS_MAX = "prev";
    private static final String FROM_OFFSET = "since";

    /** Creates an entry without batch locations. */
    public TimeIndexEntry(long timestampMs, long offset, long previousMaxMs, long fromOffset) {
        this(timestampMs, offset, previousMaxMs, fromOffset, Optional.empty());
    }

    /**
     * Returns the entry for a page or segment. Returns empty if it does not raise the largest timestamp. Only the entry
     * of a page gets batch locations here, because a segment's item does not list individual batches.
     */
    public static Optional<TimeIndexEntry> of(SegmentOrPage part, long previousMaxMs, long fromOffset) {
        return part.firstOffsetAbove(previousMaxMs).map(offset -> {
            Optional<BatchLocations> locations = part instanceof BatchReferencePage page
                    ? Optional.of(BatchLocations.InPage.of(page, offset))
                    : Optional.empty();
            return new TimeIndexEntry(part.maxTimestampMs(), offset, previousMaxMs, fromOffset, locations);
        });
    }

    /**
     * Returns the entries for a segment, with batch locations, in ascending order.
     *
     * @param spans the spans that raise the largest timestamp within the segment
     * @param previousMaxMs no batch from {@code fromOffset} up to the segment has a larger timestamp
     */
    public static List<TimeIndexEntry> ofSpans(
            LogSegment segment, List<Span> spans, long previousMaxMs, long fromOffset) {
        List<Span> left = spans.stream()
                .filter(span -> span.maxTimestampMs() > previousMaxMs)
                .toList();
        List<TimeIndexEntry> entries = new ArrayList<>();
        for (long maxMs = previousMaxMs; !left.isEmpty(); ) {
            BatchLocations.InSegment locations = BatchLocations.InSegment.of(segment, left);
            long timestampMs = locations.last().maxTimestampMs();
            entries.add(new TimeIndexEntry(
                    timestampMs, left.get(0).baseOffset(), maxMs, fromOffset, Optional.of(locations)));
            maxMs = timestampMs;
            left = left.subList(locations.spans().size(), left.size());
        }
        return entries;
    }

    public static ItemKey key(PartitionId partition, long indexVersion, long timestampMs) {
        return new ItemKey(PartitionItemKeys.partitionKey(partition), sortKey(indexVersion, timestampMs));
    }

    /** Returns the query for one entry: the entry with the smallest timestamp that is at least {@code timestampMs}. */
    public static ItemRangeQuery atOrAbove(PartitionId partition, long indexVersion, long timestampMs) {
        return ItemRangeQuery.ascending(
                PartitionItemKeys.partitionKey(partition),
                sortKey(indexVersion, timestampMs),
                sortKey(indexVersion, Long.MAX_VALUE),
                1);
    }

    /**
     * Returns the query for all entries of a partition's time index.
     *
     * @param indexVersion which index to read. When maintenance rebuilds the index, the new one gets a new version.
     */
    public static ItemRangeQuery all(PartitionId partition, long indexVersion, int limit) {
        return ItemRangeQuery.ascending(
                PartitionItemKeys.partitionKey(partition),
                sortKey(indexVersion, 0),
                sortKey(indexVersion, Long.MAX_VALUE),
                limit);
    }

    /** Returns the query for the entries whose timestamp is at most {@code timestampMs}, in descending order. */
    public static ItemRangeQuery atOrBelow(PartitionId partition, long indexVersion, long timestampMs, int limit) {
        return ItemRangeQuery.descending(
                PartitionItemKeys.partitionKey(partition),
                sortKey(indexVersion, 0),
                sortKey(indexVersion, timestampMs),
                limit);
    }

    /**
     * Returns the queries for the time-index entries of all versions except the given one. There are two queries: for
     * the keys before this version, and for the keys after it.
     */
    public static List<ItemRangeQuery> ofOtherVersions(PartitionId partition, long indexVersion, int limit) {
        String key = PartitionItemKeys.partitionKey(partition);
        String version = PREFIX + indexVersion;
        return List.of(
                ItemRangeQuery.ascending(key, PREFIX, version + SEPARATOR, limit),
                ItemRangeQuery.ascending(key, version + AFTER_SEPARATOR, PREFIX + AFTER_DIGITS, limit));
    }

    /** Returns which version of the time index an entry belongs to. Each rebuild of the index has its own version. */
    public static long version(ItemKey key) {
        return Long.parseLong(
                key.sortKey().substring(PREFIX.length(), key.sortKey().indexOf(SEPARATOR)));
    }

    /**
     * Returns the condition that the stored entry still has the same offset as this entry. The condition fails if
     * another process has replaced the entry.
     */
    public ItemCondition unchangedCondition() {
        return ItemCondition.equal(AttributePath.of(OFFSET), ItemValue.of(offset));
    }

    /**
     * Returns whether a search for this timestamp can start at {@link #offset}. That is true if this entry proves that
     * all earlier records in the log have lower timestamps. Otherwise the search must start at the log start.
     */
    public boolean allowsSearchFromOffset(long timestampMs, long logStartOffset) {
        return previousMaxMs < timestampMs && fromOffset <= logStartOffset;
    }

    public TimeIndexEntry withoutLocations() {
        return new TimeIndexEntry(timestampMs, offset, previousMaxMs, fromOffset);
    }

    /** Returns whether this entry has batch locations in the segment's current object. */
    public boolean hasLocationsIn(LogSegment segment) {
        return locations
                .filter(known -> known instanceof BatchLocations.InSegment spans
                        && spans.object().equals(segment.object()))
                .isPresent();
    }

    /**
     * Returns whether this entry can still help a search: it skips part of the log, or locates a batch that is still in
     * the log.
     */
    public boolean isUsefulFrom(long logStartOffset) {
        return offset > logStartOffset
                || locations
                        .filter(known -> lastOffsetOf(known) >= logStartOffset)
                        .isPresent();
    }

    private long lastOffsetOf(BatchLocations known) {
        return switch (known) {
            case BatchLocations.InPage page -> offset + BatchReference.offsetCount(page.references()) - 1;
            case BatchLocations.InSegment segment -> segment.last().lastOffset();
        };
    }

    public Item encode() {
        ItemBuilder item = new ItemBuilder();
        locations.ifPresent(known -> BatchLocations.encode(known, item));
        return item.set(OFFSET, ItemValue.of(offset))
                .set(PREVIOUS_MAX, ItemValue.of(previousMaxMs))
                .set(FROM_OFFSET, ItemValue.of(fromOffset))
                .build();
    }

    public static TimeIndexEntry decode(ItemKey key, Item item) {
        return decode(key, item, _ -> false);
    }

    /**
     * Decodes an entry for a lookup. Omits the batch locations after the first one with a timestamp of at least
     * {@code timestampMs}.
     */
    public static TimeIndexEntry decodeUpTo(ItemKey key, Item item, long timestampMs) {
        return decode(key, item, maxTimestampMs -> maxTimestampMs >= timestampMs);
    }

    private static TimeIndexEntry decode(ItemKey key, Item item, LongPredicate isEnough) {
        AttributeReader attributes =
                ItemFormatVersion.read("index entry " + key.sortKey() + " of " + key.partitionKey(), item);
        long timestampMs = Long.parseLong(key.sortKey().substring(key.sortKey().indexOf(SEPARATOR) + 1));
        return new TimeIndexEntry(
                timestampMs,
                attributes.number(OFFSET),
                attributes.number(PREVIOUS_MAX),
                attributes.number(FROM_OFFSET),
                BatchLocations.decode(attributes, isEnough));
    }

    private static String sortKey(long indexVersion, long timestampMs) {
        return PREFIX + indexVersion + SEPARATOR + PartitionItemKeys.sortable(timestampMs);
    }
}

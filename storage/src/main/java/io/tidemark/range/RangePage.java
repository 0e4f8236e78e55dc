package io.tidemark.range;

import io.tidemark.topic.TopicId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A page of a time range. It can be empty although more records follow.
 *
 * @param nextToken continues the read; empty after the last page. A read that follows new records has no last page.
 * @param lost offsets that were deleted before the read reached them
 * @param caughtUp empty while records are left. Otherwise the offset of each selected partition at which new records
 *     will begin, if the query follows them.
 * @param retryAfter how long a reader that follows should wait before it asks again. Zero unless the page has caught up
 *     and has no records.
 * @param start only on the first page of a read, and if it follows, on the page after one that has caught up
 * @param uncompared of the records that this page has passed. The sum of all pages has each record once.
 * @param readBytes the stored bytes that the page has read. Empty if it has caught up, has used the key index or has met
 *     damage, because the rest of such a read is not for splits.
 */
public record RangePage(
        List<RangeRecord> records,
        Optional<String> nextToken,
        List<LostOffsets> lost,
        Map<Integer, Long> caughtUp,
        Duration retryAfter,
        Optional<Start> start,
        Uncompared uncompared,
        OptionalLong readBytes) {
    /** The offsets from {@code from} up to, but not including, {@code to}. */
    public record LostOffsets(int partition, long from, long to) {}

    /**
     * What a page has fixed for itself and the next pages.
     *
     * @param endOffsets where each selected partition ended for this reader
     * @param token gives this page again, with what was deleted from it meanwhile; only on the first page of a read that
     *     follows or goes backwards
     * @param heldBack the partitions that end early for this reader, in their order
     */
    public record Start(
            TopicId topicId, Map<Integer, Long> endOffsets, Optional<String> token, List<HeldBack> heldBack) {
        public Start {
            endOffsets = Map.copyOf(endOffsets);
            heldBack = List.copyOf(heldBack);
        }
    }

    public RangePage {
        records = List.copyOf(records);
        lost = List.copyOf(lost);
        caughtUp = Map.copyOf(caughtUp);
    }
}

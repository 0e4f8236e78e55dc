package io.tidemark.range;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A page of a time range. It can be empty although more records follow.
 *
 * @param nextToken continues the read; empty after the last page. A read that follows new records has no last page.
 * @param lost offsets that were deleted before the read reached them
 * @param caughtUp empty while records are left. Otherwise the offset of each selected partition at which new records
 *     will begin, if the query follows them.
 */
public record RangePage(
        List<RangeRecord> records, Optional<String> nextToken, List<LostOffsets> lost, Map<Integer, Long> caughtUp) {
    /** The offsets from {@code from} up to, but not including, {@code to}. */
    public record LostOffsets(int partition, long from, long to) {}

    public RangePage {
        records = List.copyOf(records);
        lost = List.copyOf(lost);
        caughtUp = Map.copyOf(caughtUp);
    }
}

package io.tidemark.range;

import io.tidemark.common.RequestDeadline;
import java.util.List;
import java.util.Optional;

/**
 * The next part of a read or a histogram, cut into splits that can be read side by side.
 *
 * @param splits by partition, and in each partition in the order of the read
 * @param nextToken has all that the splits lack. A read that follows always has one.
 * @param counted only for a histogram: what its token had counted, without the splits and without the rest
 * @param heldBack only in the plan that fixes the ends of a read
 */
public record SplitPlan(
        List<Split> splits, Optional<String> nextToken, Optional<Histogram> counted, List<HeldBack> heldBack) {
    public static final int MAX_SPLITS = 2_000;

    /** The token of each split has all buckets, and the answer must have room for the tokens. */
    static final int MAX_HISTOGRAM_SPLITS = 1_000;

    /**
     * The offsets from {@code from} up to, but not including, {@code to}.
     *
     * @param bytes of the stored batches that may have the wanted times
     * @param timeMs where the split stands in the order of the read; see {@link PartitionCutter}
     * @param token reads only these offsets, and does not follow. Empty for the uncut rest of a partition, whose bytes are
     *     an estimate.
     */
    public record Split(int partition, long from, long to, long bytes, long timeMs, Optional<String> token) {}

    /** What a caller wants: at most {@code maxSplits} splits, each with at most {@code splitBytes} or one block. */
    public record Limits(long splitBytes, int maxSplits, RequestDeadline deadline) {}

    public SplitPlan {
        splits = List.copyOf(splits);
        heldBack = List.copyOf(heldBack);
    }

    /** Returns whether the splits have all offsets up to the ends that the first page has fixed. */
    public boolean isComplete() {
        return splits.stream().allMatch(split -> split.token().isPresent());
    }
}

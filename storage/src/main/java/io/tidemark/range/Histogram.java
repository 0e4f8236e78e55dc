package io.tidemark.range;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The numbers of records in consecutive time ranges: of equal width, or units of the calendar.
 *
 * @param nextToken present if another call can count further. Its histogram replaces this one.
 * @param uncompared of the records that this call and those before it have passed
 * @param readBytes the stored bytes that this call has read; only for a search that goes on, and has not used the key index
 * @param heldBack the partitions that end early for this count, in their order; only in the first call
 */
public record Histogram(
        List<Bucket> buckets,
        Optional<String> nextToken,
        Uncompared uncompared,
        OptionalLong readBytes,
        List<HeldBack> heldBack) {
    public static final int MAX_BUCKETS = 1_000;

    /**
     * The records from {@code fromMs} up to, but not including, {@code toMs}. The two numbers differ if the call could
     * not read all batches that reach into the bucket, or if a record is too large to be tested.
     */
    public record Bucket(long fromMs, long toMs, long atLeast, long atMost) {}

    public Histogram {
        buckets = List.copyOf(buckets);
        heldBack = List.copyOf(heldBack);
    }

    /** Creates a histogram that does not say how much it has read. */
    public Histogram(List<Bucket> buckets, Optional<String> nextToken, Uncompared uncompared) {
        this(buckets, nextToken, uncompared, OptionalLong.empty(), List.of());
    }

    public boolean isExact() {
        return buckets.stream().allMatch(bucket -> bucket.atLeast() == bucket.atMost());
    }
}

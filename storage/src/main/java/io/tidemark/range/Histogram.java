package io.tidemark.range;

import java.util.List;

/** The numbers of records in consecutive time ranges, whose widths differ by at most a millisecond. */
public record Histogram(List<Bucket> buckets) {
    public static final int MAX_BUCKETS = 1_000;

    /**
     * The records from {@code fromMs} up to, but not including, {@code toMs}. The two numbers differ if the call could
     * not read all batches that reach into the bucket.
     */
    public record Bucket(long fromMs, long toMs, long atLeast, long atMost) {}

    public Histogram {
        buckets = List.copyOf(buckets);
    }

    public boolean isExact() {
        return buckets.stream().allMatch(bucket -> bucket.atLeast() == bucket.atMost());
    }
}

package io.tidemark.range;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Counts records in the buckets of a histogram. Used by one thread. */
final class BucketCounts {
    /** Bucket i has the timestamps from edges[i] up to, but not including, edges[i + 1]. */
    private final long[] edges;

    private final long[] certain;

    /** The records that may be in each bucket, as the difference from the bucket before. */
    private final long[] possibleSteps;

    BucketCounts(long[] edges) {
        this.edges = edges;
        this.certain = new long[edges.length - 1];
        this.possibleSteps = new long[edges.length];
    }

    /** Returns counts for the same buckets, all 0. */
    BucketCounts emptyCopy() {
        return new BucketCounts(edges);
    }

    TimeRange times() {
        return TimeRange.between(edges[0], edges[certain.length]);
    }

    boolean isInOneBucket(long minMs, long maxMs) {
        return covers(minMs) && covers(maxMs) && bucketOf(minMs) == bucketOf(maxMs);
    }

    /** Counts records with this timestamp, unless it is outside all buckets. */
    void add(long timestampMs, long count) {
        if (covers(timestampMs)) {
            certain[bucketOf(timestampMs)] += count;
        }
    }

    /** Counts records that may be in any bucket between the two timestamps. */
    void addPossible(long minMs, long maxMs, long count) {
        possibleSteps[bucketOf(minMs)] += count;
        possibleSteps[bucketOf(maxMs) + 1] -= count;
    }

    void addAll(BucketCounts other) {
        Arrays.setAll(certain, i -> certain[i] + other.certain[i]);
        Arrays.setAll(possibleSteps, i -> possibleSteps[i] + other.possibleSteps[i]);
    }

    List<Histogram.Bucket> buckets() {
        List<Histogram.Bucket> buckets = new ArrayList<>();
        long possible = 0;
        for (int i = 0; i < certain.length; i++) {
            possible += possibleSteps[i];
            buckets.add(new Histogram.Bucket(edges[i], edges[i + 1], certain[i], certain[i] + possible));
        }
        return buckets;
    }

    private boolean covers(long timestampMs) {
        return edges[0] <= timestampMs && timestampMs < edges[certain.length];
    }

    /** Returns the last bucket that begins at or before the timestamp, or else the first bucket. */
    private int bucketOf(long timestampMs) {
        int low = 0;
        int high = certain.length - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (edges[middle] <= timestampMs) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }
}

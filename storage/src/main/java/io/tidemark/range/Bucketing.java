package io.tidemark.range;

import io.tidemark.common.ResultOrError;
import java.time.Instant;
import java.util.stream.LongStream;

/** How a histogram divides its time into buckets. */
interface Bucketing {
    /** Returns a text that binds a page token to these buckets. */
    String id();

    /** Returns where the buckets begin if the caller has not said it. */
    long startFor(long oldestMs);

    /** Returns where the buckets end if the caller has not said it. */
    long endFor(long fromMs, long newestMs);

    /** Returns the buckets between two times, or an error if they are too many. */
    ResultOrError<BucketCounts> divide(long fromMs, long toMs);

    /** Returns the nearest time that a record can have. */
    static long timestamp(Instant time) {
        return time.isAfter(Instant.ofEpochMilli(Long.MAX_VALUE)) ? Long.MAX_VALUE : Math.max(0, time.toEpochMilli());
    }

    /** Buckets whose widths differ by at most a millisecond. */
    record Equal(int buckets) implements Bucketing {
        @Override
        public String id() {
            return Integer.toString(buckets);
        }

        @Override
        public long startFor(long oldestMs) {
            return oldestMs;
        }

        @Override
        public long endFor(long fromMs, long newestMs) {
            long width = (newestMs - fromMs) / buckets + 1;
            boolean overflows = width <= 0 || width > (Long.MAX_VALUE - fromMs) / buckets;
            return overflows ? Long.MAX_VALUE : fromMs + width * buckets;
        }

        @Override
        public ResultOrError<BucketCounts> divide(long fromMs, long toMs) {
            long span = toMs - fromMs;
            return ResultOrError.of(new BucketCounts(LongStream.rangeClosed(0, buckets)
                    .map(i -> fromMs + span / buckets * i + span % buckets * i / buckets)
                    .toArray()));
        }
    }
}

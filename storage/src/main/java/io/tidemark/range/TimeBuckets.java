package io.tidemark.range;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import java.time.Instant;
import java.util.stream.LongStream;

/** Buckets whose edges follow the calendar or the clock of a time zone, and do not depend on the range of a query. */
public sealed interface TimeBuckets extends Bucketing permits CalendarBuckets, ClockBuckets {
    @Override
    String id();

    /** Returns the edge at or before a timestamp. */
    long startOfBucket(long timeMs);

    /** Returns the first edge after a timestamp. */
    long endOfBucket(long timeMs);

    @Override
    default long startFor(long oldestMs) {
        return startOfBucket(oldestMs);
    }

    @Override
    default long endFor(long fromMs, long newestMs) {
        return endOfBucket(newestMs);
    }

    @Override
    default ResultOrError<BucketCounts> divide(long fromMs, long toMs) {
        LongStream starts = LongStream.iterate(fromMs, edge -> edge < toMs, this::endOfBucket)
                .limit(Histogram.MAX_BUCKETS + 1);
        long[] edges = LongStream.concat(fromMs < toMs ? starts : LongStream.of(fromMs), LongStream.of(toMs))
                .toArray();
        if (edges.length - 1 > Histogram.MAX_BUCKETS) {
            return ResultOrError.failure(
                    KafkaError.INVALID_REQUEST,
                    "A histogram can have at most " + Histogram.MAX_BUCKETS + " buckets, but the range from "
                            + Instant.ofEpochMilli(fromMs) + " to " + Instant.ofEpochMilli(toMs)
                            + " needs more. Choose a larger unit, or a shorter range.");
        }
        return ResultOrError.of(new BucketCounts(edges));
    }
}

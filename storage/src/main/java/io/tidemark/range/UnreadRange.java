package io.tidemark.range;

import io.tidemark.partition.BatchByteRange;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;

/** A byte range that may have selected records. Only its stored bounds are known. */
record UnreadRange(LogStretch stretch, BatchByteRange range) {
    /**
     * Visits the ranges that may have records of these times, in offset order and without reading their batches.
     *
     * @param goesOn says whether to go on from an offset
     * @return the offset up to which it has come
     */
    static long visitAll(
            Function<Offsets, LogStretch> stretches,
            Offsets offsets,
            TimeRange times,
            LongPredicate goesOn,
            Consumer<UnreadRange> visitor) {
        long next = offsets.from();
        while (next < offsets.end() && goesOn.test(next)) {
            LogStretch stretch = stretches.apply(offsets.startingAt(next));
            long end = stretch.offsets().end();
            while (next < end && goesOn.test(next)) {
                Optional<BatchByteRange> range = stretch.nextRange();
                range.filter(times::mayHaveRecordOf)
                        .ifPresent(found -> visitor.accept(new UnreadRange(stretch, found)));
                next = Math.min(end, range.map(found -> found.lastOffset() + 1).orElse(end));
            }
        }
        return next;
    }
}

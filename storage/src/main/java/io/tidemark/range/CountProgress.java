package io.tidemark.range;

import io.tidemark.layout.Varints;
import io.tidemark.record.ResultOrError;
import io.tidemark.topic.Topic;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * How far a histogram has come. Its page token holds this. Only a few partitions are begun at a time, so the token of a
 * wide topic fits into a URL too.
 *
 * @param counted the records that the pages so far have passed
 * @param begun the cursors of the partitions that are counted in part
 * @param nextPartition the partitions from this number on are not begun
 */
record CountProgress(BucketCounts counted, List<PartitionCursor> begun, int nextPartition) {
    /** Returns how many numbers {@link #write} writes. */
    int numbers() {
        return 3 + 2 * counted.buckets().size() + PartitionCursor.NUMBERS * begun.size();
    }

    void write(ByteBuffer buffer) {
        Varints.putUnsigned(buffer, counted.times().fromMs().orElseThrow());
        Varints.putUnsigned(buffer, counted.times().toMs().orElseThrow());
        for (Histogram.Bucket bucket : counted.buckets()) {
            Varints.putUnsigned(buffer, bucket.atLeast());
            Varints.putUnsigned(buffer, bucket.atMost() - bucket.atLeast());
        }
        Varints.putUnsigned(buffer, nextPartition);
        PartitionCursor.writeAll(begun, buffer);
    }

    /** @throws IllegalArgumentException if the numbers make no sense */
    static CountProgress read(Topic topic, Bucketing bucketing, ByteBuffer buffer) {
        TimeRange times = TimeRange.between(Varints.getUnsigned(buffer), Varints.getUnsigned(buffer));
        if (!(bucketing.divide(times.fromMs().orElseThrow(), times.toMs().orElseThrow())
                instanceof ResultOrError.Success<BucketCounts> buckets)) {
            throw new IllegalArgumentException("too many buckets");
        }
        BucketCounts counted = buckets.value();
        for (Histogram.Bucket bucket : counted.buckets()) {
            counted.add(bucket.fromMs(), Varints.getUnsigned(buffer));
            counted.addPossible(bucket.fromMs(), bucket.fromMs(), Varints.getUnsigned(buffer));
        }
        int nextPartition = Varints.getUnsignedInt(buffer);
        return new CountProgress(counted, PartitionCursor.readAll(topic, buffer), nextPartition);
    }
}

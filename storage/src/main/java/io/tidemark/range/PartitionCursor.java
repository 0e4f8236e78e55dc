package io.tidemark.range;

import io.tidemark.layout.Varints;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.topic.Topic;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * How far a read has come in one partition. It names no objects, so merges and compaction cannot break it.
 *
 * @param next the lowest offset that is not yet returned or skipped
 * @param end the offset after the highest such one. A read backwards moves this instead of {@code next}.
 * @param timeMs the timestamp of the next record, as far as it is known. Without it, each page would have to read a
 *     block of every partition before it could return a record.
 */
record PartitionCursor(int partition, long next, long end, long timeMs) {
    /** How many numbers a token has for one cursor. */
    static final int NUMBERS = 4;

    /** Fixes the end of a partition, and begins where the time index allows it. */
    static PartitionCursor first(PartitionSnapshot snapshot, RangeQuery query, TimeRange times) {
        Offsets offsets = LogStretch.offsetsOf(snapshot, times, query.selection());
        long timeMs =
                query.isBackward() ? Math.min(times.highestMs(), snapshot.head().maxTimestampMs()) : times.lowestMs();
        return new PartitionCursor(snapshot.partition().partition(), offsets.from(), offsets.end(), timeMs);
    }

    boolean isFinished() {
        return next >= end;
    }

    /** Returns the snapshot, whose head must have been read during this request, unless it ends below this cursor. */
    PartitionSnapshot checked(PartitionSnapshot snapshot) {
        if (end > snapshot.highWatermark()) {
            throw new RestoredLogException(
                    "offset " + end + " of partition " + partition + ", which ends at " + snapshot.highWatermark());
        }
        return snapshot;
    }

    /** @param cursors in the order of their partitions */
    static void writeAll(List<PartitionCursor> cursors, ByteBuffer buffer) {
        long previousMs = 0;
        for (PartitionCursor cursor : cursors) {
            Varints.putUnsigned(buffer, cursor.partition());
            Varints.putSigned(buffer, cursor.next());
            Varints.putSigned(buffer, cursor.end() - cursor.next());
            Varints.putSigned(buffer, cursor.timeMs() - previousMs);
            previousMs = cursor.timeMs();
        }
    }

    /** @throws IllegalArgumentException if the rest of the buffer is no list of cursors for this topic */
    static List<PartitionCursor> readAll(Topic topic, ByteBuffer buffer) {
        List<PartitionCursor> cursors = new ArrayList<>();
        PartitionCursor previous = new PartitionCursor(-1, 0, 0, 0);
        while (buffer.hasRemaining()) {
            int partition = Varints.getUnsignedInt(buffer);
            long next = Varints.getSigned(buffer);
            long end = next + Varints.getSigned(buffer);
            long timeMs = previous.timeMs() + Varints.getSigned(buffer);
            if (partition <= previous.partition() || next < 0 || end < next) {
                throw new IllegalArgumentException("not a cursor");
            }
            if (!topic.hasPartition(partition)) {
                throw new RestoredLogException("partition " + partition + ", which the topic does not have");
            }
            previous = new PartitionCursor(partition, next, end, timeMs);
            cursors.add(previous);
        }
        return cursors;
    }
}

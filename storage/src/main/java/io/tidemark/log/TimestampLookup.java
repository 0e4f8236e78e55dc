package io.tidemark.log;

import io.tidemark.layout.SegmentOrPage;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.record.OffsetAndTimestamp;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Searches a partition for records by timestamp. The time index only says where to start the search. The result always
 * comes from the records.
 */
final class TimestampLookup {
    private final PartitionSnapshot snapshot;

    TimestampLookup(PartitionSnapshot snapshot) {
        this.snapshot = snapshot;
    }

    /**
     * Returns the first record with a timestamp of at least {@code timestampMs}. Ignores records below the log start.
     */
    Optional<OffsetAndTimestamp> atOrAfter(long timestampMs) {
        if (timestampMs > snapshot.head().maxTimestampMs()) {
            return Optional.empty();
        }
        Iterator<BatchByteRange> ranges = snapshot.batchRangesFrom(snapshot.searchStart(timestampMs));
        while (ranges.hasNext()) {
            BatchByteRange range = ranges.next();
            Optional<OffsetAndTimestamp> match =
                    range.maxTimestampMs() < timestampMs ? Optional.empty() : firstIn(range, timestampMs);
            if (match.isPresent()) {
                return match;
            }
        }
        return Optional.empty();
    }

    private Optional<OffsetAndTimestamp> firstIn(BatchByteRange range, long timestampMs) {
        return snapshot.read(List.of(range), batches -> snapshot.firstAtOrAfter(timestampMs, batches));
    }

    /**
     * Returns the record with the largest timestamp of the partition. If several records have this timestamp, returns
     * the first one. Like Kafka, ignores timestamps below -1.
     */
    Optional<OffsetAndTimestamp> maximum() {
        long largestMs = snapshot.head().maxTimestampMs();
        Optional<OffsetAndTimestamp> match = atOrAfter(largestMs);
        return match.isPresent() || largestMs == SegmentOrPage.NO_TIMESTAMP ? match : maximumOfAllRanges();
    }

    /**
     * Scans the whole partition for the first record with the largest timestamp. This is the slow path. It is needed
     * only if the largest timestamp that the head stores belongs to a deleted record.
     */
    private Optional<OffsetAndTimestamp> maximumOfAllRanges() {
        Optional<OffsetAndTimestamp> inFirstRange = Optional.empty();
        long largestMs = SegmentOrPage.NO_TIMESTAMP;
        Iterator<BatchByteRange> ranges = snapshot.batchRangesFrom(snapshot.logStartOffset());
        while (ranges.hasNext()) {
            BatchByteRange range = ranges.next();
            if (range.baseOffset() < snapshot.logStartOffset()) {
                inFirstRange = maximumIn(range);
            } else {
                largestMs = Math.max(largestMs, range.maxTimestampMs());
            }
        }
        if (inFirstRange.isPresent() && inFirstRange.get().timestampMs() >= largestMs) {
            return inFirstRange;
        }
        Optional<OffsetAndTimestamp> match = atOrAfter(largestMs);
        if (match.isEmpty() && largestMs > SegmentOrPage.NO_TIMESTAMP) {
            throw new StalePartitionHeadException("a compaction has deleted the record with the largest timestamp");
        }
        return match;
    }

    private Optional<OffsetAndTimestamp> maximumIn(BatchByteRange range) {
        return snapshot.read(
                List.of(range),
                batches -> batches.stream()
                        .flatMap(batch -> batch.firstWithMaxTimestamp(snapshot.logStartOffset()).stream())
                        .reduce((first, next) -> next.timestampMs() > first.timestampMs() ? next : first));
    }
}

package io.tidemark.log;

import io.tidemark.layout.SegmentOrPage;
import io.tidemark.partition.DataMovedException;
import io.tidemark.partition.LogSpan;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.record.OffsetAndTimestamp;
import java.util.Iterator;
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
        Iterator<LogSpan> spans = snapshot.spansFrom(searchStart(timestampMs));
        while (spans.hasNext()) {
            LogSpan span = spans.next();
            Optional<OffsetAndTimestamp> match =
                    span.maxTimestampMs() < timestampMs ? Optional.empty() : firstIn(span, timestampMs);
            if (match.isPresent()) {
                return match;
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the offset at which the search can start. No record between the log start and this offset has a timestamp
     * of at least {@code timestampMs}.
     */
    private long searchStart(long timestampMs) {
        long low = snapshot.logStartOffset();
        if (timestampMs > snapshot.head().sealedMax().maxTimestampMs()) {
            return Math.max(low, snapshot.head().offsets().sealed());
        }
        if (timestampMs <= SegmentOrPage.NO_TIMESTAMP) {
            return low;
        }
        return snapshot.indexEntry(timestampMs)
                .map(entry -> Math.max(low, entry.offset()))
                .orElse(low);
    }

    private Optional<OffsetAndTimestamp> firstIn(LogSpan span, long timestampMs) {
        return snapshot.load(span).stream()
                .flatMap(batch -> batch.firstAtOrAfter(timestampMs, snapshot.logStartOffset()).stream())
                .findFirst();
    }

    /**
     * Returns the record with the largest timestamp of the partition. If several records have this timestamp, returns
     * the first one. Like Kafka, ignores timestamps below -1.
     */
    Optional<OffsetAndTimestamp> maximum() {
        long largestMs = snapshot.head().maxTimestampMs();
        Optional<OffsetAndTimestamp> match = atOrAfter(largestMs);
        return match.isPresent() || largestMs == SegmentOrPage.NO_TIMESTAMP ? match : maximumOfAllSpans();
    }

    /**
     * Scans the whole partition for the first record with the largest timestamp. Used when the maximum in the partition
     * head belongs to a deleted record.
     *
     * <p>Uses the stored maximum of each {@link LogSpan}. If a span is partly deleted, reads its records instead.
     */
    private Optional<OffsetAndTimestamp> maximumOfAllSpans() {
        Optional<OffsetAndTimestamp> inFirstSpan = Optional.empty();
        long largestMs = SegmentOrPage.NO_TIMESTAMP;
        Iterator<LogSpan> spans = snapshot.spansFrom(snapshot.logStartOffset());
        while (spans.hasNext()) {
            LogSpan span = spans.next();
            if (span.baseOffset() < snapshot.logStartOffset()) {
                inFirstSpan = maximumIn(span);
            } else {
                largestMs = Math.max(largestMs, span.maxTimestampMs());
            }
        }
        if (inFirstSpan.isPresent() && inFirstSpan.get().timestampMs() >= largestMs) {
            return inFirstSpan;
        }
        Optional<OffsetAndTimestamp> match = atOrAfter(largestMs);
        if (match.isEmpty() && largestMs > SegmentOrPage.NO_TIMESTAMP) {
            throw new DataMovedException("a compaction has deleted the record with the largest timestamp");
        }
        return match;
    }

    private Optional<OffsetAndTimestamp> maximumIn(LogSpan span) {
        return snapshot.load(span).stream()
                .flatMap(batch -> batch.firstWithMaxTimestamp(snapshot.logStartOffset()).stream())
                .reduce((first, next) -> next.timestampMs() > first.timestampMs() ? next : first);
    }
}

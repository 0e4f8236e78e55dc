package io.tidemark.log;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLocation;
import io.tidemark.partition.InMemoryTimeIndex;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.record.OffsetAndTimestamp;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Finds the offset for one time, or one special offset, in one snapshot of a partition.
 *
 * @param timestamp a time, or one of the special values below
 * @param located the first match, if its {@link BatchLocation} was read already
 */
record OffsetFinder(
        PartitionSnapshot snapshot,
        long timestamp,
        IsolationLevel isolation,
        boolean includeTimestamps,
        Optional<OffsetAndTimestamp> located) {

    /**
     * Asks for the end of the log. This is the last stable offset for a READ_COMMITTED reader, and the high watermark
     * for other readers.
     */
    static final int LATEST = -1;

    /** Asks for the log start offset. */
    static final int EARLIEST = -2;

    /** Asks for the offset of the first record that has the largest timestamp (KIP-734). */
    static final int MAX_TIMESTAMP = -3;

    /**
     * Asks for the first offset on a Kafka broker's own disk (KIP-405). Tidemark counts segments as remote (tiered)
     * storage, so the answer is the first offset after the last segment.
     */
    static final int EARLIEST_LOCAL = -4;

    /** Asks for the last offset in tiered storage (KIP-1005). Tidemark treats all segments as tiered storage. */
    static final int LATEST_TIERED = -5;

    /** Asks for the first offset that is not in tiered storage yet (KIP-1023). Segments count as tiered storage. */
    static final int EARLIEST_PENDING_UPLOAD = -6;

    /** @param end the end of the log for this reader, in the snapshot that has given the result */
    record Resolution(OffsetLookupResult result, long end) {
        long offsetOrEnd() {
            return result.offset().orElse(end);
        }
    }

    OffsetFinder(PartitionSnapshot snapshot, long timestamp, IsolationLevel isolation, boolean includeTimestamps) {
        this(snapshot, timestamp, isolation, includeTimestamps, Optional.empty());
    }

    /** Refuses a timestamp that is neither a time nor a special value. */
    static ResultOrError<Long> check(long timestamp) {
        if (timestamp >= EARLIEST_PENDING_UPLOAD) {
            return ResultOrError.of(timestamp);
        }
        return ResultOrError.failure(
                KafkaError.UNSUPPORTED_VERSION,
                "The timestamp " + timestamp
                        + " is not supported. Use epoch milliseconds of 0 or above, or -1"
                        + " (latest) to -6 (earliest pending upload).");
    }

    /** Returns what {@link #resolve} would, if the in-memory time index shows it for certain. */
    static Optional<Resolution> fromMemory(InMemoryTimeIndex.View known, long timestamp, boolean includeTimestamps) {
        Optional<OffsetLookupResult> result = Optional.empty();
        if (known.match().isPresent() && known.match().get().offset() < known.end()) {
            // No write can change this answer, unless it drops the index entry first.
            result = known.match().map(match -> listed(match.offset(), Optional.of(match.timestampMs())));
        } else if (known.isCurrent() && timestamp >= 0 && (known.match().isPresent() || known.isAboveAll())) {
            result = Optional.of(OffsetLookupResult.NO_MATCH);
        } else if (known.isCurrent() && !includeTimestamps && (timestamp == LATEST || timestamp == EARLIEST)) {
            result = Optional.of(listed(timestamp == LATEST ? known.end() : known.low(), Optional.empty()));
        }
        return result.map(found -> new Resolution(found, known.end()));
    }

    OffsetFinder withMatch(Optional<OffsetAndTimestamp> match) {
        return new OffsetFinder(snapshot, timestamp, isolation, includeTimestamps, match);
    }

    /** Returns whether {@link #resolve} may have to read from the stores. */
    boolean needsReads() {
        if (searchesRecords()) {
            return located.filter(match -> match.offset() < end()).isEmpty();
        }
        return includeTimestamps && (timestamp == LATEST || timestamp == EARLIEST);
    }

    /** Returns where the match must be, if the head or the time index says so. */
    Optional<BatchLocation> findLocation() {
        long timestampMs = timestamp == MAX_TIMESTAMP ? snapshot.head().maxTimestampMs() : timestamp;
        return searchesRecords() && timestampMs >= 0 ? BatchLocation.find(snapshot, timestampMs) : Optional.empty();
    }

    private boolean searchesRecords() {
        return timestamp == MAX_TIMESTAMP
                || (timestamp >= 0 && timestamp <= snapshot.head().maxTimestampMs());
    }

    Resolution resolve() {
        return new Resolution(find(), end());
    }

    private OffsetLookupResult find() {
        if (timestamp >= 0) {
            return visible(checked(located.or(() -> new TimestampLookup(snapshot).atOrAfter(timestamp)), timestamp));
        }
        long low = snapshot.logStartOffset();
        long merged = snapshot.mergedOffset();
        return switch ((int) timestamp) {
            case LATEST -> listed(end(), timestampAt(end() - 1));
            case EARLIEST -> listed(low, timestampAt(low));
            case MAX_TIMESTAMP -> {
                long maxTimestampMs = snapshot.head().maxTimestampMs();
                yield visible(checked(located.or(() -> new TimestampLookup(snapshot).maximum()), maxTimestampMs));
            }
            case LATEST_TIERED -> merged <= low ? OffsetLookupResult.NO_MATCH : listed(merged - 1, Optional.empty());
            case EARLIEST_LOCAL, EARLIEST_PENDING_UPLOAD -> listed(Math.max(low, merged), Optional.empty());
            default -> throw new IllegalArgumentException("unsupported timestamp " + timestamp);
        };
    }

    /**
     * Returns the end of the log for this reader: the last stable offset for READ_COMMITTED, otherwise the high
     * watermark.
     */
    private long end() {
        return isolation == IsolationLevel.READ_COMMITTED ? snapshot.lastStableOffset() : snapshot.highWatermark();
    }

    /**
     * Returns {@code found}, unless the lookup may have missed a record because of a concurrent compaction. In that
     * case, throws {@code StalePartitionHeadException}, which restarts the lookup.
     *
     * <p>Example: a lookup starts when the log ends at offset 10, so it ignores all higher offsets. Offset 5
     * matches. Then offset 12 is appended with the same key, and compaction deletes offset 5. The lookup finds
     * neither record.
     *
     * <p>Also checks topics that seem not to be compacted, because the cached {@code cleanup.policy} may be stale.
     */
    private Optional<OffsetAndTimestamp> checked(Optional<OffsetAndTimestamp> found, long timestampMs) {
        boolean isCertain = found.filter(match -> match.timestampMs() >= timestampMs && match.offset() < end())
                .isPresent();
        boolean isEmpty = snapshot.logStartOffset() == snapshot.highWatermark();
        if (!isCertain && !isEmpty && timestampMs <= snapshot.head().maxTimestampMs()) {
            snapshot.requireNoneCompactedAbove(end());
        }
        return found;
    }

    /**
     * Returns the search result, or {@code NO_MATCH} if the isolation level hides that record. Kafka does the same.
     */
    private OffsetLookupResult visible(Optional<OffsetAndTimestamp> found) {
        return found.filter(match -> match.offset() < end())
                .map(match -> listed(match.offset(), Optional.of(match.timestampMs())))
                .orElse(OffsetLookupResult.NO_MATCH);
    }

    /**
     * Returns the timestamp of the first record at or after {@code offset}. Returns empty if there is no such
     * record, or if the reader may not see it. Also returns empty if the request does not ask for timestamps.
     */
    private Optional<Long> timestampAt(long offset) {
        if (!includeTimestamps || offset < snapshot.logStartOffset()) {
            return Optional.empty();
        }
        return firstRecordFrom(offset).filter(first -> first.offset() < end()).map(OffsetAndTimestamp::timestampMs);
    }

    private Optional<OffsetAndTimestamp> firstRecordFrom(long offset) {
        Iterator<BatchByteRange> ranges = snapshot.batchRangesFrom(offset);
        while (ranges.hasNext()) {
            Optional<OffsetAndTimestamp> first = snapshot.read(
                    List.of(ranges.next()),
                    batches -> batches.stream()
                            .flatMap(batch -> batch.firstAtOrAfter(Long.MIN_VALUE, offset).stream())
                            .findFirst());
            if (first.isPresent()) {
                return first;
            }
        }
        return Optional.empty();
    }

    private static OffsetLookupResult listed(long offset, Optional<Long> timestampMs) {
        return new OffsetLookupResult(Optional.of(offset), timestampMs, Optional.of(LeaderEpochValidator.CURRENT));
    }
}

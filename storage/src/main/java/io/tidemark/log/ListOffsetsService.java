package io.tidemark.log;

import io.tidemark.log.ListOffsetsRequest.OffsetQuery;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.ParallelTaskRunner;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import io.tidemark.record.KafkaError;
import io.tidemark.record.OffsetAndTimestamp;
import io.tidemark.record.ResultOrError;
import io.tidemark.topic.TopicPartition;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Finds offsets by timestamp, or special offsets such as the earliest and the latest, like Kafka's ListOffsets.
 * Delegates searches by timestamp to {@link TimestampLookup}. Thread-safe.
 *
 * <p>Kafka's implementation is {@code kafka.server.ReplicaManager.fetchOffset} and
 * {@code UnifiedLog.fetchOffsetByTimestamp}.
 */
public final class ListOffsetsService {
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

    /**
     * Maximum number of partitions that are searched at the same time. This limits the memory: each search can hold a
     * block of a segment or a large batch.
     */
    static final int MAX_AT_ONCE = 32;

    private final TopicAndPartitionFinder partitions;
    private final PartitionReader reader;
    private final Executor executor;

    public ListOffsetsService(TopicAndPartitionFinder partitions, PartitionReader reader, Executor executor) {
        this.partitions = partitions;
        this.reader = reader;
        this.executor = executor;
    }

    /** Returns one result for each requested partition, in request order. */
    public List<ResultOrError<OffsetLookupResult>> list(ListOffsetsRequest request) {
        return list(
                request,
                DuplicatePartitionInRequestCheck.of(request.partitions().stream()
                        .map(OffsetQuery::partition)
                        .toList()),
                Query::find);
    }

    /** Like {@link #list}, but answers every entry, instead of rejecting a partition that is named twice. */
    public List<ResultOrError<OffsetLookupResult>> listAllowingDuplicates(ListOffsetsRequest request) {
        return list(request, Set.of(), Query::find);
    }

    /**
     * Returns the offset at which a reader must start: the one that {@link #listAllowingDuplicates} finds, or else the
     * end of the log. Both come from one snapshot, so a record that is appended meanwhile is never before the answer.
     */
    public List<ResultOrError<Long>> findOffsetsOrEnd(ListOffsetsRequest request) {
        return list(request, Set.of(), Query::findOrEnd);
    }

    private <T> List<ResultOrError<T>> list(
            ListOffsetsRequest request, Set<TopicPartition> duplicates, BiFunction<Query, Long, T> search) {
        return ParallelTaskRunner.map(executor, MAX_AT_ONCE, request.partitions(), entry -> {
            if (duplicates.contains(entry.partition())) {
                return DuplicatePartitionInRequestCheck.refuse(entry.partition());
            }
            return PartitionErrorConverter.guard(entry.partition(), () -> list(request, entry, search));
        });
    }

    private <T> ResultOrError<T> list(
            ListOffsetsRequest request, OffsetQuery entry, BiFunction<Query, Long, T> search) {
        if (entry.timestamp() < EARLIEST_PENDING_UPLOAD) {
            return ResultOrError.failure(
                    KafkaError.UNSUPPORTED_VERSION,
                    "The timestamp " + entry.timestamp()
                            + " is not supported. Use epoch milliseconds of 0 or above, or -1"
                            + " (latest) to -6 (earliest pending upload).");
        }
        return partitions
                .find(entry.partition())
                .then(found -> LeaderEpochValidator.check(entry.currentLeaderEpoch())
                        .then(epoch -> read(
                                found, snapshot -> search.apply(new Query(request, snapshot), entry.timestamp()))));
    }

    private <T> ResultOrError<T> read(ResolvedPartition found, Function<PartitionSnapshot, T> search) {
        return reader.read(found.id(), search)
                .map(ResultOrError::of)
                .orElseGet(() -> ResultOrError.failure(partitions.missingHead(found.topic())));
    }

    /** Finds the offset for one entry of the request. Uses one snapshot of the partition. */
    private record Query(ListOffsetsRequest request, PartitionSnapshot snapshot) {

        long findOrEnd(long timestamp) {
            return find(timestamp).offset().orElseGet(this::end);
        }

        OffsetLookupResult find(long timestamp) {
            if (timestamp >= 0) {
                return visible(checked(new TimestampLookup(snapshot).atOrAfter(timestamp), timestamp));
            }
            long low = snapshot.logStartOffset();
            long merged = snapshot.mergedOffset();
            return switch ((int) timestamp) {
                case LATEST -> listed(end(), timestampAt(end() - 1));
                case EARLIEST -> listed(low, timestampAt(low));
                case MAX_TIMESTAMP -> {
                    long maxTimestampMs = snapshot.head().maxTimestampMs();
                    yield visible(checked(new TimestampLookup(snapshot).maximum(), maxTimestampMs));
                }
                case LATEST_TIERED ->
                    merged <= low ? OffsetLookupResult.NO_MATCH : listed(merged - 1, Optional.empty());
                case EARLIEST_LOCAL, EARLIEST_PENDING_UPLOAD -> listed(Math.max(low, merged), Optional.empty());
                default -> throw new IllegalArgumentException("unsupported timestamp " + timestamp);
            };
        }

        /**
         * Returns the end of the log for this reader: the last stable offset for READ_COMMITTED, otherwise the high
         * watermark.
         */
        private long end() {
            return request.isolation() == IsolationLevel.READ_COMMITTED
                    ? snapshot.lastStableOffset()
                    : snapshot.highWatermark();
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
            if (!request.includeTimestamps() || offset < snapshot.logStartOffset()) {
                return Optional.empty();
            }
            return firstRecordFrom(offset)
                    .filter(first -> first.offset() < end())
                    .map(OffsetAndTimestamp::timestampMs);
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
}

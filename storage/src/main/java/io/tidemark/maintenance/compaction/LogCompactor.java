package io.tidemark.maintenance.compaction;

import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SwapItem;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.LogIterator;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.SegmentsJoinedException;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.table.TableHold;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SegmentCompression;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs log compaction. Each call of {@link #run} handles one partition. Thread-safe. */
public final class LogCompactor {
    /** Maximum number of uncompacted segments to check against {@code max.compaction.lag.ms}. Each costs one read. */
    private static final int MAX_SEGMENTS_CHECKED = 100;

    private final ItemStore items;
    private final ObjectStore objects;
    private final PartitionHeadStore heads;
    private final RuntimeEnvironment environment;
    private final int mapSizeBytes;

    /**
     * Creates a log compaction with a memory limit.
     *
     * @param mapSizeBytes size limit of the map from each record key to its newest offset. Each call of {@link #run}
     *     has its own map.
     */
    public LogCompactor(ItemStore items, ObjectStore objects, RuntimeEnvironment environment, int mapSizeBytes) {
        this.items = items;
        this.objects = objects;
        this.heads = new PartitionHeadStore(items);
        this.environment = environment;
        this.mapSizeBytes = mapSizeBytes;
    }

    /**
     * Compacts the partition, if it needs compaction.
     *
     * @throws StoreUnavailableException if the store does not answer, or if a segment or its object is missing
     */
    public CompactionOutcome run(CompactionInput task) {
        if (!task.config().isCompacted()) {
            return new CompactionOutcome.NotDue(Optional.empty());
        }
        try {
            CompactionOutcome outcome = runForNewRecords(task, false);
            if (!hasWaited(outcome) || task.head().offsets().merged() == 0) {
                return outcome;
            }
            SwapItem.Passes passes = SwapItem.read(items, task.partition()).passes();
            if (passes.unfinished()
                    .filter(cursor -> cursor.scanEnd() > task.dirtyFrom())
                    .isPresent()) {
                outcome = runForNewRecords(task, true);
            }
            boolean isDue = passes.due(task.head().offsets(), task.config())
                    .filter(due -> !due.isAfter(task.now()))
                    .isPresent();
            return isDue && hasWaited(outcome) ? runForTombstones(task) : outcome;
        } catch (SegmentsJoinedException _) {
            return new CompactionOutcome.Overtaken("segments were joined concurrently");
        } catch (StalePartitionHeadException e) {
            return overtakenOrDamaged(task, e);
        }
    }

    /**
     * Returns since when the records behind the unfinished pass have needed a pass of their own. If they come faster
     * than passes end, this time falls further and further back. The queue cannot show that: each run renews its entry.
     */
    public Optional<Instant> nextPassDueSince(CompactionInput task) {
        if (!task.config().isCompacted()) {
            return Optional.empty();
        }
        try {
            return readNextPassDueSince(task);
        } catch (StalePartitionHeadException | StoreUnavailableException _) {
            // The next run reports it.
            return Optional.empty();
        }
    }

    private Optional<Instant> readNextPassDueSince(CompactionInput task) {
        long from = SwapItem.read(items, task.partition())
                .passes()
                .unfinished()
                .map(cursor -> Math.max(cursor.scanEnd(), task.dirtyFrom()))
                .orElse(task.dirtyFrom());
        long end = new TableHold(items, task.topic(), task.partition(), task.now())
                .compactionEnd(task.head())
                .orElse(task.compactableTo());
        List<SegmentStatistics> segments = new ArrayList<>();
        LogIterator.ofSegments(items, task.partition(), task.head().offsets().low(), end)
                .forEachRemaining(segment -> segments.add(SegmentStatistics.of(segment)));
        return UncompactedRange.of(segments, from, end, task.config(), task.now())
                .dueSince(segments, task.config())
                .filter(task.now()::isAfter);
    }

    /** @param isBegun whether a pass has begun with them, so that the dirty ratio does not count */
    private CompactionOutcome runForNewRecords(CompactionInput task, boolean isBegun) {
        if (task.dirtyFrom() >= task.compactableTo()) {
            return new CompactionOutcome.NotDue(Optional.empty());
        }
        return new TableHold(items, task.topic(), task.partition(), task.now())
                .compactionEnd(task.head())
                .map(end -> runUpToHold(task, end, isBegun))
                .orElseGet(() -> runIfDue(task, task.compactableTo(), isBegun));
    }

    private static boolean hasWaited(CompactionOutcome outcome) {
        return outcome instanceof CompactionOutcome.NotDue || outcome instanceof CompactionOutcome.Held;
    }

    /** Passes only the compacted segments. The step must then run again, to learn when the others are due. */
    private CompactionOutcome runForTombstones(CompactionInput task) {
        CompactionOutcome outcome =
                pass(task, new UncompactedRange(task.dirtyFrom(), task.dirtyFrom(), 0, 0, Optional.empty()));
        return outcome instanceof CompactionOutcome.Completed completed
                ? new CompactionOutcome.Completed(completed.head(), true)
                : outcome;
    }

    private CompactionOutcome pass(CompactionInput task, UncompactedRange range) {
        SegmentSwapper swapper = SegmentSwapper.open(
                items, objects, environment, task.partition(), task.config().segmentCompression());
        if (!swapper.prepare()) {
            return new CompactionOutcome.Overtaken("another run has started a compaction pass");
        }
        return new PartitionCompactionRun(items, objects, environment, task, swapper).run(range, mapSizeBytes);
    }

    /** Never reports that all is done, so that the partition stays in the queue until the hold ends. */
    private CompactionOutcome runUpToHold(CompactionInput task, long endOffset, boolean isBegun) {
        if (endOffset <= task.dirtyFrom()) {
            return new CompactionOutcome.Held();
        }
        CompactionOutcome outcome = runIfDue(task, endOffset, isBegun);
        if (outcome instanceof CompactionOutcome.Completed completed) {
            return new CompactionOutcome.Completed(completed.head(), true);
        }
        return outcome instanceof CompactionOutcome.NotDue ? new CompactionOutcome.Held() : outcome;
    }

    private CompactionOutcome runIfDue(CompactionInput task, long endOffset, boolean isBegun) {
        PartitionHead.Offsets offsets = task.head().offsets();
        List<SegmentStatistics> segments = new ArrayList<>();
        List<LogSegment> dirty = new ArrayList<>();
        LogIterator.ofSegments(items, task.partition(), offsets.low(), offsets.merged())
                .forEachRemaining(segment -> {
                    segments.add(SegmentStatistics.of(segment));
                    if (segment.lastOffset() >= task.dirtyFrom() && dirty.size() < MAX_SEGMENTS_CHECKED) {
                        dirty.add(segment);
                    }
                });
        UncompactedRange range = UncompactedRange.of(segments, task.dirtyFrom(), endOffset, task.config(), task.now());
        boolean hasMaxLag = task.config().maxCompactionLag().toMillis() < Long.MAX_VALUE;
        Optional<Long> oldestMs = hasMaxLag ? oldestMs(task.partition(), dirty) : Optional.empty();
        if (!(isBegun && range.to() > range.from()) && !range.isDue(task.config(), oldestMs, task.now())) {
            return new CompactionOutcome.NotDue(range.nextCheck(task.config(), oldestMs));
        }
        return pass(task, range);
    }

    /**
     * Returns the oldest timestamp of these segments, to check {@code max.compaction.lag.ms}. As in Kafka, a segment's
     * timestamp is the {@code maxTimestamp} of its first batch, in epoch milliseconds.
     */
    private Optional<Long> oldestMs(PartitionId partition, List<LogSegment> segments) {
        List<LogSegment> withObject =
                segments.stream().filter(segment -> !segment.blocks().isEmpty()).toList();
        List<Long> firstMs = ParallelTaskRunner.map(
                environment.executor(), withObject, segment -> readFirstTimestamp(partition, segment));
        return firstMs.stream().filter(ms -> ms > 0).min(Long::compare);
    }

    private long readFirstTimestamp(PartitionId partition, LogSegment segment) {
        if (segment.compression() != SegmentCompression.NONE) {
            List<BatchByteRange> firstBlock =
                    BatchByteRange.of(partition, segment).subList(0, 1);
            return WorkMemory.PROCESS.call(
                    BatchLoader.memoryBytes(firstBlock),
                    () -> new BatchLoader(objects).load(firstBlock).getFirst().maxTimestampMs());
        }
        String key = segment.objectKey(partition);
        return objects.get(key, StoredBatch.MAX_TIMESTAMP_POSITION, Long.BYTES)
                .filter(bytes -> bytes.size() == Long.BYTES)
                .orElseThrow(() -> new StalePartitionHeadException("object " + key + " is missing or too short"))
                .asByteBuffer()
                .getLong();
    }

    /**
     * Handles a segment that compaction could not find. If the log start offset has moved, assumes that retention or
     * DeleteRecords deleted the segment, and stops the compaction. Otherwise the partition is damaged, and this method
     * throws.
     */
    private CompactionOutcome overtakenOrDamaged(CompactionInput task, StalePartitionHeadException missing) {
        long logStart = task.head().offsets().low();
        boolean isUnmoved = heads.read(task.partition())
                .filter(head -> head.offsets().low() == logStart)
                .isPresent();
        if (isUnmoved) {
            throw missing.lasting(task.partition().partition());
        }
        return new CompactionOutcome.Overtaken("segments were removed concurrently");
    }
}

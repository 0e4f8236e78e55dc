package io.tidemark.maintenance.compaction;

import io.tidemark.layout.CompactionCursor;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SwapItem;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.EarlyDownloads;
import io.tidemark.partition.LogIterator;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One compaction pass over one partition. Each pass needs a new instance. Used by one thread. */
final class PartitionCompactionRun {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionCompactionRun.class);

    private final ItemStore items;
    private final ObjectStore objects;
    private final EarlyDownloads downloads;
    private final BatchLoader batches;
    private final PartitionHeadStore heads;
    private final RuntimeEnvironment environment;
    private final CompactionInput task;
    private final SegmentSwapper swapper;

    private long horizonMs = Long.MAX_VALUE;
    private int segmentsRead;
    private int segmentsRewritten;
    private long sizeBytesBefore;
    private long sizeBytesAfter;

    PartitionCompactionRun(
            ItemStore items,
            ObjectStore objects,
            RuntimeEnvironment environment,
            CompactionInput task,
            SegmentSwapper swapper) {
        this.items = items;
        this.objects = objects;
        this.downloads = new EarlyDownloads(objects);
        this.batches = new BatchLoader(objects, downloads);
        this.heads = new PartitionHeadStore(items);
        this.environment = environment;
        this.task = task;
        this.swapper = swapper;
    }

    /** Stops a compaction early. Caught in {@link PartitionCompactionRun#run}. */
    private static final class EndedEarly extends RuntimeException {
        private static final long serialVersionUID = 1L;
        private final transient CompactionOutcome outcome;

        EndedEarly(CompactionOutcome outcome) {
            this.outcome = outcome;
        }
    }

    CompactionOutcome run(UncompactedRange range, int mapSizeBytes) {
        Optional<CompactionCursor> cursor = swapper.state().passes().unfinished();
        CompactionStartPoint startPoint = CompactionStartPoint.of(task, range, cursor);
        if (startPoint.isContinued()) {
            horizonMs = swapper.state().passes().horizonMs();
        }
        Instant scanDeadline = startPoint.scanDeadline(environment.clock().instant(), task.end());
        AbortedTransactionLoader aborted = new AbortedTransactionLoader(items, task, startPoint.scanEnd());
        KeyOffsetTableBuilder keys = new KeyOffsetTableBuilder(range.from(), aborted.end(), mapSizeBytes);
        try (downloads) {
            readKeys(keys, range.from(), aborted, scanDeadline);
            rewriteSegments(startPoint, keys, aborted);
            boolean more = keys.end() < range.to() || range.blockedUntil().isPresent();
            return commit(keys, more);
        } catch (EndedEarly ended) {
            return ended.outcome;
        }
    }

    /**
     * Builds a map from each record key to its newest offset, for the segments that are not compacted yet. Stops when
     * the map is full or the deadline passes. Checks the deadline only after each segment, so that every run makes
     * progress.
     */
    private void readKeys(KeyOffsetTableBuilder keys, long from, AbortedTransactionLoader aborted, Instant until) {
        CompactionTransactionTracker transactions = aborted.newTracker(Set.of());
        Iterator<LogSegment> dirty = segments(from, aborted.end());
        while (dirty.hasNext() && !keys.isFull()) {
            LogSegment segment = dirty.next();
            try {
                keys.add(task.partition(), segment, batches, transactions);
            } catch (StalePartitionHeadException e) {
                throw overtakenOrDamaged(segment, e);
            }
            if (isOver(until)) {
                keys.endAt(segment.lastOffset() + 1);
                return;
            }
        }
    }

    /**
     * Rewrites the segments that contain outdated records. At the time limit, saves the progress for the next
     * maintenance run. Always handles at least one segment, so that every maintenance run makes progress.
     */
    private void rewriteSegments(
            CompactionStartPoint startPoint, KeyOffsetTableBuilder keys, AbortedTransactionLoader aborted) {
        CompactionTransactionTracker transactions = aborted.newTracker(startPoint.openProducers());
        OutdatedRecordRemover filter = new OutdatedRecordRemover(
                keys, transactions, task.now(), task.config().deleteRetention());
        Iterator<LogSegment> segments = segments(startPoint.next(), keys.end());
        while (segments.hasNext()) {
            LogSegment segment = segments.next();
            CompactionCursor before = cursorAt(keys, segment.beginOffset(), transactions);
            try {
                rewrite(segment, filter).ifPresent(rewritten -> replace(segment, rewritten, before));
            } catch (StalePartitionHeadException e) {
                throw overtakenOrDamaged(segment, e);
            }
            horizonMs = Math.min(horizonMs, filter.earliestHorizonMs());
            aborted.deleteWithoutMarker(filter, segment.beginOffset(), segment.lastOffset());
            if (segments.hasNext() && isOver(task.end())) {
                saveCursor(keys, segment.lastOffset() + 1, transactions);
                throw new EndedEarly(new CompactionOutcome.TimeLimitReached());
            }
        }
    }

    private Iterator<LogSegment> segments(long from, long end) {
        return downloads.alongSegments(task.partition(), LogIterator.ofSegments(items, task.partition(), from, end));
    }

    private boolean isOver(Instant time) {
        return !environment.clock().instant().isBefore(time);
    }

    private Optional<LogSegment> rewrite(LogSegment segment, OutdatedRecordRemover filter) {
        // The object id is created lazily. It needs the store's time, which costs a request that an unchanged segment
        // can avoid.
        try (SegmentRewriter rewrite = new SegmentRewriter(
                objects,
                batches,
                task.partition(),
                List.of(segment),
                swapper::newObjectId,
                task.config().segmentCompression())) {
            Optional<LogSegment> rewritten = rewrite.run(filter::apply);
            segmentsRead++;
            if (rewritten.isPresent()) {
                segmentsRewritten++;
            }
            sizeBytesBefore += segment.sizeBytes();
            sizeBytesAfter += rewritten.orElse(segment).sizeBytes();
            return rewritten;
        }
    }

    /**
     * Swaps in the rewritten segment, and stores the cursor with the same write. An interrupted pass may already have
     * lowered the dirty ratio below its threshold, and the cursor makes sure that it is still resumed.
     */
    private void replace(LogSegment segment, LogSegment rewritten, CompactionCursor before) {
        if (!swapper.swap(List.of(segment), rewritten.with(segment.history()), stateWith(before))) {
            throw overtaken(segment);
        }
    }

    private ItemKey key(LogSegment segment) {
        return LogSegment.key(task.partition(), segment.beginOffset());
    }

    /**
     * Returns the exception to throw when the object of a segment is missing.
     *
     * <p>If another process has replaced or deleted the segment, this is harmless: {@link EndedEarly} stops the
     * compaction. Otherwise data is lost, and the result is a {@link StoreUnavailableException}.
     */
    private RuntimeException overtakenOrDamaged(LogSegment segment, StalePartitionHeadException missing) {
        boolean isUnchanged = items.get(key(segment))
                .map(item -> LogSegment.decode(key(segment), item))
                .filter(current -> current.object().equals(segment.object()))
                .isPresent();
        if (isUnchanged) {
            return missing.lasting(task.partition().partition());
        }
        return overtaken(segment);
    }

    private static EndedEarly overtaken(LogSegment segment) {
        return new EndedEarly(new CompactionOutcome.Overtaken(
                "the segment at offset " + segment.beginOffset() + " was replaced or removed concurrently"));
    }

    private CompactionCursor cursorAt(
            KeyOffsetTableBuilder keys, long next, CompactionTransactionTracker transactions) {
        return new CompactionCursor(task.head().offsets().cleaned(), keys.end(), next, transactions.openProducers());
    }

    private SwapItem stateWith(CompactionCursor cursor) {
        return swapper.state().with(new SwapItem.Passes(Optional.of(cursor), horizonMs, 0));
    }

    /** Saves the progress, so that the next maintenance run can resume this compaction. */
    private void saveCursor(KeyOffsetTableBuilder keys, long next, CompactionTransactionTracker transactions) {
        swapper.save(stateWith(cursorAt(keys, next, transactions)));
        LOG.warn(
                "compaction ran out of time and continues in the next run, topic={} partition={} next={}"
                        + " scanEnd={} segments={} rewritten={}",
                task.topic().name(),
                task.partition().partition(),
                next,
                keys.end(),
                segmentsRead,
                segmentsRewritten);
    }

    private CompactionOutcome commit(KeyOffsetTableBuilder keys, boolean more) {
        ItemUpdate update = ItemUpdate.builder()
                .when(ItemFormatVersion.currentCondition())
                .when(ItemCondition.equal(
                        PartitionHead.CLEANED,
                        ItemValue.of(task.head().offsets().cleaned())))
                .set(PartitionHead.CLEANED, ItemValue.of(keys.end()))
                .build();
        if (!(heads.update(task.partition(), update)
                instanceof ConditionalWriteResult.Applied<PartitionHead> applied)) {
            return new CompactionOutcome.Overtaken("another run has compacted the partition");
        }
        // Segments have shrunk, so the search for segments to join starts over. If this write is lost, another pass
        // becomes due.
        swapper.save(swapper.state()
                .with(new SwapItem.Passes(Optional.empty(), horizonMs, keys.end()))
                .with(SwapItem.Search.NONE));
        LOG.info(
                "compacted, topic={} partition={} cleaned={} keys={} segments={} rewritten={} bytesBefore={}"
                        + " bytesAfter={} elapsedMs={}",
                task.topic().name(),
                task.partition().partition(),
                keys.end(),
                keys.newestOffsets().size(),
                segmentsRead,
                segmentsRewritten,
                sizeBytesBefore,
                sizeBytesAfter,
                Duration.between(task.now(), environment.clock().instant()).toMillis());
        return new CompactionOutcome.Completed(applied.item(), more);
    }
}

package io.tidemark.maintenance;

import io.tidemark.concurrent.ParallelLoop;
import io.tidemark.layout.BatchLocations;
import io.tidemark.layout.BatchLocationsCursor;
import io.tidemark.layout.Frames;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.Span;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.LogIterator;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintenance step that gives {@link BatchLocations} to the index entries of segments that lack them. It checks each
 * segment once, and reads only the objects of those. Thread-safe.
 *
 * <p>A merge writes batch locations itself. They are missing if an earlier release has merged, if a merge has stopped
 * half-way, or if the index was rebuilt.
 */
final class AddBatchLocationsStep implements MaintenanceStep {
    /** One visit reads objects until it has this much. So old data does not keep other partitions waiting. */
    static final long BYTES_PER_VISIT = 2L * LogSegment.MAX_SIZE_BYTES;

    static final int SEGMENTS_PER_VISIT = 256;

    /** An entry has the spans of at least this many bytes, if the timestamps rise. */
    private static final int BYTES_PER_ENTRY = 40 * Span.MAX_JOINED_BYTES;

    private static final Logger LOG = LoggerFactory.getLogger(AddBatchLocationsStep.class);

    private final ItemStore items;
    private final BatchLoader loader;
    private final MaintenanceTimeLimits time;
    private final boolean isRequested;

    /** @param isRequested whether an operator has named this step. It then goes on until the run ends. */
    AddBatchLocationsStep(ItemStore items, ObjectStore objects, MaintenanceTimeLimits time, boolean isRequested) {
        this.items = items;
        this.loader = new BatchLoader(objects);
        this.time = time;
        this.isRequested = isRequested;
    }

    @Override
    public MaintenanceStepName name() {
        return MaintenanceStepName.ADD_PLACES;
    }

    @Override
    public MaintenanceStepResult run(MaintenanceStepInput job) {
        long first = BatchLocationsCursor.firstUnchecked(
                items, job.partition(), job.head(), job.topic().config());
        long merged = job.head().offsets().merged();
        LogIterator<LogSegment> segments = LogIterator.ofSegments(items, job.partition(), first, merged);
        long next = first;
        long readBytes = 0;
        for (int i = 0; i < SEGMENTS_PER_VISIT && readBytes < BYTES_PER_VISIT && segments.hasNext(); i++) {
            if (time.isOverForPartitions()) {
                break;
            }
            LogSegment segment = segments.next();
            readBytes += addLocations(job, segment);
            next = segment.lastOffset() + 1;
        }
        if (next > first) {
            BatchLocationsCursor cursor =
                    new BatchLocationsCursor(job.head().timeIndex().indexVersion(), next);
            items.put(BatchLocationsCursor.key(job.partition()), cursor.encode(), List.of());
        }
        if (next < merged && !isRequested) {
            return MaintenanceStepResult.idleUntil(job.now().plusMillis(1));
        }
        return next < merged || readBytes > 0
                ? new MaintenanceStepResult.Done(job.head(), next < merged)
                : MaintenanceStepResult.idle();
    }

    /** Returns how many bytes of the segment's object were read. */
    private long addLocations(MaintenanceStepInput job, LogSegment segment) {
        TimeIndexEntryMerger entries = new TimeIndexEntryMerger(
                items,
                job.partition(),
                job.head(),
                segment,
                (int) (segment.sizeBytes() / BYTES_PER_ENTRY) + 1,
                ParallelLoop.ONE);
        if (!entries.lacksLocations()) {
            return 0;
        }
        addLocations(job, segment, entries, loader);
        return segment.sizeBytes();
    }

    /** Reads the object of the segment, and replaces its entries. */
    static void addLocations(
            MaintenanceStepInput job, LogSegment segment, TimeIndexEntryMerger entries, BatchLoader loader) {
        try {
            Map<Integer, Frames> framesByEnd = new LinkedHashMap<>();
            SpanCollector spans = new SpanCollector(framesByEnd::containsKey);
            for (List<BatchByteRange> chunk : BatchLoader.chunks(job.partition(), List.of(segment), 0)) {
                BatchLoader.FramedBatches loaded = loader.loadWithFrames(chunk);
                loaded.frames().forEach(frame -> framesByEnd.put(frame.end(), frame));
                loaded.batches().forEach(spans::add);
            }
            entries.mergeWithLocations(spans.finish(List.copyOf(framesByEnd.values())));
        } catch (CorruptBatchException | StalePartitionHeadException e) {
            // Its entries stay as they are. Otherwise each run would fail here, and no later segment would get batch
            // locations.
            LOG.warn(
                    "cannot add batch locations to the time index, because a segment is damaged or"
                            + " missing, topic={} partition={}",
                    job.topic().name(),
                    job.partition().partition(),
                    e);
        }
    }
}

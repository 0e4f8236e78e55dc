package io.tidemark.maintenance;

import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintenance step that rebuilds a partition's time index, and switches to the new version atomically. Thread-safe.
 *
 * <p>The index tells a lookup by timestamp where to start reading. It lists a page only if the page has a larger
 * timestamp than all earlier pages. For example, after a record dated 2100, pages with normal timestamps get no entry.
 * Once that record is deleted, lookups would have to scan these pages one by one.
 *
 * <p>So this step rebuilds the index when the segment or page with the largest timestamp is entirely below the log
 * start. To detect this, it reads the segments and pages below the log start. So it must run before
 * {@link DeleteObsoletePagesAndSegmentsStep} deletes them. This step also builds a missing index.
 *
 * <p>Compaction can also remove the record with the largest timestamp. This causes no rebuild, because detecting it
 * would take a full scan.
 */
final class RebuildTimeIndexStep implements MaintenanceStep {
    /** Maximum number of attempts to switch to the new time index. A concurrent seal makes an attempt fail. */
    private static final int MAX_ROUNDS = 10;

    private static final int ITEMS_PER_QUERY = 100;

    private static final Logger LOG = LoggerFactory.getLogger(RebuildTimeIndexStep.class);

    private final ItemStore items;
    private final PartitionHeadStore heads;
    private final Clock clock;
    private final boolean isRequested;
    private final Set<PartitionId> rebuiltOnRequest = ConcurrentHashMap.newKeySet();

    /**
     * Creates the step for one maintenance run.
     *
     * @param isRequested whether an operator has named this step and the topics. It then rebuilds each index once,
     *     because only a full scan could show that entries are missing.
     */
    RebuildTimeIndexStep(ItemStore items, Clock clock, boolean isRequested) {
        this.isRequested = isRequested;
        this.items = items;
        this.heads = new PartitionHeadStore(items);
        this.clock = clock;
    }

    @Override
    public MaintenanceStepName name() {
        return MaintenanceStepName.REBUILD_INDEX;
    }

    @Override
    public MaintenanceStepResult run(MaintenanceStepInput job) {
        boolean isForced = isRequested && rebuiltOnRequest.add(job.partition());
        if (!isForced && !isDue(job)) {
            return MaintenanceStepResult.idle();
        }
        Instant start = clock.instant();
        TimeIndexBuilder builder = new TimeIndexBuilder(items, job.partition(), job.head());
        Optional<PartitionHead> head = Optional.of(job.head());
        for (int round = 0; round < MAX_ROUNDS && head.isPresent(); round++) {
            if (!builder.extendTo(head.get(), () -> isOver(job))) {
                log("time index is only partly rebuilt", job, builder, start);
                return MaintenanceStepResult.Unfinished.INSTANCE;
            }
            switch (heads.update(job.partition(), builder.switchToNewVersion(head.get()))) {
                case ConditionalWriteResult.Applied(var switched) -> {
                    log("time index rebuilt", job, builder, start);
                    deleteEntriesBefore(job.partition(), builder.newVersion());
                    // Ask to run this step again, because deletions during this rebuild may require another one.
                    return new MaintenanceStepResult.Done(switched, true);
                }
                case ConditionalWriteResult.ConditionFailed(var current) ->
                    head = current.filter(builder::canContinueWith);
            }
        }
        return new MaintenanceStepResult.Skipped("the partition or its time index was changed concurrently");
    }

    private boolean isOver(MaintenanceStepInput job) {
        return !clock.instant().isBefore(job.end());
    }

    private void log(String message, MaintenanceStepInput job, TimeIndexBuilder builder, Instant start) {
        LOG.info(
                "{}, topic={} partition={} items={} elapsedMs={}",
                message,
                job.topic().name(),
                job.partition().partition(),
                builder.parts(),
                Duration.between(start, clock.instant()).toMillis());
    }

    private boolean isDue(MaintenanceStepInput job) {
        PartitionHead.TimeIndexState index = job.head().timeIndex();
        if (index.indexVersion() == 0) {
            return true;
        }
        return index.fromOffset() < job.head().offsets().low()
                && index.maxTimestampMs() > SegmentOrPage.NO_TIMESTAMP
                && maxTimestampBelowLogStart(job) >= index.maxTimestampMs();
    }

    /**
     * Returns the largest timestamp of the data that is about to be deleted: the segments and pages below the log
     * start.
     */
    private long maxTimestampBelowLogStart(MaintenanceStepInput job) {
        PartitionHead.Offsets offsets = job.head().offsets();
        long segmentsEnd = Math.min(offsets.low(), offsets.merged());
        long max = SegmentOrPage.NO_TIMESTAMP;
        if (segmentsEnd > 0) {
            ItemRangeQuery segments = LogSegment.between(job.partition(), 0, segmentsEnd, ITEMS_PER_QUERY);
            max = maxTimestamp(segments, LogSegment::decode, job.head());
        }
        if (offsets.merged() < offsets.low()) {
            ItemRangeQuery pages =
                    BatchReferencePage.between(job.partition(), offsets.merged(), offsets.low(), ITEMS_PER_QUERY);
            max = Math.max(max, maxTimestamp(pages, BatchReferencePage::decode, job.head()));
        }
        return max;
    }

    private long maxTimestamp(
            ItemRangeQuery range, BiFunction<ItemKey, Item, SegmentOrPage> decoder, PartitionHead head) {
        long max = SegmentOrPage.NO_TIMESTAMP;
        for (SegmentOrPage part : ItemIterator.each(items, range, decoder)) {
            if (head.timeIndex().fromOffset() <= part.lastOffset()
                    && part.lastOffset() < head.offsets().low()) {
                max = Math.max(max, part.maxTimestampMs());
            }
        }
        return max;
    }

    /**
     * Deletes the time-index entries of all versions below {@code version}. Crashed maintenance runs may have left
     * several old versions.
     */
    private void deleteEntriesBefore(PartitionId partition, long version) {
        for (ItemRangeQuery range : TimeIndexEntry.ofOtherVersions(partition, version, ITEMS_PER_QUERY)) {
            for (ItemKey key : ItemIterator.each(items, range, (found, _) -> found)) {
                if (TimeIndexEntry.version(key) < version) {
                    items.delete(key, List.of());
                }
            }
        }
    }
}

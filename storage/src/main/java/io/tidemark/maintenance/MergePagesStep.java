package io.tidemark.maintenance;

import io.tidemark.compaction.SegmentWriter;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.topic.TopicConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Maintenance step that copies the batches of many {@link BatchReferencePage}s into one {@link LogSegment}. Readers
 * then need fewer requests. Thread-safe.
 *
 * <p>The head stores the offset at which the segments end. This step commits a merge by advancing that offset.
 */
final class MergePagesStep implements MaintenanceStep {
    private static final int PAGES_PER_QUERY = 100;

    private final ItemStore items;
    private final ObjectStore objects;
    private final PartitionHeadStore heads;
    private final BatchLoader batches;
    private final TimeIndexEntryMerger indexMerge;
    private final RuntimeEnvironment environment;
    private final Duration maxAge;

    /** @param maxAge pages of this age are merged even if they are too small to fill a segment */
    MergePagesStep(ItemStore items, ObjectStore objects, RuntimeEnvironment environment, Duration maxAge) {
        this.items = items;
        this.objects = objects;
        this.heads = new PartitionHeadStore(items);
        this.batches = new BatchLoader(objects);
        this.indexMerge = new TimeIndexEntryMerger(items);
        this.environment = environment;
        this.maxAge = maxAge;
    }

    @Override
    public MaintenanceStepName name() {
        return MaintenanceStepName.MERGE;
    }

    @Override
    public MaintenanceStepResult run(MaintenanceStepInput job) {
        PartitionHead.Offsets offsets = job.head().offsets();
        long start = Math.max(offsets.low(), offsets.merged());
        if (start >= offsets.sealed()) {
            return MaintenanceStepResult.idle();
        }
        int limitBytes = Math.min(job.topic().config().segmentSizeBytes(), LogSegment.MAX_SIZE_BYTES);
        List<BatchReferencePage> pages = readPages(job, start, limitBytes);
        if (pages.isEmpty()) {
            return new MaintenanceStepResult.Skipped("another run has merged or deleted the pages");
        }
        Instant waitingSince = Instant.ofEpochMilli(pages.get(0).newestObjectMs());
        Instant due = waitingSince.plus(maxWait(job.topic().config()));
        if (!fillsSegment(pages, job.head(), limitBytes) && due.isAfter(job.now())) {
            return new MaintenanceStepResult.Idle(Optional.of(due), Optional.of(waitingSince));
        }
        LogSegment segment = readUncommitted(job).orElseGet(() -> write(job, pages));
        return commit(job, segment, pages);
    }

    /**
     * Returns the pages to merge into one segment, beginning with the page that contains the offset {@code start}. Adds
     * more pages as long as the total size is at most {@code limitBytes}. Returns an empty list if the first page was
     * concurrently merged or deleted.
     */
    private List<BatchReferencePage> readPages(MaintenanceStepInput job, long start, int limitBytes) {
        Optional<BatchReferencePage> first = ItemIterator.first(
                        items, BatchReferencePage.atOrBelow(job.partition(), start))
                .map(found -> BatchReferencePage.decode(found.key(), found.item()))
                .filter(page -> page.lastOffset() >= start);
        if (first.isEmpty()) {
            return List.of();
        }
        List<BatchReferencePage> pages = new ArrayList<>();
        pages.add(first.get());
        long sizeBytes = first.get().sizeBytes();
        long next = first.get().lastOffset() + 1;
        long sealed = job.head().offsets().sealed();
        ItemIterator later =
                new ItemIterator(items, BatchReferencePage.between(job.partition(), next, sealed, PAGES_PER_QUERY));
        while (next < sealed && later.hasNext()) {
            ItemQueryResult.ItemWithKey found = later.next();
            BatchReferencePage page = BatchReferencePage.decode(found.key(), found.item());
            sizeBytes += page.sizeBytes();
            if (page.baseOffset() != next || sizeBytes > limitBytes) {
                break;
            }
            pages.add(page);
            next = page.lastOffset() + 1;
        }
        return pages;
    }

    private static boolean fillsSegment(List<BatchReferencePage> pages, PartitionHead head, int limitBytes) {
        long sizeBytes = pages.stream().mapToLong(BatchReferencePage::sizeBytes).sum();
        boolean hasLaterPages =
                pages.get(pages.size() - 1).lastOffset() + 1 < head.offsets().sealed();
        return sizeBytes >= limitBytes || hasLaterPages;
    }

    /**
     * Returns how long to wait for enough pages to fill a segment. Compacted topics may get a shorter wait, because
     * records can be compacted only after the merge.
     */
    private Duration maxWait(TopicConfig config) {
        if (!config.isCompacted()) {
            return maxAge;
        }
        return Collections.min(List.of(maxAge, config.segmentTime(), config.maxCompactionLag()));
    }

    /**
     * Returns the segment of an unfinished earlier merge, if there is one. A merge first stores its segment, and then
     * commits it by updating the head. If it stops in between, the next merge can commit that segment instead of
     * writing a new one.
     */
    private Optional<LogSegment> readUncommitted(MaintenanceStepInput job) {
        ItemKey key = LogSegment.key(job.partition(), job.head().offsets().merged());
        return items.get(key).map(item -> LogSegment.decode(key, item));
    }

    private LogSegment write(MaintenanceStepInput job, List<BatchReferencePage> pages) {
        ObjectId object = ObjectId.create(items.now(environment.clock()), environment.random());
        long begin = job.head().offsets().merged();
        LogSegment written;
        try (SegmentWriter writer =
                new SegmentWriter(objects, job.partition(), begin, pages.get(0).baseOffset(), object)) {
            for (List<BatchByteRange> chunk :
                    BatchLoader.chunks(job.partition(), pages, pages.get(0).baseOffset())) {
                writer.addAll(chunk, batches.load(chunk));
            }
            written = writer.commit(
                    pages.get(pages.size() - 1).lastOffset(),
                    pages.stream()
                            .mapToLong(BatchReferencePage::newestObjectMs)
                            .max()
                            .orElseThrow(),
                    job.head().layout());
        } catch (StalePartitionHeadException e) {
            throw new StoreUnavailableException(Effect.NONE, "a batch is missing, although a page refers to it", e);
        }
        ItemKey key = LogSegment.key(job.partition(), begin);
        if (items.put(key, written.encode(), List.of(ItemFormatVersion.absentCondition()))
                instanceof ConditionalWriteResult.ConditionFailed<Item> failed) {
            // another merge has already stored a segment at this offset, so use that segment
            return LogSegment.decode(key, failed.current().orElseThrow());
        }
        return written;
    }

    private MaintenanceStepResult commit(MaintenanceStepInput job, LogSegment segment, List<BatchReferencePage> pages) {
        ItemUpdate update = ItemUpdate.builder()
                .when(ItemFormatVersion.currentCondition())
                .when(ItemCondition.equal(
                        PartitionHead.MERGED, ItemValue.of(job.head().offsets().merged())))
                .set(PartitionHead.MERGED, ItemValue.of(segment.lastOffset() + 1))
                .build();
        if (!(heads.update(job.partition(), update) instanceof ConditionalWriteResult.Applied<PartitionHead> applied)) {
            return new MaintenanceStepResult.Skipped("another run merged the same pages");
        }
        List<BatchReferencePage> merged = pages.stream()
                .filter(page -> page.lastOffset() <= segment.lastOffset())
                .toList();
        indexMerge.merge(job.partition(), applied.item(), merged);
        // after a crash in this loop, DeleteObsoletePagesAndSegmentsStep deletes the remaining merged pages
        merged.forEach(page -> items.delete(BatchReferencePage.key(job.partition(), page.baseOffset()), List.of()));
        return new MaintenanceStepResult.Done(applied.item(), true);
    }
}

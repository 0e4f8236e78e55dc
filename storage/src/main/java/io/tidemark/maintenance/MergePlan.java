package io.tidemark.maintenance;

import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.PartitionHead;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.TopicConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The pages that would form the next segment of a partition.
 *
 * @param pages consecutive pages, at least one
 * @param limitBytes the size of a full segment
 */
record MergePlan(MaintenanceStepInput job, List<BatchReferencePage> pages, int limitBytes) {
    /** A partition with this many references is merged at once, because a fetch pays for each of them. */
    static final int MANY_REFERENCES = 1_000;

    /** A partition with this many references takes part in the merge of a neighbour, which reads its objects anyway. */
    static final int REFERENCES_TO_JOIN = 100;

    /** Limits the memory of a plan, and the work that a crash can undo. */
    static final int MAX_REFERENCES = 8_192;

    private static final int PAGES_PER_QUERY = 100;

    /** Returns whether the head says that the partition has pages to merge. */
    static boolean hasPages(PartitionHead head) {
        return start(head) < head.offsets().sealed();
    }

    private static long start(PartitionHead head) {
        return Math.max(head.offsets().low(), head.offsets().merged());
    }

    /**
     * Reads the first pages that are not merged, as many as fit into a segment. Returns empty if the first page was
     * merged or deleted meanwhile.
     */
    static Optional<MergePlan> read(ItemStore items, MaintenanceStepInput job, int maxBytes) {
        int limitBytes = Math.min(job.topic().config().segmentSizeBytes(), maxBytes);
        long start = start(job.head());
        return ItemIterator.first(items, BatchReferencePage.atOrBelow(job.partition(), start))
                .map(found -> BatchReferencePage.decode(found.key(), found.item()))
                .filter(page -> page.lastOffset() >= start)
                .map(first -> new MergePlan(job, readFrom(items, job, first, limitBytes), limitBytes));
    }

    private static List<BatchReferencePage> readFrom(
            ItemStore items, MaintenanceStepInput job, BatchReferencePage first, int limitBytes) {
        List<BatchReferencePage> pages = new ArrayList<>(List.of(first));
        long sizeBytes = first.sizeBytes();
        int references = first.references().size();
        long next = first.lastOffset() + 1;
        long sealed = job.head().offsets().sealed();
        ItemIterator later =
                new ItemIterator(items, BatchReferencePage.between(job.partition(), next, sealed, PAGES_PER_QUERY));
        while (next < sealed && later.hasNext()) {
            ItemQueryResult.ItemWithKey found = later.next();
            BatchReferencePage page = BatchReferencePage.decode(found.key(), found.item());
            sizeBytes += page.sizeBytes();
            references += page.references().size();
            if (page.baseOffset() != next || sizeBytes > limitBytes || references > MAX_REFERENCES) {
                break;
            }
            pages.add(page);
            next = page.lastOffset() + 1;
        }
        return pages;
    }

    long sizeBytes() {
        return pages.stream().mapToLong(BatchReferencePage::sizeBytes).sum();
    }

    int references() {
        return pages.stream().mapToInt(page -> page.references().size()).sum();
    }

    /** Returns whether these pages start a merge: they fill a segment, have many references, are old, or hold up an erasure. */
    boolean isDue(Duration maxAge) {
        boolean hasLaterPages =
                pages.getLast().lastOffset() + 1 < job.head().offsets().sealed();
        return hasLaterPages
                || start(job.head()) < job.head().offsets().erased()
                || sizeBytes() >= limitBytes
                || references() >= MANY_REFERENCES
                || !dueByAge(maxAge).isAfter(job.now());
    }

    /** Returns the result of the merge step if these pages are not merged now. */
    MaintenanceStepResult waiting(Duration maxAge) {
        return new MaintenanceStepResult.Idle(Optional.of(dueByAge(maxAge)), Optional.of(waitingSince()));
    }

    private Instant waitingSince() {
        return Instant.ofEpochMilli(pages.get(0).newestObjectMs());
    }

    /** Compacted topics may get a shorter wait, because records can be compacted only after the merge. */
    private Instant dueByAge(Duration maxAge) {
        TopicConfig config = job.topic().config();
        Duration wait = config.isCompacted()
                ? Collections.min(List.of(maxAge, config.segmentTime(), config.maxCompactionLag()))
                : maxAge;
        return waitingSince().plus(wait);
    }
}

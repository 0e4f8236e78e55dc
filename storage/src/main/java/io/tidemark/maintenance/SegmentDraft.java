package io.tidemark.maintenance;

import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.BatchReferenceWithOffset;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.Span;
import io.tidemark.maintenance.compaction.SegmentWriter;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The segment that a merge is writing for one partition. A failure is kept instead of thrown, so that the other
 * partitions of the group can go on. Used by one thread at a time.
 */
final class SegmentDraft implements AutoCloseable {
    private final MergePlan plan;
    private final ObjectStore objects;
    private final ObjectId object;
    private final SpanCollector spans = new SpanCollector(position -> writer().endsFrameAt(position));
    private List<BatchReferenceWithOffset> references;
    private int copied;
    private Optional<SegmentWriter> writer = Optional.empty();
    private Optional<RuntimeException> failure = Optional.empty();

    SegmentDraft(MergePlan plan, ObjectStore objects, ObjectId object) {
        this.plan = plan;
        this.objects = objects;
        this.object = object;
        // Deleted batches are left out, so that a trim gets a partition past a lost one.
        this.references = plan.pages().stream()
                .flatMap(page -> page.referencesWithOffsets().stream())
                .filter(batch ->
                        batch.lastOffset() >= plan.job().head().offsets().low())
                .toList();
    }

    MergePlan plan() {
        return plan;
    }

    /** Returns the references that are still to be copied, in offset order. There are none after a failure. */
    List<BatchReferenceWithOffset> remaining() {
        return failure.isPresent() ? List.of() : references.subList(copied, references.size());
    }

    /** Copies the batches of the first {@linkplain #remaining remaining} references, which have these ranges. */
    void copy(List<BatchByteRange> ranges, Function<List<BatchByteRange>, List<StoredBatch>> load) {
        try {
            List<StoredBatch> batches = load.apply(ranges);
            writer().addAll(ranges, batches);
            batches.forEach(spans::add);
            copied += ranges.size();
        } catch (StalePartitionHeadException e) {
            fail(new StoreUnavailableException(
                    Effect.NONE, "a batch is missing, although a page refers to it; see `tidemark repair`", e));
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    private SegmentWriter writer() {
        if (writer.isEmpty()) {
            MaintenanceStepInput job = plan.job();
            long firstOffset = references.get(0).baseOffset();
            writer = Optional.of(new SegmentWriter(
                    objects,
                    job.partition(),
                    job.head().offsets().merged(),
                    firstOffset,
                    object,
                    job.topic().config().segmentCompression()));
        }
        return writer.orElseThrow();
    }

    boolean isBegun() {
        return copied > 0;
    }

    void fail(RuntimeException cause) {
        failure = Optional.of(cause);
    }

    /** Drops the pages that are not begun yet. A segment must end where a page ends. */
    void endAfterCurrentPage() {
        long lastCopied = isBegun() ? references.get(copied - 1).lastOffset() : -1;
        long end = plan.pages().stream()
                .mapToLong(BatchReferencePage::baseOffset)
                .filter(begin -> begin > lastCopied)
                .findFirst()
                .orElse(Long.MAX_VALUE);
        references =
                references.stream().filter(batch -> batch.baseOffset() < end).toList();
    }

    /**
     * Completes the object of the segment, or throws the failure. Returns empty if the draft ended before its first
     * page.
     */
    Optional<LogSegment> complete() {
        if (failure.isPresent()) {
            throw failure.get();
        }
        if (!isBegun()) {
            return Optional.empty();
        }
        long lastOffset = references.get(copied - 1).lastOffset();
        long newestObjectMs = plan.pages().stream()
                .filter(page -> page.lastOffset() <= lastOffset)
                .mapToLong(BatchReferencePage::newestObjectMs)
                .max()
                .orElseThrow();
        return Optional.of(writer().commit(lastOffset, newestObjectMs));
    }

    /** Returns the spans of a stored segment. Returns empty if another merge has written its object. */
    Optional<List<Span>> spansOf(LogSegment stored) {
        if (!stored.object().equals(object)) {
            return Optional.empty();
        }
        return Optional.of(spans.finish(writer().frames()));
    }

    @Override
    public void close() {
        writer.ifPresent(SegmentWriter::close);
    }
}

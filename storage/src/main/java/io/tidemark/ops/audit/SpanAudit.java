package io.tidemark.ops.audit;

import io.tidemark.layout.BatchLocations;
import io.tidemark.layout.Frames;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.Span;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.record.StoredBatch;
import java.util.List;
import java.util.Optional;

/** Compares the spans of one index entry with their segment: with its item, and in a deep audit with its batches. */
final class SpanAudit {
    private final TimeIndexEntry entry;
    private final List<Span> spans;

    /** The span that the next batch belongs to, or comes before. */
    private int next;

    private boolean isInSpan;
    private long spanMaxMs;
    private Optional<String> fault = Optional.empty();

    SpanAudit(TimeIndexEntry entry, BatchLocations.InSegment locations, LogSegment segment) {
        this.entry = entry;
        this.spans = locations.spans();
        require(
                locations.beginOffset() == segment.beginOffset() && locations.firstOffset() == segment.firstOffset(),
                "refers to a different segment");
        require(
                spans.get(0).baseOffset() == entry.offset() && locations.last().maxTimestampMs() == entry.timestampMs(),
                "does not begin and end with its spans");
        require(
                locations.last().lastOffset() <= segment.lastOffset()
                        && locations.last().end() <= segment.sizeBytes(),
                "has a span after the end of its segment");
        require(locations.compression() == segment.compression(), "differs from its segment in compression");
        require(
                locations.last().frames().map(Frames::storedEnd).orElse(0) <= segment.storedBytes(),
                "has a frame after the end of its object");
        segment.blocks().forEach(this::checkBlockBegin);
    }

    /** The order of offsets must be the order of positions. */
    private void checkBlockBegin(LogSegment.Block block) {
        for (Span span : spans) {
            require(
                    Long.signum(span.baseOffset() - block.baseOffset())
                            == Integer.signum(span.position() - block.position()),
                    "has a span in the wrong block");
        }
    }

    /** Takes a single frame of the segment's object. */
    void check(Frames frame) {
        if (frame.end() <= spans.getFirst().position()
                || frame.position() >= spans.getLast().end()) {
            return;
        }
        for (Span span : spans) {
            if (span.position() < frame.end() && span.end() > frame.position()) {
                require(span.frames().equals(Optional.of(frame)), "has a span with a wrong frame");
            }
        }
    }

    /** Takes the next batch of the segment's object. */
    void check(StoredBatch batch, int position) {
        if (next == spans.size() || batch.lastOffset() < entry.offset()) {
            return;
        }
        Span span = spans.get(next);
        if (batch.lastOffset() < span.baseOffset()) {
            long skippedUpToMs =
                    next == 0 ? entry.previousMaxMs() : spans.get(next - 1).maxTimestampMs();
            require(batch.maxTimestampMs() <= skippedUpToMs, "omits a batch that raises the largest timestamp");
            return;
        }
        require(
                isInSpan || (batch.baseOffset() == span.baseOffset() && position == span.position()),
                "has a span that does not begin with its first batch");
        spanMaxMs = isInSpan ? Math.max(spanMaxMs, batch.maxTimestampMs()) : batch.maxTimestampMs();
        isInSpan = batch.lastOffset() < span.lastOffset();
        if (!isInSpan) {
            require(
                    batch.lastOffset() == span.lastOffset() && position + batch.sizeBytes() == span.end(),
                    "has a span that does not end with its last batch");
            require(spanMaxMs == span.maxTimestampMs(), "has a span with a wrong timestamp");
            next++;
        }
    }

    private void require(boolean holds, String otherwise) {
        if (!holds && fault.isEmpty()) {
            fault = Optional.of(otherwise);
        }
    }

    /** Returns the first thing that was found wrong, as the end of a sentence about the entry. */
    Optional<String> fault() {
        return fault;
    }

    TimeIndexEntry entry() {
        return entry;
    }
}

package io.tidemark.maintenance;

import io.tidemark.layout.Frames;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.layout.Span;
import io.tidemark.record.StoredBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * Divides the batches of a segment into {@link Span}s, and keeps those that raise its largest timestamp. A span ends
 * with its frame, so that a lookup downloads only one.
 */
final class SpanCollector {
    /** A span, its slot in the list, and the {@code Optional} with its frame. */
    private static final int SPAN_HEAP_BYTES = 80;

    /** A frame, and the entries for it in the writer's list and set. */
    private static final int FRAME_HEAP_BYTES = 100;

    private final IntPredicate endsFrameAt;
    private final List<Span> rising = new ArrayList<>();
    private Optional<Span> current = Optional.empty();
    private long maxTimestampMs = SegmentOrPage.NO_TIMESTAMP;

    /** @param endsFrameAt must know the frames up to each batch that is added */
    SpanCollector(IntPredicate endsFrameAt) {
        this.endsFrameAt = endsFrameAt;
    }

    /**
     * Returns the most memory that the spans and frames of a segment need. Two neighboring spans within a frame are too
     * large to be one, and the end of each frame can add a span. Each block can add a frame that is not full.
     */
    static long heapBytes(long segmentBytes) {
        long frames = segmentBytes / Frames.FULL_BYTES + segmentBytes / LogSegment.BLOCK_SIZE_BYTES + 1;
        long spans = 2 * segmentBytes / Span.MAX_JOINED_BYTES + frames;
        return spans * SPAN_HEAP_BYTES + frames * FRAME_HEAP_BYTES;
    }

    /** Takes the next batch. It must get all batches of the object, in their order. */
    void add(StoredBatch batch) {
        Span next = new Span(
                batch.baseOffset(),
                batch.lastOffset(),
                current.map(Span::end).orElse(0),
                batch.sizeBytes(),
                batch.maxTimestampMs());
        Optional<Span> joined = current.flatMap(span -> join(span, next));
        if (joined.isEmpty()) {
            keepCurrentIfRising();
        }
        current = Optional.of(joined.orElse(next));
    }

    private Optional<Span> join(Span span, Span next) {
        int sizeBytes = span.sizeBytes() + next.sizeBytes();
        long maxMs = Math.max(span.maxTimestampMs(), next.maxTimestampMs());
        return sizeBytes > Span.MAX_JOINED_BYTES || endsFrameAt.test(next.position())
                ? Optional.empty()
                : Optional.of(new Span(span.baseOffset(), next.lastOffset(), span.position(), sizeBytes, maxMs));
    }

    private void keepCurrentIfRising() {
        current.filter(span -> span.maxTimestampMs() > maxTimestampMs).ifPresent(span -> {
            rising.add(span);
            maxTimestampMs = span.maxTimestampMs();
        });
    }

    /**
     * Returns the result. Call it after the last batch.
     *
     * @param frames each frame of the object, in their order; none if it is plain
     */
    List<Span> finish(List<Frames> frames) {
        keepCurrentIfRising();
        int next = 0;
        for (Frames frame : frames) {
            for (; next < rising.size() && rising.get(next).position() < frame.end(); next++) {
                rising.set(next, rising.get(next).in(frame));
            }
        }
        return rising;
    }
}

package io.tidemark.layout;

import io.tidemark.common.Bytes;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SegmentCompression;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * Says where the batches of a {@link TimeIndexEntry} are, so that a lookup need not wait for their page or segment.
 *
 * <p>Objects never change, so a batch location stays true. But the log may have replaced the object, and a reader must
 * check that. Releases before 0.5.0 ignore batch locations, and may drop them.
 */
public sealed interface BatchLocations {
    /** With at most this many bytes of references, or of spans and frames, an entry costs one write unit. */
    int MAX_PACKED_BYTES = 800;

    /** The references of a page from the entry's offset on, without gaps. Those of a long page end before the page. */
    record InPage(List<BatchReference> references) implements BatchLocations {
        private static final String REFERENCES = "refs";

        public InPage {
            references = List.copyOf(references);
        }

        /** Returns as many references of the page as fit into an entry, from this offset on. */
        static InPage of(BatchReferencePage page, long offset) {
            List<BatchReference> references = new ArrayList<>();
            int packedBytes = 0;
            for (BatchReferenceWithOffset batch : page.referencesWithOffsets()) {
                if (batch.baseOffset() >= offset) {
                    packedBytes += batch.reference().packed().size();
                    if (packedBytes > MAX_PACKED_BYTES) {
                        break;
                    }
                    references.add(batch.reference());
                }
            }
            return new InPage(references);
        }

        public List<BatchReferenceWithOffset> withOffsets(long entryOffset) {
            return BatchReferenceWithOffset.assignOffsets(entryOffset, references);
        }
    }

    /**
     * Spans of a segment that raise the largest timestamp. The others are left out: they cannot have a first match.
     *
     * @param beginOffset where the segment begins; the key of its item has this offset
     * @param firstOffset the base offset of the segment's first batch; the key of its object has this offset
     */
    record InSegment(long beginOffset, long firstOffset, ObjectId object, List<Span> spans) implements BatchLocations {
        private static final String BEGIN_OFFSET = "segment";
        private static final String FIRST_OFFSET = "first";
        private static final String OBJECT = "object";
        private static final String SPANS = "spans";
        private static final String FRAMES = "frames";

        public InSegment {
            spans = List.copyOf(spans);
        }

        /** Returns as many of the spans as fit into an entry, from the first on. */
        static InSegment of(LogSegment segment, List<Span> spans) {
            // Each span takes at least one byte.
            Packer packer = new Packer(Math.min(spans.size(), MAX_PACKED_BYTES));
            int count = 0;
            while (count < spans.size() && packer.hasCapacityFor(spans.get(count))) {
                packer.add(spans.get(count));
                count++;
            }
            return new InSegment(
                    segment.beginOffset(), segment.firstOffset(), segment.object(), spans.subList(0, count));
        }

        public Span last() {
            return spans.getLast();
        }

        public SegmentCompression compression() {
            return last().frames().isPresent() ? SegmentCompression.ZSTD : SegmentCompression.NONE;
        }

        public String objectKey(PartitionId partition) {
            return LogSegment.objectKey(partition, object, firstOffset, compression());
        }

        private void encode(ItemBuilder item) {
            Packer packer = new Packer(spans.size());
            spans.forEach(packer::add);
            item.set(BEGIN_OFFSET, ItemValue.of(beginOffset))
                    .set(FIRST_OFFSET, ItemValue.of(firstOffset))
                    .set(OBJECT, ItemValue.of(object.bytes()))
                    .set(SPANS, ItemValue.of(Bytes.copyOf(packer.spans.flip())));
            if (compression() == SegmentCompression.ZSTD) {
                item.set(FRAMES, ItemValue.of(Bytes.copyOf(packer.frames.flip())));
            }
        }

        private static InSegment decode(AttributeReader attributes, LongPredicate isEnough) {
            ByteBuffer buffer = attributes.bytes(SPANS).asByteBuffer();
            List<Span> spans = new ArrayList<>();
            try {
                Span span = Span.BEFORE_FIRST;
                do {
                    span = Span.unpackAfter(span, buffer);
                    spans.add(span);
                } while (buffer.hasRemaining() && !isEnough.test(span.maxTimestampMs()));
                return new InSegment(
                        attributes.number(BEGIN_OFFSET),
                        attributes.number(FIRST_OFFSET),
                        new ObjectId(attributes.bytes(OBJECT)),
                        attributes.item().attribute(FRAMES).isPresent() ? withFrames(spans, attributes) : spans);
            } catch (BufferUnderflowException | IllegalArgumentException _) {
                throw attributes.damaged(SPANS, "a list of spans in an object");
            }
        }

        private static List<Span> withFrames(List<Span> spans, AttributeReader attributes) {
            ByteBuffer buffer = attributes.bytes(FRAMES).asByteBuffer();
            List<Span> framed = new ArrayList<>(spans.size());
            Frames frames = Frames.NONE;
            try {
                for (Span span : spans) {
                    if (span.position() >= frames.end()) {
                        frames = Frames.unpackAfter(frames, buffer);
                    }
                    framed.add(span.in(frames));
                }
            } catch (BufferUnderflowException | IllegalArgumentException _) {
                throw attributes.damaged(FRAMES, "a list of the frames around its spans");
            }
            return framed;
        }

        /** Encodes spans, and apart from them their frames. Spans that share a frame store it once. */
        private static final class Packer {
            private final ByteBuffer spans;
            private final ByteBuffer frames;
            private Span lastSpan = Span.BEFORE_FIRST;
            private Frames lastFrames = Frames.NONE;

            Packer(int maxSpans) {
                this.spans = ByteBuffer.allocate(maxSpans * Span.MAX_PACKED_BYTES);
                this.frames = ByteBuffer.allocate(maxSpans * Frames.MAX_PACKED_BYTES);
            }

            boolean hasCapacityFor(Span span) {
                int needed = Span.MAX_PACKED_BYTES + (span.frames().isPresent() ? Frames.MAX_PACKED_BYTES : 0);
                return spans.position() + frames.position() + needed <= MAX_PACKED_BYTES;
            }

            void add(Span span) {
                span.packAfter(lastSpan, spans);
                lastSpan = span;
                Frames around = span.frames().orElse(lastFrames);
                if (!around.equals(lastFrames)) {
                    around.packAfter(lastFrames, frames);
                    lastFrames = around;
                }
            }
        }
    }

    /** Adds the attributes for these batch locations to the item of an entry. */
    static void encode(BatchLocations locations, ItemBuilder item) {
        switch (locations) {
            case InSegment segment -> segment.encode(item);
            case InPage page -> item.set(InPage.REFERENCES, ItemValue.of(BatchReference.packAll(page.references())));
        }
    }

    /**
     * Returns the batch locations in the item of an entry, if it has any. Ends after one whose largest timestamp is
     * enough.
     */
    static Optional<BatchLocations> decode(AttributeReader attributes, LongPredicate isEnough) {
        if (attributes.item().attribute(InSegment.SPANS).isPresent()) {
            return Optional.of(InSegment.decode(attributes, isEnough));
        }
        return attributes
                .item()
                .attribute(InPage.REFERENCES)
                .map(_ -> new InPage(BatchReference.unpackUntil(attributes.bytes(InPage.REFERENCES), isEnough)));
    }
}

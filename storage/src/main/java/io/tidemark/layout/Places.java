package io.tidemark.layout;

import io.tidemark.common.Bytes;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * Says where the batches of a {@link TimeIndexEntry} are, so that a lookup need not wait for their page or segment.
 *
 * <p>Objects never change, so a place stays true. But the log may have replaced the object, and a reader must check
 * that. Releases before 0.5.0 ignore places, and may drop them.
 */
public sealed interface Places {
    /** With at most this many bytes of references or spans, an entry costs one write unit. */
    int MAX_PACKED_BYTES = 800;

    /** The references of a page from the entry's offset on, without gaps. Those of a long page end before the page. */
    record InPage(List<BatchReference> references) implements Places {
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
    record InSegment(long beginOffset, long firstOffset, ObjectId object, List<Span> spans) implements Places {
        private static final String BEGIN_OFFSET = "segment";
        private static final String FIRST_OFFSET = "first";
        private static final String OBJECT = "object";
        private static final String SPANS = "spans";

        public InSegment {
            spans = List.copyOf(spans);
        }

        /** Returns as many of the spans as fit into an entry, from the first on. */
        static InSegment of(LogSegment segment, List<Span> spans) {
            ByteBuffer buffer = ByteBuffer.allocate(MAX_PACKED_BYTES);
            int count = 0;
            for (; count < spans.size() && buffer.remaining() >= Span.MAX_PACKED_BYTES; count++) {
                spans.get(count).packAfter(count == 0 ? Span.BEFORE_FIRST : spans.get(count - 1), buffer);
            }
            return new InSegment(
                    segment.beginOffset(), segment.firstOffset(), segment.object(), spans.subList(0, count));
        }

        public Span last() {
            return spans.getLast();
        }

        public String objectKey(PartitionId partition) {
            return LogSegment.objectKey(partition, object, firstOffset);
        }

        private void encode(ItemBuilder item) {
            ByteBuffer buffer = ByteBuffer.allocate(spans.size() * Span.MAX_PACKED_BYTES);
            Span before = Span.BEFORE_FIRST;
            for (Span span : spans) {
                span.packAfter(before, buffer);
                before = span;
            }
            item.set(BEGIN_OFFSET, ItemValue.of(beginOffset))
                    .set(FIRST_OFFSET, ItemValue.of(firstOffset))
                    .set(OBJECT, ItemValue.of(object.bytes()))
                    .set(SPANS, ItemValue.of(Bytes.copyOf(buffer.flip())));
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
                        spans);
            } catch (BufferUnderflowException | IllegalArgumentException e) {
                throw attributes.damaged(SPANS, "a list of spans in an object");
            }
        }
    }

    /** Adds the attributes for these places to the item of an entry. */
    static void encode(Places places, ItemBuilder item) {
        switch (places) {
            case InSegment segment -> segment.encode(item);
            case InPage page -> item.set(InPage.REFERENCES, ItemValue.of(BatchReference.packAll(page.references())));
        }
    }

    /** Returns the places in the item of an entry, if it has any. Ends after one whose largest timestamp is enough. */
    static Optional<Places> decode(AttributeReader attributes, LongPredicate isEnough) {
        if (attributes.item().attribute(InSegment.SPANS).isPresent()) {
            return Optional.of(InSegment.decode(attributes, isEnough));
        }
        return attributes
                .item()
                .attribute(InPage.REFERENCES)
                .map(any -> new InPage(BatchReference.unpackUntil(attributes.bytes(InPage.REFERENCES), isEnough)));
    }
}

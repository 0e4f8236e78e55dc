package io.tidemark.layout;

import java.util.ArrayList;
import java.util.List;

/** A batch reference, together with the base offset of its batch. */
public record BatchReferenceAtOffset(long baseOffset, BatchReference reference) {

    public long lastOffset() {
        return baseOffset + reference.lastOffsetDelta();
    }

    public long maxTimestampMs() {
        return reference.maxTimestampMs();
    }

    /**
     * Computes the base offset of each referenced batch. The first batch begins at {@code baseOffset}, and there are no
     * gaps between the batches.
     */
    static List<BatchReferenceAtOffset> assignOffsets(long baseOffset, List<BatchReference> references) {
        List<BatchReferenceAtOffset> withOffsets = new ArrayList<>(references.size());
        long next = baseOffset;
        for (BatchReference reference : references) {
            BatchReferenceAtOffset here = new BatchReferenceAtOffset(next, reference);
            withOffsets.add(here);
            next = here.lastOffset() + 1;
        }
        return withOffsets;
    }
}

package io.tidemark.layout;

import java.util.ArrayList;
import java.util.List;

/** A batch reference, together with the base offset of its batch. */
public record BatchReferenceWithOffset(long baseOffset, BatchReference reference) {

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
    static List<BatchReferenceWithOffset> assignOffsets(long baseOffset, List<BatchReference> references) {
        List<BatchReferenceWithOffset> withOffsets = new ArrayList<>(references.size());
        long next = baseOffset;
        for (BatchReference reference : references) {
            BatchReferenceWithOffset here = new BatchReferenceWithOffset(next, reference);
            withOffsets.add(here);
            next = here.lastOffset() + 1;
        }
        return withOffsets;
    }
}

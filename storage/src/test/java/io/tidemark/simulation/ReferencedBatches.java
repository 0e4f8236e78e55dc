package io.tidemark.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferenceWithOffset;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.ObjectStore;
import java.util.ArrayList;
import java.util.List;

/** Reads the batches of a reference without Tidemark's readers, so that a model can judge them. */
public final class ReferencedBatches {
    /** A batch begins with its base offset, and the number of bytes that follow this number. */
    private static final int PREFIX_BYTES = Long.BYTES + Integer.BYTES;

    private ReferencedBatches() {}

    public static List<StoredBatch> read(ObjectStore objects, BatchReferenceWithOffset stored) {
        BatchReference.InObject reference = (BatchReference.InObject) stored.reference();
        Bytes bytes = objects.get(reference.object().objectKey(), reference.position(), reference.sizeBytes())
                .orElseThrow(() -> new AssertionError("no object of " + stored));
        List<StoredBatch> batches = new ArrayList<>();
        long offset = stored.baseOffset();
        int position = 0;
        while (position < bytes.size()) {
            int size = PREFIX_BYTES
                    + bytes.slice(position + Long.BYTES, Integer.BYTES)
                            .asByteBuffer()
                            .getInt();
            StoredBatch batch =
                    StoredBatch.at(offset, bytes.slice(position, size)).verified();
            batches.add(batch);
            offset = batch.lastOffset() + 1;
            position += size;
        }
        assertThat(offset).as("offsets of %s", stored).isEqualTo(stored.lastOffset() + 1);
        return batches;
    }
}

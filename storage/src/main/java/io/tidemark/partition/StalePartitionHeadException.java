package io.tidemark.partition;

import io.tidemark.record.CorruptBatchException;
import io.tidemark.store.StoreUnavailableException;

/** The data that a head refers to has moved, or was deleted. The caller must read the head again and retry. */
public sealed class StalePartitionHeadException extends RuntimeException permits SegmentsJoinedException {
    private static final long serialVersionUID = 1L;

    private long firstOffset = -1;

    public StalePartitionHeadException(String message) {
        super(message);
    }

    /** @param loss the error for the reader if fresh heads still refer to the data */
    StalePartitionHeadException(String message, CorruptBatchException loss) {
        super(message, loss);
    }

    /** Notes the first offset of the batch, run or block whose object is gone. */
    StalePartitionHeadException at(long offset) {
        firstOffset = offset;
        return this;
    }

    /** Returns the offset of {@link #at}, or -1 if it is not known. */
    public long firstOffset() {
        return firstOffset;
    }

    /** Returns the failure for data that fresh heads still refer to. Clients may retry: an operator can bring it back. */
    public StoreUnavailableException lasting(int partition) {
        StoreUnavailableException failure =
                StoreUnavailableException.withAdvice("Partition " + partition + " cannot be read: " + getMessage()
                        + ". If the error persists, data is missing: `tidemark audit` lists it, and `tidemark"
                        + " repair` makes the partition readable again. See docs/backup-and-restore.md.");
        failure.initCause(this);
        return failure;
    }
}

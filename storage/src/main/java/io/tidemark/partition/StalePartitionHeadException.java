package io.tidemark.partition;

import io.tidemark.record.CorruptBatchException;
import io.tidemark.store.StoreUnavailableException;

/** The data that a head refers to has moved, or was deleted. The caller must read the head again and retry. */
public sealed class StalePartitionHeadException extends RuntimeException permits SegmentsJoinedException {
    private static final long serialVersionUID = 1L;

    public StalePartitionHeadException(String message) {
        super(message);
    }

    /** @param loss the error for the reader if fresh heads still refer to the data */
    StalePartitionHeadException(String message, CorruptBatchException loss) {
        super(message, loss);
    }

    /** Returns the failure for data that fresh heads still refer to. Clients may retry: an operator can bring it back. */
    public StoreUnavailableException lasting(int partition) {
        return StoreUnavailableException.withAdvice("Partition " + partition + " cannot be read: " + getMessage()
                + ". If this lasts, data is missing: run `tidemark audit`, and see docs/backup-and-restore.md.");
    }
}

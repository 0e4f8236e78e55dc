package io.tidemark.client;

import io.tidemark.client.transport.Problem;
import java.util.Map;

/** Nothing was stored, because a conflicting record was written first. Read again before you retry. */
public final class ConflictException extends WriteException {
    private static final long serialVersionUID = 1L;

    private final int partition;
    private final long offset;

    ConflictException(Problem cause, Map<Long, String> refused, Map<Long, NewRecord> records) {
        super(cause, records.size(), refused, records, "");
        this.partition = cause.body().partitionId().orElse(0);
        this.offset = cause.body().offset().orElse(0L);
    }

    /** Returns the partition of the conflicting record. */
    public int partition() {
        return partition;
    }

    /** Returns the offset of the conflicting record. */
    public long offset() {
        return offset;
    }
}

package io.tidemark.oracle;

import io.tidemark.oracle.ComparedLog.FetchOutcome;
import java.util.List;

/** Response to a READ_COMMITTED fetch: the batches, and the aborted transactions whose records a consumer must skip. */
record ReadCommittedResult(FetchOutcome read, List<Aborted> aborted) {
    record Aborted(long producerId, long firstOffset) {}
}

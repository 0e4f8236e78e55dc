package io.tidemark.record;

import io.tidemark.common.Bytes;
import java.util.Optional;

/**
 * Decides which records compaction keeps. An implementation must always return the same decision for the same record.
 */
public interface CompactionRecordFilter {
    /**
     * Decides whether to keep one record.
     *
     * @param hasValue false for a tombstone
     */
    CompactionDecision decide(long offset, Optional<Bytes> key, boolean hasValue);
}

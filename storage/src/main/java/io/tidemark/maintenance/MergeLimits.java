package io.tidemark.maintenance;

import io.tidemark.layout.LogSegment;
import io.tidemark.maintenance.compaction.SegmentWriter;

/**
 * How much memory and disk space a merge may use.
 *
 * @param memoryBytes for the references, spans, downloads and upload buffers of one group of partitions
 * @param parallel number of partitions that write at the same time
 * @param bytesBetweenSweeps a process that is the only user of its stores sweeps after it has copied about this much
 * @param segmentBytes the largest segment
 */
record MergeLimits(long memoryBytes, int parallel, long bytesBetweenSweeps, int segmentBytes) {
    /** An upload to S3 keeps one part of this size in memory, and a second copy while it sends an object of one part. */
    private static final int UPLOAD_PART_BYTES = 8 << 20;

    /** A decoded reference, with its object id and its offset. */
    private static final int REFERENCE_BYTES = 200;

    private static final long BYTES_BETWEEN_SWEEPS = 128 << 20;

    MergeLimits(long memoryBytes, int parallel) {
        this(memoryBytes, parallel, BYTES_BETWEEN_SWEEPS, LogSegment.MAX_SIZE_BYTES);
    }

    /** Returns the most bytes that a merge downloads at once: 16 MiB, unless memory is scarce. */
    int windowBytes() {
        return (int) Math.min(segmentBytes, memoryBytes) / 8;
    }

    /**
     * Returns how much of the memory all partitions of a group may {@linkplain #needBytes need} together. The rest is
     * for a window, the batches that are copied out of it, and the parts that are being sent.
     */
    long groupBytes() {
        return memoryBytes - 2L * windowBytes() - Math.min(memoryBytes / 4, (long) parallel * UPLOAD_PART_BYTES);
    }

    /** Returns the memory that a partition needs during the whole merge. A local store has no upload buffer. */
    static long needBytes(MergePlan plan, boolean isLocal) {
        return (long) plan.references() * REFERENCE_BYTES
                + SpanCollector.heapBytes(plan.sizeBytes())
                + SegmentWriter.heapBytes(
                        plan.sizeBytes(),
                        isLocal ? 0 : UPLOAD_PART_BYTES,
                        plan.job().topic().config().segmentCompression());
    }
}

package io.tidemark.maintenance;

import io.tidemark.layout.LogSegment;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.topic.TopicConfig;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Chooses the segments of a join. Does no I/O.
 *
 * @param maxBytes the size of a result
 * @param maxSpreadMs by how much a join may delay the retention of a record
 */
record JoinPlan(long maxBytes, long maxSpreadMs) {

    static final int MIN_SEGMENTS = 4;
    static final int MAX_SEGMENTS = 256;

    /** A result has at most this part of what retention keeps, in bytes and in time. */
    static final int RETENTION_PARTS = 10;

    private static final int MAX_BYTES = 16 << 20;

    /** A segment without its blocks. */
    record Part(long beginOffset, long endOffset, long sizeBytes, long oldestMs, long newestMs, boolean hasTimestamps) {

        static Part of(LogSegment segment) {
            return new Part(
                    segment.beginOffset(),
                    segment.lastOffset() + 1,
                    segment.sizeBytes(),
                    segment.oldestMs(),
                    segment.retentionTimeMs(),
                    segment.maxTimestampMs() > SegmentOrPage.NO_TIMESTAMP);
        }
    }

    static JoinPlan of(TopicConfig config) {
        return new JoinPlan(
                Math.min(
                        Math.min(MAX_BYTES, config.segmentSizeBytes()),
                        config.retentionSizeBytes().orElse(Long.MAX_VALUE) / RETENTION_PARTS),
                config.retentionTime()
                        .map(time -> time.toMillis() / RETENTION_PARTS)
                        .orElse(Long.MAX_VALUE));
    }

    /** Returns a hash of the limits that is the same in each process. */
    long limits() {
        return maxSpreadMs * (MAX_BYTES + 1L) + maxBytes;
    }

    /**
     * Returns the first neighbours that are worth a join, as many as possible; none if there are none. A join doubles the
     * segment of each byte, or makes it nearly full. So a byte is copied only a few times.
     */
    List<Part> firstJoin(List<Part> parts) {
        long nearlyFull = maxBytes / 4 * 3;
        for (int first = 0; first < parts.size(); first++) {
            List<Part> next = parts.subList(first, Math.min(parts.size(), first + MAX_SEGMENTS));
            int fitting = countFitting(next);
            int best = 0;
            long total = 0;
            long largest = 0;
            for (int i = 0; i < fitting; i++) {
                total += next.get(i).sizeBytes();
                largest = Math.max(largest, next.get(i).sizeBytes());
                if (2 * largest <= total || (largest < nearlyFull && nearlyFull <= total)) {
                    best = i + 1;
                }
            }
            if (best >= MIN_SEGMENTS) {
                return next.subList(0, best);
            }
        }
        return List.of();
    }

    /** Returns the lowest offset at which a join with the part at {@code index}, or with a later one, can begin. */
    long reachOf(List<Part> parts, int index) {
        List<Part> downwards =
                parts.subList(Math.max(0, index + 1 - MAX_SEGMENTS), index + 1).reversed();
        int fitting = countFitting(downwards);
        return fitting == 0
                ? parts.get(index).endOffset()
                : downwards.get(fitting - 1).beginOffset();
    }

    /** Returns how many of the first parts one segment can take. */
    private int countFitting(List<Part> parts) {
        long total = 0;
        long oldestMs = Long.MAX_VALUE;
        long newestMs = 0;
        // Retention judges a segment without timestamps by its append. Joined with others, it could go too early.
        Set<Boolean> kinds = new HashSet<>();
        for (int i = 0; i < parts.size(); i++) {
            Part part = parts.get(i);
            if (part.sizeBytes() > 0) {
                total += part.sizeBytes();
                oldestMs = Math.min(oldestMs, part.oldestMs());
                newestMs = Math.max(newestMs, part.newestMs());
                kinds.add(part.hasTimestamps());
                if (total > maxBytes || newestMs - oldestMs > maxSpreadMs || kinds.size() > 1) {
                    return i;
                }
            }
        }
        return parts.size();
    }
}

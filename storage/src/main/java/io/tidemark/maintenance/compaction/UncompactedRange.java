package io.tidemark.maintenance.compaction;

import io.tidemark.layout.PartitionHead;
import io.tidemark.topic.TopicConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The range of offsets to compact next. Also decides whether compaction should start now. Does no I/O.
 *
 * <p>Source in Kafka: {@code LogCleanerManager.cleanableOffsets} and {@code LogToClean}; for
 * {@code max.compaction.lag.ms}, KIP-354.
 *
 * @param from the first offset that is not compacted yet
 * @param to end of the range, exclusive; equal to {@code from} if there is nothing to compact
 * @param cleanSizeBytes size of the segments that are already compacted
 * @param dirtySizeBytes size of the segments in the range
 * @param blockedUntil if the next segment is younger than {@code min.compaction.lag.ms}, the time when it is old
 *     enough; otherwise empty
 */
record UncompactedRange(long from, long to, long cleanSizeBytes, long dirtySizeBytes, Optional<Instant> blockedUntil) {
    /**
     * Computes the range of offsets to compact next.
     *
     * @param segments all segments of the partition from the log start on, without gaps
     * @param from the first offset that is not compacted yet
     * @param endOffset compaction must stop before this offset. It is the end of the last segment, or the last stable
     *     offset if that is lower.
     */
    static UncompactedRange of(
            List<SegmentStatistics> segments, long from, long endOffset, TopicConfig config, Instant now) {
        long cleanSizeBytes = 0;
        long dirtySizeBytes = 0;
        long to = from;
        Optional<Instant> blockedUntil = Optional.empty();
        for (SegmentStatistics segment : segments) {
            boolean isDirty = segment.lastOffset() >= from;
            blockedUntil = isDirty ? blockedUntil(segment, config.minCompactionLag(), now) : Optional.empty();
            if (segment.lastOffset() >= endOffset || blockedUntil.isPresent()) {
                break;
            }
            boolean isCompacted = !isDirty || (segment.beginOffset() < from && from != PartitionHead.CLEANED_FOR_GAPS);
            if (isCompacted) {
                cleanSizeBytes += segment.sizeBytes();
            }
            if (isDirty) {
                dirtySizeBytes += segment.sizeBytes();
                to = segment.lastOffset() + 1;
            }
        }
        return new UncompactedRange(from, to, cleanSizeBytes, dirtySizeBytes, blockedUntil);
    }

    private static Optional<Instant> blockedUntil(SegmentStatistics segment, Duration minLag, Instant now) {
        if (minLag.isZero() || segment.timeMs() <= now.toEpochMilli() - minLag.toMillis()) {
            return Optional.empty();
        }
        return Optional.of(plus(segment.timeMs(), minLag));
    }

    /**
     * Returns whether compaction should start now. One of these reasons is enough:
     *
     * <ul>
     *   <li>The share of data that is not compacted exceeds {@code min.cleanable.dirty.ratio}.
     *   <li>The oldest of this data has waited longer than {@code max.compaction.lag.ms}.
     * </ul>
     *
     * @param oldestMs timestamp of the oldest segment that is not compacted yet; empty if {@code max.compaction.lag.ms}
     *     is not set
     */
    boolean isDue(TopicConfig config, Optional<Long> oldestMs, Instant now) {
        if (to <= from || dirtySizeBytes == 0) {
            return false;
        }
        long maxLagStartMs = now.toEpochMilli() - config.maxCompactionLag().toMillis();
        if (oldestMs.filter(oldest -> oldest < maxLagStartMs).isPresent()) {
            return true;
        }
        double dirtyRatio = (double) dirtySizeBytes / (cleanSizeBytes + dirtySizeBytes);
        return dirtyRatio > config.minCleanableDirtyRatio();
    }

    /**
     * Returns when this range began to need a pass: when the segment came that took it above the dirty ratio, or when
     * one had waited for {@code max.compaction.lag.ms}. That can be in the future.
     */
    Optional<Instant> dueSince(List<SegmentStatistics> segments, TopicConfig config) {
        List<Instant> times = new ArrayList<>();
        long dirtyBytes = 0;
        Instant oldEnough = Instant.MIN;
        for (SegmentStatistics segment : segments) {
            if (segment.lastOffset() < from || segment.lastOffset() >= to) {
                continue;
            }
            dirtyBytes += segment.sizeBytes();
            if (!config.minCompactionLag().isZero()) {
                oldEnough = Collections.max(List.of(oldEnough, plus(segment.timeMs(), config.minCompactionLag())));
            }
            boolean isDirty = dirtyBytes > config.minCleanableDirtyRatio() * (cleanSizeBytes + dirtyBytes);
            Instant due = plus(segment.writtenMs(), isDirty ? Duration.ZERO : config.maxCompactionLag());
            times.add(Collections.max(List.of(oldEnough, due)));
        }
        return times.stream().min(Comparator.naturalOrder());
    }

    /**
     * Returns when to check again whether the partition needs compaction, even without new appends. That is when a
     * segment reaches {@code min.compaction.lag.ms} or {@code max.compaction.lag.ms}. Returns empty if there is no such
     * time.
     */
    Optional<Instant> nextCheck(TopicConfig config, Optional<Long> oldestMs) {
        if (dirtySizeBytes <= 0) {
            return blockedUntil;
        }
        Optional<Instant> maxLagOver =
                oldestMs.map(oldest -> plus(oldest, config.maxCompactionLag().plusMillis(1)));
        return Stream.concat(blockedUntil.stream(), maxLagOver.stream()).min(Comparator.naturalOrder());
    }

    private static Instant plus(long timeMs, Duration lag) {
        try {
            return Instant.ofEpochMilli(Math.addExact(timeMs, lag.toMillis()));
        } catch (ArithmeticException _) {
            return Instant.ofEpochMilli(Long.MAX_VALUE);
        }
    }
}

package io.tidemark.maintenance;

import io.tidemark.layout.LogSegment;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.RetentionPlanner;
import io.tidemark.record.StoredBatch;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * Applies {@code retention.ms} inside a joined segment. That is needed only if it was lowered after the join: otherwise
 * the whole segment expires in time.
 */
record JoinedSegmentExpiry(BatchLoader loader, MaintenanceStepInput job, RetentionPlanner.Hold hold) {

    /** Returns a plan for whole segments, refined if its next segment has waited too long. */
    RetentionPlanner.TimePlan refine(RetentionPlanner.TimePlan plan) {
        if (!(plan.oldest().orElse(null) instanceof LogSegment segment)) {
            return plan;
        }
        Duration retention = retention();
        Duration slack = retention.dividedBy(JoinPlan.RETENTION_PARTS);
        if (segment.retentionTimeMs() - segment.oldestMs() <= slack.toMillis()) {
            return plan;
        }
        Instant overdue =
                Instant.ofEpochMilli(segment.oldestMs()).plus(retention).plus(slack);
        if (overdue.isAfter(job.now())) {
            return new RetentionPlanner.TimePlan(plan.low(), earlier(plan, overdue), false, plan.oldest());
        }
        Optional<StoredBatch> kept = firstKept(segment, plan.low());
        long low = Math.max(plan.low(), kept.map(StoredBatch::baseOffset).orElse(segment.lastOffset() + 1));
        Optional<Long> keptMs = kept.map(StoredBatch::maxTimestampMs).filter(ms -> ms > SegmentOrPage.NO_TIMESTAMP);
        Optional<Instant> next = keptMs.flatMap(
                ms -> earlier(plan, Instant.ofEpochMilli(ms).plus(retention).plus(slack)));
        return new RetentionPlanner.TimePlan(
                low, next.or(plan::next), keptMs.filter(this::hasExpired).isPresent(), plan.oldest());
    }

    private Optional<StoredBatch> firstKept(LogSegment segment, long from) {
        BiPredicate<Long, Long> stays = (lastOffset, timestampMs) -> lastOffset >= from
                && (!hasExpired(timestampMs)
                        || hold.keeps(
                                lastOffset, Math.max(timestampMs + retention().toMillis(), segment.newestObjectMs())));
        return BatchByteRange.of(job.partition(), segment).stream()
                .filter(block -> stays.test(block.lastOffset(), block.maxTimestampMs())
                        || stays.test(block.lastOffset(), block.minTimestampMs()))
                .flatMap(block -> loader.load(List.of(block)).stream())
                .filter(batch -> stays.test(batch.lastOffset(), batch.maxTimestampMs()))
                .findFirst();
    }

    /** The age of a batch without a timestamp is not known. It goes with its segment. */
    private boolean hasExpired(long timestampMs) {
        return timestampMs > SegmentOrPage.NO_TIMESTAMP
                && job.now().toEpochMilli() - timestampMs > retention().toMillis();
    }

    private Duration retention() {
        return job.topic().config().retentionTime().orElseThrow();
    }

    private static Optional<Instant> earlier(RetentionPlanner.TimePlan plan, Instant time) {
        Instant latest = plan.next().orElse(Instant.ofEpochMilli(Long.MAX_VALUE));
        return time.isBefore(latest) ? Optional.of(time) : plan.next();
    }
}

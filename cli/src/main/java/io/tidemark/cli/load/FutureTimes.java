package io.tidemark.cli.load;

import io.tidemark.cli.input.InputRecord;
import io.tidemark.cli.input.InputSummary;
import java.time.Duration;
import java.time.Instant;

/**
 * Replaces the timestamp of a followed line with its arrival time if it is more than a day in the future, or later than
 * the topic accepts. Such a timestamp comes from a wrong clock or time zone. It would keep retention from deleting any
 * later record, or make the load fail. Checkpoints still hash the original timestamp.
 */
final class FutureTimes {
    private static final Duration MAX_AHEAD = Duration.ofDays(1);

    /**
     * A wrong clock can affect every line, so after this many reports, there is only one per {@link #REPORT_INTERVAL}.
     */
    private static final int PROMPT_REPORTS = 10;

    private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);

    private final long maxAheadMs;
    private final LoadClock clock;
    private final Report report;
    private long pending;
    private long count;
    private long reportedCount;
    private long reports;
    private Instant reportedAt = Instant.EPOCH;
    private String lastLocation = "";

    FutureTimes(TargetTopic topic, LoadClock clock, Report report) {
        this.maxAheadMs = Math.min(MAX_AHEAD.toMillis(), topic.number(TargetTopic.FUTURE_LIMIT));
        this.clock = clock;
        this.report = report;
    }

    /**
     * Returns the record to store. A record of an export keeps its timestamp, which would otherwise be lost because it
     * is not part of the value.
     */
    InputRecord corrected(CheckedFile file, InputRecord input) {
        if (!file.isFollowed()
                || input.exportedPartition().isPresent()
                || !isTooFarAhead(input.record().timestampMs())) {
            return input;
        }
        pending++;
        lastLocation =
                "line " + input.line() + " of " + SourceFile.label(file.source().path());
        return input.withTimestamp(clock.source().millis());
    }

    /** Returns the highest timestamp among these records after the correction, as far as their summary shows it. */
    long newestStoredMs(CheckedFile file, InputSummary records) {
        boolean isCorrected = file.isFollowed() && !records.isExport() && isTooFarAhead(records.maxTimestampMs());
        return isCorrected ? clock.source().millis() : records.maxTimestampMs();
    }

    private boolean isTooFarAhead(long timeMs) {
        return timeMs > clock.source().millis() + maxAheadMs;
    }

    void beginPart() {
        pending = 0;
    }

    /**
     * Adds the corrected records of a part to the count, but no more than this run has written. An earlier run has
     * stored the others.
     */
    void finishPart(long written) {
        count += Math.min(pending, written);
        reportIfDue();
    }

    void reportIfDue() {
        if (reports < PROMPT_REPORTS || clock.hasPassed(REPORT_INTERVAL, reportedAt)) {
            reportRest();
        }
    }

    void reportRest() {
        if (count > reportedCount) {
            report.print("  records too far in the future, stored with their arrival time: " + count
                    + ", most recently on " + lastLocation);
            reportedCount = count;
            reportedAt = clock.now();
            reports++;
        }
    }
}

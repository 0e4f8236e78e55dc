package io.tidemark.cli.load;

import io.tidemark.cli.input.InputRecord;
import io.tidemark.cli.input.InputSummary;
import java.time.Duration;
import java.time.Instant;

/**
 * Gives a followed line its arrival time if its own is more than a day ahead, or further than the topic accepts. Such a
 * line comes from a wrong clock or time zone, and would hold up the retention of all records after it, or end the load.
 * Checkpoints still hash its own time.
 */
final class FutureTimes {
    private static final Duration MAX_AHEAD = Duration.ofDays(1);

    /** A clock can be wrong in each line. So after the first reports, there is one in each interval. */
    private static final int PROMPT_REPORTS = 10;

    private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);

    private final long maxAheadMs;
    private final Pace pace;
    private final Report report;
    private long pending;
    private long count;
    private long reportedCount;
    private long reports;
    private Instant reportedAt = Instant.EPOCH;
    private String lastPlace = "";

    FutureTimes(TargetTopic topic, Pace pace, Report report) {
        this.maxAheadMs = Math.min(MAX_AHEAD.toMillis(), topic.number(TargetTopic.FUTURE_LIMIT));
        this.pace = pace;
        this.report = report;
    }

    /** Returns the record to store. A record of an export keeps its timestamp, because its value does not have it. */
    InputRecord corrected(CheckedFile file, InputRecord input) {
        if (!file.isFollowed()
                || input.exportedPartition().isPresent()
                || !isTooFarAhead(input.record().timestampMs())) {
            return input;
        }
        pending++;
        lastPlace =
                "line " + input.line() + " of " + SourceFile.label(file.source().path());
        return input.withTimestamp(pace.clock().millis());
    }

    /** Returns the newest timestamp that is known to be stored for these records. */
    long newestStoredMs(CheckedFile file, InputSummary records) {
        boolean isCorrected = file.isFollowed() && !records.isExport() && isTooFarAhead(records.maxTimestampMs());
        return isCorrected ? pace.clock().millis() : records.maxTimestampMs();
    }

    private boolean isTooFarAhead(long timeMs) {
        return timeMs > pace.clock().millis() + maxAheadMs;
    }

    void beginPart() {
        pending = 0;
    }

    /** Counts the corrected records of a part. If this run has written fewer, an earlier run has stored the others. */
    void finishPart(long written) {
        count += Math.min(pending, written);
        reportIfDue();
    }

    void reportIfDue() {
        if (reports < PROMPT_REPORTS || pace.hasPassed(REPORT_INTERVAL, reportedAt)) {
            reportRest();
        }
    }

    void reportRest() {
        if (count > reportedCount) {
            report.print("  records too far in the future, stored with their arrival time: " + count + ", the last is "
                    + lastPlace);
            reportedCount = count;
            reportedAt = pace.now();
            reports++;
        }
    }
}

package io.tidemark.api.logs;

import io.tidemark.topic.TopicConfig;
import java.time.Duration;

/**
 * Decides whether a log record can keep its own time. Otherwise it gets its arrival time: a shipper drops the whole
 * batch if one record is refused.
 */
public final class LogTimes {
    /** A record that is far ahead would block the retention of all later records. */
    private static final long MAX_AHEAD_MS = Duration.ofDays(1).toMillis();

    /** The topic checks a record's age again a moment later. This margin keeps that check from failing. */
    private static final long AGE_MARGIN_MS = Duration.ofSeconds(30).toMillis();

    private final long nowMs;
    private final long maxAgeMs;
    private final long maxAheadMs;

    public LogTimes(TopicConfig config, long nowMs) {
        long topicMaxAgeMs = config.batchRules().timestampBeforeMaxMs();
        this.nowMs = nowMs;
        this.maxAgeMs = topicMaxAgeMs - Math.min(AGE_MARGIN_MS, topicMaxAgeMs / 2);
        this.maxAheadMs = Math.min(MAX_AHEAD_MS, config.batchRules().timestampAfterMaxMs());
    }

    /** Loggers write the time 0 if they have none. */
    public boolean accepts(long timeMs) {
        return timeMs > 0 && nowMs - timeMs <= maxAgeMs && timeMs - nowMs <= maxAheadMs;
    }
}

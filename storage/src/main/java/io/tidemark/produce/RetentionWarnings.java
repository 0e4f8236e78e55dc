package io.tidemark.produce;

import io.tidemark.concurrent.LruCache;
import io.tidemark.record.ValidatedBatch;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns about records that are older than their topic's retention when they arrive. As in Kafka, they are acknowledged
 * and then deleted. Thread-safe.
 */
public final class RetentionWarnings {
    /** A topic gets at most one line of the log in this time. */
    static final Duration LOG_INTERVAL = Duration.ofMinutes(10);

    private static final int MAX_TOPICS = 10_000;
    private static final Logger LOG = LoggerFactory.getLogger(RetentionWarnings.class);

    private final Clock clock;
    private final LruCache<TopicId, Long> loggedAtMs = new LruCache<>(MAX_TOPICS);

    RetentionWarnings(Clock clock) {
        this.clock = clock;
    }

    /** Returns the warning for a timestamp that retention has already passed. A negative timestamp means "none". */
    public static Optional<String> forTimestamp(Topic topic, long timestampMs, long nowMs) {
        return topic.config()
                .retentionTime()
                .map(Duration::toMillis)
                .filter(retentionMs -> timestampMs >= 0 && nowMs - timestampMs > retentionMs)
                .map(retentionMs -> "The timestamp is older than the topic's retention.ms (" + retentionMs
                        + "), so the data can be deleted within minutes. Set retention.ms to -1 to keep it.");
    }

    /** Logs a batch whose records are all too old. Kafka's protocol has no field for a warning. */
    void check(Topic topic, ValidatedBatch batch) {
        long nowMs = clock.millis();
        Optional<String> warning = forTimestamp(topic, batch.logAppendTimeMs().orElse(batch.maxTimestampMs()), nowMs);
        if (warning.isEmpty()) {
            return;
        }
        if (isDue(topic.id(), nowMs)) {
            LOG.warn("Topic {} is receiving old records. {}", topic.name(), warning.get());
        }
    }

    private synchronized boolean isDue(TopicId topic, long nowMs) {
        boolean isDue = loggedAtMs
                .get(topic)
                .filter(lastMs -> Math.abs(nowMs - lastMs) < LOG_INTERVAL.toMillis())
                .isEmpty();
        if (isDue) {
            loggedAtMs.put(topic, nowMs);
        }
        return isDue;
    }
}

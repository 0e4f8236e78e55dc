package io.tidemark.server.quota;

import java.time.Instant;
import java.util.Optional;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.QuotaViolationException;
import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.quota.QuotaUtils;

/** The recent bytes of the clients that share a quota, and until when they are throttled. Thread-safe. */
public final class QuotaCounter {
    /** Kafka measures a rate over at least this time, and at most a second more. */
    private static final int WINDOW_SECONDS = 10;

    /** A consumer that has used up its window asks again after at least this time. */
    private static final int MIN_FETCH_PAUSE_MS = 250;

    private final Sensor sensor;
    private final KafkaMetric rate;
    private final Time time;
    private long limit;
    private long lastBytes;
    private long throttledUntilMs;
    private long throttledMs;

    /** When the next request that waits for a turn gets it; 0 if none has asked. */
    private long turnMs;

    /**
     * @param limit the quota, in bytes per second
     * @param totalMs how long the clients have been throttled so far, or will be
     */
    record Throttling(long limit, Instant until, long totalMs) {}

    QuotaCounter(Sensor sensor, KafkaMetric rate, Time time) {
        this.sensor = sensor;
        this.rate = rate;
        this.time = time;
        followQuota();
    }

    /** Counts bytes, and returns Kafka's throttle time in milliseconds. */
    public synchronized int count(long bytes) {
        long nowMs = time.milliseconds();
        lastBytes = bytes;
        try {
            sensor.record((double) bytes, nowMs);
            return 0;
        } catch (QuotaViolationException e) {
            int pauseMs = (int) QuotaUtils.boundedThrottleTime(e, Integer.MAX_VALUE, nowMs);
            throttle(pauseMs);
            return pauseMs;
        }
    }

    /** Returns the bytes that the quota allows in Kafka's window, which are those of ten seconds. */
    public synchronized long windowBytes() {
        return (long) ((double) limit * WINDOW_SECONDS);
    }

    /** Counts bytes if it is their turn. Returns {@link #takeTurn}. */
    public synchronized int admit(long bytes) {
        int waitMs = takeTurn();
        if (waitMs == 0) {
            count(bytes);
        }
        return waitMs;
    }

    /**
     * Returns 0 if a request may go on, or else how long it must wait. Busy Kafka connections extend the throttle time for
     * ever, so one request may go on when the throttle time has passed that the first one to wait has found.
     */
    public synchronized int takeTurn() {
        long dueMs = turnMs == 0 ? throttledUntilMs : turnMs;
        int waitMs = (int) Math.max(0, Math.min(waitMs(), dueMs - time.milliseconds()));
        turnMs = waitMs == 0 ? 0 : dueMs;
        return waitMs;
    }

    /** Returns what is left of the longest throttle time. */
    public synchronized int waitMs() {
        return (int) Math.min(Math.max(0, throttledUntilMs - time.milliseconds()), Integer.MAX_VALUE);
    }

    /**
     * Returns how many bytes the quota allows at once now. If the last response would not fit again, throttles the clients,
     * as a broker does after it has read the next one.
     */
    public synchronized long roomOrThrottle() {
        long room = (long) (((double) limit - (double) rate.metricValue()) * WINDOW_SECONDS);
        double lacking = Math.min((double) lastBytes, (double) limit * WINDOW_SECONDS) - (double) room;
        if (lacking > 0 && waitMs() == 0) {
            throttle(Math.max(MIN_FETCH_PAUSE_MS, (int) (1_000 * lacking / (double) limit)));
        }
        return room;
    }

    /** Returns whether the clients were throttled within Kafka's window. The quota then decides their rate. */
    public synchronized boolean wasThrottled() {
        return throttledMs > 0 && time.milliseconds() - throttledUntilMs <= (WINDOW_SECONDS + 1) * 1_000L;
    }

    private void throttle(int pauseMs) {
        throttledMs += Math.max(0, pauseMs - waitMs());
        throttledUntilMs = Math.max(throttledUntilMs, time.milliseconds() + pauseMs);
    }

    /** Ends the throttle time if the quota has changed. */
    synchronized void followQuota() {
        long current = (long) rate.config().quota().bound();
        if (current != limit) {
            limit = current;
            turnMs = 0;
            throttledUntilMs = Math.min(throttledUntilMs, time.milliseconds());
        }
    }

    /** Returns empty if the clients were never throttled, or have no quota any more. */
    synchronized Optional<Throttling> throttling() {
        return throttledMs == 0 || limit == Long.MAX_VALUE
                ? Optional.empty()
                : Optional.of(new Throttling(limit, Instant.ofEpochMilli(throttledUntilMs), throttledMs));
    }
}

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

    /** No counted byte stays in Kafka's window for longer. */
    private static final int MAX_WINDOW_MS = (WINDOW_SECONDS + 1) * 1_000;

    private final Sensor sensor;
    private final KafkaMetric rate;
    private final Time time;
    private long limit;
    private long throttledUntilMs;
    private long throttledMs;

    /** When the throttle time of the counted bytes ends. Unlike {@link #throttledUntilMs}, no dropped fetch moves it. */
    private long exceededUntilMs;

    /** When the next request that waits for a turn gets it; 0 if none has asked. */
    private long turnMs;

    /**
     * @param limit the quota, in bytes per second
     * @param totalMs how long the clients have been throttled so far, or will be
     */
    record Throttling(long limit, Instant until, long totalMs) {}

    /** Whether a response may be sent, and the throttle time of its connection. */
    public record Verdict(boolean fits, int throttleMs) {}

    QuotaCounter(Sensor sensor, KafkaMetric rate, Time time) {
        this.sensor = sensor;
        this.rate = rate;
        this.time = time;
        followQuota();
    }

    /** Counts bytes, and returns Kafka's throttle time in milliseconds. */
    public synchronized int count(long bytes) {
        int pauseMs = record(bytes, Integer.MAX_VALUE);
        exceededUntilMs = Math.max(exceededUntilMs, time.milliseconds() + pauseMs);
        return throttle(pauseMs);
    }

    /**
     * Counts the response to a fetch if it fits into the quota, as a broker does. One that is larger than the window would
     * never fit. It needs half of the window, and a turn.
     */
    public synchronized Verdict countIfItFits(long bytes) {
        boolean isOversized = bytes > windowBytes();
        long neededBytes = isOversized ? windowBytes() / 2 : bytes;
        int pauseMs = record(neededBytes, MAX_WINDOW_MS);
        sensor.record((double) -neededBytes, time.milliseconds(), /* checkQuotas= */ false);
        if (pauseMs == 0 && isOversized) {
            pauseMs = takeTurn();
        }
        return pauseMs == 0 ? new Verdict(true, count(bytes)) : new Verdict(false, throttle(pauseMs));
    }

    private int record(long bytes, int maxPauseMs) {
        long nowMs = time.milliseconds();
        try {
            sensor.record((double) bytes, nowMs);
            return 0;
        } catch (QuotaViolationException e) {
            return (int) QuotaUtils.boundedThrottleTime(e, maxPauseMs, nowMs);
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
        long dueMs = turnMs == 0 ? exceededUntilMs : turnMs;
        int waitMs = (int) Math.max(0, Math.min(waitMs(), dueMs - time.milliseconds()));
        turnMs = waitMs == 0 ? 0 : dueMs;
        return waitMs;
    }

    /** Returns what is left of the longest throttle time that counted bytes have earned. */
    public synchronized int waitMs() {
        return (int) Math.min(Math.max(0, exceededUntilMs - time.milliseconds()), Integer.MAX_VALUE);
    }

    /** Returns how many bytes the quota allows at once now; negative if it is exceeded. */
    public synchronized long freeBytes() {
        return (long) (((double) limit - (double) rate.metricValue()) * WINDOW_SECONDS);
    }

    /**
     * Returns how much a fetch should read. It is at least a fifth of the window, because smaller fetches would use up the
     * last bytes, and leave nothing for a consumer that needs only a few.
     */
    public synchronized long fetchBytes() {
        return Math.max(freeBytes(), windowBytes() / 5);
    }

    /** Returns whether the clients were throttled within Kafka's window. The quota then decides their rate. */
    public synchronized boolean wasThrottled() {
        return throttledMs > 0 && time.milliseconds() - throttledUntilMs <= MAX_WINDOW_MS;
    }

    /** Notes a throttle time for the reports, and returns it. */
    private int throttle(int pauseMs) {
        long nowMs = time.milliseconds();
        if (pauseMs > 0 && nowMs + pauseMs > throttledUntilMs) {
            throttledMs += nowMs + pauseMs - Math.max(throttledUntilMs, nowMs);
            throttledUntilMs = nowMs + pauseMs;
        }
        return pauseMs;
    }

    /** Ends the throttle time if the quota has changed. */
    synchronized void followQuota() {
        long current = (long) rate.config().quota().bound();
        if (current != limit) {
            limit = current;
            turnMs = 0;
            exceededUntilMs = 0;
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

package io.tidemark.range;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;

/**
 * Buckets of a fixed width below a day. A bucket starts where the local time is a multiple of the width, and also where
 * the clocks change. So an hour that the clocks repeat has two buckets.
 */
public record ClockBuckets(long widthMs, ZoneId zone) implements TimeBuckets {
    public ClockBuckets {
        if (!allows(Duration.ofMillis(widthMs))) {
            throw new IllegalArgumentException("a bucket cannot have " + widthMs + " ms");
        }
    }

    public static boolean allows(Duration width) {
        return width.toSeconds() >= 1 && width.toDays() < 1;
    }

    /** Stored page tokens are bound to the names for a minute and an hour. */
    @Override
    public String id() {
        if (widthMs == 60_000) {
            return "MINUTES " + zone.getId();
        }
        return (widthMs == 3_600_000 ? "HOURS" : widthMs + "ms") + " " + zone.getId();
    }

    @Override
    public long startOfBucket(long timeMs) {
        long startMs = Math.max(0, timeMs - sinceMultiple(timeMs));
        ZoneOffsetTransition change =
                zone.getRules().previousTransition(Instant.ofEpochMilli(timeMs).plusMillis(1));
        return change == null ? startMs : Math.max(startMs, Bucketing.timestamp(change.getInstant()));
    }

    @Override
    public long endOfBucket(long timeMs) {
        Instant time = Instant.ofEpochMilli(timeMs);
        long endMs = Bucketing.timestamp(time.plusMillis(widthMs - sinceMultiple(timeMs)));
        ZoneOffsetTransition change = zone.getRules().nextTransition(time);
        return change == null ? endMs : Math.min(endMs, Bucketing.timestamp(change.getInstant()));
    }

    /** The offset is added to the remainder, because the largest timestamps would overflow. */
    private long sinceMultiple(long timeMs) {
        long offsetMs =
                1_000L * zone.getRules().getOffset(Instant.ofEpochMilli(timeMs)).getTotalSeconds();
        return Math.floorMod(timeMs % widthMs + offsetMs, widthMs);
    }
}

package io.tidemark.range;

import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.EnumSet;

/** One bucket for each day, week, month or year in a time zone. */
public record CalendarBuckets(ChronoUnit unit, ZoneId zone) implements TimeBuckets {
    public CalendarBuckets {
        if (!EnumSet.range(ChronoUnit.DAYS, ChronoUnit.YEARS).contains(unit)) {
            throw new IllegalArgumentException("a calendar has no buckets of " + unit);
        }
    }

    @Override
    public String id() {
        return unit.name() + " " + zone.getId();
    }

    /** Clocks that go back over midnight return to a day whose bucket has ended. */
    @Override
    public long startOfBucket(long timeMs) {
        long startMs = startOf(firstDay(timeMs));
        long endMs = endOfBucket(startMs);
        return endMs <= timeMs && endMs < Long.MAX_VALUE ? endMs : startMs;
    }

    @Override
    public long endOfBucket(long timeMs) {
        LocalDate next = firstDay(timeMs).plus(1, unit);
        return startOf(next) > timeMs ? startOf(next) : startOf(next.plus(1, unit));
    }

    private long startOf(LocalDate day) {
        return Bucketing.timestamp(day.atStartOfDay(zone).toInstant());
    }

    private LocalDate firstDay(long timeMs) {
        LocalDate day = LocalDate.ofInstant(Instant.ofEpochMilli(timeMs), zone);
        return switch (unit) {
            case YEARS -> day.withDayOfYear(1);
            case MONTHS -> day.withDayOfMonth(1);
            case WEEKS -> day.with(DayOfWeek.MONDAY);
            default -> day;
        };
    }
}

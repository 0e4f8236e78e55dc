package io.tidemark.range;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.Locale;
import java.util.stream.LongStream;

/** One bucket for each unit of the calendar in a zone. An hour or a minute that the clocks repeat has two buckets. */
public record CalendarBuckets(ChronoUnit unit, ZoneId zone) implements Bucketing {
    private static final Instant LAST = Instant.ofEpochMilli(Long.MAX_VALUE);

    @Override
    public String id() {
        return unit.name() + " " + zone.getId();
    }

    @Override
    public long startFor(long oldestMs) {
        Instant time = Instant.ofEpochMilli(oldestMs);
        if (unit.isDateBased()) {
            return timestamp(firstDay(time).atStartOfDay(zone).toInstant());
        }
        ZoneOffsetTransition change = zone.getRules().previousTransition(time.plusMillis(1));
        return Math.max(timestamp(truncated(time)), change == null ? 0 : timestamp(change.getInstant()));
    }

    /** Returns the edge at or before a time. Clocks that go back over midnight return to a day whose bucket has ended. */
    public long startOfBucket(long timeMs) {
        long start = startFor(timeMs);
        return next(start) <= timeMs ? next(start) : start;
    }

    @Override
    public long endFor(long fromMs, long newestMs) {
        return next(newestMs);
    }

    @Override
    public ResultOrError<BucketCounts> divide(long fromMs, long toMs) {
        LongStream starts =
                LongStream.iterate(fromMs, edge -> edge < toMs, this::next).limit(Histogram.MAX_BUCKETS + 1);
        long[] edges = LongStream.concat(fromMs < toMs ? starts : LongStream.of(fromMs), LongStream.of(toMs))
                .toArray();
        if (edges.length - 1 > Histogram.MAX_BUCKETS) {
            return ResultOrError.failure(
                    KafkaError.INVALID_REQUEST,
                    "A histogram can have " + Histogram.MAX_BUCKETS + " buckets, but there are more "
                            + unit.name().toLowerCase(Locale.ROOT) + " from " + Instant.ofEpochMilli(fromMs) + " to "
                            + Instant.ofEpochMilli(toMs) + ". Choose a larger unit, or a shorter range.");
        }
        return ResultOrError.of(new BucketCounts(edges));
    }

    /** Returns the first edge after a time. */
    private long next(long timeMs) {
        Instant time = Instant.ofEpochMilli(timeMs);
        if (unit.isDateBased()) {
            LocalDate day = firstDay(time).plus(1, unit);
            // Clocks that go back over midnight return to a day that has already ended.
            boolean hasBegun = !day.atStartOfDay(zone).toInstant().isAfter(time);
            return timestamp(day.plus(hasBegun ? 1 : 0, unit).atStartOfDay(zone).toInstant());
        }
        // Some clocks change in the middle of an hour.
        ZoneOffsetTransition change = zone.getRules().nextTransition(time);
        return Math.min(
                timestamp(truncated(time).plus(1, unit)), timestamp(change == null ? LAST : change.getInstant()));
    }

    private Instant truncated(Instant time) {
        return time.atZone(zone).toOffsetDateTime().truncatedTo(unit).toInstant();
    }

    private LocalDate firstDay(Instant time) {
        LocalDate day = LocalDate.ofInstant(time, zone);
        return switch (unit) {
            case YEARS -> day.withDayOfYear(1);
            case MONTHS -> day.withDayOfMonth(1);
            case WEEKS -> day.with(DayOfWeek.MONDAY);
            default -> day;
        };
    }

    /** Returns the nearest time that a record can have. */
    private static long timestamp(Instant time) {
        return time.isAfter(LAST) ? Long.MAX_VALUE : Math.max(0, time.toEpochMilli());
    }
}

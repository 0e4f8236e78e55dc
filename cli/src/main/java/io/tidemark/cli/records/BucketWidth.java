package io.tidemark.cli.records;

import io.tidemark.api.json.BucketParser;
import io.tidemark.cli.input.DurationConverter;
import io.tidemark.range.CalendarBuckets;
import io.tidemark.range.ClockBuckets;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * The value of the option {@code --by}.
 *
 * @param text the width in the API's syntax
 * @param unit the calendar unit, or for a duration, the precision needed to print a bucket's start: seconds or
 *     milliseconds
 */
record BucketWidth(String text, ChronoUnit unit) {
    static final String DESCRIPTION =
            "minute, hour, day, week, month or year, or a duration of less than a day such as 5m";

    private static Optional<BucketWidth> of(String text) {
        return BucketParser.parse(text, ZoneOffset.UTC)
                .map(buckets -> new BucketWidth(
                        text,
                        switch (buckets) {
                            case CalendarBuckets calendar -> calendar.unit();
                            case ClockBuckets clock ->
                                clock.widthMs() % 1_000 == 0 ? ChronoUnit.SECONDS : ChronoUnit.MILLIS;
                        }));
    }

    /** Accepts the API's syntax, and also the durations that other options accept, such as {@code '90 seconds'}. */
    static final class Converter implements ITypeConverter<BucketWidth> {
        private static final String PROBLEM = "is not " + BucketParser.EXPECTED;

        @Override
        public BucketWidth convert(String text) {
            return of(text).or(() -> of(new Width().convert(text).toMillis() + "ms"))
                    .orElseThrow(() -> new TypeConversionException(text + " " + PROBLEM));
        }

        private static final class Width extends DurationConverter {
            Width() {
                super(Optional.empty(), Duration.ZERO, LONGEST, PROBLEM);
            }
        }
    }
}

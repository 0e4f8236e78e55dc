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
 * @param text as the API takes it
 * @param unit the unit of the calendar; or else seconds or milliseconds, whichever the start of a bucket needs
 */
record BucketWidth(String text, ChronoUnit unit) {
    static final String DESCRIPTION = "minute, hour, day, week, month or year, or a duration below a day such as 5m";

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

    /** Takes what the API takes, and each other form of a duration that options have, such as {@code '90 seconds'}. */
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

package io.tidemark.cli.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.fuzz.FuzzedParser;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.TypeConversionException;

/** Reads the value of an option as a duration, or else as a time. */
public final class FuzzedTypedTimes implements FuzzedParser {
    private final TypedTimes times =
            new TypedTimes(Clock.fixed(Samples.NOW, ZoneId.of("Europe/Berlin")), Optional.empty(), () -> {});
    private final DurationConverter durations = new DurationConverter(
            Optional.of(ChronoUnit.DAYS), Duration.ZERO, DurationConverter.LONGEST, "is no duration") {};

    @Override
    public List<byte[]> examples() {
        return FuzzedParser.utf8(
                "1h30m",
                "2 days ago",
                "-1y",
                "yesterday 16:30",
                "2026-05-20 16:00:00.123 +02:00",
                "20 May 2026 4:30 PM UTC",
                "1780000000000");
    }

    @Override
    public boolean parse(byte[] input) {
        String text = new String(input, UTF_8);
        try {
            return durations.convert(text).toMillis() >= 0;
        } catch (TypeConversionException noDuration) {
            return isTime(text);
        }
    }

    private boolean isTime(String text) {
        try {
            return times.parse(text).toEpochMilli() >= 0;
        } catch (InputException refused) {
            return false;
        }
    }
}

package io.tidemark.cli.manage;

import io.tidemark.cli.input.DurationConverter;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Reads an option whose name ends with {@code -ms}. The API checks the limits. */
final class Milliseconds extends DurationConverter {
    Milliseconds() {
        super(
                Optional.of(ChronoUnit.MILLIS),
                Duration.ofMillis(Integer.MIN_VALUE),
                Duration.ofMillis(Integer.MAX_VALUE),
                "is neither a number of milliseconds nor a time such as 5s");
    }
}

package io.tidemark.server;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.logging.Level;

/** The log levels that a user can choose, and their equivalents in java.util.logging. */
public enum LogLevel {
    ERROR,
    WARN,
    INFO,
    DEBUG;

    public static Optional<LogLevel> of(String label) {
        return Arrays.stream(values())
                .filter(level -> level.name().toLowerCase(Locale.ROOT).equals(label))
                .findFirst();
    }

    Level level() {
        return switch (this) {
            case ERROR -> Level.SEVERE;
            case WARN -> Level.WARNING;
            case INFO -> Level.INFO;
            case DEBUG -> Level.FINE;
        };
    }
}

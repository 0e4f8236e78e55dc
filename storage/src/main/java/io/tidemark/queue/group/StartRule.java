package io.tidemark.queue.group;

import io.tidemark.topic.ConfigType;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/** The values of {@code share.auto.offset.reset}, which says where a new queue begins. */
final class StartRule implements ConfigType {
    private static final String BY_DURATION = "by_duration:";

    /** Zeros can make a duration as long as one likes, and the group's item has no room for that. */
    private static final int MAX_CHARS = 100;

    /** Returns the {@link QueueEntry#start} of a queue that is created now under a valid rule. */
    static long start(String rule, Instant now) {
        return switch (rule) {
            case "latest" -> QueueEntry.LATEST;
            case "earliest" -> QueueEntry.EARLIEST;
            default -> {
                Duration time = Duration.between(Instant.EPOCH, now)
                        .minus(duration(rule).orElseThrow());
                yield time.isNegative() ? 0 : time.toMillis();
            }
        };
    }

    @Override
    public Optional<String> normalized(String given) {
        return Optional.of(given.trim())
                .filter(rule -> rule.equals("latest")
                        || rule.equals("earliest")
                        || duration(rule).isPresent());
    }

    @Override
    public String expected() {
        return "latest, earliest, or a duration such as by_duration:PT12H";
    }

    private static Optional<Duration> duration(String rule) {
        if (!rule.startsWith(BY_DURATION) || rule.length() > MAX_CHARS) {
            return Optional.empty();
        }
        try {
            return Optional.of(Duration.parse(rule.substring(BY_DURATION.length())))
                    .filter(duration -> !duration.isNegative());
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }
}

package io.tidemark.cli.client;

import io.tidemark.cli.input.InputException;
import io.tidemark.cli.input.TypedTimes;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The zone in which a command reads and shows times. A command includes it as a mixin. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ZoneOption {
    @Spec(Spec.Target.MIXEE)
    CommandSpec spec;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            order = 800,
            description = "the zone of times, such as UTC or Europe/Berlin (default: that of this machine)")
    Optional<ZoneId> zone = Optional.empty();

    private final Instant now = Instant.now();

    public ZoneId zone() {
        return zone.orElseGet(ZoneId::systemDefault);
    }

    /** Returns the time that the user has typed for this option. */
    public Instant parse(String option, String text) {
        return parse(option, text, Optional.empty());
    }

    /** Works like {@link #parse(String, String)} for an option that deletes or skips all records before its time. */
    public Instant parseCut(String option, String text) {
        Instant time = parse(option, text);
        if (text.strip().matches("\\d{4}") && time.isAfter(now)) {
            throw new ParameterException(
                    spec.commandLine(),
                    option + " takes a time, not an offset. If you mean that future year, write " + text.strip()
                            + "-01.");
        }
        if (text.strip().matches("\\d{4}")) {
            spec.commandLine()
                    .getErr()
                    .println("tidemark: " + option + " " + text.strip() + " is a year, and no offset. " + text.strip()
                            + "-01 means the same, without this warning.");
        }
        return time;
    }

    /** Works like {@link #parse(String, String)}. A time without a date is on the same day as {@code sameDayAs}. */
    public Instant parse(String option, String text, Optional<Instant> sameDayAs) {
        try {
            return new TypedTimes(Clock.fixed(now, zone())).parse(text, sameDayAs.orElse(now));
        } catch (InputException e) {
            throw new ParameterException(spec.commandLine(), option + ": " + e.getMessage());
        }
    }
}

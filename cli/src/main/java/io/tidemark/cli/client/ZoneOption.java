package io.tidemark.cli.client;

import io.tidemark.cli.input.InputException;
import io.tidemark.cli.input.TypedTimes;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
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
            description = "the time zone for parsing and showing times, such as UTC or Europe/Berlin (default:"
                    + " this machine's time zone)")
    Optional<ZoneId> zone = Optional.empty();

    private final Instant now = Instant.now();

    /** Call this only if the command needs the zone, because it can fail. */
    public ZoneId zone() {
        return zone.orElseGet(MachineZone::require);
    }

    /** Throws if one end of a range is read in the zone of this machine, although the other end names a different zone. */
    public void refuseTwoZones(String option, String text, ZonedDateTime start, ZonedDateTime otherEnd) {
        ZoneId machine = MachineZone.orGuess();
        if (zone.isEmpty() && !otherEnd.getOffset().equals(machine.getRules().getOffset(otherEnd.toInstant()))) {
            AtomicBoolean namesNoZone = new AtomicBoolean();
            new TypedTimes(Clock.fixed(now, machine), zone, () -> namesNoZone.set(true)).parse(text, start);
            if (namesNoZone.get()) {
                throw new ParameterException(
                        spec.commandLine(),
                        option + " has no time zone, so it could be in " + otherEnd.getZone()
                                + " like the other end of the range, or in " + machine
                                + " like this machine. Add --zone to choose one.");
            }
        }
    }

    public TypedTimes typedTimes() {
        return new TypedTimes(Clock.fixed(now, MachineZone.orGuess()), zone, this::zone);
    }

    /** Returns the time that the user has typed for this option. */
    public Instant parse(String option, String text) {
        return parse(option, text, Optional.empty()).toInstant();
    }

    /** Works like {@link #parse(String, String)} for an option that deletes or skips all records before its time. */
    public Instant parseCut(String option, String text) {
        Instant time = parse(option, text);
        if (text.strip().matches("\\d{4}")) {
            throw new ParameterException(
                    spec.commandLine(),
                    option + " takes a time, not an offset. If you mean that year, write " + text.strip() + "-01.");
        }
        return time;
    }

    /** Works like {@link #parse(String, String)}. A time without a date takes the day and the zone of the start. */
    public ZonedDateTime parse(String option, String text, Optional<ZonedDateTime> start) {
        try {
            TypedTimes times = typedTimes();
            return times.parse(text, start.orElseGet(times::now));
        } catch (InputException e) {
            throw new ParameterException(spec.commandLine(), option + ": " + e.getMessage());
        }
    }
}

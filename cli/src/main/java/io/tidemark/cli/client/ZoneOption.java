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
    /** The values of TZ that mean one offset for the whole year, such as UTC0 and JST-9. */
    private static final String FIXED_OFFSET = ":?(GMT|([A-Za-z]{3,}|<[-+\\w]+>)[-+]?\\d{1,2}(:\\d\\d){0,2})?";

    @Spec(Spec.Target.MIXEE)
    CommandSpec spec;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            order = 800,
            description = "the zone of times, such as UTC or Europe/Berlin (default: that of this machine)")
    Optional<ZoneId> zone = Optional.empty();

    private final Instant now = Instant.now();

    /** Call this only if the command needs the zone, because it can fail. */
    public ZoneId zone() {
        if (zone.isEmpty()) {
            requireMachineZone();
        }
        return zone.orElseGet(ZoneId::systemDefault);
    }

    /** For a TZ that is no name which it knows, such as CET-1CEST,M3.5.0,M10.5.0/3, Java takes one offset from GMT. */
    public static void requireMachineZone() {
        String variable = System.getenv().getOrDefault("TZ", "");
        if (ZoneId.systemDefault().getId().startsWith("GMT") && !variable.matches(FIXED_OFFSET)) {
            throw new CommandFailure("TZ is " + variable + ", which is not the name of a zone that Java knows."
                    + " Set it to a name, or add an option such as --zone Europe/Berlin.");
        }
    }

    /** Throws if one end of a range is read in the zone of this machine, although the other end names a different zone. */
    public void refuseTwoZones(String option, String text, ZonedDateTime start, ZonedDateTime otherEnd) {
        ZoneId machine = ZoneId.systemDefault();
        if (zone.isEmpty() && !otherEnd.getOffset().equals(machine.getRules().getOffset(otherEnd.toInstant()))) {
            AtomicBoolean namesNoZone = new AtomicBoolean();
            new TypedTimes(Clock.fixed(now, machine), zone, () -> namesNoZone.set(true)).parse(text, start);
            if (namesNoZone.get()) {
                throw new ParameterException(
                        spec.commandLine(),
                        option + " names no zone, so it can be in " + otherEnd.getZone() + " like the other end, or in "
                                + machine + " like this machine. Add --zone with the one that you mean.");
            }
        }
    }

    public TypedTimes typedTimes() {
        return new TypedTimes(Clock.fixed(now, ZoneId.systemDefault()), zone, this::zone);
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

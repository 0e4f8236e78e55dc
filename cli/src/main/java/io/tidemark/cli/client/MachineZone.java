package io.tidemark.cli.client;

import io.tidemark.topic.ZoneNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The time zone of this machine.
 *
 * <p>If {@code TZ} is not a name that Java knows, Java falls back to one fixed offset, which ignores daylight saving
 * time. It also reads {@code GMT+2} with the opposite sign to POSIX. This class therefore parses such values itself.
 */
public final class MachineZone {
    /**
     * A POSIX value of {@code TZ} with a fixed offset. That offset is added to the local time to get UTC, so JST-9 is
     * nine hours ahead of UTC.
     */
    static final Pattern POSIX_OFFSET =
            Pattern.compile("(?:[A-Za-z]{3,}|<[-+\\w]+>)([-+]?)(\\d{1,2})(?::(\\d\\d))?(?::(\\d\\d))?");

    private static final Pattern NAME_IN_PATH = Pattern.compile(".*/zoneinfo[^/]*/(?:posix/|right/)?(.+)");
    private static final int MAX_LINKS = 40;

    private static final String VARIABLE = System.getenv().getOrDefault("TZ", "");
    private static final Optional<ZoneId> ZONE = find();

    private MachineZone() {}

    /** Returns the time zone, or throws if it is not known. */
    public static ZoneId require() {
        return ZONE.orElseThrow(() ->
                new CommandFailure("TZ is " + VARIABLE + ", which Java does not recognize as a time zone name or file."
                        + " Set it to a time zone name, or add an option such as --zone Europe/Berlin."));
    }

    /**
     * Returns the time zone, or Java's guess if it is not known. A caller must use {@link #require} instead as soon as
     * its result depends on the time zone.
     */
    public static ZoneId orGuess() {
        return ZONE.orElseGet(ZoneId::systemDefault);
    }

    private static Optional<ZoneId> find() {
        ZoneId javaDefault = ZoneId.systemDefault();
        return VARIABLE.isEmpty() || !javaDefault.getId().startsWith("GMT") ? Optional.of(javaDefault) : of(VARIABLE);
    }

    static Optional<ZoneId> of(String variable) {
        String value = variable.replaceFirst("^:", "");
        try {
            if (value.startsWith("/")) {
                return ofFile(Path.of(value));
            }
            Matcher posix = POSIX_OFFSET.matcher(value);
            if (posix.matches()) {
                return Optional.of(ZoneId.ofOffset("GMT", offsetOf(posix)));
            }
            return value.isEmpty() ? Optional.of(ZoneOffset.UTC) : named(value);
        } catch (DateTimeException | IOException | UncheckedIOException _) {
            return Optional.empty();
        }
    }

    /** Returns the offset from UTC that a match of {@link #POSIX_OFFSET} describes. */
    static ZoneOffset offsetOf(Matcher posix) {
        int seconds = number(posix, 2) * 3_600 + number(posix, 3) * 60 + number(posix, 4);
        return ZoneOffset.ofTotalSeconds(posix.group(1).equals("-") ? seconds : -seconds);
    }

    private static int number(Matcher match, int group) {
        return Integer.parseInt(Objects.requireNonNullElse(match.group(group), "0"));
    }

    /**
     * Returns the time zone with this name. A bare offset such as +02:00 is not accepted, because other programs treat
     * that value of {@code TZ} as UTC.
     */
    private static Optional<ZoneId> named(String name) {
        boolean isKnown = ZoneId.getAvailableZoneIds().stream().anyMatch(name::equalsIgnoreCase);
        return isKnown ? Optional.of(ZoneNames.find(name)) : Optional.empty();
    }

    /**
     * Returns the time zone that a file describes. The file's content takes precedence over its path, because a
     * container can mount the host's time zone file over a file with the name of a different time zone.
     */
    private static Optional<ZoneId> ofFile(Path file) throws IOException {
        Optional<ZoneId> named = namedByPath(file);
        if (Files.notExists(file) && named.isEmpty() && file.endsWith("etc/localtime")) {
            // A container without time zone data is in UTC.
            return Optional.of(ZoneOffset.UTC);
        }
        Optional<ZoneFile> content = ZoneFile.read(file);
        if (content.isEmpty()) {
            return named;
        }
        List<ZoneId> candidates = new ArrayList<>();
        named.ifPresent(candidates::add);
        candidates.add(ZoneId.of("UTC"));
        Stream<ZoneId> all = ZoneId.getAvailableZoneIds().stream().sorted().map(ZoneId::of);
        // If Java and the system have different versions of the time zone database, it is possible that no time zone
        // matches the content. The path is then the best guess.
        return Stream.concat(candidates.stream(), all)
                .filter(content.get()::matches)
                .findFirst()
                .or(() -> named);
    }

    /** Returns the time zone whose name is in the path, or in the target of a symbolic link that it leads to. */
    private static Optional<ZoneId> namedByPath(Path file) throws IOException {
        Path target = file;
        for (int links = 0; links < MAX_LINKS; links++) {
            Matcher name = NAME_IN_PATH.matcher(target.toString());
            Optional<ZoneId> zone = name.matches() ? named(name.group(1)) : Optional.empty();
            if (zone.isPresent() || !Files.isSymbolicLink(target)) {
                return zone;
            }
            target = target.resolveSibling(Files.readSymbolicLink(target));
        }
        return Optional.empty();
    }
}

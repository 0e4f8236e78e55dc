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
 * The time zone of this machine. If {@code TZ} is not a name that Java knows, Java takes one offset from GMT for the
 * whole year, and it gives {@code GMT+2} the wrong sign. So this class reads such values itself.
 */
public final class MachineZone {
    /** In POSIX, the offset is what must be added to get UTC. So JST-9 is nine hours ahead of UTC. */
    static final Pattern POSIX_OFFSET =
            Pattern.compile("(?:[A-Za-z]{3,}|<[-+\\w]+>)([-+]?)(\\d{1,2})(?::(\\d\\d))?(?::(\\d\\d))?");

    private static final Pattern NAME_IN_PATH = Pattern.compile(".*/zoneinfo[^/]*/(?:posix/|right/)?(.+)");
    private static final int MAX_LINKS = 40;

    private static final String VARIABLE = System.getenv().getOrDefault("TZ", "");
    private static final Optional<ZoneId> ZONE = find();

    private MachineZone() {}

    /** Returns the time zone, or throws if it is not known. */
    public static ZoneId require() {
        return ZONE.orElseThrow(() -> new CommandFailure("TZ is " + VARIABLE + ", which Java does not recognize as a time zone name or file." + " Set it to a time zone name, or add an option such as --zone Europe/Berlin."));
    }

    /** Returns the time zone, or Java's guess. Call {@link #require} as soon as a result depends on it. */
    public static ZoneId orGuess() {
        return ZONE.orElseGet(ZoneId::systemDefault);
    }

    private static Optional<ZoneId> find() {
        ZoneId ofJava = ZoneId.systemDefault();
        return VARIABLE.isEmpty() || !ofJava.getId().startsWith("GMT") ? Optional.of(ofJava) : of(VARIABLE);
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

    /** Takes a match of {@link #POSIX_OFFSET}. */
    static ZoneOffset offsetOf(Matcher posix) {
        int seconds = number(posix, 2) * 3_600 + number(posix, 3) * 60 + number(posix, 4);
        return ZoneOffset.ofTotalSeconds(posix.group(1).equals("-") ? seconds : -seconds);
    }

    private static int number(Matcher match, int group) {
        return Integer.parseInt(Objects.requireNonNullElse(match.group(group), "0"));
    }

    /** An offset alone, such as +02:00, is no name. Other programs take it for UTC. */
    private static Optional<ZoneId> named(String name) {
        boolean isKnown = ZoneId.getAvailableZoneIds().stream().anyMatch(name::equalsIgnoreCase);
        return isKnown ? Optional.of(ZoneNames.find(name)) : Optional.empty();
    }

    /** The content counts more than the name, because a container can mount the file of its host over any other. */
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
        // No zone fits if Java has another version of the time zone database than the system.
        return Stream.concat(candidates.stream(), all)
                .filter(content.get()::fits)
                .findFirst()
                .or(() -> named);
    }

    /** Returns the zone that the path names, or one of the links that it leads through. */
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

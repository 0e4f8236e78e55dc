package io.tidemark.cli.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the older files of a log in its directory, such as app.log.1, app.log-20240309.gz or app-2024-03-09.log. */
final class RotatedFiles {
    private static final String NUMBER = "[._-]\\d[\\d._T-]*";

    /** Where no extension has ended the name, a hyphen needs a date: web-2 is not an older web. */
    private static final String DATE = "[._-]\\d{4}-?\\d\\d-?\\d\\d[\\d._T-]*";

    /** Some of these cannot be unpacked. They are found all the same, so that the user learns what is missing. */
    private static final String PACKED = "(\\.(gz|zst|xz|bz2|lz4|zip))?";

    private static final Pattern SIGNS_OF_ROTATION =
            Pattern.compile(DATE + "(?=\\.[a-z])|(\\.\\d+|" + DATE + "|\\.old)?" + PACKED + "$");

    private static final Pattern AGE = Pattern.compile("\\.(?:(\\d{1,3})|old)" + PACKED + "$");

    /** Sorts the files of each log by their names: app.log.2, app.log.1, app.log. */
    static final Comparator<Path> OLDEST_FIRST = Comparator.comparing(
                    (Path file) -> logOf(file).endsWith(SourceFile.name(file)))
            .thenComparingInt(file -> -age(file))
            .thenComparing(SourceFile::name);

    private final Path directory;
    private final Pattern names;

    /** A file as it was at some time. */
    record Found(Path path, BasicFileAttributes attributes) {
        Instant modified() {
            return attributes.lastModifiedTime().toInstant();
        }

        /** Returns a value that stays equal when the file is renamed, but not when it is changed. */
        List<Object> state() {
            return List.of(Objects.requireNonNullElse(attributes.fileKey(), path), attributes.size(), modified());
        }
    }

    RotatedFiles(Path log) {
        String name = SourceFile.name(log);
        int dot = name.lastIndexOf('.') > 0 ? name.lastIndexOf('.') : name.length();
        this.directory = log.toAbsolutePath().resolveSibling("");
        String number = dot < name.length() ? NUMBER : "(?=\\.)" + NUMBER + "|" + DATE;
        this.names = Pattern.compile("(" + Pattern.quote(name) + "(" + number + "|\\.old|(?=\\.))|"
                + Pattern.quote(name.substring(0, dot)) + DATE + Pattern.quote(name.substring(dot)) + ")" + PACKED);
    }

    /** Returns the absolute path that a file had before its rotation. */
    static Path logOf(Path file) {
        return file.toAbsolutePath().normalize().resolveSibling(logName(SourceFile.name(file)));
    }

    static String logName(String file) {
        return SIGNS_OF_ROTATION.matcher(file).replaceAll("");
    }

    private static int age(Path file) {
        Matcher age = AGE.matcher(SourceFile.name(file));
        return age.find() ? Integer.parseInt(Objects.requireNonNullElse(age.group(1), "1")) : 0;
    }

    /** Returns the files that were changed at this time or later, the oldest first. */
    List<Found> since(Instant first) {
        List<Found> found = new ArrayList<>();
        try (Stream<Path> all = Files.list(directory)) {
            for (Path path : all.filter(this::isRotation).toList()) {
                found.add(new Found(path, Files.readAttributes(path, BasicFileAttributes.class)));
            }
        } catch (NoSuchFileException e) {
            // The files are being renamed. The next look finds them.
            return List.of();
        } catch (IOException e) {
            throw SourceFile.unreadable(e);
        } catch (UncheckedIOException e) {
            throw SourceFile.unreadable(Objects.requireNonNull(e.getCause()));
        }
        return found.stream()
                .filter(file ->
                        file.attributes().isRegularFile() && !file.modified().isBefore(first))
                .sorted(Comparator.comparing(Found::modified).thenComparing(Found::path, Comparator.reverseOrder()))
                .toList();
    }

    private boolean isRotation(Path path) {
        return names.matcher(SourceFile.name(path)).matches() && Files.exists(path);
    }
}

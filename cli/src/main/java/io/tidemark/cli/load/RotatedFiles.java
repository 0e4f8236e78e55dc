package io.tidemark.cli.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.FileVisitor;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.Month;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the older files of a log. Names such as app.log.1, app.log-20240309.gz or app-2024-03-09.log in its directory are
 * unmistakable. A name such as app-2.log can also be that of another program's log, so it counts only after the
 * {@link PreviousFile} of this log has been found under a path that differs from it only in numbers, dates and ids.
 */
final class RotatedFiles {
    private static final String NUMBER = "[._-]\\d[\\d._T-]*";

    /** Where no extension has ended the name, a hyphen needs a date: web-2 is not an older web. */
    private static final String DATE = "[._-]\\d{4}-?\\d\\d-?\\d\\d[\\d._T-]*";

    /** Some of these cannot be unpacked. They are found all the same, so that the user learns what is missing. */
    private static final String PACKED = "(\\.(gz|zst|xz|bz2|lz4|zip))?";

    private static final Pattern SIGNS_OF_ROTATION =
            Pattern.compile(DATE + "(?=\\.[a-z])|(\\.\\d+|" + DATE + "|\\.old)?" + PACKED + "$");

    private static final Pattern AGE = Pattern.compile("\\.(?:(\\d{1,3})|old)" + PACKED + "$");

    /** A UUID, a hexadecimal id or a number. */
    private static final Pattern ID = Pattern.compile(
            "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}|(?<!\\p{Alnum})\\p{XDigit}{8,}(?!\\p{Alnum})|\\d+");

    private static final Pattern MONTH_OR_WEEKDAY = Pattern.compile(
            Stream.<Enum<?>>concat(Stream.of(Month.values()), Stream.of(DayOfWeek.values()))
                    .map(word -> word.name() + "|" + word.name().substring(0, 3))
                    .collect(Collectors.joining("|", "(?<!\\p{L})(", ")(?!\\p{L})")),
            Pattern.CASE_INSENSITIVE);

    /** Sorts the files of each log by their names: app.log.2, app.log.1, app.log. */
    static final Comparator<Path> OLDEST_FIRST = Comparator.comparing(
                    (Path file) -> logOf(file).endsWith(SourceFile.name(file)))
            .thenComparingInt(file -> -age(file))
            .thenComparing(SourceFile::name);

    /** This reaches archive/2024/03/app.log. */
    private static final int MAX_DEPTH = 4;

    private final Path log;
    private final Path directory;
    private final String stem;
    private final Pattern names;
    private final LoadCheckpoints checkpoints;

    /** The directories that are listed at each look. A search of all of them would cost too much for that. */
    private final Set<Path> watched = new HashSet<>();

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

    RotatedFiles(Path log, LoadCheckpoints checkpoints) {
        String name = SourceFile.name(log);
        int dot = name.lastIndexOf('.') > 0 ? name.lastIndexOf('.') : name.length();
        this.log = log;
        this.checkpoints = checkpoints;
        this.directory = log.toAbsolutePath().resolveSibling("");
        this.stem = name.substring(0, dot);
        watched.add(directory);
        String number = dot < name.length() ? NUMBER : "(?=\\.)" + NUMBER + "|" + DATE;
        this.names = Pattern.compile("(" + Pattern.quote(name) + "(" + number + "|\\.old|(?=\\.))|"
                + Pattern.quote(stem) + DATE + Pattern.quote(name.substring(dot)) + ")" + PACKED);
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
        watched.removeIf(other -> !other.equals(directory) && !Files.isDirectory(other));
        try {
            for (Path each : watched) {
                try (Stream<Path> all = Files.list(each)) {
                    for (Path path :
                            all.filter(this::isRotation).filter(Files::exists).toList()) {
                        found.add(new Found(path, Files.readAttributes(path, BasicFileAttributes.class)));
                    }
                }
            }
        } catch (NoSuchFileException _) {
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

    /** Returns the files of any name, in or below the log's directory, that were changed at this time or later. */
    List<Found> everyFileSince(Instant first) {
        List<Found> found = new ArrayList<>();
        FileVisitor<Path> collector = new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path path, BasicFileAttributes attributes) {
                Found file = new Found(path, attributes);
                if (attributes.isRegularFile()
                        && attributes.size() > 0
                        && !file.modified().isBefore(first)) {
                    found.add(file);
                }
                return FileVisitResult.CONTINUE;
            }

            // A directory such as /var/log has parts that belong to other users.
            @Override
            public FileVisitResult visitFileFailed(Path path, IOException problem) {
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path path, @Nullable IOException problem) {
                return FileVisitResult.CONTINUE;
            }
        };
        try {
            Files.walkFileTree(directory, Set.of(FileVisitOption.FOLLOW_LINKS), MAX_DEPTH, collector);
        } catch (IOException e) {
            throw SourceFile.unreadable(e);
        }
        return found;
    }

    /** Makes {@link #since} look wherever one of these files is a rotated file of the log. */
    void watchDirectoriesOf(List<Found> files) {
        files.stream()
                .map(Found::path)
                .filter(this::isRotation)
                .map(Path::getParent)
                .forEach(watched::add);
    }

    /** Records that a rotated file of the log has this path. Returns whether that identifies the later ones. */
    boolean learnName(Path file) {
        if (!isRotation(file)) {
            checkpoints.write(LoadHistory.marksCheckpoint(List.of(keyOf(file))));
        }
        return !isAnonymous(file);
    }

    private boolean isRotation(Path file) {
        boolean isUnmistakable = directory.equals(file.getParent())
                && names.matcher(SourceFile.name(file)).matches();
        return isUnmistakable || checkpoints.history().hasMark(keyOf(file));
    }

    /** Returns a key that is equal for the paths that differ only in numbers, dates, ids and compression. */
    private String keyOf(Path file) {
        String pattern = directory.relativize(file).toString().replaceFirst(PACKED + "$", "");
        if (!isAnonymous(file)) {
            // The numbers in the log's own name must stay, because they tell web1.log from web2.log.
            pattern = pattern.replaceFirst(Pattern.quote(stem), "*");
            pattern = ID.matcher(pattern).replaceAll("#");
            pattern = MONTH_OR_WEEKDAY.matcher(pattern).replaceAll("@");
        }
        return "rotation of " + SourceFile.pathHash(log) + " is " + pattern;
    }

    /** Returns whether any number in the path may be the one that tells this log from another. */
    private boolean isAnonymous(Path file) {
        return stem.chars().anyMatch(Character::isDigit)
                && !directory.relativize(file).toString().contains(stem);
    }
}

package io.tidemark.ops.migration;

import io.tidemark.ops.migration.release.Answers;
import io.tidemark.simulation.ManualClock;
import io.tidemark.store.embedded.DirectoryContent;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * A data directory that a release has written, and what that release answered about it. See {@code
 * storage/src/test/releases/README.md}.
 */
public record ReleasedSample(int layout, Path data, List<String> answers) {

    /** Unpacks the directory as a clean stop has left it. */
    public static ReleasedSample stopped(int layout, Path into) throws IOException {
        return unpack("layout-" + layout, layout, into);
    }

    /** Unpacks what a release from 0.4.0 to 0.11.0 has written, as a clean stop has left it. It has all that earlier ones have. */
    public static ReleasedSample ofRelease(String version, Path into) throws IOException {
        return switch (version) {
            case "0.4.0" -> stopped(4, into);
            case "0.5.0", "0.6.0", "0.7.0" -> unpack("release-" + version, 4, into);
            case "0.8.0" -> stopped(5, into);
            case "0.9.0", "0.10.0", "0.11.0" -> unpack("release-" + version, 5, into);
            default -> throw new IllegalArgumentException("there is no sample of release " + version);
        };
    }

    private static ReleasedSample unpack(String name, int layout, Path into) throws IOException {
        unzip(name, into);
        return new ReleasedSample(layout, into.resolve("data"), Files.readAllLines(into.resolve("answers.txt")));
    }

    /** Unpacks any sample, also one from 0.12.0 on, which has other files. */
    public static void unzip(String name, Path into) throws IOException {
        InputStream archive = ReleasedSample.class.getResourceAsStream("/releases/" + name + ".zip");
        try (ZipInputStream zip = new ZipInputStream(Objects.requireNonNull(archive))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.isDirectory()) {
                    Files.createDirectories(into.resolve(entry.getName()));
                } else {
                    Files.write(Files.createDirectories(into).resolve(entry.getName()), zip.readAllBytes());
                }
            }
        }
    }

    /** Unpacks the directory as {@code kill -9} has left it. */
    public static ReleasedSample killed(int layout, Path into) throws IOException {
        return stopped(layout, into).killed();
    }

    /** Changes the directory to what {@code kill -9} has left. */
    public ReleasedSample killed() throws IOException {
        DirectoryContent.of(data.resolveSibling("killed")).writeTo(data);
        return this;
    }

    /** Returns a clock at the time of the answers, so that no transaction, producer or record has expired. */
    public ManualClock clock() {
        return new ManualClock(Long.parseLong(answers.get(0).substring(Answers.TIME.length())));
    }
}

package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Builds an earlier release from the git history. The build stays in {@code target/releases}. */
final class PublishedRelease {
    private PublishedRelease() {}

    /** Returns the start script of the release with this version. */
    static Path script(String version) throws IOException, InterruptedException {
        String commit =
                run(Path.of(".."), "bash", ".ci/release-commit", version).strip();
        Path directory = Path.of("target", "releases", commit).toAbsolutePath();
        if (!Files.exists(directory)) {
            // An interrupted run must not leave a directory that looks complete.
            Path unpacked = Files.createTempDirectory(Files.createDirectories(directory.getParent()), commit);
            Path archive = unpacked.resolve("sources.tar");
            run(Path.of(".."), "git", "archive", "--output", archive.toString(), commit);
            run(unpacked, "tar", "-xf", archive.toString());
            Files.delete(archive);
            Files.move(unpacked, directory);
        }
        Path script = directory.resolve("tidemark");
        // The script compiles the server if that is necessary.
        run(directory, script.toString(), "local", "--help");
        return script;
    }

    private static String run(Path directory, String... command) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor())
                .as("status of %s, which needs a clone with the whole history: %s", List.of(command), output)
                .isZero();
        return output;
    }
}

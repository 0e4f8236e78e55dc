package io.tidemark.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.cli.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs a line of bash in which {@code tidemark} starts a process with the classes of this test. */
final class CommandProcess {
    private static final String TIDEMARK =
            "tidemark() { \"$JAVA\" -XX:TieredStopAtLevel=1 -XX:-UsePerfData io.tidemark.cli.Main \"$@\"; }; ";

    private CommandProcess() {}

    static CommandResult run(Path directory, String url, String line) throws IOException, InterruptedException {
        Path err = Files.createTempFile(directory, "err", ".txt");
        ProcessBuilder bash = new ProcessBuilder("bash", "-o", "pipefail", "-c", TIDEMARK + line)
                .directory(directory.toFile())
                .redirectError(err.toFile());
        bash.environment()
                .put(
                        "JAVA",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString());
        bash.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        bash.environment().put("TIDEMARK_URL", url);
        Process process = bash.start();
        String out = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new CommandResult(process.waitFor(), out, Files.readString(err));
    }
}

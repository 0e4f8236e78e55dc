package io.tidemark.cli.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.Main;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code load --follow} on a pipe. A pipe cannot be read again, so any line that is not stored is lost. */
@Exhaustive
final class FollowedPipeIT {
    private static final String ENTRY = "{\"level\":30,\"time\":1716200001000,\"msg\":\"%s\"}";

    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    @TempDir
    Path directory;

    private LoadRig rig;

    @BeforeEach
    void createTopic() {
        rig = new LoadRig(SERVER.url(), directory, 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void linesBeforeAndAfterASignalAreStored(boolean isClosed) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        Process load = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName(),
                        "load",
                        rig.topic(),
                        "-",
                        "--follow",
                        "--url=" + SERVER.url())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        List<String> lines = List.of(ENTRY.formatted("up"), ENTRY.formatted("busy"), ENTRY.formatted("down"), "bye");
        try {
            Writer pipe = load.outputWriter(UTF_8);
            pipe.append(lines.get(0) + "\n").flush();
            while (load.isAlive() && rig.values().isEmpty()) {
                Thread.sleep(100);
            }
            pipe.append(lines.get(1) + "\n").flush();
            // Unlike Process.destroy, this sends SIGTERM without closing the pipe.
            load.toHandle().destroy();
            Thread.sleep(500);
            pipe.append(lines.get(2) + "\n" + lines.get(3) + "\n").flush();
            if (isClosed) {
                pipe.close();
            }
            assertThat(load.waitFor()).isEqualTo(143);
        } finally {
            load.destroyForcibly();
        }

        assertThat(rig.values()).isEqualTo(lines);
        assertThat(Files.readString(output).contains("still open")).isEqualTo(!isClosed);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "node:internal/modules/cjs/loader:1607\n  throw err;\nError: Cannot find module 'nope'\nNode.js v26.10.0",
                "Traceback (most recent call last):\n  File \"a.py\", line 1, in <module>\nKeyError: 'x'",
                "Exception in thread \"main\" java.lang.Error\n\tat a.B.c(B.java:7)\n\tat a.B.d(B.java:9)",
                "cannot start, the port is in use",
                "{\"level\":\"info\",\"message\":\"up\"}\n{\"level\":\"error\",\"message\":\"down\"}"
            })
    void outputWithoutAnyTimeIsStoredAtEachStartWithItsArrivalTime(String crash) {
        assertThat(follow(ENTRY.formatted("first")).status()).isZero();
        for (CommandResult result : List.of(follow(crash), follow(crash, "--time=time", "--key=user"))) {
            assertThat(result.status()).as(result.err()).isZero();
            assertThat(result.err()).contains("arrival time");
        }
        assertThat(follow(ENTRY.formatted("last")).status()).isZero();

        assertThat(String.join("\n", rig.values()))
                .isEqualTo(String.join("\n", ENTRY.formatted("first"), crash, crash, ENTRY.formatted("last")));
        assertThat(Instant.ofEpochMilli(rig.records().get(1).path("timestamp").asLong()))
                .isAfterOrEqualTo("2026-01-01T00:00:00Z");
    }

    @ParameterizedTest
    @ValueSource(strings = {"day,sum\n3/9/2024,5", "[10:02:26.284] INFO up", "job 7 done at 2024-03-09 08:15:02"})
    void outputWhoseTimesNeedAnOptionIsRefused(String output) {
        assertThat(follow(output).status()).isEqualTo(1);
        assertThat(rig.values()).isEmpty();
    }

    @Test
    void openPipeThatKeepsPrintingWithoutATimeIsStored() throws IOException {
        InputStream before = System.in;
        try (PipedOutputStream pipe = new PipedOutputStream()) {
            System.setIn(new PipedInputStream(pipe));
            rig.follow(
                    _ -> {
                        LoadRig.io(() -> {
                            pipe.write("tick\n".getBytes(UTF_8));
                            pipe.flush();
                        });
                        rig.pass(Duration.ofSeconds(20));
                        return rig.values().size() < 10;
                    },
                    "-");
        } finally {
            System.setIn(before);
        }

        assertThat(rig.values()).hasSizeBetween(10, 1_000).containsOnly("tick");
    }

    private CommandResult follow(String output, String... options) {
        String[] arguments = Stream.concat(Stream.of("-"), Stream.of(options)).toArray(String[]::new);
        return CommandResult.withInput((output + "\n").getBytes(UTF_8), () -> rig.follow(_ -> true, arguments));
    }
}

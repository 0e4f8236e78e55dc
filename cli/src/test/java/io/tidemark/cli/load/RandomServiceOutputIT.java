package io.tidemark.cli.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.cli.CommandResult;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.testing.TidemarkServer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows a service that prints random text between its entries, with partial writes, rotations and restarts. */
@Exhaustive
final class RandomServiceOutputIT {
    private static final String LOG = "app.out";
    private static final Instant START = Instant.parse("2025-12-31T23:00:00Z");
    private static final Pattern CLOCK = Pattern.compile("\\d\\d:\\d\\d:");
    private static final int ENTRIES = 25;

    /** In these texts, @ stands for the current time, and # for a number that makes the text unique. */
    private static final List<String> TEXTS = List.of(
            "\n> svc 1.0.# start\n> node svc.js\n",
            "npm warn config production Use `--omit=dev` instead, # times",
            "(node:#) [DEP0040] DeprecationWarning: The `punycode` module is deprecated.",
            "Error: connect ECONNREFUSED\n    at TCP.afterConnect (node:net:#:16) {\n  errno: -111,\n  port: 5432\n}",
            "Exception in thread \"main\" java.lang.Error: #\n\tat a.B.c(B.java:7)\n\tat a.B.d(B.java:9)\n\t... 3 more",
            "\033[31mError\033[39m: request # failed",
            "\033[32m[@]\033[39m \033[1mINFO\033[0m worker # is ready",
            "{ port: #, debug: true }",
            "{\n  \"attempt\": #,\n  \"hosts\": []\n}",
            "[ { id: # }, { id: 0 } ]",
            "{\"level\":30,\"msg\":\"cut #",
            "{\"rows\":#}",
            "@ WARN proxy # is slow",
            "2025-12-31 22:00:00 starting migration #",
            "Dec 31 23:00:01 host sshd[#]: closed",
            "10:13:21 retry #",
            "12/11/2025 10:00:00 due #",
            "Last-Modified: Wed, 21 Oct 2015 07:28:00 GMT #",
            "id,name\n#,\"ann",
            "payload # " + "é😀x".repeat(1_000));

    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    @TempDir
    Path directory;

    @Test
    void everythingIsStoredOnceAndInOrder() throws InterruptedException {
        SeededTestRunner.forEach(2, 32, seed -> new Run(seed).run());
    }

    private final class Run {
        private final LoadRig rig = new LoadRig(SERVER.url(), directory, 1);
        private final Deque<Runnable> steps = new ArrayDeque<>();
        private final StringBuilder printed = new StringBuilder();
        private final List<String> jsonLines = new ArrayList<>();
        private final Random random;
        private int rotations;

        Run(long seed) {
            this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        }

        void run() {
            boolean printsJson = random.nextInt(3) > 0;
            rig.append(LOG, "");
            for (int i = 1; i <= ENTRIES; i++) {
                Instant now = START.plusMillis(i * 1_001L);
                while (random.nextBoolean()) {
                    String text = TEXTS.get(random.nextInt(TEXTS.size()));
                    // Skip the two cases that need an option: a log whose first timestamp is ambiguous, and a log that
                    // begins like a table.
                    if ((i == 1 && CLOCK.matcher(text).find()) || (printed.isEmpty() && text.startsWith("id,name"))) {
                        continue;
                    }
                    print(text.replace("@", now.toString()).replace("#", Integer.toString(steps.size())));
                }
                String json = "{\"level\":30,\"time\":" + now.toEpochMilli() + ",\"msg\":\"request " + i + "\"}";
                print(printsJson ? json : now + " INFO request " + i);
                if (printsJson) {
                    jsonLines.add(json);
                }
                if (random.nextInt(10) == 0) {
                    steps.add(this::rotate);
                }
            }
            while (!steps.isEmpty()) {
                follow(20 + random.nextInt(100));
            }
            follow(60);

            List<String> values = rig.values();
            assertThat(String.join("", values).replace("\n", ""))
                    .isEqualTo(printed.toString().replace("\n", ""));
            assertThat(values).containsAll(jsonLines);
        }

        /** A write can end anywhere, also inside a character. */
        private void print(String text) {
            printed.append(text).append('\n');
            byte[] bytes = (text + "\n").getBytes(UTF_8);
            int cut = random.nextInt(4) == 0 ? random.nextInt(bytes.length) : 0;
            steps.add(() -> rig.append(LOG, Arrays.copyOf(bytes, cut)));
            steps.add(() -> rig.append(LOG, Arrays.copyOfRange(bytes, cut, bytes.length)));
        }

        private void rotate() {
            rotations++;
            rig.rename(LOG, LOG + "-2026010" + rotations);
            rig.append(LOG, "");
        }

        private void follow(int pauses) {
            CommandResult result = rig.follow(
                    pause -> {
                        while (!steps.isEmpty() && random.nextInt(3) == 0) {
                            steps.remove().run();
                        }
                        return pause < pauses;
                    },
                    LOG);
            assertThat(result.err()).endsWith("killed");
        }
    }
}

package io.tidemark.cli.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.testing.TidemarkServer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A program writes a log in pieces that end anywhere, and the log is rotated. Loads come and go, overlap, lose replies
 * and are killed. In the end, the topic has each line exactly once, with the time of its record.
 */
@Exhaustive
@Nightly
class RandomGrowingLogsIT {
    private static final int ROUNDS = 12;

    @TempDir
    Path directory;

    enum Reader {
        CRON,
        FOLLOW,
        BOTH
    }

    private enum Kind {
        LOG,
        CSV,
        JSONL
    }

    @ParameterizedTest
    @EnumSource
    void eachLineIsStoredOnce(Reader reader) throws InterruptedException {
        SeededTestRunner.forEach(1, 60, seed -> {
            // The number of checkpoints on the server decides when there are summaries.
            try (TidemarkServer server = TidemarkServer.start()) {
                new Run(server, seed, reader).run();
            }
        });
    }

    private final class Run {
        private final Random random;
        private final Reader reader;
        private final Kind kind;
        private final String name;
        private final String lineEnd;
        private final LoadRig rig;
        private final List<String> expected = new ArrayList<>();

        /** The endings of the rotated files, the newest first. */
        private final List<String> rotated = new ArrayList<>();

        private byte[] unwritten = {};
        private int records;

        Run(TidemarkServer server, long seed, Reader reader) {
            this.random = new Random(seed * 1_000_003 + reader.name().hashCode());
            this.reader = reader;
            this.kind = List.of(Kind.LOG, Kind.CSV, Kind.JSONL)
                    .get(Math.floorMod(seed + List.of(Reader.values()).indexOf(reader), 3));
            this.name = kind == Kind.CSV ? "app.csv" : "app.log";
            this.lineEnd = random.nextInt(3) == 0 ? "\r\n" : "\n";
            this.rig = new LoadRig(server.url(), directory, 1 + random.nextInt(3));
        }

        void run() {
            begin();
            addRecords(1);
            write(unwritten.length);
            assertThat(rig.load(name).err()).isEmpty();
            for (int round = 0; round < ROUNDS; round++) {
                IntStream.range(0, random.nextInt(5)).forEach(_ -> change());
                if (random.nextInt(3) == 0) {
                    rig.age();
                }
                if (reader == Reader.CRON || (reader == Reader.BOTH && random.nextBoolean())) {
                    requireSuccessOrKill(rig.load(faults(), allFiles()));
                } else {
                    follow();
                }
            }
            write(unwritten.length);
            rig.pass(Duration.ofSeconds(10));
            if (reader == Reader.CRON) {
                assertThat(rig.load(allFiles()).status()).isZero();
            } else {
                assertThat(rig.follow(pause -> pause < 3, name).err()).endsWith("killed");
            }
            assertThat(storedLines()).containsExactlyInAnyOrderElementsOf(expected);
            assertThat(rig.load(allFiles()).out()).contains("Wrote 0").doesNotContainPattern("Wrote [1-9]");
        }

        private void follow() {
            int pauses = random.nextInt(60);
            requireSuccessOrKill(rig.follow(
                    faults(),
                    pause -> {
                        if (random.nextInt(5) == 0) {
                            change();
                        }
                        return pause < pauses;
                    },
                    name));
        }

        private static void requireSuccessOrKill(CommandResult result) {
            if (result.status() != 0) {
                assertThat(result.err())
                        .containsAnyOf("killed", "status 500", "overwritten during the load", "no such file");
            }
        }

        /** Returns the fates for one run. At one of its requests, something happens. */
        private IntFunction<Fate> faults() {
            int moment = 1 + random.nextInt(45);
            int event = random.nextInt(6);
            return request -> request != moment
                    ? Fate.FORWARD
                    : switch (event) {
                        case 0 -> Fate.FAIL_BEFORE;
                        case 1, 2 -> Fate.FAIL_AFTER;
                        case 3 -> Fate.LOSE_ANSWER;
                        default -> {
                            change();
                            if (event == 4) {
                                rig.load(allFiles());
                            }
                            yield Fate.FORWARD;
                        }
                    };
        }

        private synchronized void change() {
            if (random.nextInt(7) == 0) {
                rotate();
            } else {
                addRecords(random.nextInt(4) == 0 ? random.nextInt(40) : random.nextInt(3));
                write(unwritten.length - random.nextInt(Math.min(unwritten.length, 70) + 1) * random.nextInt(2));
            }
        }

        private void rotate() {
            write(unwritten.length);
            for (int i = rotated.size(); i > 0; i--) {
                rig.rename(name + "." + i + rotated.get(i - 1), name + "." + (i + 1) + rotated.get(i - 1));
            }
            if (random.nextBoolean()) {
                rig.rename(name, name + ".1");
            } else {
                rig.copy(name, name + ".1");
            }
            rotated.add(0, "");
            int packed = random.nextInt(3);
            if (packed < rotated.size() && rotated.get(packed).isEmpty()) {
                rig.gzip(name + "." + (packed + 1));
                rotated.set(packed, ".gz");
            }
            begin();
        }

        private void begin() {
            rig.overwrite(name, kind == Kind.CSV ? "time,text" + lineEnd : "");
        }

        private void addRecords(int count) {
            StringBuilder text = new StringBuilder();
            for (int i = 0; i < count; i++) {
                records++;
                Instant time = Instant.parse("2025-06-01T00:00:00Z").plusSeconds(records / 2);
                String message = "größe " + records;
                String json = "{\"time\":\"" + time + "\",\"text\":\"" + message + "\"}";
                List<String> lines = new ArrayList<>(List.of(kind == Kind.LOG ? time + " " + message : json));
                for (int more = kind == Kind.LOG ? random.nextInt(6) - 2 : 0; more > 0; more--) {
                    lines.add("\tat frame " + more + " of " + records);
                }
                lines.forEach(line -> expected.add(time + " " + line));
                text.append(kind == Kind.CSV ? time + "," + message : String.join(lineEnd, lines))
                        .append(lineEnd);
            }
            byte[] added = text.toString().getBytes(UTF_8);
            unwritten = Arrays.copyOf(unwritten, unwritten.length + added.length);
            System.arraycopy(added, 0, unwritten, unwritten.length - added.length, added.length);
        }

        private void write(int bytes) {
            rig.append(name, Arrays.copyOf(unwritten, bytes));
            unwritten = Arrays.copyOfRange(unwritten, bytes, unwritten.length);
        }

        private String[] allFiles() {
            return Stream.concat(
                            Stream.of(name),
                            IntStream.range(0, rotated.size()).mapToObj(i -> name + "." + (i + 1) + rotated.get(i)))
                    .toArray(String[]::new);
        }

        private List<String> storedLines() {
            List<String> lines = new ArrayList<>();
            for (JsonNode record : rig.records()) {
                Instant time = Instant.ofEpochMilli(record.path("timestamp").asLong());
                record.at("/value/data").asText().lines().forEach(line -> lines.add(time + " " + line));
            }
            return lines;
        }
    }
}

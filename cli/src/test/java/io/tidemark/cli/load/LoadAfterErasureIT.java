package io.tidemark.cli.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.api.TestDependencies;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.partition.IdleProducerStore;
import io.tidemark.server.http.ServerApiHost;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.TestEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A load compares a file with the records of its topic. It must not take erased records for records that it has not written. */
final class LoadAfterErasureIT {
    private static final String FILE = "events.jsonl";
    private static final String KEY = "--key=user";

    /** Only one such record fits into a batch of {@link LoadRig}. */
    private static final int WHOLE_BATCH = 1_000;

    private final TestEnvironment log = new TestEnvironment(1);

    @AutoClose
    private final ServerApiHost host = new ServerApiHost();

    private LoadRig rig;

    @BeforeEach
    void start(@TempDir Path directory) {
        log.passes(Duration.between(log.now(), Instant.now()));
        host.start(TestDependencies.of(log.process(), "test", log.clock()));
        rig = new LoadRig(host.url(), directory, 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, WHOLE_BATCH})
    void olderCopyOfALoadedFileBringsNoErasedRecordBack(int padding) {
        rig.append(FILE, rows(9, padding));
        assertThat(rig.load(FILE, KEY).status()).isZero();
        erase("u3");
        rig.append("copy.jsonl", rows(6, padding));

        CommandResult result = rig.load("copy.jsonl", KEY);

        assertThat(keys()).hasSize(8).doesNotContain("u3");
        assertThat(result.err()).contains("may be the beginning of a longer one");
    }

    @Test
    void olderCopyThatEndsBeforeTheErasedRecordIsRecognised() {
        rig.append(FILE, rows(9, 1));
        rig.load(FILE, KEY);
        erase("u8");
        rig.append("copy.jsonl", rows(6, 1));

        assertThat(rig.load("copy.jsonl", KEY).out()).contains("Wrote 0 records");
    }

    @Test
    void stoppedLoadDoesNotWriteAnErasedBatchAgain() {
        rig.append(FILE, rows(20, WHOLE_BATCH));
        rig.load(_ -> keys().size() < 3 ? Fate.FORWARD : Fate.FAIL_BEFORE, FILE, KEY);
        // With so many later producers, the partition forgets that of the stopped load.
        for (int i = 0; i <= IdleProducerStore.OFFLOAD_IDLE_ABOVE; i++) {
            rig.append(i + ".log", "2024-03-10 08:15:00 line " + i + "\n");
            assertThat(rig.load(i + ".log").status()).isZero();
        }
        erase("u3");
        run("write", rig.topic(), "value", "--key=later");
        List<String> before = keys();

        CommandResult result = rig.load(FILE, KEY);

        assertThat(keys()).doesNotContain("u3").isEqualTo(before);
        assertThat(result.err()).contains("deleted from the topic since this load began");
    }

    @Test
    void erasureIsReportedOnlyForTheFileThatHasLostARecord() {
        rig.append(FILE, rows(9, 1));
        rig.load(FILE, KEY);
        erase("u3");
        rig.append("app.log", "2024-03-10T08:15:00Z started\n");
        rig.load("app.log");
        rig.append("app.log", "2024-03-10T08:16:00Z stopped\n");

        assertThat(rig.load("app.log").out()).contains("Already loaded").doesNotContain("deleted");
        assertThat(rig.load(FILE, KEY).out()).contains("may be deleted").doesNotContain("delete this topic");
    }

    private static String rows(int count, int padding) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(i -> "{\"time\":\"2024-03-09T08:15:00Z\",\"user\":\"u" + i + "\",\"text\":\""
                        + "x".repeat(padding) + "\"}\n")
                .collect(Collectors.joining());
    }

    /** Afterwards the tombstone is gone too. */
    private void erase(String key) {
        run("erase", rig.topic(), "--key=" + key, "--yes");
        for (int day = 0; day < 3; day++) {
            log.passes(Duration.ofHours(25));
            log.runDue(new FaultInjector());
        }
        assertThat(keys()).doesNotContain(key);
    }

    private void run(String command, String... arguments) {
        String[] words = Stream.concat(Stream.of(arguments), Stream.of("--url=" + host.url()))
                .toArray(String[]::new);
        CommandResult result = CommandResult.of(command, words);
        assertThat(result.status()).as(result.err()).isZero();
    }

    private List<String> keys() {
        return rig.records().stream()
                .map(record -> record.at("/key/data").asText())
                .toList();
    }
}

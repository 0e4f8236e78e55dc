package io.tidemark.cli.manage;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.api.TestDependencies;
import io.tidemark.cli.CommandResult;
import io.tidemark.ops.repair.Cutover;
import io.tidemark.ops.repair.ErasurePlan;
import io.tidemark.server.http.ServerApiHost;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.table.TableRegistry;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Both partitions of the topic orders have a record of ann. The second one also has a record of bob. */
final class EraseAndRestoreIT {
    private static final String ERASE_ANN = "erase orders -k ann -y";

    private final TestEnvironment live = new TestEnvironment(1);

    @BeforeEach
    void writeAnnAndBob() {
        live.passes(Duration.between(live.now(), Instant.now()));
        live.create("orders", 2, Map.of("retention.ms", "-1"));
        run(live, "write orders secret -k ann -p 0", "write orders secret -k ann -p 1");
        run(live, "write orders stays -k bob -p 1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topics trim orders -p 0 -o 1 -y; topics trim orders -p 1 -o 1 -y",
                "topics trim orders -p 0 -o 1 -y",
                "topics delete orders -y; topics create orders -p 1",
                "topics delete orders -y; write orders again -k ann"
            })
    void keyThatAPartitionHadLostBeforeTheErasureDoesNotReturn(String commands) {
        TestEnvironment backup = live.copyOfTable();
        run(live, commands.split("; ", -1));
        run(live, ERASE_ANN);

        ErasurePlan plan = restore(backup, live);

        assertThat(values(backup)).containsExactly("stays");
        assertThat(plan.keysByTopic()).isEqualTo(Map.of(new TopicName("orders"), 1));
        assertThat(plan.isComplete()).isTrue();
    }

    @Test
    void keyThatCompactionHadRemovedDoesNotReturn() {
        TestEnvironment backup = live.copyOfTable();
        run(live, "topics configure orders cleanup.policy=compact max.compaction.lag.ms=1h -y");
        run(live, "write orders --tombstone -k ann -p 0", "write orders --tombstone -k ann -p 1");
        for (int run = 0; run < 4; run++) {
            live.passes(Duration.ofHours(13));
            live.runDue(StoreInterceptor.NONE);
        }
        assertThat(run(live, "erase orders -k ann").err()).contains("No record of orders");

        restore(backup, live);

        assertThat(values(backup)).containsExactly("stays");
    }

    @Test
    void keyThatARestoreHadDroppedDoesNotReturnWithTheRollback() {
        TestEnvironment backup = live.copyOfTable();
        run(
                live,
                "topics configure orders -p 3 -y",
                "write orders dropped -k eve -p 0",
                "write orders dropped -k eve -p 2");
        restore(backup, live);
        run(backup, "erase orders -k eve -y");

        restore(live, backup);

        assertThat(values(live)).containsExactlyInAnyOrder("secret", "secret", "stays");
    }

    @Test
    void writeAfterTheErasureSurvivesARestoreAndItsRollback() {
        TestEnvironment backup = live.copyOfTable();
        run(live, "topics trim orders -p 0 -o 1 -y", ERASE_ANN, "write orders later -k ann -p 0");
        restore(backup, live);

        restore(live, backup);

        assertThat(values(live)).contains("later");
    }

    @Test
    void declinedErasureIsNotRepeated() {
        TestEnvironment backup = live.copyOfTable();
        assertThat(result(live, "erase orders -k ann").status()).isOne();

        assertThat(restore(backup, live).keysByTopic()).isEmpty();

        assertThat(values(backup)).containsExactlyInAnyOrder("secret", "secret", "stays");
    }

    @Test
    void droppedTableOfAQueueLosesOnlyTheRowsFromTheErasedTopic() {
        live.create("dlq.packers", 1, Map.of("tidemark.table.enable", "true"));
        live.process().tables().jobs();
        run(live, "write dlq.packers secret -k ann --header __dlq.errors.topic=orders");
        TestEnvironment backup = live.copyOfTable();
        run(live, "tables drop dlq.packers -y", ERASE_ANN);

        restore(backup, live);

        TableRegistry tables = backup.process().tables();
        assertThat(tables.removals(tables.list().getFirst()))
                .filteredOn(request -> !request.keyHash().isEmpty())
                .extracting(request -> request.origin().orElseThrow())
                .containsExactly("orders");
    }

    private static ErasurePlan restore(TestEnvironment restored, TestEnvironment replaced) {
        if (restored.now().isBefore(replaced.now())) {
            restored.passes(Duration.between(restored.now(), replaced.now()));
        }
        return new Cutover(restored.objects(), restored.items(), restored.environment())
                .follow(Optional.of(new Cutover.Replaced(replaced.objects(), replaced.items())))
                .erasures();
    }

    /** Returns the values of the records, without tombstones. */
    private static List<String> values(TestEnvironment log) {
        return run(log, "read orders --format value")
                .out()
                .lines()
                .filter(line -> !line.isEmpty())
                .toList();
    }

    /** Returns the result of the last command. */
    private static CommandResult run(TestEnvironment log, String... lines) {
        List<CommandResult> results =
                Arrays.stream(lines).map(line -> result(log, line)).toList();
        assertThat(results)
                .allSatisfy(
                        result -> assertThat(result.status()).as(result.err()).isZero());
        return results.getLast();
    }

    private static CommandResult result(TestEnvironment log, String line) {
        try (ServerApiHost host = new ServerApiHost()) {
            host.start(TestDependencies.of(log.process(), "test", log.clock()));
            String[] words = (line + " --url " + host.url()).split(" ", -1);
            return CommandResult.withInput(
                    new byte[0], () -> CommandResult.of(words[0], Arrays.copyOfRange(words, 1, words.length)));
        }
    }
}

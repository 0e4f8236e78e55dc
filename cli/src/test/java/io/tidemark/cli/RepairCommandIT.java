package io.tidemark.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.NeedsAws;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@NeedsAws
class RepairCommandIT {
    private static final long[] LARGE = LongStream.range(0, 500).toArray();

    private final AwsSettings live = AwsTestEndpoint.newStores();
    private final AwsSettings restored = AwsTestEndpoint.newStores();

    /** The old table has merged the write to each partition, and has deleted the first records of partition 1. */
    @BeforeEach
    void restoreATableOfThreeDaysBefore() {
        try (AwsStores old = AwsTestEndpoint.open(live);
                AwsStores copy = AwsTestEndpoint.open(restored)) {
            TestEnvironment env = new TestEnvironment(old.items(), old.objects(), new Random(1), Runnable::run) {};
            Topic topic = env.create("orders", 2, Map.of("retention.ms", "-1"));
            assertThat(env.runDue(StoreInterceptor.NONE).failed()).isEmpty();
            for (int partition = 0; partition < 2; partition++) {
                TestEnvironment.value(SweepEnvironment.produce(env.process(), topic, partition, LARGE));
            }
            AwsTestEndpoint.scan(live).forEach((key, item) -> copy.items().put(key, item, List.of()));
            for (int day = 0; day < 3; day++) {
                env.passes(Duration.ofHours(25));
                assertThat(env.runDue(StoreInterceptor.NONE).failed()).isEmpty();
            }
            env.deleteBefore(new TopicPartition(topic.name(), 1), 100);
        }
    }

    @Test
    void partitionWithoutALossIsRepairedAndTheOtherNeedsGiveUp() {
        Map<ItemKey, Item> oldItems = AwsTestEndpoint.scan(live);
        assertThat(run("audit").status()).isEqualTo(1);
        assertThat(run("repair", "--yes").err()).contains("2 partitions with lost records", "first try --from-table");

        CommandResult partly = run("repair", "--yes", "--from-table=" + live.table());
        CommandResult fully = run("repair", "--yes", "--from-table=" + live.table(), "--give-up");

        assertThat(partly.status()).isEqualTo(1);
        assertThat(partly.out())
                .contains(
                        "orders-0: 500 records found",
                        "lost: offsets 0 to 99,",
                        "repaired  orders-0",
                        "within 24 hours")
                .doesNotContain("repaired  orders-1");
        assertThat(fully.status()).isZero();
        assertThat(fully.out())
                .contains("lost: offsets 0 to 99,", "repaired  orders-1")
                .doesNotContain("orders-0");
        assertThat(run("audit", "--deep").out()).contains("belongs to the table " + live.table(), "findings  none");
        assertThat(AwsTestEndpoint.scan(live)).isEqualTo(oldItems);
    }

    @Test
    void repairWithoutTheOldTableNamesThatTableBeforeItAsks() {
        CommandResult declined = CommandResult.withInput(new byte[0], () -> run("repair", "--give-up"));

        assertThat(declined.out()).containsSubsequence("in all    orders", "First try --from-table " + live.table());
        assertThat(declined.err()).contains("[y/N]");
    }

    @Test
    void adoptionWithMissingObjectsChangesNothingAndPrintsTheRepair() {
        List<Map<ItemKey, Item>> before = List.of(AwsTestEndpoint.scan(live), AwsTestEndpoint.scan(restored));

        for (CommandResult refused :
                List.of(run("adopt-bucket"), run("adopt-bucket", "--force"), adoptOnTerminal("", "--yes"))) {
            assertThat(refused.status()).isEqualTo(1);
            assertThat(refused.err())
                    .contains(
                            "missing objects",
                            "tidemark repair --table " + restored.table(),
                            "--from-table " + live.table());
        }
        assertThat(List.of(AwsTestEndpoint.scan(live), AwsTestEndpoint.scan(restored)))
                .isEqualTo(before);
    }

    @Test
    void adoptionAfterTheRepairAsksOnATerminal() {
        run("repair", "--yes", "--from-table=" + live.table(), "--give-up");

        CommandResult declined = adoptOnTerminal("n\n");
        assertThat(declined.status()).isEqualTo(1);
        assertThat(declined.err()).contains("The table " + live.table() + " will reject all requests");
        assertThat(adoptOnTerminal("y\n").out())
                .contains(live.table() + " is retired", "belongs to the table " + restored.table());
    }

    @Test
    void bucketWithoutAMarkIsRepairedOnlyByForceAndARefusedAdoptionChangesNothing() {
        String empty = "--bucket=" + restored.bucket();
        String[] table = {"--endpoint=" + live.endpoint().orElseThrow(), "--table=" + restored.table(), empty, "--yes"};
        Function<String, String[]> with =
                option -> Stream.concat(Stream.of(table), Stream.of(option)).toArray(String[]::new);

        Map<ItemKey, Item> before = AwsTestEndpoint.scan(restored);

        assertThat(CommandResult.of("adopt-bucket", with.apply("--force")).err())
                .contains("tidemark repair");
        assertThat(AwsTestEndpoint.scan(restored)).isEqualTo(before);
        assertThat(CommandResult.of("repair", with.apply("--give-up")).err()).contains("add --force");
        String[] forced = Stream.concat(Stream.of(table), Stream.of("--give-up", "--force"))
                .toArray(String[]::new);
        assertThat(CommandResult.of("repair", forced).status()).isZero();
        assertThat(CommandResult.of("adopt-bucket", table).status()).isZero();
    }

    private CommandResult adoptOnTerminal(String typed, String... options) {
        System.setProperty("tidemark.terminal", "inouterr");
        try {
            return CommandResult.withInput(typed.getBytes(UTF_8), () -> run("adopt-bucket", options));
        } finally {
            System.clearProperty("tidemark.terminal");
        }
    }

    private CommandResult run(String command, String... options) {
        Stream<String> stores = Stream.of(
                "--endpoint=" + live.endpoint().orElseThrow(),
                "--table=" + restored.table(),
                "--bucket=" + live.bucket());
        return CommandResult.of(
                command, Stream.concat(stores, Stream.of(options)).toArray(String[]::new));
    }
}

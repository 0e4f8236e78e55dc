package io.tidemark.cli;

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
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@NeedsAws
class RepairCommandIT {
    private static final long[] LARGE = LongStream.range(0, 500).toArray();

    private final AwsSettings live = AwsTestEndpoint.newStores();
    private final AwsSettings restored = AwsTestEndpoint.newStores();

    /** The old table has merged the write to each partition, and has deleted the first records of partition 1. */
    @Test
    void partitionWithoutALossIsRepairedAndTheOtherNeedsGiveUp() {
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
                .contains("moves to offset 100", "repaired  orders-1")
                .doesNotContain("orders-0");
        assertThat(run("audit", "--deep").out()).contains("belongs to the table " + live.table(), "findings  none");
        assertThat(AwsTestEndpoint.scan(live)).isEqualTo(oldItems);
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

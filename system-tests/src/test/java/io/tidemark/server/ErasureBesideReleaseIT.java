package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.cli.CommandResult;
import io.tidemark.layout.ErasureOrders;
import io.tidemark.layout.ErasureOrders.Order;
import io.tidemark.layout.ErasureOrders.State;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RequestDeadline;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.NeedsAws;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicPartition;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Release 0.9.0 carries out no erasure of a history. It must keep an unfinished one, and read what a finished one has left. */
@NeedsAws
@Nightly
class ErasureBesideReleaseIT {
    private static final Duration BUDGET = Duration.ofMinutes(10);

    private final AwsSettings stores = AwsTestEndpoint.newStores();

    @AutoClose
    private final AwsStores opened = AwsTestEndpoint.open(stores);

    private final TestEnvironment today =
            new TestEnvironment(opened.items(), opened.objects(), new Random(1), Runnable::run) {};

    private final Topic topic =
            today.create("accounts", 1, Map.of("retention.ms", "-1", TopicConfig.KEY_INDEX, "true"));
    private final TopicPartition partition = new TopicPartition(topic.name(), 0);

    @Test
    void releaseKeepsUnfinishedErasuresAndReadsTheirResult() throws Exception {
        // The release has the real clock. To it, these records are old enough for each step.
        today.passes(Duration.between(today.now(), Instant.now().minus(Duration.ofDays(10))));
        for (int segment = 0; segment < 3; segment++) {
            append("a", "b", "stays");
            today.passes(Duration.ofHours(25));
            run(StoreInterceptor.NONE, MaintenanceStepName.SEAL, MaintenanceStepName.MERGE);
        }
        erase("a");
        run(StoreInterceptor.NONE, MaintenanceStepName.SEAL, MaintenanceStepName.MERGE);
        stopThePassAfterOneSegment();
        erase("b");
        append("a");
        ErasureOrders unfinished = orders();
        assertThat(unfinished.orders()).map(Order::state).containsExactly(State.RUNNING, State.WAITING);

        try (ServerProcess server = ServerProcess.run(PublishedRelease.command(
                "0.9.0", stores, "local", "--port", "0", "--kafka-port", "0", "--maintenance-interval", "off"))) {
            URI url = server.url();
            maintainWithRelease(url);

            assertThat(today.head(topic.partition(0)).offsets().merged()).isEqualTo(12);
            assertThat(today.head(topic.partition(0)).offsets().erased()).isEqualTo(11);
            assertThat(orders()).isEqualTo(unfinished);
            assertThat(offsets(url)).containsExactly(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11);

            // If the release has taken the entries of the queue, the daily sweep queues the partition again.
            today.passes(Duration.between(today.now(), Instant.now()));
            for (int day = 0; day < 4; day++) {
                today.passes(Duration.ofHours(25));
                assertThat(today.runDue(StoreInterceptor.NONE).failed()).isEmpty();
            }

            assertThat(orders().orders()).isEmpty();
            maintainWithRelease(url);
            assertThat(offsets(url)).containsExactly(2, 5, 8, 11);
            assertThat(offsets(url, "--key=a")).containsExactly(11);
            assertThat(offsets(url, "--key=b")).isEmpty();
        }
        assertThat(PublishedRelease.audit("0.9.0", stores, "accounts")).contains("findings  none");
    }

    private void append(String... keys) {
        List<NewRecord> records = Stream.of(keys)
                .map(Bytes::utf8)
                .map(key -> new NewRecord(today.clock().millis(), Optional.of(key), Optional.of(key), List.of()))
                .toList();
        TestEnvironment.value(
                TestEnvironment.produce(today.process(), partition, BatchWriter.plain(records, Optional.empty())));
    }

    private void erase(String key) {
        TestEnvironment.value(today.process().erasures().erase(partition, Bytes.utf8(key), RequestDeadline.NONE));
    }

    private void stopThePassAfterOneSegment() {
        run(
                new FaultInjector()
                        .beforeFirst(
                                call -> call.kind() == StoreCall.CallType.BEGIN_OBJECT,
                                () -> today.passes(BUDGET.plusMinutes(1))),
                MaintenanceStepName.ERASE);
    }

    private void run(StoreInterceptor calls, MaintenanceStepName... steps) {
        assertThat(today.maintain(calls, new MaintenanceRequest(BUDGET, Set.of(steps), Set.of(topic.name())))
                        .failed())
                .isEmpty();
    }

    private ErasureOrders orders() {
        return ErasureOrders.read(today.items(), topic.partition(0));
    }

    /** A scheduled run also sweeps. The run for the topic makes each step, whatever the queue says. */
    private static void maintainWithRelease(URI url) throws Exception {
        for (String event : List.of("{}", "{\"topics\":[\"accounts\"]}")) {
            assertThat(PublishedRelease.maintain(url, event)).contains("\"failed\":[]");
        }
    }

    private static List<Integer> offsets(URI url, String... options) {
        List<String> words = new ArrayList<>(List.of("accounts", "--url=" + url));
        words.addAll(List.of(options));
        CommandResult result = CommandResult.of("read", words.toArray(String[]::new));
        assertThat(result.status()).as(result.err()).isZero();
        return result.out()
                .lines()
                .map(line -> Integer.valueOf(line.replaceFirst(".*\"offset\":(\\d+).*", "$1")))
                .toList();
    }
}

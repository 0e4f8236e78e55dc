package io.tidemark.server.kafka.cluster;

import static io.tidemark.simulation.RawBatchBuilder.idAndSequence;
import static io.tidemark.simulation.RawBatchBuilder.idempotent;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.TidemarkSettings;
import io.tidemark.produce.IntervalWriter;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.produce.pacing.Sender;
import io.tidemark.server.runtime.VirtualEnvironment;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A server's appends and heartbeats share a table with too few write units, in simulated time. */
@Exhaustive
final class ThrottledTableTest {
    private static final int PARTITIONS = 8;
    private static final int WINDOW = 5;
    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final Duration STEP = Duration.ofMillis(50);

    private final VirtualEnvironment time = new VirtualEnvironment();
    private final TopicEnvironment env = TopicEnvironment.inMemory(PARTITIONS);
    private final FaultInjector calls = new FaultInjector().withCause(Kind.THROTTLED);
    private final TestProcess tidemark = new TestProcess(
            env.objects(calls),
            env.items(calls),
            time.storage(),
            TidemarkSettings.DEFAULT.withCommitInterval(INTERVAL));
    private final IntervalWriter writer = tidemark.newIntervalWriter(time.schedulerOn(Runnable::run));
    private final ClusterMembership servers =
            ClusterMembership.shared(tidemark.servers(), new Broker("c", 1, "a", 9092), "a", () -> true, time);

    /** When the records were created that the producer has not sent yet. Each step adds one to each partition. */
    private final List<Duration> unsent = new ArrayList<>();

    private final List<Duration> waits = new ArrayList<>();
    private final List<CompletableFuture<?>> answers = new ArrayList<>();
    private int sequence;
    private double unitsLeft;
    private double highestStretch;

    @Test
    void with60PercentOfTheUnitsNothingIsLostGroupsStayAndTheMedianWaitIsBelowASecond() {
        servers.join();
        stream(Duration.ofSeconds(8), 0);
        double needed = (double) calls.calls().stream()
                        .filter(ThrottledTableTest::isTableWrite)
                        .count()
                / 8;
        calls.fail(call -> isTableWrite(call) && !takeUnit());
        waits.clear();

        stream(Duration.ofSeconds(40), 0.6 * needed);

        List<Duration> sorted = waits.stream().sorted().toList();
        assertThat(sorted.get(sorted.size() / 2)).isLessThan(Duration.ofSeconds(1));
        assertThat(sorted).as("the producer keeps its rate").hasSizeGreaterThan(700);
        assertThat(highestStretch).isGreaterThan(1.5);
        calls.heal();
        time.advance(Duration.ofSeconds(40));
        assertThat(answers).isNotEmpty().allSatisfy(answer -> assertThat(answer).isCompleted());
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertThat(TopicEnvironment.readFrom(tidemark, partition, 0)).hasSize(sequence);
        }
        assertThat(writer.stretch()).isEqualTo(1);
    }

    private static boolean isTableWrite(StoreCall call) {
        return call.isWrite() && !call.isForObjects();
    }

    private boolean takeUnit() {
        boolean hasUnit = unitsLeft >= 1;
        unitsLeft -= hasUnit ? 1 : 0;
        return hasUnit;
    }

    /** The table saves the units of at most one second. */
    private void stream(Duration length, double unitsPerSecond) {
        for (long i = 0; i < length.dividedBy(STEP); i++) {
            unitsLeft = Math.min(unitsLeft + unitsPerSecond * STEP.toMillis() / 1_000, unitsPerSecond);
            unsent.add(time.elapsed());
            if (answers.size() < WINDOW || answers.get(answers.size() - WINDOW).isDone()) {
                send();
            }
            time.advance(STEP);
            highestStretch = Math.max(highestStretch, writer.stretch());
            assertThat(servers.isHeartbeatOverdue()).isFalse();
        }
    }

    private void send() {
        List<Duration> created = List.copyOf(unsent);
        unsent.clear();
        long[] timestamps = new long[created.size()];
        List<PartitionBatch> batches = IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new PartitionBatch(
                        TopicEnvironment.partition(partition),
                        idempotent(idAndSequence(7, 0, sequence), "v", timestamps)))
                .toList();
        sequence += created.size();
        answers.add(writer.produce(
                        new Sender("a", Optional.empty(), true, false, false, _ -> {}),
                        0,
                        () -> new ProduceRequest(Optional.empty(), batches))
                .thenAccept(results -> {
                    results.forEach(TopicEnvironment::value);
                    created.forEach(at -> waits.add(time.elapsed().minus(at)));
                }));
    }
}

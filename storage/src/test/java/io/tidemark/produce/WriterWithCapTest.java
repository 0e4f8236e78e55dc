package io.tidemark.produce;

import static io.tidemark.produce.SimulatedServer.INTERVAL;
import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Counts the writes of an {@link IntervalWriter} with a cap, and checks what it says a cap would save. */
final class WriterWithCapTest {
    private static final TopicPartition OFFSETS = new TopicPartition(new TopicName("__consumer_offsets"), 0);
    private static final int INTERVALS = 12;

    /** Too large for the table, so each flush is an upload. */
    private static final Bytes BATCH = plain("x".repeat(5_000), 1);

    @Test
    void producerAndOffsetCommitsThatWaitForEachAnswerShareOneUploadInEachInterval() throws InterruptedException {
        SimulatedServer server = withOffsets(INTERVAL);

        server.run(loop(server, () -> send(server)), loop(server, () -> commitOffset(server)));

        assertThat(server.uploads()).isEqualTo(INTERVALS);
        assertThat(server.headUpdates()).isEqualTo(2 * INTERVALS);
        assertThat(server.values(0)).hasSize(INTERVALS);
        assertThat(server.earlyFlushes).isEmpty();
        assertThat(server.writer.avoidableWrites()).isEqualTo(new AvoidableWrites.Totals(0, 0, 0));
    }

    @Test
    void offsetCommitWaitsAtMostASecond() throws InterruptedException {
        SimulatedServer server = withOffsets(Duration.ofSeconds(10));

        assertThat(timeOf(server, () -> commitOffset(server))).isEqualTo(SimulatedServer.UPLOAD.plusSeconds(1));
    }

    @Test
    void offsetCommitOnAStoppingServerDoesNotWait() throws InterruptedException {
        SimulatedServer server = withOffsets(INTERVAL);

        assertThat(timeOf(server, () -> {
                    server.await(server.writer.stopWaiting());
                    commitOffset(server);
                }))
                .isEqualTo(SimulatedServer.UPLOAD);
    }

    @Test
    void httpRequestDoesNotWait() throws InterruptedException {
        SimulatedServer server = new SimulatedServer(1, INTERVAL, OptionalInt.of(0));

        assertThat(timeOf(server, () -> produceOverHttp(server))).isEqualTo(SimulatedServer.UPLOAD);
    }

    @Test
    void topicWithImmediateCommitsDoesNotWait() throws InterruptedException {
        SimulatedServer server = new SimulatedServer(1, INTERVAL, OptionalInt.of(0));
        server.makeCommitsImmediate(TopicEnvironment.partition(0).topic());

        assertThat(timeOf(server, () -> send(server))).isEqualTo(SimulatedServer.UPLOAD);
    }

    @Test
    void avoidableWritesAreThoseBeyondOneInEachInterval() throws InterruptedException {
        SimulatedServer server = new SimulatedServer(1, INTERVAL);

        server.run(loop(server, () -> send(server)));

        AvoidableWrites.Totals avoidable = server.writer.avoidableWrites();
        assertThat(server.uploads()).isGreaterThan(3L * INTERVALS);
        assertThat(server.uploads() - avoidable.uploads()).isBetween((long) INTERVALS, INTERVALS + 1L);
        assertThat(avoidable.headUpdates()).isEqualTo(avoidable.uploads());
    }

    @Test
    void writesThatNoCapLimitsAreNotAvoidable() throws InterruptedException {
        SimulatedServer server = new SimulatedServer(1, INTERVAL);
        server.makeCommitsImmediate(TopicEnvironment.partition(0).topic());
        SimulatedServer other = new SimulatedServer(1, INTERVAL);

        server.run(loop(server, () -> send(server)));
        other.run(loop(other, () -> produceOverHttp(other)));

        assertThat(List.of(server.writer.avoidableWrites(), other.writer.avoidableWrites()))
                .containsOnly(new AvoidableWrites.Totals(0, 0, 0));
    }

    private static SimulatedServer withOffsets(Duration interval) {
        SimulatedServer server = new SimulatedServer(1, interval, OptionalInt.of(0));
        server.env.create(OFFSETS.topic(), 1);
        value(server.env.process().internalTopicWriter().becomeLeader(OFFSETS, Optional.empty(), "leader"));
        return server;
    }

    private static Runnable loop(SimulatedServer server, Runnable step) {
        Instant end = server.env.now().plus(INTERVAL.multipliedBy(INTERVALS));
        return () -> {
            while (server.env.now().isBefore(end)) {
                step.run();
            }
        };
    }

    private static Duration timeOf(SimulatedServer server, Runnable step) throws InterruptedException {
        Instant start = server.env.now();
        List<Instant> end = new ArrayList<>();
        server.run(() -> {
            step.run();
            end.add(server.env.now());
        });
        return Duration.between(start, end.get(0));
    }

    private static void send(SimulatedServer server) {
        value(server.await(server.send("producer", 0, BATCH)));
    }

    private static void produceOverHttp(SimulatedServer server) {
        value(server.tidemark
                .produce(SimulatedServer.request(Optional.empty(), 0, BATCH))
                .get(0));
    }

    private static void commitOffset(SimulatedServer server) {
        value(server.tidemark
                .internalTopicWriter()
                .append(
                        new PartitionBatch(OFFSETS, BATCH),
                        Optional.empty(),
                        false,
                        new ProduceRequest.Leader("leader", Optional.empty())));
    }
}

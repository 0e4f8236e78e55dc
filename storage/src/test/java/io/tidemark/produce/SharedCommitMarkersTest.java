package io.tidemark.produce;

import static io.tidemark.produce.SimulatedServer.INTERVAL;
import static io.tidemark.produce.SimulatedServer.UPLOAD;
import static io.tidemark.produce.SimulatedServer.request;
import static io.tidemark.simulation.RawBatchBuilder.idAndSequence;
import static io.tidemark.simulation.RawBatchBuilder.transactional;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PartitionHead;
import io.tidemark.maintenance.CapturedLogMessages;
import io.tidemark.produce.pacing.ClientPace;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.InitProducerIdParameters;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.logging.Level;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests commit markers that wait for the commit interval, and share head updates. All times are simulated. */
@Isolated
final class SharedCommitMarkersTest {
    private final SimulatedServer server = new SimulatedServer(2, INTERVAL);

    private record Open(String id, ProducerEpoch producer) {
        EndTransactionRequest end(boolean committed, boolean newEpoch) {
            return new EndTransactionRequest(id, producer.producerId(), producer.epoch(), committed, newEpoch);
        }

        ProduceRequest batch(int partition, int sequence) {
            return request(
                    Optional.of(id),
                    partition,
                    transactional(idAndSequence(producer.producerId(), producer.epoch(), sequence), id, 1));
        }
    }

    @Test
    void commitsOfOneIntervalShareOneUpdateInEachPartition() throws InterruptedException {
        List<Open> open = begin(6);

        commitAll(open);

        assertThat(server.headUpdates())
                .as("an idle server commits the first transaction at once")
                .isEqualTo(2 + 2);
        assertAllCommittedOnce(open);
    }

    @ParameterizedTest
    @EnumSource(Loss.class)
    void markersAreWrittenOnceIfTheSharedUpdateGetsNoReply(Loss loss) throws InterruptedException {
        List<Open> open = begin(4);
        server.calls.lose(StoreCall::isHeadUpdate, 3, loss);

        commitAll(open);
        server.calls.applyLateCalls();

        assertAllCommittedOnce(open);
    }

    @Test
    void bugInTheSharedUpdateIsLoggedAsAnErrorAndTheMarkersAreWritten() throws InterruptedException {
        List<Open> open = begin(4);
        server.calls.beforeFirst(call -> call.isHeadUpdate() && server.headUpdates() > 2, () -> {
            throw new IndexOutOfBoundsException("a bug");
        });

        try (CapturedLogMessages messages = new CapturedLogMessages()) {
            commitAll(open);
            assertThat(messages.lines(Level.SEVERE)).singleElement().asString().contains("shared markers failed");
        }
        assertAllCommittedOnce(open);
    }

    @Test
    void markerThatAnotherProcessHasWrittenIsNotWrittenAgain() throws InterruptedException {
        List<Open> open = begin(4);

        commitAll(
                open,
                () -> value(server.env.process().endTransaction(open.get(2).end(true, true))));

        assertAllCommittedOnce(open);
    }

    @Test
    void repeatedCommitInTheSameIntervalWritesOneMarker() throws InterruptedException {
        List<Open> open = begin(3);

        commitAll(List.of(open.get(0), open.get(1), open.get(1), open.get(2)));

        assertAllCommittedOnce(open);
        assertThat(server.headUpdates()).isEqualTo(2 + 2);
    }

    @Test
    void manyMarkersAreSplitAndNeverOverfillTheTail() throws InterruptedException {
        List<Open> open = begin(140);
        server.calls.fail(call -> call.kind() == CallType.PUT && call.key().contains("B#") && !isTailFull());
        server.calls.afterEach(_ -> assertThat(server.env.head(0).tail()).hasSizeLessThanOrEqualTo(128));

        commitAll(open);

        assertAllCommittedOnce(open);
    }

    private boolean isTailFull() {
        return IntStream.range(0, 2)
                .anyMatch(partition -> server.env.head(partition).tail().size() == 128);
    }

    @Test
    void abortsAndOlderClientsDoNotWait() throws InterruptedException {
        List<Open> open = begin(3);
        server.run(() -> {
            value(server.await(server.end(open.get(0).end(true, true))));

            value(server.await(server.end(open.get(1).end(false, true))));
            value(server.await(server.end(open.get(2).end(true, false))));

            assertThat(server.time.elapsed()).isZero();
        });
        assertThat(server.env.head(0).transactions().open()).isEmpty();
    }

    @Test
    void commitsForAnImmediateTopicDoNotWaitThoughAnotherServerHadTheirBatches() throws InterruptedException {
        server.makeCommitsImmediate(TopicEnvironment.TOPIC);
        List<Open> open = begin(3);

        server.run(() -> {
            open.forEach(each -> value(server.await(server.end(each.end(true, true)))));

            assertThat(server.time.elapsed()).isZero();
        });
        assertAllCommittedOnce(open);
    }

    @Test
    void stoppingServerWritesWaitingMarkersAtOnce() throws InterruptedException {
        List<Open> open = begin(2);

        commitAll(open, () -> {
            server.await(server.writer.stopWaiting());
            server.time.sleep(Duration.ofMillis(1));
            assertAllCommittedOnce(open);
        });
    }

    @Test
    void producerThatCommitsEachRecordStopsWaiting() throws InterruptedException {
        server.run(() -> {
            Open open = init("t");
            for (int i = 0; i < 12; i++) {
                Instant begun = server.env.now();
                value(server.await(server.send("data", open.batch(0, 0))).get(0));
                open = new Open(
                        "t",
                        value(server.await(server.end(open.end(true, true)))).next());
                if (i > ClientPace.PROMPT_SERIES) {
                    assertThat(Duration.between(begun, server.env.now())).isEqualTo(UPLOAD);
                }
            }
        });

        assertThat(server.writer.promptRequests()).isEqualTo(12 - 1 - ClientPace.PROMPT_SERIES);
    }

    private Open init(String id) {
        return new Open(
                id,
                value(server.env
                        .process()
                        .initProducer(InitProducerIdParameters.begin(Optional.of(id), Duration.ofMinutes(1)))));
    }

    /** Begins transactions with one record in each partition, through another process. */
    private List<Open> begin(int transactions) {
        TestProcess other = server.env.process();
        List<Open> open =
                IntStream.range(0, transactions).mapToObj(i -> init("t" + i)).toList();
        for (Open transaction : open) {
            value(other.produce(transaction.batch(0, 0)).get(0));
            value(other.produce(transaction.batch(1, 0)).get(0));
        }
        return open;
    }

    private void commitAll(List<Open> open) throws InterruptedException {
        commitAll(open, () -> {});
    }

    private void commitAll(List<Open> open, Runnable whileWaiting) throws InterruptedException {
        server.run(() -> {
            var answers =
                    open.stream().map(each -> server.end(each.end(true, true))).toList();
            server.time.sleep(Duration.ofMillis(1));
            assertThat(answers.get(1)).as("the answer waits for the markers").isNotDone();
            whileWaiting.run();
            answers.forEach(
                    answer -> assertThat(value(server.await(answer)).state()).isEqualTo("CompleteCommit"));
        });
    }

    private void assertAllCommittedOnce(List<Open> open) {
        for (int partition = 0; partition < 2; partition++) {
            PartitionHead head = server.env.head(partition);
            assertThat(head.offsets().high()).as("a record and a marker each").isEqualTo(2L * open.size());
            assertThat(head.lastStableOffset()).isEqualTo(head.offsets().high());
        }
        Open last = open.getLast();
        assertThat(server.env.process().produce(last.batch(0, 1)).get(0))
                .as("a late batch")
                .isInstanceOf(ResultOrError.Failure.class);
        server.env.assertAudited("after the commits");
    }
}

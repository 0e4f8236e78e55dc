package io.tidemark.cluster;

import static io.tidemark.simulation.RawBatchBuilder.idAndSequence;
import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.RawBatchBuilder.transactional;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.KafkaError;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.InitProducerIdParameters;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that only the server that leads a partition of an internal topic can append to it. */
class InternalTopicWriterTest {
    private static final TopicPartition OFFSETS = new TopicPartition(new TopicName("__consumer_offsets"), 0);
    private static final String ID = "copier";

    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final Topic topic = env.create(OFFSETS.topic(), 1);

    @Test
    void oldLeaderIsFencedAfterAnotherServerTakesOver() {
        TestProcess old = env.process();
        TestProcess young = env.process();
        assertThat(value(old.internalTopicWriter().becomeLeader(OFFSETS, Optional.empty(), "old")))
                .isZero();
        assertThat(value(append(old, "old", "a")).baseOffset()).isZero();

        assertThat(value(young.internalTopicWriter().becomeLeader(OFFSETS, Optional.of("old"), "young")))
                .isEqualTo(1);

        assertThat(error(append(old, "old", "b"))).isEqualTo(KafkaError.FENCED_LEADER_EPOCH);
        assertThat(value(append(young, "young", "c")).baseOffset()).isEqualTo(1);
        assertThat(old.internalTopicWriter().leaders(topic)).containsExactly(Optional.of("young"));
    }

    @Test
    void onlyOneOfTwoServersBecomesLeader() {
        value(env.process().internalTopicWriter().becomeLeader(OFFSETS, Optional.empty(), "first"));

        assertThat(error(env.process().internalTopicWriter().becomeLeader(OFFSETS, Optional.empty(), "second")))
                .isEqualTo(KafkaError.FENCED_LEADER_EPOCH);
        assertThat(env.process().internalTopicWriter().leaders(topic)).containsExactly(Optional.of("first"));
    }

    @Test
    void internalTopicStoresTransactionalBatchesThatRepeatASequenceNumber() {
        TestProcess process = env.process();
        value(process.internalTopicWriter().becomeLeader(OFFSETS, Optional.empty(), "leader"));
        for (long transaction = 0; transaction < 2; transaction++) {
            ProducerEpoch producer =
                    value(process.initProducer(InitProducerIdParameters.begin(Optional.of(ID), Duration.ofMinutes(1))));
            ProducerAndTransactionNumber joined = value(
                    process.internalTopicWriter().addToTransaction(OFFSETS, ID, producer, true, RequestDeadline.NONE));
            for (long i = 0; i < 3; i++) {
                // each transaction takes 4 offsets: three for its batches, and one for its marker
                assertThat(value(append(process, producer, joined)).baseOffset())
                        .isEqualTo(4 * transaction + i);
            }
            value(process.endTransaction(
                    new EndTransactionRequest(ID, producer.producerId(), producer.epoch(), true, true)));

            assertThat(append(process, producer, joined)).isInstanceOf(ResultOrError.Failure.class);
        }
    }

    @Test
    void transactionalBatchIsStoredOnceIfResponseIsLost() {
        for (Loss loss : Loss.values()) {
            TopicEnvironment other = TopicEnvironment.inMemory(1);
            other.create(OFFSETS.topic(), 1);
            FaultInjector gate = new FaultInjector();
            TestProcess process = other.process(gate);
            value(process.internalTopicWriter().becomeLeader(OFFSETS, Optional.empty(), "leader"));
            ProducerEpoch producer =
                    value(process.initProducer(InitProducerIdParameters.begin(Optional.of(ID), Duration.ofMinutes(1))));
            ProducerAndTransactionNumber joined = value(
                    process.internalTopicWriter().addToTransaction(OFFSETS, ID, producer, true, RequestDeadline.NONE));
            gate.lose(StoreCall::isHeadUpdate, 1, loss);

            assertThat(value(append(process, producer, joined)).baseOffset()).isZero();
            assertThat(value(append(process, producer, joined)).baseOffset()).isEqualTo(1);
        }
    }

    private static ResultOrError<BatchAppendResult> append(TestProcess process, String leader, String value) {
        return process.internalTopicWriter()
                .append(
                        new PartitionBatch(OFFSETS, plain(value, 1)),
                        Optional.empty(),
                        false,
                        new ProduceRequest.Leader(leader, Optional.empty()));
    }

    private static ResultOrError<BatchAppendResult> append(
            TestProcess process, ProducerEpoch producer, ProducerAndTransactionNumber transaction) {
        return process.internalTopicWriter()
                .append(
                        new PartitionBatch(
                                OFFSETS,
                                transactional(idAndSequence(producer.producerId(), producer.epoch(), 0), "a", 1)),
                        Optional.of(ID),
                        true,
                        new ProduceRequest.Leader("leader", Optional.of(transaction)));
    }

    private static KafkaError error(ResultOrError<?> answer) {
        return ((ResultOrError.Failure<?>) answer).details().error();
    }
}

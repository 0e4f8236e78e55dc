package io.tidemark.transaction;

import static io.tidemark.simulation.TopicEnvironment.partition;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.KafkaError;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.topic.TopicPartition;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AddPartitionsTest {
    private final TopicEnvironment env = TopicEnvironment.inMemory(2);
    private final TestProcess process = env.process();
    private final ProducerEpoch producer =
            TestTransactionalProducer.started(process).epoch();

    @Test
    void addedPartitionsBelongToTheTransaction() {
        List<TopicPartition> partitions = List.of(partition(0), partition(1));

        assertThat(add(producer, partitions))
                .containsExactly(ResultOrError.of(partition(0)), ResultOrError.of(partition(1)));
        assertThat(value(process.describeTransaction(TestTransactionalProducer.ID))
                        .partitions())
                .isEqualTo(partitions);
    }

    @Test
    void noPartitionIsAddedIfOneOfThemDoesNotExist() {
        assertThat(add(producer, List.of(partition(0), partition(2))))
                .extracting(AddPartitionsTest::error)
                .containsExactly(KafkaError.OPERATION_NOT_ATTEMPTED, KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(value(process.describeTransaction(TestTransactionalProducer.ID))
                        .partitions())
                .isEmpty();
    }

    @Test
    void addingPartitionsWithAWrongProducerEpochIsRefused() {
        ProducerEpoch other = new ProducerEpoch(producer.producerId(), (short) (producer.epoch() + 1));

        assertThat(add(other, List.of(partition(0))))
                .extracting(AddPartitionsTest::error)
                .containsExactly(KafkaError.INVALID_PRODUCER_EPOCH);
    }

    @Test
    void addingPartitionsAfterTheDeadlineGetsARetriableError() {
        RequestDeadline passed = RequestDeadline.whileWanted(() -> false);

        assertThat(process.addToTransaction(TestTransactionalProducer.ID, producer, List.of(partition(0)), passed))
                .extracting(AddPartitionsTest::error)
                .containsExactly(KafkaError.COORDINATOR_NOT_AVAILABLE);
    }

    private List<ResultOrError<TopicPartition>> add(ProducerEpoch from, List<TopicPartition> partitions) {
        return process.addToTransaction(TestTransactionalProducer.ID, from, partitions, RequestDeadline.NONE);
    }

    private static KafkaError error(ResultOrError<TopicPartition> answer) {
        return ((ResultOrError.Failure<TopicPartition>) answer).details().error();
    }
}

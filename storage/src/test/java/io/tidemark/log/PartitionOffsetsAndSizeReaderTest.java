package io.tidemark.log;

import static io.tidemark.simulation.RawBatchBuilder.idAndSequence;
import static io.tidemark.simulation.RawBatchBuilder.idempotent;
import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.RawBatchBuilder.transactional;
import static io.tidemark.simulation.TopicEnvironment.partition;
import static io.tidemark.simulation.TopicEnvironment.produce;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.PartitionOffsetsAndSizeReader.ActiveProducer;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.transaction.InitProducerIdParameters;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class PartitionOffsetsAndSizeReaderTest {
    private final TopicEnvironment env = TopicEnvironment.inMemory(2);
    private final TestProcess process = env.process();

    @Test
    void partitionStatusContainsOffsetsAndSize() {
        value(produce(process, 1, plain("r", 1, 2, 3)));
        value(produce(process, 1, plain("r", 4)));
        env.deleteBefore(partition(1), 2);

        List<ResultOrError<PartitionOffsetsAndSize>> answers =
                process.status(List.of(partition(0), partition(1), partition(2)));

        assertThat(value(answers.get(0)))
                .isEqualTo(new PartitionOffsetsAndSize(new PartitionOffsets(0, 0, 0), 0, 0, false));
        assertThat(value(answers.get(1)).offsets()).isEqualTo(new PartitionOffsets(2, 4, 4));
        assertThat(value(answers.get(1)).sizeBytes()).isEqualTo(env.head(1).sizeBytes());
        assertThat(answers.get(2))
                .isInstanceOfSatisfying(
                        ResultOrError.Failure.class,
                        refused ->
                                assertThat(refused.details().error()).isEqualTo(KafkaError.UNKNOWN_TOPIC_OR_PARTITION));
    }

    @Test
    void producersAreListedWithTheirSequenceAndOpenTransaction() {
        value(produce(process, 0, idempotent(idAndSequence(900, 3, 0), "r", 1, 2)));
        ProducerEpoch transaction = value(
                process.initProducer(InitProducerIdParameters.begin(Optional.of("payments"), Duration.ofMinutes(1))));
        PartitionBatch batch = new PartitionBatch(
                partition(0), transactional(idAndSequence(transaction.producerId(), transaction.epoch(), 0), "r", 3));
        value(process.produce(new ProduceRequest(Optional.of("payments"), List.of(batch)))
                .get(0));

        Instant minute = env.now().truncatedTo(ChronoUnit.MINUTES);
        List<ActiveProducer> producers = value(process.producers(partition(0)));

        assertThat(producers)
                .containsExactly(
                        new ActiveProducer(new ProducerEpoch(900, (short) 3), Optional.of(1), minute, Optional.empty()),
                        new ActiveProducer(transaction, Optional.of(0), minute, Optional.of(2L)));
        assertThat(value(process.producers(partition(1)))).isEmpty();
    }
}

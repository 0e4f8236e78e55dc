package io.tidemark.transaction;

import io.tidemark.TestProcess;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.ReadCommittedFilter;
import io.tidemark.simulation.TopicEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A transactional producer that behaves like Kafka's client: it numbers its batches, and uses the newest epoch that it
 * has received.
 */
public final class TestTransactionalProducer {
    static final String ID = "payments";
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final TestProcess process;
    private final Map<Integer, Integer> sequences = new HashMap<>();
    private Optional<ProducerEpoch> epoch = Optional.empty();

    TestTransactionalProducer(TestProcess process) {
        this.process = process;
    }

    /** Creates a producer that already has this epoch, but has not sent any batch yet. */
    TestTransactionalProducer(TestProcess process, ProducerEpoch epoch) {
        this(process);
        this.epoch = Optional.of(epoch);
    }

    public static TestTransactionalProducer started(TestProcess process) {
        TestTransactionalProducer client = new TestTransactionalProducer(process);
        TopicEnvironment.value(client.init());
        return client;
    }

    /** Returns a copy of this producer that sends its requests to another Tidemark process. */
    TestTransactionalProducer on(TestProcess other) {
        TestTransactionalProducer client = new TestTransactionalProducer(other);
        client.epoch = epoch;
        client.sequences.putAll(sequences);
        return client;
    }

    ProducerEpoch epoch() {
        return epoch.orElseThrow();
    }

    ResultOrError<ProducerEpoch> init() {
        return learned(process.initProducer(InitProducerIdParameters.begin(Optional.of(ID), TIMEOUT)));
    }

    /**
     * Sends an InitProducerId request that contains the producer's current epoch, as Kafka's client does after an error
     * (KIP-360).
     */
    ResultOrError<ProducerEpoch> initAgain() {
        return learned(process.initProducer(new InitProducerIdParameters(
                Optional.of(ID), TIMEOUT, Optional.of(epoch().producerId()), Optional.of((int) epoch().epoch()))));
    }

    /** Sends one record. If Tidemark rejects it, the next call uses the same sequence number again, like a retry. */
    public ResultOrError<BatchAppendResult> send(int partition, String value) {
        return sendAll(Map.of(partition, value)).get(0);
    }

    /** Sends one record to each of these partitions, all in one request. Returns the results ordered by partition. */
    List<ResultOrError<BatchAppendResult>> sendAll(Map<Integer, String> values) {
        List<Integer> partitions = values.keySet().stream().sorted().toList();
        List<PartitionBatch> batches = new ArrayList<>();
        for (int partition : partitions) {
            int sequence = sequences.getOrDefault(partition, 0);
            batches.add(new PartitionBatch(
                    TopicEnvironment.partition(partition),
                    RawBatchBuilder.transactional(
                            RawBatchBuilder.idAndSequence(epoch().producerId(), epoch().epoch(), sequence),
                            Optional.ofNullable(values.get(partition)).orElseThrow(),
                            5)));
        }
        List<ResultOrError<BatchAppendResult>> answers = process.produce(new ProduceRequest(Optional.of(ID), batches));
        for (int i = 0; i < answers.size(); i++) {
            if (answers.get(i) instanceof ResultOrError.Success) {
                sequences.merge(partitions.get(i), 1, Integer::sum);
            }
        }
        return answers;
    }

    ResultOrError<EndTransactionResult> commit() {
        return end(true);
    }

    ResultOrError<EndTransactionResult> abort() {
        return end(false);
    }

    public ResultOrError<EndTransactionResult> end(boolean committed) {
        ResultOrError<EndTransactionResult> answer = process.endTransaction(request(committed));
        if (answer instanceof ResultOrError.Success<EndTransactionResult> success) {
            learned(ResultOrError.of(success.value().next()));
        }
        return answer;
    }

    EndTransactionRequest request(boolean committed) {
        return new EndTransactionRequest(ID, epoch().producerId(), epoch().epoch(), committed);
    }

    private ResultOrError<ProducerEpoch> learned(ResultOrError<ProducerEpoch> answer) {
        if (answer instanceof ResultOrError.Success<ProducerEpoch> success) {
            epoch = Optional.of(success.value());
            sequences.clear();
        }
        return answer;
    }

    /** Fetches a partition from offset 0 on, with the isolation level READ_COMMITTED. */
    static FetchedBatches committed(TestProcess process, int partition) {
        return (FetchedBatches) process.fetch(new FetchRequest(
                TopicEnvironment.partition(partition),
                0,
                1 << 20,
                IsolationLevel.READ_COMMITTED,
                Duration.ZERO,
                Optional.empty()));
    }

    /** Returns the record values that an application sees if its consumer reads this partition with READ_COMMITTED. */
    static List<String> visible(TestProcess process, int partition) {
        return ReadCommittedFilter.shown(committed(process, partition), 0).stream()
                .map(each -> each.value().orElseThrow().utf8())
                .toList();
    }

    static KafkaError error(ResultOrError<?> answer) {
        return answer instanceof ResultOrError.Failure<?> refused
                ? refused.details().error()
                : KafkaError.NONE;
    }
}

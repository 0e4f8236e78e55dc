package io.tidemark.transaction;

import static io.tidemark.simulation.TopicEnvironment.value;

import io.tidemark.TestProcess;
import io.tidemark.common.RequestDeadline;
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
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A producer that behaves like clients before Kafka 4.0. It adds partitions to a transaction before it writes. Ending a
 * transaction neither bumps its epoch nor resets its sequence numbers.
 */
final class OlderTransactionalProducer {
    private static final String ID = TestTransactionalProducer.ID;

    private final TestProcess process;
    private final Map<Integer, Integer> sequences = new HashMap<>();
    private ProducerEpoch producer;
    private int firstSequence;

    private OlderTransactionalProducer(TestProcess process, ProducerEpoch producer) {
        this.process = process;
        this.producer = producer;
    }

    static OlderTransactionalProducer started(TestProcess process) {
        InitProducerIdParameters request =
                InitProducerIdParameters.begin(Optional.of(ID), TestTransactionalProducer.TIMEOUT);
        return new OlderTransactionalProducer(process, value(process.initProducer(request)));
    }

    /** Returns a copy of this producer that sends its requests to another Tidemark process. */
    OlderTransactionalProducer on(TestProcess other) {
        OlderTransactionalProducer copy = new OlderTransactionalProducer(other, producer);
        copy.sequences.putAll(sequences);
        return copy;
    }

    ProducerEpoch producer() {
        return producer;
    }

    /** Makes the producer begin with this sequence number in each partition. */
    void continueAt(int sequence) {
        firstSequence = sequence;
    }

    /** Sends InitProducerId with the current epoch, to get the next one. Clients do this after an error. */
    ResultOrError<ProducerEpoch> initAgain() {
        ResultOrError<ProducerEpoch> answer = process.initProducer(new InitProducerIdParameters(
                Optional.of(ID),
                TestTransactionalProducer.TIMEOUT,
                Optional.of(producer.producerId()),
                Optional.of((int) producer.epoch())));
        if (answer instanceof ResultOrError.Success<ProducerEpoch> success) {
            producer = success.value();
            sequences.clear();
        }
        return answer;
    }

    ResultOrError<TopicPartition> add(int partition) {
        return process.addToTransaction(
                        ID, producer, List.of(TopicEnvironment.partition(partition)), RequestDeadline.NONE)
                .get(0);
    }

    /** Adds the partition to the transaction, and sends one record. */
    void sendIn(int partition, String text) {
        value(add(partition));
        value(send(partition, text));
    }

    /** Sends one record. */
    ResultOrError<BatchAppendResult> send(int partition, String text) {
        return send(partition, text, 5);
    }

    /** Sends a batch with one record for each timestamp. */
    ResultOrError<BatchAppendResult> send(int partition, String text, long... timestamps) {
        int sequence = sequences.getOrDefault(partition, firstSequence);
        PartitionBatch batch = new PartitionBatch(
                TopicEnvironment.partition(partition),
                RawBatchBuilder.transactional(
                        RawBatchBuilder.idAndSequence(producer.producerId(), producer.epoch(), sequence),
                        text,
                        timestamps));
        ResultOrError<BatchAppendResult> answer = process.produce(
                        new ProduceRequest(Optional.of(ID), List.of(batch), false, RequestDeadline.NONE))
                .get(0);
        if (answer instanceof ResultOrError.Success) {
            sequences.put(partition, sequence + timestamps.length);
        }
        return answer;
    }

    ResultOrError<EndTransactionResult> end(boolean committed) {
        return process.endTransaction(
                new EndTransactionRequest(ID, producer.producerId(), producer.epoch(), committed, false));
    }

    /** Returns the records of partition 0 that a READ_COMMITTED consumer sees from this offset on. */
    List<String> visibleFrom(long offset) {
        FetchedBatches fetched = (FetchedBatches) process.fetch(new FetchRequest(
                TopicEnvironment.partition(0),
                offset,
                1 << 20,
                IsolationLevel.READ_COMMITTED,
                Duration.ZERO,
                Optional.empty()));
        return ReadCommittedFilter.shown(fetched, offset).stream()
                .map(each -> each.value().orElseThrow().utf8())
                .toList();
    }
}

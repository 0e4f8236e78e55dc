package io.tidemark.simulation.queue;

import static io.tidemark.simulation.TestEnvironment.value;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.InitProducerIdParameters;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/** Appends records whose value tells a worker what to do. Some are in transactions, and some share their keys. */
record QueueProducer(QueueSimulation simulation, TopicEnvironment env, TestProcess log, Random random) {
    static final String ABORTED = "aborted";
    private static final Optional<String> TRANSACTIONAL_ID = Optional.of("producer");

    /** @param maxPauseMs between two batches, and before the end of a transaction */
    void append(int batches, int maxPauseMs) {
        for (int i = 0; i < batches; i++) {
            int partition = random.nextInt(env.partitionCount());
            if (random.nextInt(4) == 0) {
                appendInTransaction(partition, maxPauseMs);
            } else {
                value(TopicEnvironment.produce(log, partition, BatchWriter.plain(records(false), Optional.empty())));
            }
            simulation.pause(random.nextInt(maxPauseMs));
        }
    }

    private void appendInTransaction(int partition, int maxPauseMs) {
        boolean commits = random.nextBoolean();
        ProducerEpoch producer =
                value(log.initProducer(InitProducerIdParameters.begin(TRANSACTIONAL_ID, Duration.ofMinutes(10))));
        Bytes batch = BatchWriter.write(
                records(!commits),
                CompressionCodec.UNCOMPRESSED,
                Optional.of(RawBatchBuilder.idAndSequence(producer.producerId(), producer.epoch(), 0)),
                true);
        value(log.produce(new ProduceRequest(
                        TRANSACTIONAL_ID, List.of(new PartitionBatch(TopicEnvironment.partition(partition), batch))))
                .get(0));
        simulation.pause(random.nextInt(maxPauseMs));
        value(log.endTransaction(new EndTransactionRequest(
                TRANSACTIONAL_ID.orElseThrow(), producer.producerId(), producer.epoch(), commits)));
    }

    private List<NewRecord> records(boolean areAborted) {
        return Stream.generate(() -> new NewRecord(
                        simulation.nowMs(),
                        Optional.of(Bytes.utf8(Integer.toString(random.nextInt(random.nextBoolean() ? 5 : 100_000)))),
                        Optional.of(Bytes.utf8(areAborted ? ABORTED : kind())),
                        List.of()))
                .limit(1 + random.nextInt(16))
                .toList();
    }

    private String kind() {
        int percent = random.nextInt(100);
        if (percent < 88) {
            return "good";
        }
        return percent < 96 ? "flaky" : percent < 99 ? "bad" : "poison";
    }
}

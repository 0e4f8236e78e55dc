package io.tidemark.simulation.delivery;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.run.SimulatedProcess;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.InitProducerIdParameters;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Appends records to random partitions, sometimes in a transaction that it commits or aborts. Does not retry failed
 * requests. Used by one thread.
 */
record RecordWriter(SimulatedProcess process, Random random, String name) implements Runnable {
    private static final int BATCHES = 40;

    @Override
    public void run() {
        for (int i = 0; i < BATCHES; i++) {
            String value = SimulatedFunction.value(random, name + "-" + i);
            int partition = random.nextInt(3);
            if (random.nextInt(4) == 0) {
                process.ask(log -> writeInTransaction(log, partition, value));
            } else {
                long[] times = new long[1 + random.nextInt(4)];
                process.ask(log -> TopicEnvironment.produce(log, partition, RawBatchBuilder.plain(value, times)));
            }
        }
    }

    private boolean writeInTransaction(TestProcess log, int partition, String value) {
        ResultOrError<ProducerEpoch> started =
                log.initProducer(InitProducerIdParameters.begin(Optional.of(name), Duration.ofMinutes(10)));
        if (!(started instanceof ResultOrError.Success<ProducerEpoch> success)) {
            return false;
        }
        ProducerEpoch producer = success.value();
        Bytes batch = RawBatchBuilder.transactional(
                RawBatchBuilder.idAndSequence(producer.producerId(), producer.epoch(), 0), value, 1, 2);
        log.produce(new ProduceRequest(
                Optional.of(name), List.of(new PartitionBatch(TopicEnvironment.partition(partition), batch))));
        return log.endTransaction(
                        new EndTransactionRequest(name, producer.producerId(), producer.epoch(), random.nextBoolean()))
                instanceof ResultOrError.Success;
    }
}

package io.tidemark.simulation.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.ResultOrError;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.run.SimulatedProcess;
import io.tidemark.transaction.InitProducerIdParameters;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Simulated producer without transactions. In idempotent mode, it retries each batch until acknowledged, and sometimes
 * sends a duplicate. In non-idempotent mode, it never retries. Used by one thread.
 */
final class NonTransactionalProducer implements Runnable {
    private static final int BATCHES = 15;
    private static final int MAX_SENDS = 300;

    private final SimulatedProcess process;
    private final TransactionSimulationModel model;
    private final SimulatedBatchBuilder batches;
    private final boolean idempotent;
    private final Map<Integer, Integer> nextSequence = new HashMap<>();

    NonTransactionalProducer(
            SimulatedProcess process,
            TransactionSimulationModel model,
            SimulatedBatchBuilder batches,
            boolean idempotent) {
        this.process = process;
        this.model = model;
        this.batches = batches;
        this.idempotent = idempotent;
    }

    @Override
    public void run() {
        Optional<ProducerEpoch> producer = idempotent ? Optional.of(init()) : Optional.empty();
        for (int i = 0; i < BATCHES; i++) {
            int partition = batches.random().nextInt(model.partitionCount());
            if (producer.isPresent()) {
                appendUntilAcknowledged(partition, producer.get());
            } else {
                appendOnce(partition);
            }
        }
    }

    private ProducerEpoch init() {
        for (int sends = 0; sends < MAX_SENDS; sends++) {
            Optional<ResultOrError<ProducerEpoch>> answer = process.ask(
                    log -> log.initProducer(InitProducerIdParameters.begin(Optional.empty(), Duration.ZERO)));
            if (answer.isPresent() && answer.get() instanceof ResultOrError.Success<ProducerEpoch> success) {
                model.coordinator().given(success.value(), batches.sender());
                return success.value();
            }
            assertThat(process.wasFaulty()).as("%s", answer).isTrue();
        }
        throw new AssertionError("no producer id");
    }

    private void appendOnce(int partition) {
        SimulatedBatchBuilder.BatchWithValues sent = batches.plain();
        Optional<ResultOrError<BatchAppendResult>> answer =
                process.ask(log -> TopicEnvironment.produce(log, partition, sent.batch()));
        if (answer.isPresent() && answer.get() instanceof ResultOrError.Success<BatchAppendResult> success) {
            sent.acknowledged(model.partition(partition), success.value().baseOffset(), Optional.empty());
        }
    }

    private void appendUntilAcknowledged(int partition, ProducerEpoch producer) {
        int sequence = nextSequence.getOrDefault(partition, 0);
        SimulatedBatchBuilder.BatchWithValues sent = batches.idempotent(producer, sequence);
        nextSequence.put(partition, sequence + sent.values().size());
        for (int sends = 0; sends < MAX_SENDS; sends++) {
            Optional<ResultOrError<BatchAppendResult>> answer =
                    process.ask(log -> TopicEnvironment.produce(log, partition, sent.batch()));
            if (answer.isPresent() && answer.get() instanceof ResultOrError.Success<BatchAppendResult> success) {
                sent.acknowledged(model.partition(partition), success.value().baseOffset(), Optional.empty());
                if (batches.random().nextInt(4) > 0) {
                    return;
                }
            }
        }
        throw new AssertionError("never acknowledged: " + sent);
    }
}

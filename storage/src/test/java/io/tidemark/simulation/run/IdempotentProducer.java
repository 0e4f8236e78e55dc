package io.tidemark.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.TopicEnvironment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.function.LongConsumer;

/**
 * Simulated idempotent producer. It sends each batch until the batch is acknowledged, and sometimes sends an old batch
 * again. Each request goes to a random Tidemark process, whose caches may be stale. Used by one thread.
 */
final class IdempotentProducer implements Runnable {
    private static final int BATCHES = 20;
    private static final int MAX_SENDS = 200;
    private static final int WINDOW = 5;

    private final List<SimulatedProcess> processes;
    private final PartitionSimulationModel model;
    private final RandomTimestamps times;
    private final Random random;
    private final long producerId;
    private final List<AcknowledgedBatch> acknowledged = new ArrayList<>();
    private int sequence = Integer.MAX_VALUE - 10;

    private record NewBatch(Bytes bytes, LongConsumer onAcknowledged) {
        ProduceRequest request() {
            return new ProduceRequest(
                    Optional.empty(), List.of(new PartitionBatch(TopicEnvironment.partition(0), bytes)));
        }
    }

    private record AcknowledgedBatch(Bytes batch, long offset) {}

    IdempotentProducer(
            List<SimulatedProcess> processes,
            PartitionSimulationModel model,
            RandomTimestamps times,
            Random random,
            long producerId) {
        this.processes = processes;
        this.model = model;
        this.times = times;
        this.random = random;
        this.producerId = producerId;
    }

    @Override
    public void run() {
        // Send the first batch alone. A partition accepts any sequence number from a new producer. So it could store
        // the second batch first, and would then reject the first batch as out of order.
        sendNext(1);
        while (acknowledged.size() < BATCHES) {
            sendOldBatchAgain();
            sendNext(random.nextBoolean() ? 1 : 2 + random.nextInt(WINDOW - 1));
        }
    }

    /** Sends new batches without waiting for responses between them. */
    private void sendNext(int count) {
        Queue<NewBatch> unacknowledged = new ArrayDeque<>();
        for (int i = 0; i < count; i++) {
            String name = "i" + producerId + "-" + (acknowledged.size() + i);
            long[] timestampsMs = times.next(1 + random.nextInt(3));
            Bytes batch = RawBatchBuilder.idempotent(
                    RawBatchBuilder.idAndSequence(producerId, 0, sequence), name, timestampsMs);
            unacknowledged.add(new NewBatch(
                    batch, offset -> NonIdempotentProducer.acknowledged(model, name, offset, timestampsMs)));
            sequence = (sequence + timestampsMs.length) & Integer.MAX_VALUE;
        }
        for (int sends = 0; !unacknowledged.isEmpty(); sends++) {
            assertThat(sends).as("tries without an acknowledgement").isLessThan(MAX_SENDS);
            send(unacknowledged);
        }
    }

    /**
     * Sends each queued batch once, and removes the acknowledged batches from the queue. If a batch fails, it and all
     * later batches stay in the queue.
     */
    private void send(Queue<NewBatch> batches) {
        SimulatedProcess process = anyProcess();
        List<ProduceRequest> requests = batches.stream().map(NewBatch::request).toList();
        List<List<ResultOrError<BatchAppendResult>>> answers =
                process.produce("i" + producerId, requests).orElse(List.of());
        for (List<ResultOrError<BatchAppendResult>> answer : answers) {
            if (answer.get(0) instanceof ResultOrError.Failure<BatchAppendResult> failure) {
                // A process does not learn that another one has appended a batch that failed on it.
                boolean followsFailure = failure.details().message().startsWith("An earlier batch");
                assertThat(process.wasFaulty() || followsFailure)
                        .as("%s", failure)
                        .isTrue();
                assertThat(failure.details().error())
                        .isIn(KafkaError.KAFKA_STORAGE_ERROR, KafkaError.REQUEST_TIMED_OUT);
                return;
            }
            long offset = TopicEnvironment.value(answer.get(0)).baseOffset();
            NewBatch batch = batches.remove();
            batch.onAcknowledged().accept(offset);
            acknowledged.add(new AcknowledgedBatch(batch.bytes(), offset));
        }
    }

    /**
     * Sends an old batch again. If it is one of the last five batches, the result must be its original offset.
     * Otherwise the result must be an error.
     */
    private void sendOldBatchAgain() {
        int back = 1 + random.nextInt(2 * WINDOW);
        if (back > acknowledged.size()) {
            return;
        }
        AcknowledgedBatch old = acknowledged.get(acknowledged.size() - back);
        SimulatedProcess process = anyProcess();
        Optional<ResultOrError<BatchAppendResult>> answer =
                process.ask(log -> TopicEnvironment.produce(log, 0, old.batch()));
        if (process.wasFaulty()) {
            return;
        }
        if (back <= WINDOW) {
            assertThat(TopicEnvironment.value(answer.orElseThrow()).baseOffset())
                    .isEqualTo(old.offset());
        } else {
            assertThat(((ResultOrError.Failure<BatchAppendResult>) answer.orElseThrow())
                            .details()
                            .error())
                    .isEqualTo(KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER);
        }
    }

    private SimulatedProcess anyProcess() {
        return processes.get(random.nextInt(processes.size()));
    }
}

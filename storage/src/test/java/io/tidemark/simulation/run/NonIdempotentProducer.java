package io.tidemark.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.ResultOrError;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.TopicEnvironment;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Simulated producer that is not idempotent. It sends each batch only once, because a retry could store the batch
 * twice.
 */
record NonIdempotentProducer(
        SimulatedProcess process, PartitionSimulationModel model, RandomTimestamps times, Random random, String name)
        implements Runnable {
    private static final int BATCHES = 30;

    @Override
    public void run() {
        for (int i = 0; i < BATCHES; i++) {
            append(name + "-" + i, times.next(1 + random.nextInt(3)));
        }
    }

    private void append(String batch, long... timestampsMs) {
        PartitionBatch sent =
                new PartitionBatch(TopicEnvironment.partition(0), RawBatchBuilder.plain(batch, timestampsMs));
        Optional<ResultOrError<BatchAppendResult>> answer = process.produce(
                        name, List.of(new ProduceRequest(Optional.empty(), List.of(sent))))
                .map(results -> results.get(0).get(0));
        if (answer.isPresent() && answer.get() instanceof ResultOrError.Success<BatchAppendResult> success) {
            acknowledged(model, batch, success.value().baseOffset(), timestampsMs);
            return;
        }
        assertThat(process.wasFaulty()).as("%s: %s", batch, answer).isTrue();
        for (int i = 0; i < timestampsMs.length; i++) {
            String value = batch + "." + i;
            model.claim(() -> assertThat(model.offsetsOf(value)).as(value).hasSizeLessThan(2));
        }
    }

    /**
     * Checks the records of an acknowledged batch. Each record must be stored exactly once, at the offset in the
     * response.
     */
    static void acknowledged(PartitionSimulationModel model, String batch, long baseOffset, long... timestampsMs) {
        assertThat(model.now().high()).as(batch).isGreaterThanOrEqualTo(baseOffset + timestampsMs.length);
        for (int i = 0; i < timestampsMs.length; i++) {
            String value = batch + "." + i;
            long offset = baseOffset + i;
            long timestampMs = timestampsMs[i];
            model.claim(() -> {
                assertThat(model.offsetsOf(value)).as(value).containsExactly(offset);
                assertThat(model.recordAt(offset).timestampMs()).as(value).isEqualTo(timestampMs);
            });
        }
    }
}

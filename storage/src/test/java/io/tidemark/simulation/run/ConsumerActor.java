package io.tidemark.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.log.FetchedBatches;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.TopicEnvironment;
import java.util.Random;

/**
 * Simulated consumer that reads all records of a partition in order. It checks that no record is missing or repeated.
 * Used by one thread.
 */
final class ConsumerActor implements Runnable {
    private static final int FETCHES = 40;
    private static final int MAX_SIZE_BYTES = 1_500;

    private final ConsumerPosition reading;
    private final PartitionSimulationModel model;
    private final Random random;

    ConsumerActor(SimulatedProcess process, PartitionSimulationModel model, Random random) {
        this.reading = new ConsumerPosition(process);
        this.model = model;
        this.random = random;
    }

    @Override
    public void run() {
        for (int i = 0; i < FETCHES; i++) {
            int mark = model.mark();
            int sizeBytes = 1 + random.nextInt(MAX_SIZE_BYTES);
            reading.fetch((log, next) -> TopicEnvironment.fetch(log, 0, next, sizeBytes))
                    .ifPresent(fetched -> read(fetched, mark));
        }
    }

    private void read(FetchedBatches fetched, int mark) {
        assertThat(model.during(mark))
                .contains(new PartitionSimulationModel.LogBounds(fetched.logStartOffset(), fetched.highWatermark()));
        long next = reading.next();
        if (fetched.batches().isEmpty()) {
            assertThat(next).isEqualTo(fetched.highWatermark());
        }
        for (StoredBatch batch : fetched.batches()) {
            assertThat(batch.baseOffset()).isLessThanOrEqualTo(next);
            for (StoredRecord found : batch.records()) {
                if (found.offset() >= next) {
                    assertThat(found.offset()).as("no offset is skipped").isEqualTo(next);
                    next++;
                    model.claim(() -> assertThat(model.recordAt(found.offset())).isEqualTo(found));
                }
            }
        }
        assertThat(fetched.nextOffset()).isEqualTo(next);
        assertThat(next).isLessThanOrEqualTo(fetched.highWatermark());
        reading.moveTo(next);
    }
}

package io.tidemark.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.ResultOrError;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.PartitionHead;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.partition.IdleProducerStore;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.TailSealer;
import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemStore;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.PartitionId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/**
 * Simulated client that randomly deletes records or runs maintenance.
 *
 * <p>Before each sweep, it advances the clock by two hours. The sweep may then delete an object that an append has
 * uploaded but not committed yet. Even then, no acknowledged record may be lost.
 */
record MaintenanceActor(
        SimulatedProcess process,
        PartitionSimulationModel model,
        PartitionId partition,
        ManualClock clock,
        Random random)
        implements Runnable {
    private static final int STEPS = 25;
    private static final Duration HOURS = Duration.ofHours(2);

    @Override
    public void run() {
        for (int i = 0; i < STEPS; i++) {
            switch (random.nextInt(7)) {
                case 0 -> deleteRecords();
                case 1 -> process.maintain(this::removePages);
                case 2 -> sweep();
                case 3, 4 -> process.maintain(this::offload);
                default -> process.maintain(this::seal);
            }
        }
    }

    private void deleteRecords() {
        PartitionSimulationModel.LogBounds now = model.now();
        long before = now.low() + random.nextLong(now.high() - now.low() + 1);
        Optional<ResultOrError<Long>> answer = process.ask(log -> log.deleteRecords(new DeleteRecordsRequest(
                        TopicEnvironment.TOPIC,
                        List.of(new DeleteRecordsRequest.PartitionDeletion(
                                0, random.nextInt(5) == 0 ? Optional.empty() : Optional.of(before)))))
                .get(0));
        if (answer.isPresent() && answer.get() instanceof ResultOrError.Success<Long> success) {
            assertThat(success.value()).isBetween(before, model.now().low());
            return;
        }
        assertThat(process.wasFaulty()).as("%s", answer).isTrue();
    }

    private void sweep() {
        clock.advance(HOURS);
        MaintenanceRequest request =
                new MaintenanceRequest(Duration.ofMinutes(10), Set.of(MaintenanceStepName.SWEEP), Set.of());
        Optional<MaintenanceReport> report = process.ask(log -> log.maintain(request));
        if (!process.wasFaulty()) {
            assertThat(report.orElseThrow().failed()).isEmpty();
        }
    }

    /**
     * Moves the state of all producers, such as their sequence numbers, from the head into separate items. Tidemark
     * usually moves only idle producers, to keep the head small. Moving active producers too tests that appends stay
     * correct during a move.
     */
    private boolean offload(ItemStore items) {
        try {
            PartitionHeadStore heads = new PartitionHeadStore(items);
            PartitionHead head = heads.read(partition).orElseThrow();
            new IdleProducerStore(heads, process.executor(), 0).offloadAll(partition, head, process.now());
            return true;
        } catch (StoreUnavailableException _) {
            return false;
        }
    }

    private boolean seal(ItemStore items) {
        try {
            Optional<PartitionHead> head = items.get(PartitionHead.key(partition))
                    .map(item -> PartitionHead.decode(PartitionHead.key(partition), item));
            if (head.isPresent() && !head.get().tail().isEmpty()) {
                new TailSealer(new PartitionHeadStore(items), process.executor()).seal(partition, head.get());
            }
            return true;
        } catch (StoreUnavailableException _) {
            return false;
        }
    }

    private boolean removePages(ItemStore items) {
        try {
            PartitionHead head = PartitionHead.decode(
                    PartitionHead.key(partition),
                    items.get(PartitionHead.key(partition)).orElseThrow());
            if (head.offsets().low() == 0) {
                return true;
            }
            for (ItemQueryResult.ItemWithKey entry : items.query(BatchReferencePage.between(
                            partition, 0, head.offsets().low(), 3))
                    .entries()) {
                if (BatchReferencePage.decode(entry.key(), entry.item()).lastOffset()
                        < head.offsets().low()) {
                    items.delete(entry.key(), List.of());
                }
            }
            return true;
        } catch (StoreUnavailableException _) {
            return false;
        }
    }
}

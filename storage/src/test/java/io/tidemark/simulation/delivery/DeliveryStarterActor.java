package io.tidemark.simulation.delivery;

import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.run.SimulatedProcess;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SubscriptionAndPartition;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;

/**
 * Simulates the two triggers that start a delivery to a subscriber. DynamoDB Streams reports changed partitions, and a
 * periodic check restarts deliveries that have failed. Used by one thread.
 *
 * <p>This class also advances the clock, so that some leases expire during a delivery. A lease is a lock with a
 * timeout. It keeps other processes from delivering the same records.
 */
record DeliveryStarterActor(
        SimulatedProcess process,
        ManualClock clock,
        List<PartitionId> stream,
        List<SubscriptionAndPartition> starts,
        Random random)
        implements Runnable {
    private static final int STEPS = 80;

    @Override
    public void run() {
        for (int i = 0; i < STEPS; i++) {
            switch (random.nextInt(4)) {
                case 0 -> {
                    clock.advance(Duration.ofSeconds(random.nextInt(10) == 0 ? 400 : random.nextInt(60)));
                    attempt(() -> process.ask(log -> {
                        log.subscriptions().wakeDueAndMeasureLag(starts::add);
                        return true;
                    }));
                }
                default -> readStream();
            }
        }
    }

    private void readStream() {
        List<PartitionId> changed = List.copyOf(stream);
        if (changed.isEmpty()) {
            process.idle();
            return;
        }
        boolean done = attempt(() -> process.ask(log -> {
            log.subscriptions().wake(List.copyOf(new HashSet<>(changed)), starts::add);
            return true;
        }));
        if (done) {
            // Remove only the handled events. Other threads may have added new ones to the stream meanwhile.
            stream.subList(0, changed.size()).clear();
        }
    }

    private static boolean attempt(Supplier<Optional<Boolean>> call) {
        try {
            return call.get().isPresent();
        } catch (StoreUnavailableException _) {
            return false;
        }
    }
}

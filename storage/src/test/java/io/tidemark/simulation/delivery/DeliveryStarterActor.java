package io.tidemark.simulation.delivery;

import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.run.SimulatedProcess;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SubscribedPartition;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;

/**
 * Simulates the two triggers that start delivery to subscriptions: the DynamoDB stream and a periodic check. Used by
 * one thread.
 *
 * <p>A running delivery holds a lease, which keeps other processes from delivering the same records. This class also
 * advances the clock, so that some of these leases expire.
 */
record DeliveryStarterActor(
        SimulatedProcess process,
        ManualClock clock,
        List<PartitionId> stream,
        List<SubscribedPartition> starts,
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
                        log.subscriptions().wakeDue(starts::add);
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
            // Remove only the simulated DynamoDB stream events that were handled above. Other threads may have added
            // more meanwhile.
            stream.subList(0, changed.size()).clear();
        }
    }

    private static boolean attempt(Supplier<Optional<Boolean>> call) {
        try {
            return call.get().isPresent();
        } catch (StoreUnavailableException e) {
            return false;
        }
    }
}

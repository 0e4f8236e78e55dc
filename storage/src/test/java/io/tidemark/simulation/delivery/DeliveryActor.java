package io.tidemark.simulation.delivery;

import io.tidemark.common.RequestDeadline;
import io.tidemark.simulation.PrefixFilter;
import io.tidemark.simulation.run.SimulatedProcess;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.SubscriptionAndPartition;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Simulates the Lambda function that delivers records to a subscriber. Each entry of {@code starts} is a request to
 * deliver the records of one partition. This class drops some requests and repeats others, to imitate lost and repeated
 * Lambda invocations. Used by one thread.
 */
record DeliveryActor(
        SimulatedProcess process, SimulatedFunction function, List<SubscriptionAndPartition> starts, Random random)
        implements Runnable {
    private static final int RUNS = 60;

    @Override
    public void run() {
        for (int i = 0; i < RUNS; i++) {
            next().ifPresentOrElse(this::deliver, process::idle);
        }
    }

    private Optional<SubscriptionAndPartition> next() {
        if (starts.isEmpty()) {
            return Optional.empty();
        }
        SubscriptionAndPartition start = starts.get(random.nextInt(starts.size()));
        if (random.nextInt(5) > 0) {
            starts.remove(start);
        }
        return random.nextInt(8) > 0 ? Optional.of(start) : Optional.empty();
    }

    private void deliver(SubscriptionAndPartition partition) {
        process.ask(log -> {
            log.useFilters(PrefixFilter::compile);
            try {
                log.subscriptions().deliver(partition, function.calledBy(process), RequestDeadline.NONE, _ -> {});
                return true;
            } catch (StoreUnavailableException _) {
                // Do not retry here. The simulation tests that Tidemark's periodic check of subscriptions restarts a
                // failed delivery.
                return false;
            }
        });
    }
}

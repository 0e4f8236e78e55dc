package io.tidemark.simulation.delivery;

import io.tidemark.TestProcess;
import io.tidemark.common.ResultOrError;
import io.tidemark.delivery.SubscriptionRequest;
import io.tidemark.simulation.PrefixFilter;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.run.SimulatedProcess;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.TopicName;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;

/**
 * Simulated user who creates the subscription, changes its offsets and pauses it. Also adds partitions to the topic,
 * and makes the subscriber's function fail for a while. Repeats each request until it succeeds. Used by one thread.
 */
record SubscriptionUser(
        SimulatedProcess process,
        SubscriptionRequest subscription,
        SimulatedFunction function,
        TopicEnvironment env,
        Random random)
        implements Runnable {
    private static final TopicName TOPIC = TopicEnvironment.TOPIC;
    private static final String NAME = DeliverySimulation.NAME;
    private static final int STEPS = 12;
    private static final int MAX_PARTITIONS = 5;
    private static final int MAX_TRIES = 200;

    @Override
    public void run() {
        repeat(log -> log.subscriptions().put(subscription, 100, /* startsPaused= */ false));
        for (int i = 0; i < STEPS; i++) {
            for (int pause = random.nextInt(20); pause > 0; pause--) {
                process.idle();
            }
            switch (random.nextInt(6)) {
                case 0 -> seek();
                case 1 -> repeat(log -> log.subscriptions().pause(TOPIC, NAME));
                case 2 -> repeat(log -> log.subscriptions().resume(TOPIC, NAME));
                case 3 -> grow();
                case 4 -> function.setBroken(random.nextBoolean());
                default -> repeat(log -> log.subscriptions().put(subscription, 100, /* startsPaused= */ false));
            }
        }
    }

    private void seek() {
        int partition = random.nextInt(2);
        long offset = random.nextLong(env.head(partition).lastStableOffset() + 1);
        function.moved(partition, offset);
        repeat(log -> log.subscriptions().seekToOffset(TOPIC, NAME, partition, offset, /* isForwardOnly= */ false));
    }

    private void grow() {
        int partitions = env.partitionCount();
        if (partitions < MAX_PARTITIONS) {
            // The request to add a partition can succeed although its response is lost. A retry would then be rejected,
            // so check the partition count before each attempt.
            repeat(log -> env.partitionCount() > partitions
                    ? ResultOrError.of(partitions)
                    : log.topics().grow(TOPIC, partitions + 1, false));
        }
    }

    private void repeat(Function<TestProcess, ResultOrError<?>> request) {
        for (int tries = 0; tries < MAX_TRIES; tries++) {
            Optional<Boolean> answer = process.ask(log -> {
                log.useFilters(PrefixFilter::compile);
                try {
                    return request.apply(log) instanceof ResultOrError.Success;
                } catch (StoreUnavailableException _) {
                    return false;
                }
            });
            if (answer.filter(Boolean::booleanValue).isPresent()) {
                return;
            }
        }
        throw new AssertionError("never succeeded");
    }
}

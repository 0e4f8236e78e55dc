package io.tidemark.simulation.queue;

import static io.tidemark.simulation.TestEnvironment.value;
import static io.tidemark.simulation.queue.QueueSimulation.QUEUE;

import io.tidemark.Tidemark;
import io.tidemark.group.QueueEntry;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.queue.QueueAdmin;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.QueueStatus;
import io.tidemark.record.KafkaError;
import io.tidemark.record.ResultOrError;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TopicEnvironment;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;

/** Creates the queue, and then disturbs its workers. It repeats each change of the queue until that succeeds. */
record QueueOperator(QueueSimulation simulation, TopicEnvironment env, FaultyProcess process, Random random)
        implements Runnable {
    private static final int MAX_CHANGES = 6;

    @Override
    public void run() {
        create();
        for (int i = random.nextInt(MAX_CHANGES); i > 0; i--) {
            simulation.pause(random.nextInt(random.nextBoolean() ? 500 : 15_000));
            int partition = random.nextInt(env.partitionCount());
            long high = env.head(partition).offsets().high();
            switch (random.nextInt(7)) {
                case 0 -> seek(0, log -> log.queues().admin().seek(QUEUE, QueueEntry.EARLIEST));
                case 1 -> seek(high, log -> log.queues().admin().seek(QUEUE, partition, high));
                case 2, 3 -> createAgain();
                case 4 -> env.deleteBefore(TopicEnvironment.partition(partition), random.nextLong(high / 3 + 1));
                case 5 -> value(env.process().topics().grow(QUEUE.topic(), env.partitionCount() + 1, false));
                default -> compact();
            }
        }
    }

    private void create() {
        repeat(log -> log.queues()
                .admin()
                .create(QUEUE, Optional.of(QueueEntry.EARLIEST), QueueAdmin.deadLetterDefaults(QUEUE.group())));
    }

    private void createAgain() {
        // A repeated delete gets "not found" if the one before it has applied.
        while (process.ask(log -> log.queues().admin().delete(QUEUE))
                .filter(answer -> !(answer instanceof ResultOrError.Failure<QueueName> failure)
                        || failure.details().error() == KafkaError.RESOURCE_NOT_FOUND)
                .isEmpty()) {
            simulation.pause(100);
        }
        simulation.model().count("delete");
        create();
    }

    private void seek(long offset, Function<Tidemark, ResultOrError<QueueStatus>> request) {
        simulation.model().seeking(Optional.of(offset));
        repeat(request);
        simulation.model().seeking(Optional.empty());
        simulation.model().count("seek");
    }

    private void compact() {
        env.maintain(
                StoreInterceptor.NONE, new MaintenanceRequest(Duration.ofMinutes(10), Set.of(), Set.of(QUEUE.topic())));
        if (env.head(0).offsets().cleaned() > 0) {
            simulation.model().count("compaction");
        }
    }

    private <T> void repeat(Function<Tidemark, ResultOrError<T>> request) {
        while (process.tryToGet(request).isEmpty() && !simulation.isOver()) {
            simulation.pause(100);
        }
    }
}

package io.tidemark.simulation.queue;

import static io.tidemark.simulation.TestEnvironment.value;
import static io.tidemark.simulation.queue.QueueSimulation.QUEUE;

import io.tidemark.TestProcess;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PartitionHead;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.QueueStatus;
import io.tidemark.queue.group.QueueEntry;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.topic.TopicConfigChange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;

/** Creates the queue, and then disturbs its workers. It repeats each change of the queue until that succeeds. */
record QueueOperator(QueueSimulation simulation, TopicEnvironment env, FaultyProcess process, Random random)
        implements Runnable {
    private static final int MAX_CHANGES = 12;

    @Override
    public void run() {
        create();
        for (int i = random.nextInt(MAX_CHANGES); i > 0; i--) {
            simulation.pause(random.nextInt(random.nextBoolean() ? 500 : 15_000));
            int partition = random.nextInt(env.partitionCount());
            PartitionHead.Offsets held = env.head(partition).offsets();
            long offset = random.nextLong(held.low(), held.high() + 1);
            switch (random.nextInt(9)) {
                case 0, 1 -> seek(0, log -> log.queues().admin().seek(QUEUE, QueueEntry.EARLIEST, _ -> true));
                case 2 -> seek(offset, log -> log.queues().admin().seek(QUEUE, partition, offset));
                case 3, 4 -> createAgain();
                case 5 -> env.deleteBefore(TopicEnvironment.partition(partition), random.nextLong(offset + 1));
                case 6 -> value(env.process().topics().grow(QUEUE.topic(), env.partitionCount() + 1, false));
                case 7 -> expireTheFirstRecords();
                default -> maintain();
            }
        }
    }

    private void create() {
        repeat(log -> log.queues().admin().create(QUEUE, Optional.of(QueueEntry.EARLIEST), List.of()));
        simulation.model().created();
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

    private void seek(long offset, Function<TestProcess, ResultOrError<QueueStatus>> request) {
        simulation.model().seeking(Optional.of(offset));
        repeat(request);
        simulation.model().seeking(Optional.empty());
        simulation.model().count("seek");
    }

    private void expireTheFirstRecords() {
        value(env.process()
                .topics()
                .alterConfigs(QUEUE.topic(), List.of(TopicConfigChange.set("retention.ms", "1800000"))));
        maintain();
    }

    private void maintain() {
        PartitionHead.Offsets before = env.head(0).offsets();
        env.chooseSegmentForm(QUEUE.topic());
        env.maintain(
                StoreInterceptor.NONE, new MaintenanceRequest(Duration.ofMinutes(10), Set.of(), Set.of(QUEUE.topic())));
        PartitionHead.Offsets after = env.head(0).offsets();
        if (after.low() > before.low()) {
            simulation.model().count("retention");
        }
        if (after.cleaned() > Math.max(before.cleaned(), after.low())) {
            simulation.model().count("compaction");
        }
    }

    private <T> void repeat(Function<TestProcess, ResultOrError<T>> request) {
        while (process.tryToGet(request).isEmpty() && !simulation.isOver()) {
            simulation.pause(100);
        }
    }
}

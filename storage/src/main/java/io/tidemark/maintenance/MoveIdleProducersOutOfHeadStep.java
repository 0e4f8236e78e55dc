package io.tidemark.maintenance;

import io.tidemark.concurrent.LruCache;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.layout.IdleProducerItem;
import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.IdleProducerStore;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.PartitionId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Maintenance step that keeps the partition head small by moving idle producers out of it. Each producer's state moves
 * to its own item ({@link IdleProducerItem}), which is deleted after a day. Thread-safe.
 */
final class MoveIdleProducersOutOfHeadStep implements MaintenanceStep {
    /**
     * How long the state of a producer is kept after it was moved out of the head. Kafka forgets idle producers after
     * the same time ({@code producer.id.expiration.ms}).
     */
    static final Duration EXPIRATION = Duration.ofDays(1);

    /** Minimum time between two scans of a partition for expired producer states. A scan can read very many items. */
    private static final Duration MIN_BETWEEN_READS = Duration.ofHours(1);

    private static final int ITEMS_PER_QUERY = 100;
    private static final int DELETES_AT_ONCE = 16;

    private final ItemStore items;
    private final RuntimeEnvironment environment;
    private final LruCache<PartitionId, Instant> nextReads;
    private final IdleProducerStore offloadedProducers;

    /**
     * Creates the step.
     *
     * @param nextReads time of each partition's next scan for expired producer states; shared by the whole process
     */
    MoveIdleProducersOutOfHeadStep(
            ItemStore items, RuntimeEnvironment environment, LruCache<PartitionId, Instant> nextReads) {
        this.items = items;
        this.environment = environment;
        this.nextReads = nextReads;
        this.offloadedProducers = new IdleProducerStore(new PartitionHeadStore(items), environment.executor());
    }

    @Override
    public MaintenanceStepName name() {
        return MaintenanceStepName.OFFLOAD_PRODUCERS;
    }

    @Override
    public MaintenanceStepResult run(MaintenanceStepInput job) {
        Optional<ConditionalWriteResult<PartitionHead>> offloaded =
                offloadedProducers.offloadSome(job.partition(), job.head(), job.now());
        if (offloaded.isPresent()) {
            return offloaded.get() instanceof ConditionalWriteResult.Applied<PartitionHead> applied
                    ? new MaintenanceStepResult.Done(applied.item(), true)
                    : new MaintenanceStepResult.Skipped("an idle producer appended concurrently");
        }
        PartitionHead head = job.head();
        Optional<Instant> nextExpiration = Optional.empty();
        if (head.fencing().offloadedBelow() != 0) {
            nextExpiration = deleteExpired(job);
        }
        if (IdleProducerStore.hasTooManyProducers(head)) {
            return MaintenanceStepResult.idleUntil(job.now().plus(IdleProducerStore.IDLE_TIME));
        }
        return nextExpiration.map(MaintenanceStepResult::idleUntil).orElseGet(MaintenanceStepResult::idle);
    }

    /**
     * Scans the items that hold the state of idle producers, and deletes the expired ones. To save reads, does nothing
     * until the partition's next scan is due.
     *
     * @return when the next scan is due; empty if no items are left, so no scan is needed
     */
    private Optional<Instant> deleteExpired(MaintenanceStepInput job) {
        Optional<Instant> next = nextReads.get(job.partition());
        if (next.filter(job.now()::isBefore).isPresent()) {
            return next;
        }
        Optional<Instant> expiration = readAndDelete(job);
        Instant earliest = job.now().plus(MIN_BETWEEN_READS);
        Optional<Instant> read = expiration.map(time -> time.isBefore(earliest) ? earliest : time);
        read.ifPresentOrElse(time -> nextReads.put(job.partition(), time), () -> nextReads.remove(job.partition()));
        return read;
    }

    /**
     * Scans the producer states that were moved out of the head, and deletes the expired ones.
     *
     * @return when to scan again. Normally this is when the next state expires. If the scan ran out of time, it is now.
     */
    private Optional<Instant> readAndDelete(MaintenanceStepInput job) {
        Optional<Instant> next = Optional.empty();
        List<IdleProducerItem> expired = new ArrayList<>();
        ItemIterator stored = new ItemIterator(items, IdleProducerItem.range(job.partition(), ITEMS_PER_QUERY));
        while (stored.hasNext() && environment.clock().instant().isBefore(job.end())) {
            ItemQueryResult.ItemWithKey entry = stored.next();
            IdleProducerItem producer = IdleProducerItem.decode(entry.key(), entry.item());
            Instant expiration = producer.offloadedAt().plus(EXPIRATION);
            if (!expiration.isAfter(job.now())) {
                expired.add(producer);
            } else if (next.isEmpty() || expiration.isBefore(next.get())) {
                next = Optional.of(expiration);
            }
            if (expired.size() == ITEMS_PER_QUERY || !stored.hasNext()) {
                delete(job.partition(), expired);
                expired.clear();
            }
        }
        return stored.hasNext() ? Optional.of(job.now()) : next;
    }

    private void delete(PartitionId partition, List<IdleProducerItem> expired) {
        ParallelTaskRunner.map(
                environment.executor(),
                DELETES_AT_ONCE,
                expired,
                producer -> items.delete(
                        IdleProducerItem.key(partition, producer.producerId()), producer.unchangedConditions()));
    }
}

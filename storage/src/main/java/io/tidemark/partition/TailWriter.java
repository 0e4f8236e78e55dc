package io.tidemark.partition;

import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.partition.PartitionHeadStore.CachedHead;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.retry.Backoff;
import io.tidemark.store.retry.ThrottlingRetry;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Housekeeping after an append: seals long tails, and schedules maintenance. Also moves the state of idle producers out
 * of the head, to keep the head small. Thread-safe.
 */
public final class TailWriter {
    /**
     * An append seals the tail into a page once the tail has this many entries. A lower value would cause more seals,
     * and more conflicts between concurrent seals.
     */
    static final int SEAL_LENGTH = 16;

    /** A background seal is tried this often while the table throttles it. */
    static final int MAX_THROTTLED_TRIES = 10;

    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(2));

    // The repeats of throttled seals are spread over eight seconds.
    private static final Duration SPREAD_STEP = Duration.ofMillis(100);
    private static final int SPREAD_STEPS = 80;

    private static final Logger LOG = LoggerFactory.getLogger(TailWriter.class);

    private final PartitionHeadStore heads;
    private final Optional<InMemoryTimeIndex> memoryIndex;
    private final TailSealer sealer;
    private final Function<TopicName, Optional<TailKeyReader>> keysOf;
    private final IdleProducerStore offloadedProducers;
    private final MaintenanceScheduler scheduler;
    private final RuntimeEnvironment environment;
    private final AtomicInteger longestTail = new AtomicInteger();
    private final boolean sealsInBackground;

    /** The background tasks that are moving a tail into a page, at most one per partition. */
    private final Map<PartitionId, CompletableFuture<Boolean>> backgroundSeals = new ConcurrentHashMap<>();

    /** Creates a writer that uses no background task for sealing: the appending thread seals a long tail itself. */
    public TailWriter(PartitionHeadStore heads, RuntimeEnvironment environment) {
        this(heads, environment, false, _ -> Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** @param knownTopics returns a topic without a request, so that a short retention can be applied in time */
    public TailWriter(
            PartitionHeadStore heads,
            RuntimeEnvironment environment,
            boolean sealsInBackground,
            Function<TopicName, Optional<Topic>> knownTopics,
            Optional<TailKeyReader> keys,
            Optional<InMemoryTimeIndex> memoryIndex) {
        this.memoryIndex = memoryIndex;
        this.keysOf = topic -> knownTopics
                .apply(topic)
                .filter(known -> known.config().hasKeyIndex())
                .flatMap(_ -> keys);
        this.sealsInBackground = sealsInBackground;
        this.heads = heads;
        this.sealer = new TailSealer(heads, environment.executor());
        this.offloadedProducers = new IdleProducerStore(heads, environment.executor());
        this.scheduler = new MaintenanceScheduler(heads.items(), environment, knownTopics);
        this.environment = environment;
    }

    public PartitionHeadStore heads() {
        return heads;
    }

    public Optional<InMemoryTimeIndex> memoryIndex() {
        return memoryIndex;
    }

    public IdleProducerStore offloadedProducers() {
        return offloadedProducers;
    }

    /** Returns the length of the longest tail that this process has seen since the last call of this method. */
    public int takeLongestTail() {
        return longestTail.getAndSet(0);
    }

    /**
     * Schedules maintenance if needed, and moves a long tail into a page. Call this after every head update that
     * appends batches or markers.
     *
     * @param head the head after the update
     * @param added the number of references that the update has appended; a run of batches is one
     */
    public void appended(TopicName topic, PartitionId partition, PartitionHead head, int added) {
        scheduleIfTailWasEmpty(topic, partition, head, added);
        int length = head.tail().size();
        if (length / SEAL_LENGTH <= (length - added) / SEAL_LENGTH) {
            return;
        }
        if (sealsInBackground) {
            startBackgroundSeal(partition, head, keysOf.apply(topic));
        } else {
            trySeal(partition, head, keysOf.apply(topic), _ -> false);
        }
    }

    /** Moves the tail into a page in the background, unless such a task already runs for this partition. */
    private void startBackgroundSeal(PartitionId partition, PartitionHead head, Optional<TailKeyReader> keys) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        if (backgroundSeals.putIfAbsent(partition, ended) != null) {
            return;
        }
        environment.runInBackground(() -> {
            try {
                sealWhileLong(partition, head, keys);
            } finally {
                backgroundSeals.remove(partition, ended);
                ended.complete(true);
            }
        });
    }

    /**
     * Repeats a throttled seal. Otherwise the head would grow until the next seal. Each of its updates would then cost
     * more units, just when the table has too few.
     */
    private void sealWhileLong(PartitionId partition, PartitionHead head, Optional<TailKeyReader> keys) {
        ThrottlingRetry retry = new ThrottlingRetry(environment, BACKOFF);
        Predicate<StoreUnavailableException> repeats =
                e -> retry.pauseAfter(e, (_, failures, _) -> failures < MAX_THROTTLED_TRIES);
        while (true) {
            // The tail may have grown meanwhile, or another process may have sealed it.
            PartitionHead newest = newest(partition, head);
            if (newest.tail().size() < SEAL_LENGTH) {
                return;
            }
            if (!trySeal(partition, newest, keys, repeats)) {
                return;
            }
            spread(partition, head);
        }
    }

    /**
     * Waits for a random time, unless the tail grows fast. Partitions that share their flushes all seal at once, and leave
     * no units for appends. A later seal takes a longer tail, so they stay apart afterwards.
     */
    private void spread(PartitionId partition, PartitionHead head) {
        int steps = environment.random().nextInt(SPREAD_STEPS);
        for (int i = 0; i < steps && newest(partition, head).tail().size() < 2 * SEAL_LENGTH; i++) {
            environment.sleeper().sleep(SPREAD_STEP);
        }
    }

    private PartitionHead newest(PartitionId partition, PartitionHead known) {
        return heads.cached(partition).map(CachedHead::head).orElse(known);
    }

    /**
     * Waits for the background task that is moving this partition's tail into a page. An append calls this when the
     * tail is full. Returns false if no such task is running.
     */
    public boolean awaitBackgroundSeal(PartitionId partition) {
        Optional<CompletableFuture<Boolean>> running = Optional.ofNullable(backgroundSeals.get(partition));
        running.ifPresent(environment.sleeper()::await);
        return running.isPresent();
    }

    /**
     * Schedules maintenance if the tail was empty before this append. That maintenance also covers the batches that are
     * added to the tail later. So their appends need not schedule it, which saves requests.
     */
    public void scheduleIfTailWasEmpty(TopicName topic, PartitionId partition, PartitionHead head, int added) {
        longestTail.accumulateAndGet(head.tail().size(), Math::max);
        if (head.tail().size() == added || scheduler.wasThrottled(partition)) {
            scheduleMaintenance(topic, partition);
        }
    }

    /**
     * Adds this partition to the maintenance queue.
     *
     * <p>Also call this before raising the log start offset. Only maintenance frees the storage of the deleted records,
     * and an idle partition has no appends that would schedule it.
     */
    public void scheduleMaintenance(TopicName topic, PartitionId partition) {
        scheduler.schedule(topic, partition);
    }

    /** Lets the next run of maintenance remove what lies below the log start, also the batches of the tail. */
    public void freeSpaceInNextRun(TopicName topic, PartitionId partition, PartitionHead head) {
        if (head.offsets().low() > head.offsets().sealed()) {
            seal(partition, head);
        }
        PartitionMaintenanceTask now = PartitionMaintenanceTask.exactly(
                topic, partition, environment.clock().instant());
        heads.items().put(now.key(), now.encode(), List.of());
    }

    /**
     * Moves the tail into a page. If that succeeds, also moves the state of idle producers out of the head. The seal
     * does not succeed if, for example, another process has sealed the tail first.
     *
     * <p>Failures are only logged, because the batches in the tail are already committed. A later append or maintenance
     * retries.
     */
    public void seal(PartitionId partition, PartitionHead head) {
        trySeal(partition, head, Optional.empty(), _ -> false);
    }

    /** Returns whether the seal was throttled, and must be repeated. */
    private boolean trySeal(
            PartitionId partition,
            PartitionHead head,
            Optional<TailKeyReader> keys,
            Predicate<StoreUnavailableException> repeats) {
        try {
            if (sealer.seal(partition, head, keys) instanceof ConditionalWriteResult.Applied<PartitionHead> applied) {
                offloadedProducers.offloadAll(
                        partition, applied.item(), environment.clock().instant());
            }
        } catch (StoreUnavailableException e) {
            if (repeats.test(e)) {
                return true;
            }
            LOG.warn("seal failed: the store did not respond, partition={} effect={}", partition, e.effect());
        } catch (RuntimeException e) {
            LOG.error("seal failed, partition={}", partition, e);
        }
        return false;
    }
}

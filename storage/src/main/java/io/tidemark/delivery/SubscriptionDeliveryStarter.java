package io.tidemark.delivery;

import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.delivery.subscription.SubscriptionStore;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SubscriptionCursor;
import io.tidemark.layout.SubscriptionCursor.State;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SubscriptionAndPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asynchronously starts a {@link PartitionDeliveryWorker} for each partition with undelivered records. Thread-safe.
 *
 * <p>It stores nothing about a start. The next {@link #check} repeats one that is lost, and one too many finds the lease taken.
 */
record SubscriptionDeliveryStarter(
        SubscriptionStore subscriptions,
        PartitionHeadStore heads,
        PartitionReader reader,
        RuntimeEnvironment environment) {
    private static final int PARALLEL = 32;

    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionDeliveryStarter.class);

    /**
     * Starts delivery for each subscription that has undelivered records in a changed partition.
     *
     * @param start starts one delivery asynchronously
     */
    void wake(List<PartitionId> changed, Consumer<SubscriptionAndPartition> start) {
        heads.readAll(changed).forEach((partition, head) -> wake(partition, head, start, _ -> {}));
    }

    /**
     * Works like {@link #wake(List, Consumer)} for partitions that may not have changed. A partition or cursor that fails
     * does not stop the others; the next check tries it again.
     *
     * @param replayIds the subscriptions whose records are old on purpose
     * @return the highest age of a record at which a cursor stands that is not paused; empty if one has failed
     */
    Optional<Duration> check(
            List<PartitionId> partitions, Set<Long> replayIds, Consumer<SubscriptionAndPartition> start) {
        Function<PartitionId, Optional<PartitionHead>> headOf = readHeads(partitions);
        List<Optional<Duration>> lags =
                ParallelTaskRunner.map(environment.executor(), PARALLEL, partitions, partition -> {
                    try {
                        List<SubscriptionCursor> behind = new ArrayList<>();
                        return headOf.apply(partition)
                                .filter(head -> wake(partition, head, start, behind::add))
                                .map(head -> highestLag(
                                        partition,
                                        head,
                                        behind.stream()
                                                .filter(cursor -> !replayIds.contains(cursor.subscription()))
                                                .toList()));
                    } catch (RuntimeException e) {
                        LOG.warn(
                                "cannot check for undelivered records, partition={} reason={}",
                                partition,
                                e.toString());
                        return Optional.<Duration>empty();
                    }
                });
        return lags.contains(Optional.<Duration>empty())
                ? Optional.empty()
                : Optional.of(highest(lags.stream().flatMap(Optional::stream)));
    }

    /** One head that the store cannot return fails the request for all. Then each partition reads its own. */
    private Function<PartitionId, Optional<PartitionHead>> readHeads(List<PartitionId> partitions) {
        try {
            Map<PartitionId, PartitionHead> found = heads.readAll(partitions);
            return partition -> Optional.ofNullable(found.get(partition));
        } catch (RuntimeException _) {
            return heads::read;
        }
    }

    /** Returns false if it has passed over an unreadable cursor. */
    private boolean wake(
            PartitionId partition,
            PartitionHead head,
            Consumer<SubscriptionAndPartition> start,
            Consumer<SubscriptionCursor> behind) {
        return subscriptions.forEachCursor(partition, (id, cursor) -> {
            if (cursor.state() != State.PAUSED && cursor.next() < cursor.end(head)) {
                behind.accept(cursor);
                Instant now = environment.clock().instant();
                // The lease of a running delivery must expire first, and the pause after a failed call must end.
                if (!cursor.isLeased(now) && !cursor.attempts().notBefore().isAfter(now)) {
                    start.accept(id);
                }
            }
        });
    }

    private Duration highestLag(PartitionId partition, PartitionHead head, List<SubscriptionCursor> behind) {
        Instant now = environment.clock().instant();
        return reader.read(
                        partition,
                        head,
                        snapshot -> highest(behind.stream().flatMap(cursor -> lag(cursor, snapshot, now).stream())))
                .orElse(Duration.ZERO);
    }

    private static Duration highest(Stream<Duration> lags) {
        return lags.max(Duration::compareTo).orElse(Duration.ZERO);
    }

    /**
     * Returns the age of the next batch of a cursor; empty if there is none, or it has no timestamp. Reads no object,
     * because the function that starts deliveries has no access to the bucket.
     */
    static Optional<Duration> lag(SubscriptionCursor cursor, PartitionSnapshot snapshot, Instant now) {
        long next = Math.max(cursor.next(), snapshot.logStartOffset());
        return next < cursor.end(snapshot.head()) ? snapshot.ageAt(next, now) : Optional.empty();
    }
}

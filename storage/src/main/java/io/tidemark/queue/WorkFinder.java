package io.tidemark.queue;

import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.QueueBoard;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.log.IdlePause;
import io.tidemark.queue.ShareStore.Stored;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Says in which partitions of a queue a worker should look for records. Thread-safe.
 *
 * <p>Producers do nothing for queues, so somebody must read all heads. The workers share that scan through the
 * {@link QueueBoard}: one that finds it too old takes the turn, and the others read only the board. A wrong board delays
 * records until the next scan, and does no other harm.
 */
record WorkFinder(ItemStore items, ShareStore shares, StoreClock clock, RandomGenerator random) {
    private static final int MAX_FROM_BOARD = 3;

    /** All idle workers come back for a lease that becomes due. So many such leases must not make them spin. */
    private static final long MIN_SHORTENED_PAUSE_MS = 200;

    /**
     * Where to look.
     *
     * @param partitions in random order
     * @param pause how long to wait if they have nothing; empty if the queue has no board
     */
    record Hint(List<Integer> partitions, Optional<Duration> pause) {}

    Hint find(OpenQueue queue) {
        if (queue.topic().partitionCount() <= QueueService.MAX_PARTITIONS_WITHOUT_BOARD) {
            return new Hint(pick(queue.partitions(), queue.topic().partitionCount()), Optional.empty());
        }
        QueueBoard board = currentBoard(queue);
        List<Integer> known =
                board.partitions().stream().filter(queue.topic()::hasPartition).toList();
        return new Hint(pick(known, MAX_FROM_BOARD), Optional.of(Duration.ofMillis(board.pauseMs())));
    }

    /** Makes the next worker scan at once. */
    void forget(OpenQueue queue) {
        items.delete(queue.boardKey(), List.of());
    }

    /** Returns the time between two looks at a queue. */
    Duration pause(OpenQueue queue, long lastWriteMs) {
        return IdlePause.after(
                Duration.ofMillis(clock.millis() - lastWriteMs), queue.topic().partitionCount());
    }

    /** Ends a pause when the first lease of these plans becomes due. */
    static Duration shortened(Duration pause, OpenQueue queue, List<SharePlan> plans) {
        long leastMs = Math.max(
                MIN_SHORTENED_PAUSE_MS,
                IdlePause.MIN_MS_PER_PARTITION * queue.topic().partitionCount());
        return Duration.ofMillis(plans.stream()
                .flatMap(plan -> plan.untilDue().stream())
                .mapToLong(left -> Math.max(left.toMillis(), leastMs))
                .reduce(pause.toMillis(), Math::min));
    }

    private QueueBoard currentBoard(OpenQueue queue) {
        ItemKey key = queue.boardKey();
        Optional<QueueBoard> seen = Optional.ofNullable(
                        items.getAllEventuallyConsistent(Set.of(key)).get(key))
                .map(item -> QueueBoard.decode(key, item));
        long nowMs = clock.millis();
        // A turn far in the future comes from a wrong clock, and must not stop the scans.
        if (seen.isPresent()
                && Math.abs(nowMs - seen.get().turnAtMs()) < seen.get().pauseMs()) {
            return seen.get();
        }
        QueueBoard turn = seen.map(old -> new QueueBoard(nowMs, old.pauseMs(), old.partitions()))
                .orElseGet(() -> new QueueBoard(nowMs, pause(queue, nowMs).toMillis(), queue.partitions()));
        ItemCondition isFirst = seen.map(QueueBoard::sameTurnCondition).orElseGet(ItemFormatVersion::absentCondition);
        if (items.put(key, turn.encode(), List.of(isFirst))
                instanceof ConditionalWriteResult.ConditionFailed<Item> lost) {
            return lost.current().map(item -> QueueBoard.decode(key, item)).orElse(turn);
        }
        QueueBoard scanned = scan(queue, nowMs);
        if (!scanned.equals(turn)) {
            items.put(key, scanned.encode(), List.of(turn.sameTurnCondition()));
        }
        return scanned;
    }

    private QueueBoard scan(OpenQueue queue, long nowMs) {
        List<Integer> withWork = new ArrayList<>();
        List<Integer> full = new ArrayList<>();
        List<SharePlan> plans = new ArrayList<>();
        long lastWriteMs = 0;
        for (Stored stored : shares.poll(queue)) {
            Optional<SharedPartition> partition = readable(stored);
            Optional<SharePlan> plan = partition.map(each -> each.plan(nowMs, random));
            plan.ifPresent(plans::add);
            if (plan.isEmpty() || plan.get().hasWork()) {
                withWork.add(stored.number());
            } else if (plan.get().isFull()) {
                full.add(stored.number());
            }
            lastWriteMs = Math.max(
                    lastWriteMs,
                    partition.map(each -> each.share().writtenAtMs()).orElse(0L));
        }
        // Without work, the board names a full partition. A worker that goes there learns why it gets nothing.
        return new QueueBoard(
                nowMs,
                shortened(pause(queue, lastWriteMs), queue, plans).toMillis(),
                withWork.isEmpty() ? full.stream().limit(1).toList() : withWork);
    }

    /** A missing or damaged item counts as work. The worker that goes there creates it, or gets the error. */
    private static Optional<SharedPartition> readable(Stored stored) {
        try {
            return stored.shared();
        } catch (UnreadableItemException | StaleQueueException _) {
            return Optional.empty();
        }
    }

    private List<Integer> pick(List<Integer> partitions, int most) {
        List<Integer> left = new ArrayList<>(partitions);
        List<Integer> picked = new ArrayList<>();
        while (picked.size() < most && !left.isEmpty()) {
            picked.add(left.remove(/* index */ random.nextInt(left.size())));
        }
        return picked;
    }
}

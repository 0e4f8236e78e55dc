package io.tidemark.simulation.queue;

import io.tidemark.layout.GroupItem;
import io.tidemark.layout.Lease;
import io.tidemark.layout.LeaseToken;
import io.tidemark.layout.Mark;
import io.tidemark.layout.Mark.State;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.ShareItem;
import io.tidemark.queue.Acknowledgement;
import io.tidemark.queue.RecordLock;
import io.tidemark.queue.group.GroupConfig;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.ItemKey;
import io.tidemark.topic.PartitionId;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Knows what the workers were sent and what they have said. It demands a reason for each change of a share item, at the
 * moment of the write. What needs the log is checked at the end.
 */
public final class QueueModel implements WatchedItemStore.Listener {
    /** A process corrects its clock by that of the store, which has whole seconds. */
    private static final long MAX_CLOCK_ERROR_MS = 1_000;

    private final TopicEnvironment env;
    private final GroupConfig config;
    private final Map<Delivery, List<Acquisition>> acquisitions = new HashMap<>();
    private final Map<Long, Long> epochBeganMs = new HashMap<>();
    private final Map<Long, Long> epochEndedMs = new HashMap<>();
    private final Map<LeaseToken, Worker> workers = new HashMap<>();
    private final Map<InEpoch, Set<Integer>> deliveryCounts = new HashMap<>();
    private final Map<InEpoch, Long> confirmedAtMs = new HashMap<>();
    private final Map<Position, String> needsNoRecord = new HashMap<>();
    private final Set<Position> needsDeadLetter = new HashSet<>();
    private final Map<String, Integer> events = new TreeMap<>();
    private Optional<FaultyProcess> writer = Optional.empty();
    private Optional<Long> seekTarget = Optional.empty();

    record Position(int partition, long offset) {}

    private record InEpoch(long epoch, long offset) {}

    private record Delivery(Position position, int count) {}

    private record Acquisition(RecordLock lock, long atMs, Optional<FaultyProcess> writer) {}

    private record Pending(LeaseToken token, Mark mark) {}

    /** What the worker with one token was sent, what it has asked for, and until when its lock was promised. */
    private static final class Worker {
        final Set<Long> sent = new HashSet<>();
        final Map<Long, Set<Acknowledgement.Type>> asked = new HashMap<>();
        long promisedMs;

        boolean hasAsked(long offset, Acknowledgement.Type type) {
            return asked.getOrDefault(offset, Set.of()).contains(type);
        }
    }

    QueueModel(TopicEnvironment env, GroupConfig config) {
        this.env = env;
        this.config = config;
    }

    static void require(boolean condition, String violation) {
        if (!condition) {
            throw new AssertionError(violation);
        }
    }

    /** Returns how often each kind of event has happened. */
    Map<String, Integer> events() {
        return events;
    }

    public void count(String event) {
        events.merge(event, 1, Integer::sum);
    }

    /** @param offset to which partitions may now be moved, beside their beginning; empty once the seek has succeeded */
    void seeking(Optional<Long> offset) {
        seekTarget = offset;
    }

    /** The operator has created the queue. What a deleted one has left must not be its state. */
    void created() {
        for (int partition = 0; partition < env.topic().partitionCount(); partition++) {
            require(currentShare(partition).isPresent(), "a new queue goes on with the item of a deleted one");
        }
    }

    /**
     * Returns the lock of one offset, for a client that gets none. Returns empty if the offset was acquired several times
     * with this count during the request, as around a seek.
     */
    public Optional<RecordLock> lockOf(int partition, long offset, int deliveryCount, long requestedAtMs) {
        List<RecordLock> locks =
                acquisitions
                        .getOrDefault(new Delivery(new Position(partition, offset), deliveryCount), List.of())
                        .stream()
                        .filter(each -> each.atMs() >= requestedAtMs)
                        .map(Acquisition::lock)
                        .toList();
        require(!locks.isEmpty(), "an offset was delivered without a lease");
        return locks.size() == 1 ? Optional.of(locks.get(0)) : Optional.empty();
    }

    /** Runs a store call, and notes whose it is. */
    <T> T callOf(FaultyProcess process, Supplier<T> call) {
        writer = Optional.of(process);
        try {
            return call.get();
        } finally {
            writer = Optional.empty();
        }
    }

    /** Returns the lock of one offset that this process has acquired last. */
    RecordLock lastLockOf(FaultyProcess process, int partition, long offset, int deliveryCount) {
        return acquisitions
                .getOrDefault(new Delivery(new Position(partition, offset), deliveryCount), List.of())
                .stream()
                .filter(each -> each.writer().equals(Optional.of(process)))
                .reduce((_, later) -> later)
                .orElseThrow(() -> new AssertionError("an offset was delivered without a lease"))
                .lock();
    }

    /** Nobody may take the lock before this time. */
    void promise(RecordLock lock, long untilMs) {
        worker(lock.token()).promisedMs = untilMs;
    }

    public void received(RecordLock lock, long offset, int deliveryCount, long requestedAtMs) {
        Worker worker = worker(lock.token());
        worker.sent.add(offset);
        worker.promisedMs = requestedAtMs + config.lockDuration().toMillis();
        InEpoch delivered = new InEpoch(lock.epoch(), offset);
        require(
                requestedAtMs <= confirmedAtMs.getOrDefault(delivered, Long.MAX_VALUE),
                "a record was delivered after its acceptance was confirmed");
        Set<Integer> counts = deliveryCounts.computeIfAbsent(delivered, _ -> new HashSet<>());
        require(counts.add(deliveryCount), "two deliveries of a record have the same count");
        require(deliveryCount <= config.deliveryCountLimit(), "a record was delivered too often");
        count(deliveryCount == 1 ? "first delivery" : "later delivery");
    }

    public void sending(Acknowledgement acknowledgement) {
        Worker worker = worker(acknowledgement.lock().token());
        offsetsOf(acknowledgement)
                .forEach(offset -> worker.asked
                        .computeIfAbsent(offset, _ -> EnumSet.noneOf(Acknowledgement.Type.class))
                        .add(acknowledgement.type()));
    }

    public void answered(Acknowledgement acknowledgement, Acknowledgement.Result result, long requestedAtMs) {
        count(result.name());
        RecordLock lock = acknowledgement.lock();
        if (requestedAtMs > epochEndedMs.getOrDefault(lock.epoch(), Long.MAX_VALUE)) {
            require(result == Acknowledgement.Result.LOCK_LOST, "a lock outlived a seek or a deletion");
            count("lock of an old epoch");
        }
        if (acknowledgement.type() == Acknowledgement.Type.ACCEPT && result != Acknowledgement.Result.LOCK_LOST) {
            offsetsOf(acknowledgement)
                    .forEach(offset -> confirmedAtMs.putIfAbsent(
                            new InEpoch(lock.epoch(), offset), env.clock().millis()));
        }
        if (acknowledgement.type() == Acknowledgement.Type.RENEW && result == Acknowledgement.Result.APPLIED) {
            worker(lock.token()).promisedMs =
                    requestedAtMs + config.lockDuration().toMillis();
        }
    }

    private Set<Long> offsetsOf(Acknowledgement acknowledgement) {
        return acknowledgement.offsets().orElse(worker(acknowledgement.lock().token()).sent);
    }

    private Worker worker(LeaseToken token) {
        return workers.computeIfAbsent(token, _ -> new Worker());
    }

    @Override
    public void changed(int partition, Optional<ShareItem> before, Optional<ShareItem> after) {
        if (before.isPresent()
                && after.isPresent()
                && before.get().epoch() == after.get().epoch()) {
            checkLimits(after.get());
            checkUpdate(partition, before.get(), after.get());
            return;
        }
        before.ifPresent(ended -> epochEndedMs.put(ended.epoch(), env.clock().millis()));
        after.ifPresent(begun -> epochBeganMs.put(begun.epoch(), env.clock().millis()));
        if (before.filter(this::isOfCurrentQueue).isPresent()) {
            require(after.filter(this::isOfCurrentQueue).isPresent(), "a deleted queue took the item of a newer one");
            require(seekTarget.isPresent(), "an item was replaced without a seek");
        }
        after.filter(this::isOfCurrentQueue)
                .ifPresent(started -> require(
                        started.next() <= env.head(partition).offsets().low()
                                || seekTarget.equals(Optional.of(started.next())),
                        "a partition starts behind records"));
    }

    Optional<ShareItem> currentShare(int partition) {
        ItemKey key = ShareItem.key(new PartitionId(env.topic().id(), partition), QueueSimulation.QUEUE.group());
        return env.items().get(key).map(item -> ShareItem.decode(key, item)).filter(this::isOfCurrentQueue);
    }

    private boolean isOfCurrentQueue(ShareItem share) {
        ItemKey key = GroupItem.key(QueueSimulation.QUEUE.group());
        return env.items()
                .get(key)
                .flatMap(item ->
                        GroupItem.decode(key, item).group().queue(env.topic().id()))
                .filter(entry -> entry.queueId() == share.queueId())
                .isPresent();
    }

    private void checkLimits(ShareItem share) {
        require(share.count() == share.leases().size(), "the count is wrong");
        require(share.span() == ShareItem.spanOf(share.leases().values()), "the span is wrong");
        require(share.count() <= ShareItem.MAX_LEASES, "there are too many leases");
        require(share.span() <= config.maxRecordLocks(), "the leases have too many offsets");
        if (share.count() == ShareItem.MAX_LEASES) {
            count("most leases");
        }
    }

    private void checkUpdate(int partition, ShareItem before, ShareItem after) {
        PartitionHead head = env.head(partition);
        long end = config.readsCommitted()
                ? head.lastStableOffset()
                : head.offsets().high();
        require(after.next() >= before.next(), "next went back");
        require(
                after.next() == before.next()
                        || after.next() <= Math.max(end, head.offsets().low()),
                "an offset was claimed before the queue could read it");
        require(
                after.writtenAtMs() + MAX_CLOCK_ERROR_MS >= epochBeganMs.getOrDefault(after.epoch(), Long.MAX_VALUE),
                "an update from before a seek or a creation has applied");
        if (after.skipped() > before.skipped()) {
            count("overtaken by the log start");
        }
        before.leases().forEach((token, lease) -> {
            if (!lease.isBusy()
                    && lease.deadlineMs() != Lease.DUE
                    && lease.end() > head.offsets().low()
                    && after.lease(token).isEmpty()) {
                require(env.clock().millis() + MAX_CLOCK_ERROR_MS >= lease.deadlineMs(), "a wait ended early");
                count("wait");
            }
        });
        Map<Long, Pending> was = pending(before);
        Map<Long, Pending> is = pending(after);
        was.forEach((offset, old) ->
                checkChange(new Position(partition, offset), old, Optional.ofNullable(is.get(offset))));
        is.forEach((offset, now) -> {
            if (now.mark().is(State.HELD) && !now.equals(was.get(offset))) {
                RecordLock lock = new RecordLock(partition, after.epoch(), now.token(), offset, offset);
                acquisitions
                        .computeIfAbsent(
                                new Delivery(
                                        new Position(partition, offset),
                                        now.mark().deliveries()),
                                _ -> new ArrayList<>())
                        .add(new Acquisition(lock, env.clock().millis(), writer));
            }
            require(was.containsKey(offset) || offset >= before.next(), "a finished offset came back");
            require(
                    !now.mark().is(State.HELD) || !confirmedAtMs.containsKey(new InEpoch(after.epoch(), offset)),
                    "a record is held after its acceptance was confirmed");
        });
        for (long offset = before.next(); offset < after.next(); offset++) {
            if (!is.containsKey(offset)) {
                needsNoRecord.put(new Position(partition, offset), "a jump passed it");
                count("jumped offset");
            }
        }
    }

    private void checkChange(Position position, Pending old, Optional<Pending> now) {
        long offset = position.offset();
        Worker worker = worker(old.token());
        boolean isWithWorker = old.mark().is(State.HELD) && worker.sent.contains(offset);
        boolean mayDie = (isWithWorker && worker.hasAsked(offset, Acknowledgement.Type.REJECT))
                || old.mark().deliveries() >= config.deliveryCountLimit();
        if (now.isEmpty()) {
            boolean isAccepted = isWithWorker && worker.hasAsked(offset, Acknowledgement.Type.ACCEPT);
            if (old.mark().is(State.DEAD)) {
                needsDeadLetter.add(position);
            } else if (!isAccepted && (config.deadLetterTopic().isPresent() || !mayDie)) {
                needsNoRecord.put(position, "it was finished, but the worker that held it has not accepted it");
            }
            return;
        }
        if (now.get().mark().is(State.DEAD) && !old.mark().is(State.DEAD) && !mayDie) {
            needsNoRecord.put(position, "it died before its last delivery, and nobody has rejected it");
        }
        boolean isKept = now.get().equals(old);
        boolean isGivenUp = worker.hasAsked(offset, Acknowledgement.Type.RELEASE)
                || worker.hasAsked(offset, Acknowledgement.Type.REJECT);
        if (isWithWorker && !isKept && !isGivenUp) {
            require(!now.get().token().equals(old.token()), "an acknowledgement settled another delivery");
            require(env.clock().millis() >= worker.promisedMs, "a lock was taken before its deadline");
            count("expired lock");
        }
    }

    private static Map<Long, Pending> pending(ShareItem share) {
        Map<Long, Pending> pending = new HashMap<>();
        share.leases().forEach((token, lease) -> {
            require(lease.end() <= share.next(), "a lease reaches beyond next");
            for (long offset = lease.first(); offset < lease.end(); offset++) {
                if (!lease.mark(offset).is(State.DONE)) {
                    require(pending.put(offset, new Pending(token, lease.mark(offset))) == null, "leases overlap");
                }
            }
        });
        return pending;
    }

    /**
     * Checks that no record was lost. Each partition began where it had to, and is at its end now. So each offset between
     * has had its reason to be finished.
     *
     * @param records all that the queue can still deliver
     */
    void checkAtTheEnd(Set<Position> records, Set<Position> deadLetters) {
        for (int partition = 0; partition < env.partitionCount(); partition++) {
            checkDrained(partition);
        }
        for (Position record : records) {
            require(!needsNoRecord.containsKey(record), record + " was lost: " + needsNoRecord.get(record));
            require(!needsDeadLetter.contains(record) || deadLetters.contains(record), record + " has no dead letter");
        }
        deadLetters.forEach(_ -> count("dead letter"));
    }

    /** A partition that was added later has no share item of this queue until a worker goes there. */
    private void checkDrained(int partition) {
        Optional<ShareItem> share = currentShare(partition);
        PartitionHead.Offsets log = env.head(partition).offsets();
        require(
                Math.max(share.map(ShareItem::next).orElse(0L), log.low()) == log.high()
                        && share.map(QueueModel::pending).orElse(Map.of()).keySet().stream()
                                .allMatch(offset -> offset < log.low()),
                "the queue shows no lag, but has not finished partition " + partition);
    }
}

package io.tidemark.queue;

import io.tidemark.layout.Lease;
import io.tidemark.layout.LeaseToken;
import io.tidemark.layout.Mark;
import io.tidemark.layout.Mark.State;
import io.tidemark.layout.ShareItem;
import io.tidemark.layout.ShareUpdate;
import io.tidemark.queue.Acknowledgement.Result;
import io.tidemark.topic.DroppedOffsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/**
 * The state machine of a queue in one partition. It collects the steps of one or more requests into one
 * {@link ShareUpdate}. Does no I/O. Not thread-safe.
 *
 * <p>What a step returns is true only if the update applies. If the update changes nothing, it is as old as the item.
 *
 * <p>Tokens decide what is settled. The clock decides only when a record is delivered again.
 */
final class SharePlan {
    /** A taker waits this long beyond the end of a lock, because clocks differ. */
    static final Duration GRACE = Duration.ofSeconds(2);

    /** No lock lasts this long. So a deadline that is further ahead comes from a wrong clock, and counts as passed. */
    static final Duration MAX_AHEAD = Duration.ofHours(2);

    /** So many leases are kept free for new locks, as far as gaps can be traded for them. */
    private static final int SPARE_LEASES = 10;

    /** After this time, the next taker tries a dead letter again that a worker has left. */
    private static final Duration DEAD_LETTER_RETRY = Duration.ofSeconds(30);

    private final ShareItem item;
    private final OffsetRange log;
    private final DroppedOffsets dropped;
    private final ShareRules rules;
    private final long nowMs;
    private final RandomGenerator random;
    private final Map<LeaseToken, Lease> leases;
    private final List<ShareUpdate.Claim> claims = new ArrayList<>();
    private final Map<QueueEvent, Long> events = new EnumMap<>(QueueEvent.class);
    private long start;

    /** Decides how many offsets a claim should have. The limits of the item and the end of the log can cut it. */
    @FunctionalInterface
    interface ClaimSize {
        /** @param from where the claim begins, unless another process claims first */
        int of(long from, int wanted);
    }

    /** @param log from the log start to the end that this queue may read */
    SharePlan(
            ShareItem item,
            OffsetRange log,
            DroppedOffsets dropped,
            ShareRules rules,
            long nowMs,
            RandomGenerator random) {
        this.item = item;
        this.log = log;
        this.dropped = dropped;
        this.rules = rules;
        this.nowMs = nowMs;
        this.random = random;
        this.leases = new TreeMap<>(item.leases());
        this.start = item.next();
    }

    ShareUpdate update() {
        long skipped = events.getOrDefault(QueueEvent.SKIPPED, 0L);
        return new ShareUpdate(item, leases, claims, start, skipped, log.to(), rules.maxSpan(), nowMs);
    }

    /** Returns to how many offsets each event happens. */
    Map<QueueEvent, Long> events() {
        return events;
    }

    private void count(QueueEvent event, long offsets) {
        if (offsets > 0) {
            events.merge(event, offsets, Long::sum);
        }
    }

    /**
     * Changes the named offsets that are held under the lock's token. That works after the deadline too, until somebody
     * takes the lease.
     *
     * @param lockTime how long a renewed lock lasts
     */
    Result acknowledge(Acknowledgement acknowledgement, Duration lockTime) {
        List<Long> held = heldOffsets(acknowledgement);
        Result result = resultOf(acknowledgement, held);
        if (result != Result.APPLIED) {
            return result;
        }
        RecordLock lock = acknowledgement.lock();
        Lease lease = lease(lock.token());
        switch (acknowledgement.type()) {
            case ACCEPT -> change(lock.token(), held, _ -> Mark.DONE);
            case RELEASE, ABANDON -> change(lock.token(), held, rules::released);
            case REJECT -> change(lock.token(), held, rules::rejected);
            case RENEW -> store(lock.token(), lease.first(), nowMs + lockTime.toMillis(), lease.marks());
        }
        count(acknowledgement.type().event(), held.size());
        // Only a record that has failed under this lock is a reason to wait. Those outside it were not sent.
        Set<Long> abandoned = acknowledgement.type() == Acknowledgement.Type.ABANDON ? Set.copyOf(held) : Set.of();
        startWait(lock.token(), offset -> lock.covers(offset) && !abandoned.contains(offset));
        return Result.APPLIED;
    }

    /** Lets a lease wait if nobody works on it any more. Its free offset with the most failures decides how long. */
    private void startWait(LeaseToken token, LongPredicate hasFailed) {
        long waitMs = offsets(token, State.FREE).stream()
                .filter(hasFailed::test)
                .mapToLong(offset -> rules.waitMs(lease(token).mark(offset).deliveries()))
                .max()
                .orElse(0);
        if (waitMs > 0 && !lease(token).isBusy()) {
            leases.put(
                    token,
                    new Lease(lease(token).first(), nowMs + waitMs, lease(token).marks()));
        }
    }

    /** Returns what {@link #acknowledge} would return, and changes nothing. */
    Result resultOf(Acknowledgement acknowledgement) {
        return resultOf(acknowledgement, heldOffsets(acknowledgement));
    }

    private Result resultOf(Acknowledgement acknowledgement, List<Long> held) {
        RecordLock lock = acknowledgement.lock();
        if (lock.epoch() != item.epoch() || lock.last() >= item.next()) {
            return Result.LOCK_LOST;
        }
        if ((held.isEmpty() || acknowledgement.offsets().isPresent()) && namesLostOffset(acknowledgement)) {
            return Result.LOCK_LOST;
        }
        return held.isEmpty() ? Result.FINISHED : Result.APPLIED;
    }

    private List<Long> heldOffsets(Acknowledgement acknowledgement) {
        return offsets(acknowledgement.lock().token(), State.HELD).stream()
                .filter(acknowledgement::names)
                .toList();
    }

    boolean hasLease(LeaseToken token) {
        return leases.containsKey(token);
    }

    /** Returns whether a named offset waits for another delivery, or has got one. */
    private boolean namesLostOffset(Acknowledgement acknowledgement) {
        RecordLock lock = acknowledgement.lock();
        for (Map.Entry<LeaseToken, Lease> entry : leases.entrySet()) {
            Lease lease = entry.getValue();
            boolean isOwn = entry.getKey().equals(lock.token());
            long end = Math.min(lease.end(), lock.last() + 1);
            for (long offset = Math.max(lease.first(), lock.first()); offset < end; offset++) {
                Mark mark = lease.mark(offset);
                if ((mark.is(State.FREE) || (mark.is(State.HELD) && !isOwn)) && acknowledgement.names(offset)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Applies as much of the correction as is still true. */
    void correct(Correction correction) {
        State from = correction.reason() == Correction.Reason.COPIED ? State.DEAD : State.HELD;
        Set<Long> named = Set.copyOf(correction.offsets());
        List<Long> offsets = offsets(correction.token(), from).stream()
                .filter(named::contains)
                .toList();
        if (offsets.isEmpty()) {
            return;
        }
        if (correction.reason() == Correction.Reason.NOT_SENT) {
            giveBack(correction.token(), offsets);
            return;
        }
        change(correction.token(), offsets, _ -> Mark.DONE);
        long deleted = offsets.stream().filter(offset -> offset < log.from()).count();
        count(QueueEvent.SKIPPED, deleted);
        if (from == State.DEAD) {
            count(QueueEvent.DEAD_LETTER, offsets.size() - deleted);
            startWait(correction.token(), _ -> true);
        }
    }

    /** Frees held offsets, and takes their delivery back. Those behind the last held one are due at once. */
    private void giveBack(LeaseToken token, List<Long> offsets) {
        change(token, offsets, mark -> new Mark(State.FREE, mark.deliveries() - 1));
        List<Long> held = offsets(token, State.HELD);
        if (!held.isEmpty()) {
            Lease lease = lease(token);
            leases.remove(token);
            storeSplit(token, lease, (int) (held.getLast() + 1 - lease.first()));
        }
    }

    /** Ends a lock whose worker knows that it has sent none of the offsets that are still held. That costs no delivery. */
    void leave(LeaseToken token) {
        correct(new Correction(token, Correction.Reason.NOT_SENT, offsets(token, State.HELD)));
        if (!offsets(token, State.DEAD).isEmpty()) {
            Lease lease = lease(token);
            store(
                    token,
                    lease.first(),
                    Math.min(lease.deadlineMs(), nowMs + DEAD_LETTER_RETRY.toMillis()),
                    lease.marks());
        }
    }

    /** Joins due leases that begin with a refused record, if the item is short of leases. Changes at most 30 leases. */
    void joinRefused(LongPredicate isRefused) {
        for (int i = 0; i < SPARE_LEASES && !hasCapacityForLeases(SPARE_LEASES); i++) {
            gapToJoin(isRefused).ifPresent(gap -> {
                List<Mark> marks = new ArrayList<>(lease(gap.left()).marks());
                marks.addAll(Collections.nCopies(gap.size(), Mark.DONE));
                marks.addAll(lease(gap.right()).marks());
                store(LeaseToken.random(random), lease(gap.left()).first(), Lease.DUE, marks);
                leases.keySet().removeAll(List.of(gap.left(), gap.right()));
            });
        }
    }

    /** A join leaves half of the free span, or the new lock could have no offsets. */
    private Optional<Gap> gapToJoin(LongPredicate isRefused) {
        return Gap.narrowestBetween(leases, lease -> !lease.isBusy() && isDue(lease) && isRefused.test(lease.first()))
                .filter(gap -> 2 * gap.size() < freeSpan());
    }

    /** Moves {@code next} over deleted offsets, and over a range that has no records. Call it before {@link #acquire}. */
    void jumpOver(OffsetRange empty) {
        count(QueueEvent.SKIPPED, dropped.keptBetween(start, log.from()));
        start = empty.skip(Math.max(start, log.from()));
    }

    /**
     * Takes one random lease that is due, and claims new offsets for the rest. Returns the new tokens, older offsets
     * first. A taken lease may turn out to be finished, or to have only dead offsets.
     *
     * @param prefersClaim takes no lease if it can claim. Claims do not conflict with each other, but takers do.
     */
    List<LeaseToken> acquire(int wanted, Duration lockTime, boolean prefersClaim) {
        return acquire(wanted, lockTime, prefersClaim, /* isWholeAnswer= */ true);
    }

    /** @param isWholeAnswer false if the answer also has other partitions. It then gets no record that goes alone. */
    List<LeaseToken> acquire(int wanted, Duration lockTime, boolean prefersClaim, boolean isWholeAnswer) {
        List<LeaseToken> due = prefersClaim && claimable() > 0 ? List.of() : dueFor(isWholeAnswer);
        Optional<LeaseToken> taken =
                due.isEmpty() ? Optional.empty() : Optional.of(due.get(random.nextInt(due.size())));
        return acquire(taken, wanted, lockTime, (_, left) -> left);
    }

    /** Works like {@link #acquire}, but takes the oldest lease. That suits a process that is alone. */
    List<LeaseToken> acquireInOrder(int wanted, Duration lockTime, ClaimSize size, boolean isWholeAnswer) {
        Optional<LeaseToken> oldest = dueFor(isWholeAnswer).stream()
                .min(Comparator.comparingLong(token -> lease(token).first()));
        return acquire(oldest, wanted, lockTime, size);
    }

    /** Takes one record of the oldest lease that does not begin with a refused one. Without such a lease, it claims. */
    List<LeaseToken> acquireAround(LongPredicate isRefused, int wanted, Duration lockTime) {
        // Without room for a split, the rest of a lease would stay behind its first record. A running call makes room.
        boolean waitsForCapacity =
                !hasCapacityForLeases(1) && leases.values().stream().anyMatch(lease -> !isDue(lease) && lease.isBusy());
        Optional<LeaseToken> oldest = due().stream()
                .filter(token ->
                        !waitsForCapacity && !isRefused.test(lease(token).first()))
                .min(Comparator.comparingLong(token -> lease(token).first()));
        if (oldest.isPresent()) {
            return acquire(oldest, 1, lockTime, (_, _) -> 0);
        }
        return acquire(oldest, wanted, lockTime, (_, left) -> left);
    }

    private List<LeaseToken> acquire(Optional<LeaseToken> taken, int wanted, Duration lockTime, ClaimSize size) {
        long deadlineMs = nowMs + lockTime.toMillis();
        List<LeaseToken> tokens = new ArrayList<>();
        int left = wanted;
        if (taken.isPresent()) {
            LeaseToken token = LeaseToken.random(random);
            left = take(taken.get(), token, wanted, deadlineMs);
            tokens.add(token);
        }
        int asked = left == 0 ? 0 : size.of(start + claimed(), left);
        if (taken.isEmpty() && asked > capacityFrom(start, 0)) {
            gapToCut(start).ifPresent(this::cut);
        }
        int claimed = Math.min(asked, capacityFrom(start, 0));
        if (claimed > 0) {
            LeaseToken token = LeaseToken.random(random);
            claims.add(new ShareUpdate.Claim(token, claimed, deadlineMs));
            tokens.add(token);
        }
        return tokens;
    }

    /** Returns the finished offsets inside a lease that a claim from this offset could use best. */
    private Optional<Gap> gapToCut(long from) {
        int capacity = capacityFrom(from, 0);
        boolean lacksSpan = from + claimed() + capacity < log.to();
        return lacksSpan && hasCapacityForLeases(capacity == 0 ? 2 : SPARE_LEASES + 1)
                ? Gap.widestInside(leases).filter(gap -> capacityFrom(from, gap.size()) > capacity)
                : Optional.empty();
    }

    /** Both parts keep the wait of their lease. */
    private void cut(Gap gap) {
        Lease lease = lease(gap.left());
        List<Mark> marks = lease.marks();
        List<Mark> before = marks.subList(0, (int) (gap.from() - lease.first()));
        List<Mark> after = marks.subList((int) (gap.to() - lease.first()), marks.size());
        leases.put(gap.left(), new Lease(lease.first(), lease.deadlineMs(), before));
        leases.put(LeaseToken.random(random), new Lease(gap.to(), lease.deadlineMs(), after));
    }

    /** Returns whether {@link #jumpOver} or {@link #acquire} would change something. */
    boolean hasWork() {
        return start < log.from() || claimable() > 0 || !due().isEmpty();
    }

    /** Returns at most how many offsets could be acquired, after a jump over deleted ones. */
    int acquirable() {
        return claimableFrom(Math.max(start, log.from()))
                + ShareItem.spanOf(due().stream().map(this::lease).toList());
    }

    /** Returns whether only the limits of the item keep new offsets from being claimed. */
    boolean isFull() {
        return !hasWork() && start + claimed() < log.to();
    }

    /** Returns whether new offsets cannot be claimed, mostly because of leases that are due. */
    boolean isBlockedByDue() {
        if (start >= log.to() || claimable() > 0 || gapToJoin(_ -> true).isPresent()) {
            return false;
        }
        List<Lease> due = due().stream().map(this::lease).toList();
        return 2 * due.size() > ShareItem.MAX_LEASES || 2 * ShareItem.spanOf(due) > rules.maxSpan();
    }

    /** Returns the time until the next lease becomes due; empty if all are due already. */
    Optional<Duration> untilDue() {
        return leases.values().stream()
                .filter(lease -> !isDue(lease))
                .map(lease -> Duration.ofMillis(dueAtMs(lease) - nowMs))
                .min(Comparator.naturalOrder());
    }

    /** Returns how many offsets have failed, and are not due yet. */
    long waiting() {
        return leases.values().stream()
                .filter(lease -> !isDue(lease))
                .flatMap(lease -> lease.offsets(State.FREE).stream()
                        .filter(offset ->
                                offset >= log.from() && lease.mark(offset).deliveries() > 0))
                .count();
    }

    /** Returns the leases to take. A waiting one is among them if it has deleted offsets, which hold back new ones. */
    private List<LeaseToken> due() {
        return leases.keySet().stream()
                .filter(token -> isDue(lease(token)) || waitsWithDeleted(lease(token)))
                .toList();
    }

    private boolean waitsWithDeleted(Lease lease) {
        return lease.first() < log.from() && !lease.isBusy() && !isDue(lease);
    }

    private List<LeaseToken> dueFor(boolean isWholeAnswer) {
        return due().stream()
                .filter(token -> isWholeAnswer || !beginsAlone(lease(token)))
                .toList();
    }

    /** Returns whether a record is due that must be the only one of its answer. */
    boolean needsWholeAnswer() {
        return due().stream().map(this::lease).anyMatch(this::beginsAlone);
    }

    private boolean beginsAlone(Lease lease) {
        return LongStream.range(Math.max(lease.first(), log.from()), lease.end())
                .mapToObj(offset -> withoutWorker(lease.mark(offset)))
                .filter(mark -> mark.is(State.FREE))
                .findFirst()
                .filter(rules::goesAlone)
                .isPresent();
    }

    private boolean isDue(Lease lease) {
        return lease.deadlineMs() == Lease.DUE
                || dueAtMs(lease) <= nowMs
                || lease.deadlineMs() > nowMs + MAX_AHEAD.toMillis();
    }

    /** A wait needs no grace, because no worker loses anything if it ends early. */
    private static long dueAtMs(Lease lease) {
        return lease.isBusy() ? lease.deadlineMs() + GRACE.toMillis() + 1 : lease.deadlineMs();
    }

    private int claimable() {
        return claimableFrom(start);
    }

    private int claimableFrom(long from) {
        return capacityFrom(from, gapToCut(from).map(Gap::size).orElse(0));
    }

    private int capacityFrom(long from, int moreSpan) {
        int capacity = hasCapacityForLeases(1) ? freeSpan() + moreSpan : 0;
        return (int) Math.max(0, Math.min(capacity, log.to() - from) - claimed());
    }

    private int freeSpan() {
        return rules.maxSpan() - ShareItem.spanOf(leases.values());
    }

    private int claimed() {
        return claims.stream().mapToInt(ShareUpdate.Claim::offsets).sum();
    }

    private boolean hasCapacityForLeases(int more) {
        return leases.size() + claims.size() + more <= ShareItem.MAX_LEASES;
    }

    /** Gives a lease to a new token, with up to {@code wanted} held offsets. Returns how many the taker still wants. */
    private int take(LeaseToken old, LeaseToken token, int wanted, long deadlineMs) {
        Lease lease = lease(old);
        if (waitsWithDeleted(lease)) {
            dropDeleted(old);
            return wanted;
        }
        leases.remove(old);
        List<Mark> marks = new ArrayList<>(lease.marks());
        count(QueueEvent.EXPIRED, lease.offsets(State.HELD).size());
        marks.replaceAll(this::withoutWorker);
        List<Mark> deleted = marks.subList(0, (int) Math.max(0, Math.min(log.from(), lease.end()) - lease.first()));
        count(
                QueueEvent.SKIPPED,
                deleted.stream().filter(mark -> !mark.is(State.DONE)).count());
        deleted.replaceAll(_ -> Mark.DONE);
        int left = wanted;
        int cut = 0;
        for (; cut < marks.size(); cut++) {
            Mark mark = marks.get(cut);
            if (mark.is(State.FREE)) {
                if (left == 0 || (left < wanted && rules.goesAlone(mark))) {
                    break;
                }
                marks.set(cut, new Mark(State.HELD, mark.deliveries() + 1));
                left = rules.goesAlone(mark) ? 0 : left - 1;
            }
        }
        storeSplit(token, new Lease(lease.first(), deadlineMs, marks), cut);
        return cut == marks.size() ? left : 0;
    }

    /** The rest of the lease keeps its token and its wait. */
    private void dropDeleted(LeaseToken token) {
        long deadlineMs = lease(token).deadlineMs();
        List<Long> deleted = offsets(token, State.FREE).stream()
                .filter(offset -> offset < log.from())
                .toList();
        count(QueueEvent.SKIPPED, deleted.size());
        change(token, deleted, _ -> Mark.DONE);
        leases.computeIfPresent(token, (_, rest) -> new Lease(rest.first(), deadlineMs, rest.marks()));
    }

    /** Adds a lease, whose marks from {@code cut} on other workers can have at once, if the item has room for that. */
    private void storeSplit(LeaseToken token, Lease lease, int cut) {
        List<Mark> marks = lease.marks();
        int split = hasCapacityForLeases(2) ? cut : marks.size();
        store(token, lease.first(), lease.deadlineMs(), marks.subList(0, split));
        store(LeaseToken.random(random), lease.first() + split, Lease.DUE, marks.subList(split, marks.size()));
    }

    /** Free and dead marks are decided again, because the configs may have changed since they were written. */
    private Mark withoutWorker(Mark mark) {
        return switch (mark.state()) {
            case HELD, FREE -> rules.released(mark);
            case DEAD -> rules.rejected(mark);
            case DONE -> mark;
        };
    }

    private void change(LeaseToken token, List<Long> offsets, UnaryOperator<Mark> change) {
        Lease lease = lease(token);
        List<Mark> marks = new ArrayList<>(lease.marks());
        offsets.forEach(offset -> marks.set((int) (offset - lease.first()), change.apply(lease.mark(offset))));
        store(token, lease.first(), lease.deadlineMs(), marks);
    }

    /** Cuts off the finished ends of a lease, and removes it if nothing is left. It is due if nobody works on it. */
    private void store(LeaseToken token, long first, long deadlineMs, List<Mark> marks) {
        int from = 0;
        int to = marks.size();
        while (from < to && marks.get(from).is(State.DONE)) {
            from++;
        }
        while (from < to && marks.get(to - 1).is(State.DONE)) {
            to--;
        }
        if (from == to) {
            leases.remove(token);
            return;
        }
        Lease lease = new Lease(first + from, deadlineMs, marks.subList(from, to));
        leases.put(token, lease.isBusy() ? lease : new Lease(lease.first(), Lease.DUE, lease.marks()));
    }

    private List<Long> offsets(LeaseToken token, State state) {
        return leases.containsKey(token) ? lease(token).offsets(state) : List.of();
    }

    private Lease lease(LeaseToken token) {
        return Objects.requireNonNull(leases.get(token));
    }
}

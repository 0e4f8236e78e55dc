package io.tidemark.client.split;

import io.tidemark.client.page.Page;
import io.tidemark.client.page.ReadRecord;
import io.tidemark.client.page.UncomparedSum;
import io.tidemark.wire.LostOffsets;
import io.tidemark.wire.ReadProgress;
import io.tidemark.wire.UncomparedData;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Turns the pages of splits into the answer of one chain of pages. It does no I/O. Used by one thread at a time.
 *
 * <p><b>What must hold.</b> The result does not depend on the order in which answers arrive. So only the partition that has the
 * turn is looked at, and a loss, a count or an error shows only in its turn.
 *
 * <p><b>The turn</b> goes to the partition with the oldest next record, or backwards with the newest. Until a split is opened, its
 * time stands in. Forwards, that time is no certain limit. A search uses it all the same, because the next match can be hours
 * away. Any other read waits for the next record.
 */
final class SplitMerge {
    /** The caller holds a merged page while its memory is reserved again. So it ends after pages of this size. */
    private static final long PAGE_BYTES = 4 << 20;

    private final SplitRead read;
    private final Queue<Lane> lanes = new PriorityQueue<>(
            Comparator.<Lane>comparingLong(lane -> lane.turn).thenComparingInt(lane -> lane.first.partition));

    private Optional<RuntimeException> damage = Optional.empty();
    private Optional<ReadProgress> lastPlan = Optional.empty();

    /** The stored bytes of the splits that the merge has left, and those of them that a chain has certainly read too. */
    private long leftBehindBytes;

    private long provenBytes;

    /** Whether the next split may go on with the last loss. */
    private boolean isInLoss;

    // The page that is being filled.
    private UncomparedSum uncompared = UncomparedSum.NONE;
    private List<LostOffsets> lost = new ArrayList<>();
    private List<ReadRecord> records = new ArrayList<>();
    private Map<Integer, Long> passed = new HashMap<>();
    private List<ReadProgress> lastResponses = new ArrayList<>();
    private long pageBytes;

    /** The fields of a merged page. */
    private record Merged(
            Optional<String> nextPageToken,
            boolean caughtUp,
            Optional<UncomparedData> uncompared,
            List<LostOffsets> lost)
            implements ReadProgress {
        @Override
        public Optional<Integer> retryAfterMs() {
            return Optional.of(0);
        }
    }

    /** The splits of one partition that the merge has not left. */
    static final class Lane {
        Split first;

        /** A time, which is negated backwards. The lowest goes first. */
        private long turn = Long.MIN_VALUE;

        private boolean isOpen;
        private int taken;

        /** A chain has read these bytes only when the next split has its turn. */
        private long unprovenBytes;

        private Lane(Split first) {
            this.first = first;
        }
    }

    SplitMerge(SplitRead read) {
        this.read = read;
        this.leftBehindBytes = read.firstBytes();
        this.provenBytes = read.firstBytes();
    }

    void addLane(Split first) {
        lanes.add(new Lane(first));
    }

    Collection<Lane> lanes() {
        return lanes;
    }

    void endWith(ReadProgress plan) {
        lastPlan = Optional.of(plan);
    }

    long leftBehindBytes() {
        return leftBehindBytes;
    }

    long provenBytes() {
        return provenBytes;
    }

    /** Returns the split without which the merge cannot go on. */
    Optional<Split> awaited() {
        return Optional.ofNullable(lanes.peek())
                .filter(lane -> !lane.first.hasEnded() && turnOf(lane) == lane.turn)
                .map(lane -> lane.first);
    }

    /**
     * Merges as far as it can, and returns whether {@link #takePage} has records, a loss or the end.
     *
     * @param wanted how many records the caller still wants
     * @throws RuntimeException the failure of a split, once all records before it are taken
     */
    boolean advance(long wanted) {
        // Behind damage, the read stops one record short. Else the caller would take its records for the answer.
        while (!lanes.isEmpty()
                && records.size() < wanted - (damage.isPresent() ? 1 : 0)
                && (pageBytes < PAGE_BYTES || records.isEmpty())) {
            boolean hasAdvanced = step(lanes.element());
            if (!hasAdvanced) {
                break;
            }
        }
        if (isInLoss || !records.isEmpty() || !lost.isEmpty()) {
            return !isInLoss;
        }
        if (damage.isPresent() && (lanes.isEmpty() || wanted == 1)) {
            throw damage.get();
        }
        return lanes.isEmpty();
    }

    private boolean step(Lane lane) {
        Split split = lane.first;
        long turn = turnOf(lane);
        if (turn != lane.turn) {
            lanes.remove();
            lane.turn = turn;
            lanes.add(lane);
            return true;
        }
        provenBytes += lane.unprovenBytes;
        lane.unprovenBytes = 0;
        if (!split.hasEnded()) {
            return false;
        }
        if (split.failure().isPresent()) {
            return stopAt(split, split.failure().get());
        }
        if (lane.isOpen && lane.taken < recordsOf(split).size()) {
            records.add(recordsOf(split).get(lane.taken++));
            return true;
        }
        // Deleted offsets are the lowest ones. So a read backwards comes to them after the records of a page.
        boolean reportsLoss = lane.isOpen == read.isBackward()
                && split.page().filter(page -> !page.fields().lost().isEmpty()).isPresent();
        if (reportsLoss && !records.isEmpty()) {
            return false;
        }
        if (reportsLoss) {
            split.page().orElseThrow().fields().lost().forEach(this::addLoss);
        }
        if (lane.isOpen) {
            leave(lane);
        } else {
            lane.isOpen = true;
            split.page().ifPresent(page -> open(page.fields()));
        }
        return true;
    }

    private long turnOf(Lane lane) {
        Split split = lane.first;
        if (!read.mixesPartitions() || isInLoss) {
            return lane.turn;
        }
        if (lane.isOpen) {
            return lane.taken < recordsOf(split).size()
                    ? turnAt(recordsOf(split).get(lane.taken).timestampMs())
                    : lane.turn;
        }
        boolean usesTime =
                read.isSearch() || read.isBackward() || split.failure().isPresent();
        long earliest = usesTime ? Math.max(lane.turn, turnAt(split.timeMs)) : lane.turn;
        return Math.max(earliest, split.firstRecordMs().map(this::turnAt).orElse(earliest));
    }

    /** All negative timestamps count as -1. */
    private long turnAt(long timeMs) {
        return read.isBackward() ? -Math.max(-1, timeMs) : Math.max(-1, timeMs);
    }

    private List<ReadRecord> recordsOf(Split split) {
        return split.page().isPresent() ? split.page().get().records() : List.of();
    }

    private boolean stopAt(Split split, RuntimeException failure) {
        isInLoss = false;
        boolean isDamaged = split.state() == Split.State.DAMAGED;
        if (isDamaged) {
            damage = damage.or(() -> Optional.of(failure));
            lanes.remove();
        } else if (records.isEmpty() && lost.isEmpty()) {
            throw failure;
        }
        return isDamaged;
    }

    private void open(ReadProgress page) {
        isInLoss = false;
        uncompared = uncompared.plus(page);
    }

    /** Extends the last loss if this one continues it. */
    private void addLoss(LostOffsets loss) {
        if (lost.isEmpty() || !continues(lost.getLast(), loss)) {
            lost.add(loss);
            return;
        }
        LostOffsets last = lost.removeLast();
        lost.add(new LostOffsets(
                loss.partitionId(),
                Math.min(last.fromOffset(), loss.fromOffset()),
                Math.max(last.toOffset(), loss.toOffset())));
    }

    private boolean continues(LostOffsets last, LostOffsets next) {
        return last.partitionId() == next.partitionId()
                && (read.isBackward() ? last.fromOffset() == next.toOffset() : last.toOffset() == next.fromOffset());
    }

    private void leave(Lane lane) {
        Split split = lane.first;
        if (split.passesAll()) {
            passed.put(split.partition, split.lastOffset(read.isBackward()));
            split.page().ifPresent(page -> lastResponses.add(page.fields()));
        }
        long last = split.lastOffset(read.isBackward());
        boolean endsInLoss = split.page().stream()
                .flatMap(page -> page.fields().lost().stream())
                .anyMatch(loss -> loss.fromOffset() <= last && last < loss.toOffset());
        isInLoss = (isInLoss || endsInLoss) && split.next().isPresent();
        pageBytes += split.memoryBytes();
        leftBehindBytes += split.bytes();
        if (read.isSearch() && read.mixesPartitions()) {
            lane.unprovenBytes = split.bytes();
        } else {
            provenBytes += split.bytes();
        }
        lane.isOpen = false;
        lane.taken = 0;
        split.dropPage();
        split.next().ifPresentOrElse(next -> lane.first = next, lanes::remove);
    }

    /** Returns what is merged. A loss that may still grow stays behind, with all else. */
    Page takePage() {
        boolean isLast = lanes.isEmpty() && damage.isEmpty();
        if (isInLoss) {
            return new Page(new Merged(Optional.of(read.token()), false, Optional.empty(), List.of()), List.of(), 0);
        }
        Optional<String> next = Optional.of(read.token());
        if (isLast) {
            // Only the last plan of a read that follows has a token.
            next = lastPlan.orElseThrow().nextPageToken();
            lastResponses.add(lastPlan.get());
        }
        Page page = new Page(
                new Merged(next, isLast && next.isPresent(), uncompared.toField(), lost),
                records,
                0,
                passed,
                lastResponses);
        uncompared = UncomparedSum.NONE;
        lost = new ArrayList<>();
        records = new ArrayList<>();
        passed = new HashMap<>();
        lastResponses = new ArrayList<>();
        pageBytes = 0;
        return page;
    }
}

package io.tidemark.range;

import io.tidemark.concurrent.CpuBudget;
import io.tidemark.concurrent.CpuLimit;
import io.tidemark.partition.ParallelTaskRunner;
import io.tidemark.record.CorruptBatchException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.Executor;

/** Fills one page from the scanners of all partitions. Used once, by one thread. */
final class PageCollector {
    /** In time order, most partitions are needed soon. So this many begin their search in parallel. */
    private static final int START_TOGETHER = 16;

    private final RangeQuery query;
    private final PageLimits limits;
    private final ReadBudget budget;
    private final Executor executor;
    private final Queue<PartitionScanner> waiting;
    private final List<RangeRecord> records = new ArrayList<>();
    private long sizeBytes;
    private Optional<Duration> measuringEnd = Optional.empty();
    private Optional<CorruptBatchException> damage = Optional.empty();

    /** A page that neither has a record nor moves a cursor would be requested again for ever. */
    private boolean hasAdvanced;

    PageCollector(RangeQuery query, PageLimits limits, ReadBudget budget, Executor executor) {
        this.query = query;
        this.limits = limits;
        this.budget = budget;
        this.executor = executor;
        Comparator<PartitionScanner> byNumber = Comparator.comparingInt(PartitionScanner::partition);
        Comparator<PartitionScanner> byTime = Comparator.comparingLong(PartitionScanner::timeMs);
        this.waiting = new PriorityQueue<>(
                switch (query.order()) {
                    case TIME -> byTime.thenComparing(byNumber);
                    case NEWEST -> byTime.reversed().thenComparing(byNumber);
                    case PARTITION -> byNumber;
                });
    }

    /** @throws CorruptBatchException if damage is all that is left for this page */
    List<RangeRecord> collect(List<PartitionScanner> scanners) {
        scanners.forEach(this::enqueue);
        while (hasMore()) {
            PartitionScanner next = waiting.element();
            if (next.peek().isEmpty() && next.damage().isPresent()) {
                waiting.remove();
                damage = damage.or(next::damage);
            } else if (next.peek().isEmpty()) {
                if (hasAdvanced && budget.isSpent(query)) {
                    break;
                }
                search();
            } else if ((next.peek().get().isMeasured() || mayMeasure()) && fits(next.measureNext())) {
                take(next.measureNext());
            } else {
                break;
            }
        }
        if (damage.isPresent() && records.isEmpty() && !hasMore()) {
            throw damage.get();
        }
        return records;
    }

    /**
     * The other partitions go on behind a damaged one, but never fill the page. Else a caller who wants only the first
     * records, such as the newest one of a key, would take them for the answer and never see the error.
     */
    private boolean hasMore() {
        return !waiting.isEmpty() && records.size() < limits.maxRecords() - (damage.isPresent() ? 1 : 0);
    }

    /** A search that has used up the CPU time would be in vain, if its matches did not get a little more. */
    private boolean mayMeasure() {
        if (measuringEnd.isEmpty() && budget.isOutOfCpuTime()) {
            measuringEnd = Optional.of(CpuBudget.used().plus(CpuLimit.SHORT));
        }
        return records.isEmpty()
                || measuringEnd
                        .filter(end -> CpuBudget.used().compareTo(end) > 0)
                        .isEmpty();
    }

    private boolean fits(PartitionScanner.Match match) {
        return records.isEmpty() || sizeBytes + match.sizeBytes() <= limits.maxBytes();
    }

    private void take(PartitionScanner.Match match) {
        records.add(match.record());
        sizeBytes += match.sizeBytes();
        hasAdvanced = true;
        PartitionScanner scanner = waiting.remove();
        scanner.removeMatch();
        enqueue(scanner);
    }

    private void search() {
        PartitionScanner first = waiting.remove();
        List<PartitionScanner> scanners = new ArrayList<>(List.of(first));
        if (query.order() != RangeQuery.Order.PARTITION && !first.hasStarted()) {
            while (scanners.size() < START_TOGETHER
                    && !waiting.isEmpty()
                    && !waiting.element().hasStarted()) {
                scanners.add(waiting.remove());
            }
        }
        hasAdvanced |= ParallelTaskRunner.map(executor, scanners, scanner -> step(scanner, scanners.size() == 1))
                .contains(true);
        scanners.forEach(this::enqueue);
    }

    /** Returns whether the cursor has moved. */
    private static boolean step(PartitionScanner scanner, boolean isAlone) {
        PartitionCursor before = scanner.cursor();
        scanner.step(isAlone);
        if (!isAlone && !scanner.isFinished() && scanner.damage().isEmpty()) {
            scanner.step(false);
        }
        return !scanner.cursor().equals(before);
    }

    private void enqueue(PartitionScanner scanner) {
        if (!scanner.isFinished()) {
            waiting.add(scanner);
        }
    }
}

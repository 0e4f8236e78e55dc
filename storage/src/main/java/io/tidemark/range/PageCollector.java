package io.tidemark.range;

import io.tidemark.concurrent.CpuBudget;
import io.tidemark.concurrent.CpuLimit;
import io.tidemark.concurrent.ParallelTaskRunner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Fills one page from the scanners of all partitions. Used once, by one thread. */
final class PageCollector {
    /** In time order, most partitions are needed soon. So this many begin their search in parallel. */
    private static final int START_TOGETHER = 16;

    private final RangeQuery query;
    private final PageLimits limits;
    private final ReadBudget budget;
    private final Executor executor;
    private final ReadAhead readAhead;
    private final Queue<PartitionScanner> waiting;
    private final List<RangeRecord> records = new ArrayList<>();
    private long sizeBytes;
    private Optional<Duration> measuringEnd = Optional.empty();
    private Optional<RuntimeException> damage = Optional.empty();

    /** A page that neither has a record nor moves a cursor would be requested again for ever. */
    private boolean hasAdvanced;

    PageCollector(RangeQuery query, PageLimits limits, ReadBudget budget, Executor executor, ReadAhead readAhead) {
        this.query = query;
        this.limits = limits;
        this.budget = budget;
        this.executor = executor;
        this.readAhead = readAhead;
        Comparator<PartitionScanner> byNumber = Comparator.comparingInt(PartitionScanner::partition);
        Comparator<PartitionScanner> byTime = Comparator.comparingLong(PartitionScanner::timeMs);
        this.waiting = new PriorityQueue<>(
                switch (query.order()) {
                    case TIME -> byTime.thenComparing(byNumber);
                    case NEWEST -> byTime.reversed().thenComparing(byNumber);
                    case PARTITION -> byNumber;
                });
    }

    /** Throws if damaged or missing data is all that is left for this page. */
    List<RangeRecord> collect(List<PartitionScanner> scanners) {
        scanners.forEach(this::enqueue);
        while (hasMore()) {
            PartitionScanner next = waiting.element();
            if (next.isFinished()) {
                waiting.remove();
            } else if (next.peek().isEmpty() && next.damage().isPresent()) {
                waiting.remove().keepTurn();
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
        return records.isEmpty() || sizeBytes + match.sizeBytes() <= limits.pageBytes();
    }

    private void take(PartitionScanner.Match match) {
        records.add(match.record());
        sizeBytes += match.sizeBytes();
        hasAdvanced = true;
        PartitionScanner scanner = waiting.remove();
        scanner.removeMatch();
        enqueue(scanner);
    }

    boolean hasMetDamage() {
        return damage.isPresent();
    }

    Forecast.Filled filled() {
        return new Forecast.Filled(records.size(), sizeBytes);
    }

    private void search() {
        PartitionScanner first = waiting.remove();
        List<PartitionScanner> scanners = new ArrayList<>(List.of(first));
        // In this order, each scanner may keep a whole page. So only the first one searches.
        boolean mayShare = query.order() != RangeQuery.Order.PARTITION;
        while (mayShare
                && !first.hasStarted()
                && !first.usesKeyIndex()
                && scanners.size() < START_TOGETHER
                && !waiting.isEmpty()
                && !waiting.element().hasStarted()) {
            scanners.add(waiting.remove());
        }
        boolean hasTurn = scanners.size() == 1;
        if (!hasTurn) {
            advance(scanners, scanner -> scanner.step(false));
        } else if (!first.hasCandidate()) {
            advance(scanners, scanner -> readAhead.listFor(scanner, filled()));
        }
        int stepping = scanners.size();
        if (readAhead.download(scanners, filled()) && mayShare) {
            scanners.addAll(
                    waiting.stream().filter(PartitionScanner::isReadyOutOfTurn).toList());
            waiting.removeIf(PartitionScanner::isReadyOutOfTurn);
        }
        advance(scanners, scanner -> {
            if (scanner.damage().isEmpty() && scanners.subList(0, stepping).contains(scanner)) {
                scanner.step(hasTurn && scanner.equals(first));
            }
            // Each goes on to its first match, so that they share the cores and the wait for their time indexes.
            while (scanners.size() > 1 && scanner.isReadyOutOfTurn() && !readAhead.isDue() && !budget.isSpent(query)) {
                scanner.step(false);
            }
        });
        scanners.forEach(this::enqueue);
    }

    private void advance(List<PartitionScanner> scanners, Consumer<PartitionScanner> work) {
        hasAdvanced |= ParallelTaskRunner.map(executor, START_TOGETHER, scanners, scanner -> {
                    PartitionCursor before = scanner.cursor();
                    work.accept(scanner);
                    return !scanner.cursor().equals(before);
                })
                .contains(true);
    }

    private void enqueue(PartitionScanner scanner) {
        if (!scanner.isFinished()) {
            waiting.add(scanner);
        }
    }
}

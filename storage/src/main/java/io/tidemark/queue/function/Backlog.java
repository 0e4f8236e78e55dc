package io.tidemark.queue.function;

import io.tidemark.queue.QueueHandle.Work;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The work that a run has seen and not started yet. It decides who is next, and how large the calls are. Does no I/O. */
final class Backlog {
    /** The dead letters of a redrive take their turn like a partition. */
    static final int REDRIVE = -1;

    /** A run stays for a wait of this length, which Lambda bills. A longer one is left to the scan of each minute. */
    static final Duration MAX_STAY = Duration.ofSeconds(10);

    /** A partition that fails so often in a row is left alone for a minute, so that it keeps no run alive. */
    private static final int MAX_FAILURES = 3;

    private static final long REST_MS = 60_000;

    /** For each partition with work, about how many offsets are due. */
    private final Map<Integer, Integer> due = new TreeMap<>();

    /** A redrive has the last turn at first. After a pause a new run begins, and may get only one call. */
    private final Map<Integer, Long> lastTurns = new HashMap<>(Map.of(REDRIVE, 0L));

    private final Map<Integer, Failures> failures = new HashMap<>();
    private Optional<Integer> dueSoon = Optional.empty();
    private Optional<Integer> blocked = Optional.empty();
    private long turns;

    private record Failures(int count, long lastMs) {}

    static boolean isDueSoon(Work work) {
        return work.due() > 0
                || work.nextRetry()
                        .filter(wait -> wait.compareTo(MAX_STAY) <= 0)
                        .isPresent();
    }

    void see(List<Work> scan, boolean isRedriveDue, long nowMs) {
        blocked = scan.stream().filter(Work::isBlocked).map(Work::partition).findFirst();
        List<Work> usable = new ArrayList<>(scan);
        if (isRedriveDue) {
            usable.add(Work.some(REDRIVE, true));
        }
        usable.removeIf(work -> !isDueSoon(work) || isResting(work.partition(), nowMs));
        dueSoon = usable.stream().map(Work::partition).findFirst();
        due.clear();
        usable.stream().filter(work -> work.due() > 0).forEach(work -> due.put(work.partition(), work.due()));
    }

    private boolean isResting(int partition, long nowMs) {
        Failures failed = failures.get(partition);
        return failed != null && failed.count() >= MAX_FAILURES && nowMs < failed.lastMs() + REST_MS;
    }

    /** Returns a partition for which a run is needed, as of the last scan. */
    Optional<Integer> dueSoon() {
        return dueSoon;
    }

    /** Returns a partition whose due records leave no room for new ones, as of the last scan. */
    Optional<Integer> blocked() {
        return blocked;
    }

    /** Returns the partition with work that has waited longest for its turn. */
    Optional<Integer> next() {
        return due.keySet().stream().min(Comparator.comparing(partition -> lastTurns.getOrDefault(partition, -1L)));
    }

    /**
     * Returns the sizes of the next calls for a partition. All work is spread over the free threads before a batch is
     * filled, because the records of one call wait for each other.
     */
    List<Integer> callSizes(int partition, int freeThreads, int batchSize, int maxCalls) {
        long all = due.values().stream().mapToLong(count -> count).sum();
        int left = due.getOrDefault(partition, 0);
        List<Integer> sizes = new ArrayList<>();
        for (int free = freeThreads; free > 0 && left > 0 && sizes.size() < maxCalls; free--) {
            int size = (int) Math.min(Math.min(batchSize, left), Math.ceilDiv(all, free));
            sizes.add(size);
            left -= size;
            all -= size;
        }
        return sizes;
    }

    /** @param offsets how many were taken; 0 if the partition has none left */
    void took(int partition, int offsets) {
        lastTurns.put(partition, ++turns);
        due.computeIfPresent(partition, (_, count) -> offsets > 0 && count > offsets ? count - offsets : null);
    }

    /** A redrive has one call at a time. This gives it the next turn before the next scan does. */
    void addRedrive() {
        due.put(REDRIVE, 1);
    }

    void succeeded(int partition) {
        failures.remove(partition);
    }

    void failed(int partition, long nowMs) {
        took(partition, 0);
        failures.merge(partition, new Failures(1, nowMs), (old, _) -> new Failures(old.count() + 1, nowMs));
    }
}

package io.tidemark.queue;

import io.tidemark.layout.Lease;
import io.tidemark.layout.LeaseToken;
import io.tidemark.layout.Mark;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Finished offsets between unfinished ones. Inside a lease, they count towards the span. To leave them out costs one more
 * lease. So a partition that is at one limit can trade it for the other.
 *
 * @param left the lease of the offset before the gap
 * @param right the lease of the offset at {@code to}; the same as {@code left} for a gap inside a lease
 */
record Gap(LeaseToken left, LeaseToken right, long from, long to) {
    int size() {
        return (int) Math.min(to - from, Lease.MAX_OFFSETS);
    }

    /** Leaves out the leases that somebody works on, because a lock names only one token. */
    static Optional<Gap> widestInside(Map<LeaseToken, Lease> leases) {
        Optional<Gap> widest = Optional.empty();
        for (Map.Entry<LeaseToken, Lease> entry : leases.entrySet()) {
            List<Long> free =
                    entry.getValue().isBusy() ? List.of() : entry.getValue().offsets(Mark.State.FREE);
            for (int i = 1; i < free.size(); i++) {
                Gap gap = new Gap(entry.getKey(), entry.getKey(), free.get(i - 1) + 1, free.get(i));
                if (gap.size() > widest.map(Gap::size).orElse(0)) {
                    widest = Optional.of(gap);
                }
            }
        }
        return widest;
    }

    /** Returns the narrowest gap between two neighbours that both pass the test. It can be empty. */
    static Optional<Gap> narrowestBetween(Map<LeaseToken, Lease> leases, Predicate<Lease> test) {
        List<Map.Entry<LeaseToken, Lease>> sorted = leases.entrySet().stream()
                .sorted(Comparator.comparingLong(entry -> entry.getValue().first()))
                .toList();
        return IntStream.range(1, sorted.size())
                .filter(i -> sorted.subList(i - 1, i + 1).stream().allMatch(entry -> test.test(entry.getValue())))
                .mapToObj(i -> new Gap(
                        sorted.get(i - 1).getKey(),
                        sorted.get(i).getKey(),
                        sorted.get(i - 1).getValue().end(),
                        sorted.get(i).getValue().first()))
                .min(Comparator.comparingInt(Gap::size));
    }
}

package io.tidemark.queue;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The age of a queue's oldest unfinished record, as {@code PartitionSnapshot.ageAt} estimates it. It is zero without a lag.
 *
 * @param partitions in their order; empty for one that could not be read
 */
public record QueueAges(List<Optional<Duration>> partitions) {
    public QueueAges {
        partitions = List.copyOf(partitions);
    }

    /** Returns empty if a partition is unknown, because a value that is too low would keep an alarm quiet. */
    public Optional<Duration> highest() {
        return partitions.contains(Optional.<Duration>empty())
                ? Optional.empty()
                : partitions.stream().flatMap(Optional::stream).max(Comparator.naturalOrder());
    }
}

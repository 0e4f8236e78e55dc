package io.tidemark.range;

import io.tidemark.log.IsolationLevel;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Selects the records of a topic in a time range. Transaction markers are never selected.
 *
 * @param partitions empty for all partitions
 * @param endOffsets the first offset that is left out, for the partitions that have one
 */
public record RangeSelection(
        TopicName topic,
        Set<Integer> partitions,
        TimeRange times,
        IsolationLevel isolation,
        Map<Integer, Long> endOffsets) {
    public RangeSelection {
        partitions = Set.copyOf(partitions);
        endOffsets = Map.copyOf(endOffsets);
    }

    public RangeSelection(TopicName topic, Set<Integer> partitions, TimeRange times, IsolationLevel isolation) {
        this(topic, partitions, times, isolation, Map.of());
    }

    /** Selects the timestamps from {@code fromMs} up to, but not including, {@code toMs}. A missing bound is no limit. */
    public RangeSelection(
            TopicName topic,
            Set<Integer> partitions,
            Optional<Long> fromMs,
            Optional<Long> toMs,
            IsolationLevel isolation) {
        this(topic, partitions, new TimeRange(fromMs, toMs), isolation);
    }

    /** Returns the numbers of the selected partitions, in ascending order. */
    List<Integer> partitionsOf(Topic found) {
        return partitions.isEmpty()
                ? IntStream.range(0, found.partitionCount()).boxed().toList()
                : partitions.stream().sorted().toList();
    }
}

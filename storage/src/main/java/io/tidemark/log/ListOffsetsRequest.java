package io.tidemark.log;

import io.tidemark.topic.TopicPartition;
import java.util.List;
import java.util.Optional;

/**
 * A ListOffsets request of Kafka (API key 2) for several partitions. If the request names a partition twice, both
 * entries get INVALID_REQUEST. The other partitions are answered normally.
 *
 * @param includeTimestamps whether the results for "earliest" and "latest" also contain the timestamp of the first or
 *     last record. Kafka never returns these timestamps. Each of them costs one more read.
 */
public record ListOffsetsRequest(IsolationLevel isolation, boolean includeTimestamps, List<OffsetQuery> partitions) {

    /**
     * The search for one offset in one partition.
     *
     * @param timestamp the search finds the first record with at least this timestamp, in epoch milliseconds. The
     *     values -1 to -6 ask for the special offsets of {@link OffsetFinder}.
     * @param currentLeaderEpoch the leader epoch that the client knows. If it is empty, the epoch is not checked.
     */
    public record OffsetQuery(TopicPartition partition, long timestamp, Optional<Integer> currentLeaderEpoch) {}

    public ListOffsetsRequest {
        partitions = List.copyOf(partitions);
    }
}

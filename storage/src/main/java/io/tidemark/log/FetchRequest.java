package io.tidemark.log;

import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.Optional;

/**
 * A Fetch request of Kafka (API key 1) for one partition.
 *
 * @param maxSizeBytes maximum size of all returned batches together. The first batch is returned even if it is larger.
 * @param maxWait how long to wait for new records if there is no record at the offset yet
 * @param currentLeaderEpoch the leader epoch that the client knows. If it is empty, the epoch is not checked.
 */
public record FetchRequest(
        TopicPartition partition,
        long offset,
        int maxSizeBytes,
        IsolationLevel isolation,
        Duration maxWait,
        Optional<Integer> currentLeaderEpoch) {

    public FetchRequest withOffset(long newOffset) {
        return new FetchRequest(partition, newOffset, maxSizeBytes, isolation, maxWait, currentLeaderEpoch);
    }
}

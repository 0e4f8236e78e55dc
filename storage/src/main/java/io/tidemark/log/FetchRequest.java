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
 * @param wantedRecords the fetch may end when it has this many records that the reader gets. It can return more.
 */
public record FetchRequest(
        TopicPartition partition,
        long offset,
        int maxSizeBytes,
        IsolationLevel isolation,
        Duration maxWait,
        Optional<Integer> currentLeaderEpoch,
        long wantedRecords) {

    public FetchRequest {
        if (wantedRecords < 1) {
            throw new IllegalArgumentException("a fetch must want at least one record, not " + wantedRecords);
        }
    }

    /** Creates a request for as many records as its size allows. */
    public FetchRequest(
            TopicPartition partition,
            long offset,
            int maxSizeBytes,
            IsolationLevel isolation,
            Duration maxWait,
            Optional<Integer> currentLeaderEpoch) {
        this(partition, offset, maxSizeBytes, isolation, maxWait, currentLeaderEpoch, Long.MAX_VALUE);
    }

    public FetchRequest withOffset(long newOffset) {
        return new FetchRequest(
                partition, newOffset, maxSizeBytes, isolation, maxWait, currentLeaderEpoch, wantedRecords);
    }

    public FetchRequest wanting(long records) {
        return new FetchRequest(partition, offset, maxSizeBytes, isolation, maxWait, currentLeaderEpoch, records);
    }
}

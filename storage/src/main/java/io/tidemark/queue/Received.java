package io.tidemark.queue;

import io.tidemark.log.PartitionOffsets;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The answer to a receive.
 *
 * @param records all of one partition
 * @param results one for each acknowledgement of the request
 * @param retryAfter how long the worker should wait before it asks again
 * @param isFull whether there are no records only because a partition is at its limit of locks
 * @param watched the offsets that an empty receive has seen. A change of them is a reason to ask again at once. It has
 *     none if the queue has a board, because that would not show the change yet.
 * @param isBackoffUnset whether the group has not chosen a wait after a release, not even 0
 */
public record Received(
        List<ReceivedRecord> records,
        List<Acknowledgement.Result> results,
        Duration retryAfter,
        boolean isFull,
        Map<TopicPartition, PartitionOffsets> watched,
        boolean isBackoffUnset) {
    public Received {
        records = List.copyOf(records);
        results = List.copyOf(results);
        watched = Map.copyOf(watched);
    }
}

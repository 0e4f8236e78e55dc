package io.tidemark.delivery;

import io.tidemark.common.ResultOrError;
import io.tidemark.layout.Subscription.Settings;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.ListOffsetsRequest;
import io.tidemark.log.ListOffsetsService;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.util.List;
import java.util.Optional;

/** Finds the offset at which a subscription begins. */
record SubscriptionStartOffsetLookup(ListOffsetsService listOffsets) {

    /**
     * Returns the offset that a READ_COMMITTED ListOffsets request finds for {@code start}. If no record matches,
     * returns the last stable offset.
     *
     * @param start a time in epoch milliseconds, {@link Settings#EARLIEST} or {@link Settings#LATEST}
     * @throws StoreUnavailableException if the store does not answer
     */
    long find(Topic topic, int partition, long start) {
        return find(topic, partition, start, IsolationLevel.READ_COMMITTED);
    }

    long highWatermark(Topic topic, int partition) {
        return find(topic, partition, Settings.LATEST, IsolationLevel.READ_UNCOMMITTED);
    }

    private long find(Topic topic, int partition, long start, IsolationLevel isolation) {
        TopicPartition name = new TopicPartition(topic.name(), partition);
        ListOffsetsRequest.OffsetQuery entry = new ListOffsetsRequest.OffsetQuery(name, start, Optional.empty());
        ResultOrError<Long> answer = listOffsets
                .findOffsetsOrEnd(new ListOffsetsRequest(isolation, false, List.of(entry)))
                .get(0);
        return answer.orElseThrow(refusal -> StoreUnavailableException.withAdvice(refusal.message()));
    }
}

package io.tidemark.server.kafka.records;

import io.tidemark.queue.BatchDelivery;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.ShareAcknowledgeResponse;
import org.apache.kafka.common.requests.ShareFetchResponse;

/** Collects the answer to a {@link ShareRequest}. It has each partition that the request names. Not thread-safe. */
final class ShareResponse {
    /** A short request must not get a long answer. So it reports only this many errors of partitions that it does not name. */
    private static final int MAX_OTHER_ERRORS = 100;

    private final Map<SessionPartition, PartitionData> partitions = new LinkedHashMap<>();
    private final int namedCount;
    private ApiError refusal = ApiError.NONE;
    private Duration lockTime = Duration.ZERO;

    ShareResponse(Set<SessionPartition> named) {
        named.forEach(this::partition);
        this.namedCount = named.size();
    }

    static ShareResponse refusing(ApiError error) {
        ShareResponse response = new ShareResponse(Set.of());
        response.refusal = error;
        return response;
    }

    private PartitionData partition(SessionPartition partition) {
        return partitions.computeIfAbsent(
                partition,
                _ -> new PartitionData().setPartitionIndex(partition.number()).setRecords(MemoryRecords.EMPTY));
    }

    void setLockTime(Duration time) {
        lockTime = time;
    }

    void failFetch(SessionPartition partition, ApiError error) {
        if (partitions.containsKey(partition) || partitions.size() < namedCount + MAX_OTHER_ERRORS) {
            partition(partition).setErrorCode(error.error().code()).setErrorMessage(error.message());
        }
    }

    void failAcknowledgements(SessionPartition partition, ApiError error) {
        partition(partition).setAcknowledgeErrorCode(error.error().code()).setAcknowledgeErrorMessage(error.message());
    }

    void addRecords(SessionPartition partition, ByteBuffer batches, List<BatchDelivery.Range> ranges) {
        partition(partition)
                .setRecords(MemoryRecords.readableRecords(batches))
                .setAcquiredRecords(ranges.stream()
                        .map(range -> new AcquiredRecords()
                                .setFirstOffset(range.first())
                                .setLastOffset(range.last())
                                .setDeliveryCount((short) range.deliveries()))
                        .toList());
    }

    AbstractResponse toFetch() {
        ShareFetchResponse response =
                ShareFetchResponse.of(refusal.error(), 0, new LinkedHashMap<>(), List.of(), (int) lockTime.toMillis());
        ShareFetchResponseData data = response.data().setErrorMessage(refusal.message());
        byTopic()
                .forEach((topicId, answers) -> data.responses()
                        .add(new ShareFetchableTopicResponse()
                                .setTopicId(topicId)
                                .setPartitions(answers)));
        return response;
    }

    AbstractResponse toAcknowledge() {
        ShareAcknowledgeResponseData data = new ShareAcknowledgeResponseData()
                .setErrorCode(refusal.error().code())
                .setErrorMessage(refusal.message())
                .setAcquisitionLockTimeoutMs((int) lockTime.toMillis());
        byTopic()
                .forEach((topicId, answers) -> data.responses()
                        .add(new ShareAcknowledgeTopicResponse()
                                .setTopicId(topicId)
                                .setPartitions(answers.stream()
                                        .map(answer -> new ShareAcknowledgeResponseData.PartitionData()
                                                .setPartitionIndex(answer.partitionIndex())
                                                .setErrorCode(answer.acknowledgeErrorCode())
                                                .setErrorMessage(answer.acknowledgeErrorMessage()))
                                        .toList())));
        return new ShareAcknowledgeResponse(data);
    }

    private Map<Uuid, List<PartitionData>> byTopic() {
        Map<Uuid, List<PartitionData>> topics = new LinkedHashMap<>();
        partitions.forEach((partition, answer) -> topics.computeIfAbsent(partition.topicId(), _ -> new ArrayList<>())
                .add(answer));
        return topics;
    }
}

package io.tidemark.server.kafka;

import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/** Sends the requests of group members without a client library, which would need threads for each member. */
record GroupRequests(RawClient client) {
    /** The last version of OffsetCommit that names topics. */
    static final int COMMIT_WITH_NAMES = 9;

    private static final Set<Errors> RETRIABLE =
            Set.of(Errors.NOT_COORDINATOR, Errors.COORDINATOR_LOAD_IN_PROGRESS, Errors.COORDINATOR_NOT_AVAILABLE);

    static ConsumerGroupHeartbeatRequestData joining(String group) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("member")
                .setRebalanceTimeoutMs(60_000)
                .setTopicPartitions(List.of());
    }

    /** Returns the first heartbeat of a share consumer. */
    static ShareGroupHeartbeatRequestData sharing(String group, String topic) {
        return new ShareGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("member")
                .setSubscribedTopicNames(List.of(topic));
    }

    static OffsetCommitRequestData commit(String group, TopicPartition partition, long offset) {
        return new OffsetCommitRequestData()
                .setGroupId(group)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName(partition.topic())
                        .setPartitions(List.of(new OffsetCommitRequestPartition()
                                .setPartitionIndex(partition.partition())
                                .setCommittedOffset(offset)))));
    }

    /** Joins a group of the new protocol. */
    Errors join(String group, List<String> topics) {
        return errorOf(joining(group).setSubscribedTopicNames(topics));
    }

    Errors errorOf(ApiMessage request) {
        return call(request).errorCounts().keySet().iterator().next();
    }

    /** Sends a request again until the coordinator is there. */
    AbstractResponse call(ApiMessage request) {
        return call(request, ApiKeys.forId(request.apiKey()).latestVersion(false));
    }

    AbstractResponse call(ApiMessage request, int version) {
        return ConditionWaiter.until(
                () -> {
                    AbstractResponse response = callOnce(RawClient.request(request, version));
                    if (response.errorCounts().containsKey(Errors.NOT_COORDINATOR)) {
                        callOnce(
                                RawClient.request(new FindCoordinatorRequestData().setCoordinatorKeys(List.of("any"))));
                    }
                    return response;
                },
                response -> Collections.disjoint(response.errorCounts().keySet(), RETRIABLE));
    }

    private AbstractResponse callOnce(AbstractRequest request) {
        try {
            return client.call(request);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

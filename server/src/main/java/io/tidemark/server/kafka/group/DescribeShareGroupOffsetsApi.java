package io.tidemark.server.kafka.group;

import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;

import io.tidemark.common.ResultOrError;
import io.tidemark.queue.QueueAdmin;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.QueueStatus;
import io.tidemark.server.kafka.cluster.Broker;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.records.TopicNameResolver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsResponse;

/**
 * Answers DescribeShareGroupOffsets requests with the start offsets and the lag of queues. It needs no coordinator. Each
 * queue is read once, however often a request names it, and a name without a queue costs no read of its own.
 */
final class DescribeShareGroupOffsetsApi {
    private static final int PARTITION_BYTES = 128;
    private static final long NO_OFFSET = -1;

    private final ShareGroups groups;
    private final QueueAdmin queues;

    DescribeShareGroupOffsetsApi(ShareGroups groups, QueueAdmin queues) {
        this.groups = groups;
        this.queues = queues;
    }

    AbstractResponse answer(DescribeShareGroupOffsetsRequest request, ClientRequestContext source) {
        DescribeShareGroupOffsetsResponseData response = new DescribeShareGroupOffsetsResponseData();
        List<DescribeShareGroupOffsetsRequestGroup> allowed = new ArrayList<>();
        Set<String> askedForAll = new HashSet<>();
        for (DescribeShareGroupOffsetsRequestGroup group : request.groups()) {
            if (!source.entries().allows(GROUP, group.groupId())) {
                response.groups().add(refused(group, source.entries().denial(GROUP)));
            } else if (group.topics() != null) {
                allowed.add(group);
            } else if (!askedForAll.contains(group.groupId())) {
                askedForAll.add(group.groupId());
                allowed.add(group);
            }
        }
        Reading reading = new Reading(allowed, source);
        allowed.forEach(group -> response.groups().add(reading.describe(group)));
        return new DescribeShareGroupOffsetsResponse(response);
    }

    private static DescribeShareGroupOffsetsResponseGroup refused(
            DescribeShareGroupOffsetsRequestGroup group, ApiError error) {
        return new DescribeShareGroupOffsetsResponseGroup()
                .setGroupId(group.groupId())
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }

    /** What one request has read. */
    private final class Reading {
        private final ClientRequestContext source;
        private final Map<String, List<QueueName>> byGroup;
        private final Map<List<String>, QueueName> byGroupAndTopic = new HashMap<>();
        private final Map<QueueName, Optional<QueueStatus>> statuses = new HashMap<>();

        Reading(List<DescribeShareGroupOffsetsRequestGroup> asked, ClientRequestContext source) {
            this.source = source;
            this.byGroup = groups.queuesOf(
                    asked.stream()
                            .map(DescribeShareGroupOffsetsRequestGroup::groupId)
                            .toList(),
                    source.responseSize());
            byGroup.forEach((group, names) -> names.forEach(
                    name -> byGroupAndTopic.put(List.of(group, name.topic().value()), name)));
        }

        DescribeShareGroupOffsetsResponseGroup describe(DescribeShareGroupOffsetsRequestGroup group) {
            List<DescribeShareGroupOffsetsResponseTopic> topics = group.topics() == null
                    ? all(group.groupId())
                    : group.topics().stream()
                            .map(topic -> named(group.groupId(), topic))
                            .toList();
            return new DescribeShareGroupOffsetsResponseGroup()
                    .setGroupId(group.groupId())
                    .setTopics(topics);
        }

        private List<DescribeShareGroupOffsetsResponseTopic> all(String groupId) {
            return byGroup.getOrDefault(groupId, List.of()).stream()
                    .filter(name ->
                            source.entries().allowsQuietly(TOPIC, name.topic().value()))
                    .flatMap(name -> status(name).stream())
                    .map(status -> new DescribeShareGroupOffsetsResponseTopic()
                            .setTopicName(status.name().topic().value())
                            .setTopicId(TopicNameResolver.uuid(status.topicId()))
                            .setPartitions(status.partitions().stream()
                                    .map(DescribeShareGroupOffsetsApi::partition)
                                    .toList()))
                    .toList();
        }

        private DescribeShareGroupOffsetsResponseTopic named(
                String groupId, DescribeShareGroupOffsetsRequestTopic asked) {
            ApiError error = source.entries().check(TOPIC, asked.topicName()).orElse(ApiError.NONE);
            Optional<QueueStatus> status = error.isSuccess()
                    ? Optional.ofNullable(byGroupAndTopic.get(List.of(groupId, asked.topicName())))
                            .flatMap(this::status)
                    : Optional.empty();
            List<QueueStatus.Partition> known =
                    status.map(QueueStatus::partitions).orElse(List.of());
            DescribeShareGroupOffsetsResponseTopic topic = new DescribeShareGroupOffsetsResponseTopic()
                    .setTopicName(asked.topicName())
                    .setPartitions(asked.partitions().stream()
                            .map(number -> number >= 0 && number < known.size()
                                    ? partition(known.get(number))
                                    : withoutOffset(number, error))
                            .toList());
            status.ifPresent(found -> topic.setTopicId(TopicNameResolver.uuid(found.topicId())));
            return topic;
        }

        /** Fails the whole request if the queue cannot be read. Clients silently leave out a partition with an error. */
        private Optional<QueueStatus> status(QueueName name) {
            return statuses.computeIfAbsent(name, _ -> {
                ResultOrError<QueueStatus> described = queues.describe(name);
                if (described instanceof ResultOrError.Success<QueueStatus> found) {
                    source.responseSize().add((long) found.value().partitions().size() * PARTITION_BYTES);
                    return Optional.of(found.value());
                }
                ApiError error = ShareGroups.errorOf(described);
                if (error.is(Errors.RESOURCE_NOT_FOUND) || error.is(Errors.UNKNOWN_TOPIC_OR_PARTITION)) {
                    return Optional.empty();
                }
                throw error.exception();
            });
        }
    }

    private static DescribeShareGroupOffsetsResponsePartition partition(QueueStatus.Partition status) {
        return new DescribeShareGroupOffsetsResponsePartition()
                .setPartitionIndex(status.partition())
                .setLeaderEpoch(Broker.LEADER_EPOCH)
                .setStartOffset(status.startOffset())
                .setLag(status.lag());
    }

    private static DescribeShareGroupOffsetsResponsePartition withoutOffset(int number, ApiError error) {
        return new DescribeShareGroupOffsetsResponsePartition()
                .setPartitionIndex(number)
                .setStartOffset(NO_OFFSET)
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }
}

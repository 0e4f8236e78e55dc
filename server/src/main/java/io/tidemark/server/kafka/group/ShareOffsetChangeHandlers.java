package io.tidemark.server.kafka.group;

import static io.tidemark.server.kafka.network.ErrorTexts.shortened;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.PartitionOffsetsAndSize;
import io.tidemark.log.PartitionOffsetsAndSizeReader;
import io.tidemark.queue.QueueAdmin;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.group.GroupId;
import io.tidemark.server.kafka.group.EmbeddedGroupCoordinator.RunningCoordinator;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.records.NamedTopics;
import io.tidemark.server.kafka.records.TopicNameResolver;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsResponse;

/**
 * Answers the requests that move and delete the queues of a share group. As in Kafka, the group must have no members.
 * A member that joins meanwhile does no harm: a queue can be moved and deleted while its workers run.
 */
final class ShareOffsetChangeHandlers {
    private static final ApiError NO_QUEUE =
            new ApiError(Errors.UNKNOWN_TOPIC_OR_PARTITION, "There is no offset information to delete.");

    private final TopicAdmin topicAdmin;
    private final PartitionOffsetsAndSizeReader partitionStatus;
    private final QueueAdmin queues;
    private final ShareGroups groups;
    private final Executor workers;

    ShareOffsetChangeHandlers(
            TopicAdmin topicAdmin,
            PartitionOffsetsAndSizeReader partitionStatus,
            QueueAdmin queues,
            ShareGroups groups,
            Executor workers) {
        this.topicAdmin = topicAdmin;
        this.partitionStatus = partitionStatus;
        this.queues = queues;
        this.groups = groups;
        this.workers = workers;
    }

    CompletableFuture<AbstractResponse> alter(
            RunningCoordinator coordinator, AlterShareGroupOffsetsRequest request, ClientRequestContext source) {
        String groupId = request.data().groupId();
        if (!GroupId.isValid(groupId)) {
            String reason = ShareGroups.errorOf(GroupId.parse(groupId)).message();
            return CompletableFuture.completedFuture(refused(request, new ApiError(Errors.INVALID_GROUP_ID, reason)));
        }
        return describe(coordinator, groupId, source)
                .thenApplyAsync(
                        group -> {
                            Optional<ApiError> error = refusal(group);
                            if (error.isPresent() && !ShareGroups.isUnused(group)) {
                                return refused(request, error.get());
                            }
                            return alterOffsets(request, source);
                        },
                        workers);
    }

    /** The response that Kafka builds for an exception has only the general text of its error. */
    private static AbstractResponse refused(AlterShareGroupOffsetsRequest request, ApiError error) {
        return request.getErrorResponse(0, error.error().code(), error.messageWithFallback());
    }

    private static AbstractResponse refused(DeleteShareGroupOffsetsRequest request, ApiError error) {
        return request.getErrorResponse(0, error.error().code(), error.messageWithFallback());
    }

    private CompletableFuture<DescribedGroup> describe(
            RunningCoordinator coordinator, String groupId, ClientRequestContext source) {
        return groups.describe(coordinator, List.of(groupId), source).thenApply(described -> described.get(0));
    }

    /** Returns empty for a share group without members. */
    private static Optional<ApiError> refusal(DescribedGroup group) {
        if (group.errorCode() != Errors.NONE.code()) {
            return Optional.of(new ApiError(group.errorCode(), shortened(group.errorMessage())));
        }
        return group.members().isEmpty() ? Optional.empty() : Optional.of(new ApiError(Errors.NON_EMPTY_GROUP));
    }

    private AbstractResponse alterOffsets(AlterShareGroupOffsetsRequest request, ClientRequestContext source) {
        Map<String, Map<Integer, Long>> wanted = new LinkedHashMap<>();
        request.data()
                .topics()
                .forEach(topic -> topic.partitions()
                        .forEach(partition -> wanted.computeIfAbsent(topic.topicName(), _ -> new LinkedHashMap<>())
                                .put(partition.partitionIndex(), partition.startOffset())));
        GroupId group = new GroupId(request.data().groupId());
        NamedTopics topics = new NamedTopics(topicAdmin, wanted.size(), source.responseSize());
        AlterShareGroupOffsetsResponseData response = new AlterShareGroupOffsetsResponseData();
        for (Map.Entry<String, Map<Integer, Long>> asked : wanted.entrySet()) {
            String name = asked.getKey();
            ResultOrError<Topic> topic = source.entries().topic(name, Uuid.ZERO_UUID, () -> topics.existing(name));
            AlterShareGroupOffsetsResponseTopic answer = new AlterShareGroupOffsetsResponseTopic().setTopicName(name);
            Map<Integer, ApiError> errors = new HashMap<>();
            ApiError ofTopic = ShareGroups.errorOf(topic.then(found -> {
                answer.setTopicId(TopicNameResolver.uuid(found.id()));
                return move(group, found, asked.getValue(), errors);
            }));
            if (ofTopic.is(Errors.COORDINATOR_NOT_AVAILABLE)) {
                // Clients try again only after an error of the whole request.
                return refused(request, ofTopic);
            }
            for (int number : asked.getValue().keySet()) {
                ApiError error = errors.getOrDefault(number, ofTopic);
                answer.partitions()
                        .add(new AlterShareGroupOffsetsResponsePartition()
                                .setPartitionIndex(number)
                                .setErrorCode(error.error().code())
                                .setErrorMessage(error.message()));
            }
            response.responses().add(answer);
        }
        return new AlterShareGroupOffsetsResponse(response);
    }

    /**
     * Moves the partitions whose offsets are valid. Creates the queue if there are any.
     *
     * @param errors gets the reasons for the other partitions
     */
    private ResultOrError<Topic> move(
            GroupId group, Topic topic, Map<Integer, Long> wanted, Map<Integer, ApiError> errors) {
        List<TopicPartition> partitions = wanted.keySet().stream()
                .filter(topic::hasPartition)
                .map(number -> new TopicPartition(topic.name(), number))
                .toList();
        wanted.keySet().stream()
                .filter(number -> !topic.hasPartition(number))
                .forEach(number -> errors.put(number, new ApiError(Errors.UNKNOWN_TOPIC_OR_PARTITION)));
        List<ResultOrError<PartitionOffsetsAndSize>> logs = partitionStatus.status(partitions);
        Map<Integer, Long> valid = new HashMap<>();
        for (int i = 0; i < partitions.size(); i++) {
            int number = partitions.get(i).partition();
            long offset = wanted.getOrDefault(number, 0L);
            if (!(logs.get(i) instanceof ResultOrError.Success<PartitionOffsetsAndSize> log)) {
                return logs.get(i).map(_ -> topic);
            }
            long end = log.value().offsets().highWatermark();
            if (offset < 0 || offset > end) {
                errors.put(
                        number,
                        new ApiError(
                                Errors.OFFSET_OUT_OF_RANGE,
                                "The offset must be from 0 to the end offset " + end + ", but is " + offset + "."));
            } else {
                valid.put(number, offset);
            }
        }
        return valid.isEmpty()
                ? ResultOrError.of(topic)
                : queues.startAt(new QueueName(topic.name(), group), valid).map(_ -> topic);
    }

    CompletableFuture<AbstractResponse> delete(
            RunningCoordinator coordinator, DeleteShareGroupOffsetsRequest request, ClientRequestContext source) {
        return describe(coordinator, request.data().groupId(), source)
                .thenApplyAsync(
                        group -> refusal(group)
                                .map(error -> refused(request, error))
                                .orElseGet(() -> deleteQueues(request, source)),
                        workers);
    }

    private AbstractResponse deleteQueues(DeleteShareGroupOffsetsRequest request, ClientRequestContext source) {
        String groupId = request.data().groupId();
        Map<String, QueueName> existing = new HashMap<>();
        groups.queuesOf(List.of(groupId), source.responseSize())
                .getOrDefault(groupId, List.of())
                .forEach(queue -> existing.put(queue.topic().value(), queue));
        DeleteShareGroupOffsetsResponseData response = new DeleteShareGroupOffsetsResponseData();
        List<String> names = request.data().topics().stream()
                .map(DeleteShareGroupOffsetsRequestTopic::topicName)
                .distinct()
                .toList();
        for (String name : names) {
            DeleteShareGroupOffsetsResponseTopic answer = new DeleteShareGroupOffsetsResponseTopic().setTopicName(name);
            ApiError error = source.entries()
                    .check(TOPIC, name)
                    .or(() -> Optional.ofNullable(existing.get(name)).map(queue -> deleteQueue(queue, answer)))
                    .orElse(NO_QUEUE);
            if (error.is(Errors.COORDINATOR_NOT_AVAILABLE)) {
                return refused(request, error);
            }
            response.responses().add(answer.setErrorCode(error.error().code()).setErrorMessage(error.message()));
        }
        return new DeleteShareGroupOffsetsResponse(response);
    }

    private ApiError deleteQueue(QueueName queue, DeleteShareGroupOffsetsResponseTopic answer) {
        ApiError error = ShareGroups.errorOf(topicAdmin
                .describe(queue.topic())
                .then(topic -> queues.delete(queue).map(_ -> answer.setTopicId(TopicNameResolver.uuid(topic.id())))));
        return error.is(Errors.RESOURCE_NOT_FOUND) ? NO_QUEUE : error;
    }
}

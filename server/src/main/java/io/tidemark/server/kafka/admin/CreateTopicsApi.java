package io.tidemark.server.kafka.admin;

import static io.tidemark.server.kafka.network.ErrorTexts.shortened;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;

import io.tidemark.admin.NewTopic;
import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.ResultOrError;
import io.tidemark.server.kafka.cluster.ClusterMembership;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.records.TopicNameResolver;
import io.tidemark.topic.DescribedTopicConfig;
import io.tidemark.topic.Topic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.CreateTopicsResponse;

/**
 * Answers CreateTopics requests. Accepts any replication factor, so that tools with a hard-coded factor work. The
 * factor is only stored and reported, because the stores replicate the data.
 */
public final class CreateTopicsApi {
    private static final short DEFAULT_REPLICATION = -1;

    /** The result for one topic lists all its configs. */
    private static final int RESULT_BYTES = 3_000;

    private final TopicAdmin topics;
    private final ClusterMembership servers;

    public CreateTopicsApi(TopicAdmin topics, ClusterMembership servers) {
        this.servers = servers;
        this.topics = topics;
    }

    public AbstractResponse answer(CreateTopicsRequest request, ClientRequestContext source) {
        source.responseSize().add((long) request.data().topics().size() * RESULT_BYTES);
        CreateTopicsResponseData response = new CreateTopicsResponseData();
        for (CreatableTopic topic : request.data().topics()) {
            if (response.topics().find(topic.name()) != null) {
                continue;
            }
            boolean isRepeated = request.data().topics().findAll(topic.name()).size() > 1;
            if (isRepeated) {
                response.topics().add(repeated(topic));
            } else {
                response.topics().add(createIfAllowed(request, topic, source));
            }
        }
        return new CreateTopicsResponse(response);
    }

    private static CreatableTopicResult repeated(CreatableTopic topic) {
        return failed(topic, Errors.INVALID_REQUEST, "The request contains this topic more than once.");
    }

    private CreatableTopicResult createIfAllowed(
            CreateTopicsRequest request, CreatableTopic topic, ClientRequestContext source) {
        Optional<ApiError> denial = source.entries().check(TOPIC, topic.name());
        if (denial.isPresent()) {
            return failed(topic, denial.get().error(), denial.get().message());
        }
        CreatableTopicResult result = create(request, topic);
        if (result.errorCode() != Errors.NONE.code()
                || source.permissions().allowsQuietly(DESCRIBE_CONFIGS, TOPIC, topic.name())) {
            return result;
        }
        return new CreatableTopicResult()
                .setName(result.name())
                .setTopicId(result.topicId())
                .setErrorMessage(null)
                .setTopicConfigErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
    }

    private CreatableTopicResult create(CreateTopicsRequest request, CreatableTopic topic) {
        boolean hasAssignments = !topic.assignments().isEmpty();
        if (hasAssignments && (topic.numPartitions() != -1 || topic.replicationFactor() != DEFAULT_REPLICATION)) {
            return failed(
                    topic,
                    Errors.INVALID_REQUEST,
                    "Specify either replica assignments, or the number of partitions and the" + " replication factor.");
        }
        if (topic.replicationFactor() < 1 && topic.replicationFactor() != DEFAULT_REPLICATION) {
            return failed(
                    topic,
                    Errors.INVALID_REPLICATION_FACTOR,
                    "The replication factor is " + topic.replicationFactor() + ", but must be 1 or more, or -1.");
        }
        Map<String, String> configs = new HashMap<>();
        for (CreatableTopicConfig config : topic.configs()) {
            if (config.value() == null) {
                return failed(
                        topic,
                        Errors.INVALID_CONFIG,
                        "The config " + config.name() + " is null. Omit it to use the default.");
            }
            configs.put(config.name(), config.value());
        }
        int partitions = hasAssignments ? topic.assignments().size() : topic.numPartitions();
        int factor = hasAssignments
                ? topic.assignments().iterator().next().brokerIds().size()
                : topic.replicationFactor();
        Optional<ApiError> misassigned = checkAssignments(topic, factor);
        if (misassigned.isPresent()) {
            return failed(topic, misassigned.get().error(), misassigned.get().message());
        }
        NewTopic wanted = new NewTopic(topic.name(), Optional.of(partitions), configs, Optional.of(factor));
        if (request.data().validateOnly()) {
            return result(topic, topics.validate(wanted));
        }
        return result(topic, topics.create(wanted));
    }

    private Optional<ApiError> checkAssignments(CreatableTopic topic, int factor) {
        if (IntStream.range(0, topic.assignments().size())
                .anyMatch(partition -> topic.assignments().find(partition) == null)) {
            return ReplicaAssignments.invalid(
                    "The partitions must be numbered consecutively from 0, without duplicates.");
        }
        List<List<Integer>> replicas = topic.assignments().stream()
                .map(CreatableReplicaAssignment::brokerIds)
                .toList();
        return ReplicaAssignments.check(servers, replicas, factor, /* mayRepeat= */ false);
    }

    private static CreatableTopicResult result(CreatableTopic topic, ResultOrError<Topic> answer) {
        return switch (answer) {
            case ResultOrError.Success(var created) -> succeeded(topic, created);
            case ResultOrError.Failure(var refusal) ->
                failed(topic, Errors.forCode(refusal.error().code()), refusal.message());
        };
    }

    private static CreatableTopicResult succeeded(CreatableTopic topic, Topic created) {
        List<CreatableTopicConfigs> configs = created.config().described().stream()
                .map(config -> config(created, config))
                .toList();
        return new CreatableTopicResult()
                .setName(topic.name())
                .setTopicId(TopicNameResolver.uuid(created.id()))
                .setNumPartitions(created.partitionCount())
                .setReplicationFactor((short) created.replicationFactor())
                .setConfigs(configs);
    }

    private static CreatableTopicConfigs config(Topic topic, DescribedTopicConfig config) {
        return new CreatableTopicConfigs()
                .setName(config.name())
                .setValue(config.value())
                .setConfigSource(TopicConfigConverter.source(topic.config(), config));
    }

    private static CreatableTopicResult failed(CreatableTopic topic, Errors error, String message) {
        return new CreatableTopicResult()
                .setName(topic.name())
                .setErrorCode(error.code())
                .setErrorMessage(shortened(message))
                .setConfigs(List.of());
    }
}

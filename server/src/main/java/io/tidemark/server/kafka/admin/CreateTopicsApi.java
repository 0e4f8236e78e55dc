package io.tidemark.server.kafka.admin;

import io.tidemark.admin.NewTopic;
import io.tidemark.admin.TopicAdmin;
import io.tidemark.record.KafkaErrorDetails;
import io.tidemark.record.ResultOrError;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.records.TopicNameResolver;
import io.tidemark.topic.DescribedTopicConfig;
import io.tidemark.topic.Topic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.CreateTopicsResponse;

/**
 * Answers CreateTopics requests. Accepts any replication factor, so that tools with a hard-coded factor work. The
 * factor is ignored, because the stores replicate the data.
 */
public final class CreateTopicsApi {
    private static final short DEFAULT_REPLICATION = -1;

    private final TopicAdmin topics;

    public CreateTopicsApi(TopicAdmin topics) {
        this.topics = topics;
    }

    public AbstractResponse answer(CreateTopicsRequest request, ClientRequestContext source) {
        CreateTopicsResponseData response = new CreateTopicsResponseData();
        for (CreatableTopic topic : request.data().topics()) {
            if (response.topics().find(topic.name()) != null) {
                continue;
            }
            boolean isRepeated = request.data().topics().findAll(topic.name()).size() > 1;
            response.topics().add(isRepeated ? repeated(topic) : create(request, topic));
        }
        return new CreateTopicsResponse(response);
    }

    private static CreatableTopicResult repeated(CreatableTopic topic) {
        return failed(topic, Errors.INVALID_REQUEST, "The request contains this topic several times.");
    }

    private CreatableTopicResult create(CreateTopicsRequest request, CreatableTopic topic) {
        boolean hasAssignments = !topic.assignments().isEmpty();
        if (hasAssignments && (topic.numPartitions() != -1 || topic.replicationFactor() != DEFAULT_REPLICATION)) {
            return failed(
                    topic,
                    Errors.INVALID_REQUEST,
                    "Give either replica assignments, or the number of partitions and the replication factor.");
        }
        if (topic.replicationFactor() < 1 && topic.replicationFactor() != DEFAULT_REPLICATION) {
            return failed(
                    topic,
                    Errors.INVALID_REPLICATION_FACTOR,
                    "The replication factor is " + topic.replicationFactor() + ", but must be 1 or more, or -1.");
        }
        int partitions = hasAssignments ? topic.assignments().size() : topic.numPartitions();
        Map<String, String> configs = new HashMap<>();
        topic.configs().stream()
                .filter(config -> config.value() != null)
                .forEach(config -> configs.put(config.name(), config.value()));
        NewTopic wanted = new NewTopic(topic.name(), Optional.of(partitions), configs);
        return result(topic, request.data().validateOnly() ? topics.validate(wanted) : topics.create(wanted));
    }

    private static CreatableTopicResult result(CreatableTopic topic, ResultOrError<Topic> answer) {
        if (answer instanceof ResultOrError.Failure<Topic> refused) {
            KafkaErrorDetails refusal = refused.details();
            return failed(topic, Errors.forCode(refusal.error().code()), refusal.message());
        }
        Topic created = ((ResultOrError.Success<Topic>) answer).value();
        List<CreatableTopicConfigs> configs = created.config().described().stream()
                .map(CreateTopicsApi::config)
                .toList();
        return new CreatableTopicResult()
                .setName(topic.name())
                .setTopicId(TopicNameResolver.uuid(created.id()))
                .setNumPartitions(created.partitionCount())
                .setReplicationFactor((short) 1)
                .setConfigs(configs);
    }

    private static CreatableTopicConfigs config(DescribedTopicConfig config) {
        return new CreatableTopicConfigs()
                .setName(config.name())
                .setValue(config.value())
                .setConfigSource(TopicConfigConverter.source(config));
    }

    private static CreatableTopicResult failed(CreatableTopic topic, Errors error, String message) {
        return new CreatableTopicResult()
                .setName(topic.name())
                .setErrorCode(error.code())
                .setErrorMessage(message)
                .setConfigs(List.of());
    }
}

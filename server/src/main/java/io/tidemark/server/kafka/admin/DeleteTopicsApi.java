package io.tidemark.server.kafka.admin;

import static org.apache.kafka.common.resource.ResourceType.TOPIC;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.permission.EntryPermissions;
import io.tidemark.server.kafka.records.TopicNameResolver;
import io.tidemark.topic.Topic;
import java.util.LinkedHashSet;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResultCollection;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.requests.DeleteTopicsResponse;

/** Answers DeleteTopics requests. */
public final class DeleteTopicsApi {
    private final TopicAdmin topics;

    public DeleteTopicsApi(TopicAdmin topics) {
        this.topics = topics;
    }

    public AbstractResponse answer(DeleteTopicsRequest request, ClientRequestContext source) {
        // Unknown ids have no name. Kafka's hash table would need minutes to grow with thousands of equal keys.
        DeleteTopicsResponseData response = new DeleteTopicsResponseData()
                .setResponses(new DeletableTopicResultCollection(request.numberOfTopics() + 1));
        Set<DeleteTopicState> repeated = AdminErrors.repeated(request.topics(), topic -> topic);
        for (DeleteTopicState topic : new LinkedHashSet<>(request.topics())) {
            if (repeated.contains(topic)) {
                response.responses().add(invalid(topic, AdminErrors.REPEATED));
            } else {
                response.responses().add(delete(topic, source.entries()));
            }
        }
        return new DeleteTopicsResponse(response);
    }

    private DeletableTopicResult delete(DeleteTopicState topic, EntryPermissions permissions) {
        boolean hasId = !topic.topicId().equals(Uuid.ZERO_UUID);
        if (hasId == (topic.name() != null)) {
            return invalid(topic, "Specify either the topic name or the topic id.");
        }
        if (hasId) {
            return deleteById(topic, permissions);
        }
        return result(topic, deleteByName(topic.name(), permissions));
    }

    private DeletableTopicResult deleteById(DeleteTopicState topic, EntryPermissions permissions) {
        ResultOrError<Topic> found = topics.find(TopicNameResolver.id(topic.topicId()));
        if (!(found instanceof ResultOrError.Success<Topic> existing)) {
            return result(topic, found);
        }
        String name = existing.value().name().value();
        if (permissions.allows(TOPIC, name)) {
            return result(topic, topics.delete(existing.value().id()));
        }
        return result(topic, permissions.deniedTopic())
                .setName(permissions.toDescribe().allowsQuietly(TOPIC, name) ? name : null);
    }

    /** As in Kafka, only a caller who may describe the topic learns whether it exists. */
    private ResultOrError<Topic> deleteByName(String name, EntryPermissions permissions) {
        EntryPermissions describing = permissions.toDescribe();
        if (permissions.allows(TOPIC, name)) {
            return describing.allows(TOPIC, name)
                    ? AdminErrors.existingName(name).then(topics::delete)
                    : describing.deniedTopic();
        }
        return describing.allowsQuietly(TOPIC, name)
                ? AdminErrors.existingName(name).then(topics::describe).then(_ -> permissions.deniedTopic())
                : permissions.deniedTopic();
    }

    private static DeletableTopicResult invalid(DeleteTopicState topic, String message) {
        return result(topic, ResultOrError.failure(KafkaError.INVALID_REQUEST, message));
    }

    private static DeletableTopicResult result(DeleteTopicState topic, ResultOrError<Topic> deleted) {
        DeletableTopicResult result = new DeletableTopicResult();
        return deleted.map(gone -> result.setName(gone.name().value()).setTopicId(TopicNameResolver.uuid(gone.id())))
                .orElseGet(refusal -> result.setName(topic.name())
                        .setTopicId(topic.topicId())
                        .setErrorCode(refusal.error().code())
                        .setErrorMessage(refusal.message()));
    }
}

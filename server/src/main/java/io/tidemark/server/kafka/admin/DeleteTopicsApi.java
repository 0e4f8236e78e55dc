package io.tidemark.server.kafka.admin;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.record.KafkaErrorDetails;
import io.tidemark.record.ResultOrError;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.records.TopicNameResolver;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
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
        DeleteTopicsResponseData response = new DeleteTopicsResponseData();
        request.topics().forEach(topic -> response.responses().add(delete(topic)));
        return new DeleteTopicsResponse(response);
    }

    private DeletableTopicResult delete(DeleteTopicState topic) {
        ResultOrError<Topic> deleted = topic.topicId().equals(Uuid.ZERO_UUID)
                ? TopicName.parse(Optional.ofNullable(topic.name()).orElse("")).then(topics::delete)
                : topics.delete(TopicNameResolver.id(topic.topicId()));
        if (deleted instanceof ResultOrError.Success<Topic> success) {
            return new DeletableTopicResult()
                    .setName(success.value().name().value())
                    .setTopicId(TopicNameResolver.uuid(success.value().id()));
        }
        KafkaErrorDetails refusal = ((ResultOrError.Failure<Topic>) deleted).details();
        return new DeletableTopicResult()
                .setName(topic.name())
                .setTopicId(topic.topicId())
                .setErrorCode(refusal.error().code())
                .setErrorMessage(refusal.message());
    }
}

package io.tidemark.server.kafka.admin;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.record.KafkaErrorDetails;
import io.tidemark.record.ResultOrError;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.CreatePartitionsRequest;
import org.apache.kafka.common.requests.CreatePartitionsResponse;

/** Answers CreatePartitions requests, which add partitions to topics. */
public final class CreatePartitionsApi {
    private final TopicAdmin topics;

    public CreatePartitionsApi(TopicAdmin topics) {
        this.topics = topics;
    }

    public AbstractResponse answer(CreatePartitionsRequest request, ClientRequestContext source) {
        CreatePartitionsResponseData response = new CreatePartitionsResponseData();
        for (CreatePartitionsTopic topic : request.data().topics()) {
            ResultOrError<Topic> grown = TopicName.parse(topic.name())
                    .then(name ->
                            topics.grow(name, topic.count(), request.data().validateOnly()));
            CreatePartitionsTopicResult result = new CreatePartitionsTopicResult().setName(topic.name());
            if (grown instanceof ResultOrError.Failure<Topic> refused) {
                KafkaErrorDetails refusal = refused.details();
                result.setErrorCode(refusal.error().code()).setErrorMessage(refusal.message());
            }
            response.results().add(result);
        }
        return new CreatePartitionsResponse(response);
    }
}

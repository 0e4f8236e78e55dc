package io.tidemark.server.kafka.admin;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.ResultOrError;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.records.NamedTopics;
import io.tidemark.topic.Topic;
import java.util.stream.Stream;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ElectLeadersRequest;
import org.apache.kafka.common.requests.ElectLeadersResponse;

/** Answers ElectLeaders requests. No election is ever needed: a partition's leader is always its first replica. */
public final class ElectLeadersApi {
    private final TopicAdmin topics;

    public ElectLeadersApi(TopicAdmin topics) {
        this.topics = topics;
    }

    public AbstractResponse answer(ElectLeadersRequest request, ClientRequestContext source) {
        if (Stream.of(ElectionType.values())
                .noneMatch(type -> type.value == request.data().electionType())) {
            throw new InvalidRequestException("The election type is unknown.");
        }
        ElectLeadersResponseData response = new ElectLeadersResponseData();
        // A request for all partitions gets results only for those that needed an election.
        if (request.data().topicPartitions() != null) {
            NamedTopics named =
                    new NamedTopics(topics, request.data().topicPartitions().size(), source.responseSize());
            request.data()
                    .topicPartitions()
                    .forEach(asked -> response.replicaElectionResults().add(elect(asked, named)));
        }
        return new ElectLeadersResponse(response);
    }

    private static ReplicaElectionResult elect(TopicPartitions asked, NamedTopics named) {
        ResultOrError<Topic> found = named.existing(asked.topic());
        ReplicaElectionResult result = new ReplicaElectionResult().setTopic(asked.topic());
        for (int partition : asked.partitions()) {
            boolean exists = found instanceof ResultOrError.Success<Topic> topic
                    && topic.value().hasPartition(partition);
            Errors error = exists ? Errors.ELECTION_NOT_NEEDED : Errors.UNKNOWN_TOPIC_OR_PARTITION;
            result.partitionResult()
                    .add(new PartitionResult()
                            .setPartitionId(partition)
                            .setErrorCode(error.code())
                            .setErrorMessage(error.message()));
        }
        return result;
    }
}

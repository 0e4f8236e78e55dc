package io.tidemark.server.kafka.admin;

import static org.apache.kafka.common.resource.ResourceType.TOPIC;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.ResultOrError;
import io.tidemark.server.kafka.cluster.ClusterMembership;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreatePartitionsRequest;
import org.apache.kafka.common.requests.CreatePartitionsResponse;

/** Answers CreatePartitions requests, which add partitions to topics. */
public final class CreatePartitionsApi {
    private final TopicAdmin topics;
    private final ClusterMembership servers;

    public CreatePartitionsApi(TopicAdmin topics, ClusterMembership servers) {
        this.topics = topics;
        this.servers = servers;
    }

    public AbstractResponse answer(CreatePartitionsRequest request, ClientRequestContext source) {
        CreatePartitionsResponseData response = new CreatePartitionsResponseData();
        Set<String> repeated = AdminErrors.repeated(request.data().topics(), CreatePartitionsTopic::name);
        Set<String> answered = new HashSet<>();
        for (CreatePartitionsTopic topic : request.data().topics()) {
            if (answered.add(topic.name())) {
                ApiError error = repeated.contains(topic.name())
                        ? new ApiError(Errors.INVALID_REQUEST, AdminErrors.REPEATED)
                        : source.entries()
                                .check(TOPIC, topic.name())
                                .orElseGet(() -> grow(topic, request.data().validateOnly()));
                response.results()
                        .add(new CreatePartitionsTopicResult()
                                .setName(topic.name())
                                .setErrorCode(error.error().code())
                                .setErrorMessage(error.message()));
            }
        }
        return new CreatePartitionsResponse(response);
    }

    private ApiError grow(CreatePartitionsTopic wanted, boolean validateOnly) {
        ResultOrError<TopicName> name = AdminErrors.existingName(wanted.name());
        if (wanted.assignments() != null && name.then(topics::describe) instanceof ResultOrError.Success<Topic> found) {
            Optional<ApiError> misassigned = checkAssignments(found.value(), wanted);
            if (misassigned.isPresent()) {
                return misassigned.get();
            }
        }
        return AdminErrors.of(name.then(valid -> topics.grow(valid, wanted.count(), validateOnly)));
    }

    private Optional<ApiError> checkAssignments(Topic topic, CreatePartitionsTopic wanted) {
        if (wanted.count() <= topic.partitionCount()) {
            // The count is refused, with its own error.
            return Optional.empty();
        }
        int added = wanted.count() - topic.partitionCount();
        if (wanted.assignments().size() != added) {
            return ReplicaAssignments.invalid(
                    "The request adds " + added + " partitions, but has replica assignments for "
                            + wanted.assignments().size() + ".");
        }
        List<List<Integer>> replicas = wanted.assignments().stream()
                .map(CreatePartitionsAssignment::brokerIds)
                .toList();
        return ReplicaAssignments.check(servers, replicas, topic.replicationFactor(), /* mayRepeat= */ true);
    }
}

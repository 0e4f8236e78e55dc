package io.tidemark.server.kafka.admin;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.ResultOrError;
import io.tidemark.server.kafka.cluster.ClusterMembership;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.topic.Topic;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.ListPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.ListPartitionReassignmentsResponse;

/**
 * Answers the requests that move partitions between brokers. Servers keep no data, so no reassignment is ever in
 * progress. A reassignment can change the replication factor that a topic reports; tools such as Terraform's provider
 * would otherwise delete the topic for that.
 */
public final class ReassignmentsApi {
    private final TopicAdmin topics;
    private final ClusterMembership servers;

    public ReassignmentsApi(TopicAdmin topics, ClusterMembership servers) {
        this.topics = topics;
        this.servers = servers;
    }

    public AbstractResponse list(ListPartitionReassignmentsRequest request, ClientRequestContext source) {
        return new ListPartitionReassignmentsResponse(
                new ListPartitionReassignmentsResponseData().setErrorMessage(null));
    }

    public AbstractResponse answer(AlterPartitionReassignmentsRequest request, ClientRequestContext source) {
        boolean mayChangeFactor = request.data().allowReplicationFactorChange();
        AlterPartitionReassignmentsResponseData response = new AlterPartitionReassignmentsResponseData()
                .setAllowReplicationFactorChange(mayChangeFactor)
                .setErrorMessage(null);
        for (ReassignableTopic wanted : request.data().topics()) {
            ResultOrError<Topic> found = AdminErrors.existingName(wanted.name()).then(topics::describe);
            Function<ReassignablePartition, ApiError> errors = found instanceof ResultOrError.Success<Topic> topic
                    ? reassign(topic.value(), wanted.partitions(), mayChangeFactor)
                    : _ -> AdminErrors.of(found);
            ReassignableTopicResponse answered = new ReassignableTopicResponse().setName(wanted.name());
            for (ReassignablePartition partition : wanted.partitions()) {
                ApiError error = errors.apply(partition);
                answered.partitions()
                        .add(new ReassignablePartitionResponse()
                                .setPartitionIndex(partition.partitionIndex())
                                .setErrorCode(error.error().code())
                                .setErrorMessage(error.message()));
            }
            response.responses().add(answered);
        }
        return new AlterPartitionReassignmentsResponse(response);
    }

    /** Changes the replication factor if the request asks for that. Returns the result of each partition. */
    private Function<ReassignablePartition, ApiError> reassign(
            Topic topic, List<ReassignablePartition> partitions, boolean mayChangeFactor) {
        List<ReassignablePartition> valid = partitions.stream()
                .filter(partition -> check(topic, partition, mayChangeFactor).isEmpty())
                .toList();
        Set<Integer> factors =
                valid.stream().map(partition -> partition.replicas().size()).collect(Collectors.toSet());
        boolean isWholeTopic = valid.stream()
                        .map(ReassignablePartition::partitionIndex)
                        .distinct()
                        .count()
                == topic.partitionCount();
        if (isWholeTopic && factors.size() == 1 && !factors.contains(topic.replicationFactor())) {
            ApiError changed = AdminErrors.of(
                    topics.setReplicationFactor(topic.name(), factors.iterator().next()));
            return partition -> check(topic, partition, mayChangeFactor).orElse(changed);
        }
        return partition -> check(topic, partition, mayChangeFactor)
                .or(() -> checkUnchanged(topic, partition))
                .orElse(ApiError.NONE);
    }

    private Optional<ApiError> check(Topic topic, ReassignablePartition partition, boolean mayChangeFactor) {
        List<Integer> replicas = partition.replicas();
        if (!topic.hasPartition(partition.partitionIndex())) {
            return Optional.of(new ApiError(Errors.UNKNOWN_TOPIC_OR_PARTITION));
        }
        if (replicas == null) {
            return Optional.of(new ApiError(Errors.NO_REASSIGNMENT_IN_PROGRESS));
        }
        Optional<ApiError> invalid =
                ReplicaAssignments.check(servers, List.of(replicas), replicas.size(), /* mayRepeat= */ true);
        if (invalid.isEmpty() && !mayChangeFactor && replicas.size() != topic.replicationFactor()) {
            return Optional.of(new ApiError(
                    Errors.INVALID_REPLICATION_FACTOR,
                    "The request changes the replication factor, but does not allow that."));
        }
        return invalid;
    }

    private Optional<ApiError> checkUnchanged(Topic topic, ReassignablePartition partition) {
        return partition.replicas().equals(servers.replicas(topic, partition.partitionIndex()))
                ? Optional.empty()
                : ReplicaAssignments.invalid(
                        "Every server serves every partition, so a partition cannot be moved. To change the"
                                + " replication factor, give all partitions of the topic the same number of replicas.");
    }
}

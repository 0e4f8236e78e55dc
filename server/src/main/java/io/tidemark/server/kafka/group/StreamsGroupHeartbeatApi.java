package io.tidemark.server.kafka.group;

import static org.apache.kafka.common.resource.ResourceType.TOPIC;

import io.tidemark.admin.NewTopic;
import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.server.kafka.group.EmbeddedGroupCoordinator.RunningCoordinator;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.permission.EntryPermissions;
import io.tidemark.topic.Topic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.StreamsInvalidTopologyException;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;

/**
 * Answers StreamsGroupHeartbeat requests (KIP-1071). Creates the internal topics of the Kafka Streams application.
 *
 * <p>Kafka's own implementation of this request is in {@code kafka.server.KafkaApis}.
 */
final class StreamsGroupHeartbeatApi {
    private final TopicAdmin topics;
    private final StoredGroupConfigs groupConfigs;
    private final MemberAdmission admission;
    private final Executor workers;

    StreamsGroupHeartbeatApi(
            TopicAdmin topics, StoredGroupConfigs groupConfigs, MemberAdmission admission, Executor workers) {
        this.groupConfigs = groupConfigs;
        this.admission = admission;
        this.topics = topics;
        this.workers = workers;
    }

    CompletableFuture<AbstractResponse> answer(
            RunningCoordinator coordinator, StreamsGroupHeartbeatRequest request, ClientRequestContext source) {
        if (request.data().topology() != null) {
            requireValid(request.data().topology());
            List<String> used = request.data().topology().subtopologies().stream()
                    .flatMap(StreamsGroupHeartbeatApi::topicNames)
                    .distinct()
                    .toList();
            used.stream()
                    .filter(org.apache.kafka.common.internals.Topic::isInternal)
                    .forEach(name -> {
                        throw new StreamsInvalidTopologyException(
                                "A Streams topology must not use Kafka's internal topic " + name);
                    });
            source.entries().requireTopics(used);
            coordinator.topicUpdater().refresh();
        }
        groupConfigs.prepareHeartbeat(request.data().groupId(), request.data().memberEpoch());
        return admission
                .heartbeat(
                        coordinator,
                        request.data(),
                        () -> coordinator.service().streamsGroupHeartbeat(source.context(), request.data()))
                .thenApplyAsync(
                        result -> {
                            if (!result.creatableTopics().isEmpty()) {
                                List<String> errors =
                                        create(result.creatableTopics().values(), source);
                                addToStatus(result.data(), errors);
                                coordinator.topicUpdater().refresh();
                            }
                            return new StreamsGroupHeartbeatResponse(result.data());
                        },
                        workers);
    }

    /** Kafka's coordinator takes these mistakes for failures of its own. */
    private static void requireValid(Topology topology) {
        if (topology.epoch() < 0) {
            throw new StreamsInvalidTopologyException("The epoch of a topology must not be negative.");
        }
        List<Subtopology> subtopologies = topology.subtopologies();
        if (subtopologies.stream().map(Subtopology::subtopologyId).distinct().count() < subtopologies.size()) {
            throw new StreamsInvalidTopologyException("Each subtopology must have a unique id.");
        }
    }

    private static Stream<String> topicNames(Subtopology subtopology) {
        return Stream.of(
                        subtopology.sourceTopics().stream(),
                        subtopology.repartitionSinkTopics().stream(),
                        subtopology.repartitionSourceTopics().stream().map(TopicInfo::name),
                        subtopology.stateChangelogTopics().stream().map(TopicInfo::name))
                .flatMap(names -> names);
    }

    private List<String> create(Collection<CreatableTopic> wanted, ClientRequestContext source) {
        EntryPermissions creation = source.topicCreation();
        List<String> denied = wanted.stream()
                .map(CreatableTopic::name)
                .filter(name -> !creation.allows(TOPIC, name))
                .toList();
        if (!denied.isEmpty()) {
            // As in Kafka, the application gets all of its topics or none.
            return List.of(
                    "The user does not have the CREATE permission on the topics " + String.join(", ", denied) + ".");
        }

        List<String> errors = new ArrayList<>();
        for (CreatableTopic topic : wanted) {
            Map<String, String> configs = new HashMap<>();
            topic.configs().forEach(config -> configs.put(config.name(), config.value()));
            ResultOrError<Topic> created =
                    source.createTopic(topics, new NewTopic(topic.name(), Optional.of(topic.numPartitions()), configs));
            if (created instanceof ResultOrError.Failure(var refusal)
                    && refusal.error() != KafkaError.TOPIC_ALREADY_EXISTS) {
                errors.add(topic.name() + ": " + refusal.message());
            }
        }
        return errors;
    }

    private static void addToStatus(StreamsGroupHeartbeatResponseData response, List<String> errors) {
        if (errors.isEmpty() || response.status() == null) {
            return;
        }
        response.status().stream()
                .filter(status ->
                        status.statusCode() == StreamsGroupHeartbeatResponse.Status.MISSING_INTERNAL_TOPICS.code())
                .forEach(status -> status.setStatusDetail(status.statusDetail() + " " + String.join(" ", errors)));
    }
}

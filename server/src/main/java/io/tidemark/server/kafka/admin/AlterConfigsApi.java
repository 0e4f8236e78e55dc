package io.tidemark.server.kafka.admin;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.record.KafkaError;
import io.tidemark.record.KafkaErrorDetails;
import io.tidemark.record.ResultOrError;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.apache.kafka.common.requests.AlterConfigsResponse;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsResponse;

/** Answers AlterConfigs and IncrementalAlterConfigs requests, which change the configs of topics. */
public final class AlterConfigsApi {
    private final TopicAdmin topics;

    public AlterConfigsApi(TopicAdmin topics) {
        this.topics = topics;
    }

    /** Converts a request into config changes. Needs the topic, because a change can depend on its current configs. */
    @FunctionalInterface
    private interface RequestedChanges {
        ResultOrError<List<TopicConfigChange>> changes(Topic topic);
    }

    /** Changes only the configs that the request contains. */
    public AbstractResponse answer(IncrementalAlterConfigsRequest request, ClientRequestContext source) {
        IncrementalAlterConfigsResponseData response = new IncrementalAlterConfigsResponseData();
        for (AlterConfigsResource resource : request.data().resources()) {
            Optional<KafkaErrorDetails> refusal = alter(
                    resource.resourceType(),
                    resource.resourceName(),
                    request.data().validateOnly(),
                    topic -> changes(topic, resource));
            response.responses()
                    .add(new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                            .setResourceType(resource.resourceType())
                            .setResourceName(resource.resourceName())
                            .setErrorCode(
                                    refusal.map(found -> found.error().code()).orElse((short) 0))
                            .setErrorMessage(
                                    refusal.map(KafkaErrorDetails::message).orElse(null)));
        }
        return new IncrementalAlterConfigsResponse(response);
    }

    private static ResultOrError<List<TopicConfigChange>> changes(Topic topic, AlterConfigsResource resource) {
        List<TopicConfigChange> changes = new ArrayList<>();
        for (AlterableConfig wanted : resource.configs()) {
            ResultOrError<TopicConfigChange> change = TopicConfigConverter.change(topic, wanted);
            if (change instanceof ResultOrError.Failure<TopicConfigChange> refused) {
                return ResultOrError.failure(refused.details());
            }
            change.map(changes::add);
        }
        return ResultOrError.of(changes);
    }

    /** Replaces all configs of the topic. A config that the request does not contain gets its default value again. */
    public AbstractResponse answer(AlterConfigsRequest request, ClientRequestContext source) {
        AlterConfigsResponseData response = new AlterConfigsResponseData();
        for (AlterConfigsRequestData.AlterConfigsResource resource :
                request.data().resources()) {
            Optional<KafkaErrorDetails> refusal = alter(
                    resource.resourceType(),
                    resource.resourceName(),
                    request.data().validateOnly(),
                    topic -> ResultOrError.of(replacements(topic, resource)));
            response.responses()
                    .add(new AlterConfigsResourceResponse()
                            .setResourceType(resource.resourceType())
                            .setResourceName(resource.resourceName())
                            .setErrorCode(
                                    refusal.map(found -> found.error().code()).orElse((short) 0))
                            .setErrorMessage(
                                    refusal.map(KafkaErrorDetails::message).orElse(null)));
        }
        return new AlterConfigsResponse(response);
    }

    private static List<TopicConfigChange> replacements(
            Topic topic, AlterConfigsRequestData.AlterConfigsResource resource) {
        List<TopicConfigChange> changes = new ArrayList<>();
        Set<String> set = new HashSet<>();
        for (AlterConfigsRequestData.AlterableConfig config : resource.configs()) {
            if (config.value() != null) {
                set.add(config.name());
                changes.add(TopicConfigChange.set(config.name(), config.value()));
            }
        }
        topic.config().overrides().keySet().stream()
                .filter(name -> !set.contains(name))
                .forEach(name -> changes.add(TopicConfigChange.reset(name)));
        return changes;
    }

    /** Returns the error; empty if the configs were changed. */
    private Optional<KafkaErrorDetails> alter(byte type, String name, boolean validateOnly, RequestedChanges wanted) {
        if (ConfigResource.Type.forId(type) != ConfigResource.Type.TOPIC) {
            return Optional.of(new KafkaErrorDetails(
                    KafkaError.INVALID_REQUEST,
                    "Only the configs of topics can be changed. The options of the server are given at its start."));
        }
        ResultOrError<?> altered = TopicName.parse(name)
                .then(topics::describe)
                .then(topic -> validateOnly
                        ? wanted.changes(topic).then(topic.config()::altered).map(topic::withConfig)
                        : topics.alterConfigs(topic.name(), wanted::changes));
        return altered instanceof ResultOrError.Failure<?> refused ? Optional.of(refused.details()) : Optional.empty();
    }
}

package io.tidemark.server.kafka.admin;

import io.tidemark.admin.GroupStore;
import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.ResultOrError;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.network.ErrorTexts;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfigChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.apache.kafka.common.requests.AlterConfigsResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsResponse;

/** Answers AlterConfigs and IncrementalAlterConfigs requests, which change the configs of topics and groups. */
public final class AlterConfigsApi {
    private final TopicAdmin topics;
    private final GroupStore groups;

    public AlterConfigsApi(TopicAdmin topics, GroupStore groups) {
        this.topics = topics;
        this.groups = groups;
    }

    /** Converts a request into config changes. Needs the topic, because a change can depend on its current configs. */
    @FunctionalInterface
    private interface RequestedChanges {
        ResultOrError<List<TopicConfigChange>> changes(Topic topic);
    }

    /** Changes only the configs that the request contains. */
    public AbstractResponse alter(IncrementalAlterConfigsRequest request, ClientRequestContext source) {
        IncrementalAlterConfigsResponseData response = new IncrementalAlterConfigsResponseData();
        Set<ConfigResource> repeated = AdminErrors.repeated(
                request.data().resources(), each -> resource(each.resourceType(), each.resourceName()));
        for (AlterConfigsResource asked : request.data().resources()) {
            ConfigResource resource = resource(asked.resourceType(), asked.resourceName());
            ApiError error = repeated.contains(resource)
                    ? invalid(AdminErrors.REPEATED)
                    : AdminErrors.denial(source.entries(), resource)
                            .orElseGet(() -> alterOne(
                                    resource,
                                    asked.configs(),
                                    source,
                                    request.data().validateOnly()));
            response.responses()
                    .add(new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                            .setResourceType(asked.resourceType())
                            .setResourceName(asked.resourceName())
                            .setErrorCode(error.error().code())
                            .setErrorMessage(error.message()));
        }
        return new IncrementalAlterConfigsResponse(response);
    }

    private ApiError alterOne(
            ConfigResource resource,
            Collection<AlterableConfig> operations,
            ClientRequestContext source,
            boolean validateOnly) {
        if (!AdminErrors.repeated(operations, AlterableConfig::name).isEmpty()) {
            return invalid("The request changes the same config more than once.");
        }
        for (AlterableConfig wanted : operations) {
            if (OpType.forId(wanted.configOperation()) == null || (wanted.value() == null && !isDelete(wanted))) {
                return invalid("The change to " + wanted.name() + " has no value, or an unknown operation.");
            }
        }
        if (resource.type() == ConfigResource.Type.BROKER && operations.stream().allMatch(AlterConfigsApi::isDelete)) {
            // A server has no changed configs, so there is nothing to delete. kafka-reassign-partitions does this.
            return ApiError.NONE;
        }
        if (resource.type() == ConfigResource.Type.GROUP) {
            return new GroupConfigChanger(groups, source, validateOnly).alter(resource.name(), operations);
        }
        return apply(resource, validateOnly, topic -> TopicConfigConverter.changes(topic, operations));
    }

    private static boolean isDelete(AlterableConfig wanted) {
        return wanted.configOperation() == OpType.DELETE.id();
    }

    /** Replaces all configs of a resource. A config that the request does not contain gets its default value again. */
    public AbstractResponse replace(AlterConfigsRequest request, ClientRequestContext source) {
        AlterConfigsResponseData response = new AlterConfigsResponseData();
        Set<ConfigResource> repeated = AdminErrors.repeated(
                request.data().resources(), each -> resource(each.resourceType(), each.resourceName()));
        for (AlterConfigsRequestData.AlterConfigsResource asked : request.data().resources()) {
            ConfigResource resource = resource(asked.resourceType(), asked.resourceName());
            ApiError error = repeated.contains(resource)
                    ? invalid(AdminErrors.REPEATED)
                    : AdminErrors.denial(source.entries(), resource)
                            .orElseGet(() -> replaceOne(
                                    resource, asked, source, request.data().validateOnly()));
            response.responses()
                    .add(new AlterConfigsResourceResponse()
                            .setResourceType(asked.resourceType())
                            .setResourceName(asked.resourceName())
                            .setErrorCode(error.error().code())
                            .setErrorMessage(error.message()));
        }
        return new AlterConfigsResponse(response);
    }

    private ApiError replaceOne(
            ConfigResource resource,
            AlterConfigsRequestData.AlterConfigsResource asked,
            ClientRequestContext source,
            boolean validateOnly) {
        for (AlterConfigsRequestData.AlterableConfig config : asked.configs()) {
            if (config.value() == null) {
                return invalid("The config " + config.name() + " is null. Omit it to use the default.");
            }
        }
        if (resource.type() == ConfigResource.Type.GROUP) {
            return new GroupConfigChanger(groups, source, validateOnly).replace(resource.name(), asked.configs());
        }
        return apply(resource, validateOnly, topic -> ResultOrError.of(replacements(topic, asked)));
    }

    private static List<TopicConfigChange> replacements(
            Topic topic, AlterConfigsRequestData.AlterConfigsResource resource) {
        List<TopicConfigChange> changes = new ArrayList<>();
        Set<String> set = new HashSet<>();
        for (AlterConfigsRequestData.AlterableConfig config : resource.configs()) {
            set.add(config.name());
            changes.add(TopicConfigChange.set(config.name(), config.value()));
        }
        // A config of a later release stays. The client has never seen it, so it has not left it out on purpose.
        topic.config().overrides().keySet().stream()
                .filter(name ->
                        !set.contains(name) && topic.config().described(name).isPresent())
                .forEach(name -> changes.add(TopicConfigChange.reset(name)));
        return changes;
    }

    private ApiError apply(ConfigResource resource, boolean validateOnly, RequestedChanges wanted) {
        if (resource.type() != ConfigResource.Type.TOPIC) {
            return invalid("Only topic and group configs can be changed. Server options are set at startup.");
        }
        return AdminErrors.of(AdminErrors.existingName(resource.name())
                .then(topics::describe)
                .then(topic -> validateOnly
                        ? wanted.changes(topic).then(changes -> topics.validateConfigs(topic.name(), changes))
                        : topics.alterConfigs(topic.name(), wanted::changes)));
    }

    private static ConfigResource resource(byte type, String name) {
        return new ConfigResource(ConfigResource.Type.forId(type), name);
    }

    private static ApiError invalid(String message) {
        return new ApiError(Errors.INVALID_REQUEST, ErrorTexts.shortened(message));
    }
}

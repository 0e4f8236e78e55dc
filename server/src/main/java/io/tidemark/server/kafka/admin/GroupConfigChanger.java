package io.tidemark.server.kafka.admin;

import io.tidemark.admin.GroupStore;
import io.tidemark.common.ResultOrError;
import io.tidemark.queue.group.GroupConfig;
import io.tidemark.queue.group.GroupConfigKey;
import io.tidemark.queue.group.GroupId;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.topic.TopicConfigChange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.resource.ResourceType;

/** Changes the configs of groups for one request, whose entries {@link AlterConfigsApi} has checked. */
record GroupConfigChanger(GroupStore groups, ClientRequestContext source, boolean validateOnly) {
    /** Changes only the named configs. */
    ApiError alter(String groupId, Collection<AlterableConfig> operations) {
        List<TopicConfigChange> changes = new ArrayList<>();
        for (AlterableConfig wanted : operations) {
            OpType operation = OpType.forId(wanted.configOperation());
            if (operation == OpType.SET) {
                changes.add(TopicConfigChange.set(wanted.name(), wanted.value()));
            } else if (operation == OpType.DELETE) {
                // Like Kafka, accept any name here, even an unknown one.
                GroupConfigKey.named(wanted.name()).ifPresent(key -> changes.add(reset(key)));
            } else {
                return new ApiError(
                        Errors.INVALID_CONFIG,
                        operation + " works only for list configs, and no group config is a list. Use SET.");
            }
        }
        return apply(groupId, changes);
    }

    /** Sets the named configs, and gives all others their defaults. */
    ApiError replace(String groupId, AlterConfigsRequestData.AlterableConfigCollection configs) {
        List<TopicConfigChange> changes = new ArrayList<>();
        configs.forEach(config -> changes.add(TopicConfigChange.set(config.name(), config.value())));
        Arrays.stream(GroupConfigKey.values())
                .filter(key -> configs.find(key.configName()) == null)
                .forEach(key -> changes.add(reset(key)));
        return apply(groupId, changes);
    }

    private ApiError apply(String groupId, List<TopicConfigChange> changes) {
        return GroupConfig.deadLetterTopicIn(changes)
                .flatMap(topic -> source.topicWrites().check(ResourceType.TOPIC, topic.value()))
                .orElseGet(() -> AdminErrors.of(GroupId.parse(groupId).then(id -> store(id, changes))));
    }

    private ResultOrError<GroupConfig> store(GroupId id, List<TopicConfigChange> changes) {
        return validateOnly ? groups.fresh(id).config().altered(changes) : groups.alterConfigs(id, changes);
    }

    private static TopicConfigChange reset(GroupConfigKey key) {
        return TopicConfigChange.reset(key.configName());
    }
}

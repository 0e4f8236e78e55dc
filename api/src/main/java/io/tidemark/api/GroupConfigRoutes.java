package io.tidemark.api;

import io.tidemark.admin.GroupStore;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.json.GroupConfigJson;
import io.tidemark.api.json.RequestBinder;
import io.tidemark.api.json.TopicRequestJson;
import io.tidemark.queue.QueueAdmin;
import io.tidemark.queue.group.GroupConfig;
import io.tidemark.queue.group.GroupId;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.wire.GroupConfigChanges;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** HTTP operations that read and change the configs of a group. The group needs no members, offsets or queues. */
record GroupConfigRoutes(GroupStore groups, QueueAdmin queues, GroupConfigJson resources) {

    Map<String, RouteHandler> byId() {
        return Map.of("listGroupConfigs", this::list, "alterGroupConfigs", this::alter);
    }

    private ApiReply list(ApiRequest request) {
        return ApiReply.json(200, resources.configs(groups.fresh(group(request))));
    }

    private ApiReply alter(ApiRequest request) {
        GroupId group = group(request);
        GroupConfigChanges alteration = RequestBinder.read(request.text(), GroupConfigChanges.class);
        List<TopicConfigChange> changes = TopicRequestJson.changes(alteration.data());
        GroupConfig.deadLetterTopicIn(changes)
                .ifPresent(
                        topic -> request.permissions().require(AclOperation.WRITE, ResourceType.TOPIC, topic.value()));
        if (alteration.validateOnly()) {
            request.changesNothing();
            HttpErrorConverter.valueOf(groups.fresh(group).config().altered(changes));
        } else {
            request.describeChange(TopicConfigRoutes.logged(changes));
            HttpErrorConverter.valueOf(queues.configureSeparate(group, changes));
        }
        return ApiReply.noContent();
    }

    static GroupId group(ApiRequest request) {
        return HttpErrorConverter.valueOf(GroupId.parse(request.variable("group_id")));
    }
}

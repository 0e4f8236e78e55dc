package io.tidemark.api.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.queue.group.Group;
import io.tidemark.queue.group.GroupConfig;
import io.tidemark.queue.group.GroupConfigKey;

/** Writes the configs of a group. */
public final class GroupConfigJson {
    private final String clusterId;

    public GroupConfigJson(String clusterId) {
        this.clusterId = clusterId;
    }

    public ObjectNode configs(Group group) {
        GroupConfig config = group.config();
        return RestResourcePathAndName.cluster(clusterId)
                .child("groups", "group", group.id().value())
                .list(
                        "configs",
                        "KafkaGroupConfigList",
                        config.described().stream()
                                .map(key -> config(config, key))
                                .toList());
    }

    private static ObjectNode config(GroupConfig config, GroupConfigKey key) {
        return StrictJsonMapper.object()
                .put("name", key.configName())
                .put("value", config.value(key))
                .put("is_default", !config.isSet(key));
    }
}

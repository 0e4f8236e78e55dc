package io.tidemark.api.json;

import io.tidemark.queue.group.Group;
import io.tidemark.queue.group.GroupConfig;
import io.tidemark.wire.GroupConfigList;

/** Writes the configs of a group. */
public final class GroupConfigJson {
    private final String clusterId;

    public GroupConfigJson(String clusterId) {
        this.clusterId = clusterId;
    }

    public GroupConfigList configs(Group group) {
        GroupConfig config = group.config();
        return new GroupConfigList(
                RestResourcePathAndName.cluster(clusterId)
                        .child("groups", "group", group.id().value())
                        .list("configs"),
                config.described().stream()
                        .map(key -> new GroupConfigList.Config(key.configName(), config.value(key), !config.isSet(key)))
                        .toList());
    }
}

package io.tidemark.wire;

import java.util.List;

/** All configs of a group. */
@ResourceKind("KafkaGroupConfigList")
public record GroupConfigList(ListMetadata metadata, List<GroupConfigList.Config> data)
        implements ResourceList<GroupConfigList.Config> {
    /** One config of a group. */
    public record Config(String name, String value, boolean isDefault) {}
}

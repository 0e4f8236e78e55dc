package io.tidemark.queue.group;

import io.tidemark.common.ResultOrError;
import io.tidemark.topic.TopicConfigChange;
import java.util.Map;
import java.util.TreeMap;

/** Creates the configs of a group for tests. */
public final class GroupConfigs {
    private GroupConfigs() {}

    public static ResultOrError<GroupConfig> of(Map<String, String> overrides) {
        return GroupConfig.DEFAULTS.altered(new TreeMap<>(overrides)
                .entrySet().stream()
                        .map(override -> TopicConfigChange.set(override.getKey(), override.getValue()))
                        .toList());
    }
}

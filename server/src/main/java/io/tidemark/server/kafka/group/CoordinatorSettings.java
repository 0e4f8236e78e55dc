package io.tidemark.server.kafka.group;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;

/** Settings of Kafka's group coordinator that suit Tidemark. */
final class CoordinatorSettings {
    private static final int PARTITIONS = 8;

    private static final Map<String, Object> TIDEMARK = Map.of(
            GroupCoordinatorConfig.OFFSETS_TOPIC_PARTITIONS_CONFIG,
            PARTITIONS,
            // A coordinator thread blocks while it appends to __consumer_offsets. Use one thread per partition, so that
            // the partitions do not wait for each other.
            GroupCoordinatorConfig.GROUP_COORDINATOR_NUM_THREADS_CONFIG,
            PARTITIONS,
            GroupCoordinatorConfig.GROUP_COORDINATOR_APPEND_LINGER_MS_CONFIG,
            50,
            GroupCoordinatorConfig.OFFSETS_RETENTION_MINUTES_CONFIG,
            90 * 24 * 60);

    private CoordinatorSettings() {}

    /** @param chosen settings that override the defaults of Tidemark and of Kafka */
    static AbstractConfig with(Map<String, String> chosen) {
        Map<String, Object> all = new HashMap<>(TIDEMARK);
        all.putAll(chosen);
        return new AbstractConfig(GroupCoordinatorConfig.CONFIG_DEF, all, false);
    }
}

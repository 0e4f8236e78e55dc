package io.tidemark.server.kafka.group;

import io.tidemark.queue.group.GroupConfigKey.Limits;
import java.util.HashMap;
import java.util.List;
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
        for (String prefix : List.of("group.consumer.", "group.share.", "group.streams.")) {
            // Clients can describe these settings, so they must be the limits that the configs of groups have.
            all.put(prefix + "min.session.timeout.ms", (int) Limits.SESSION_TIMEOUT.min());
            all.put(prefix + "max.session.timeout.ms", (int) Limits.SESSION_TIMEOUT.max());
            all.put(prefix + "min.heartbeat.interval.ms", (int) Limits.HEARTBEAT_INTERVAL.min());
        }
        all.putAll(chosen);
        return new AbstractConfig(GroupCoordinatorConfig.CONFIG_DEF, all, false);
    }
}

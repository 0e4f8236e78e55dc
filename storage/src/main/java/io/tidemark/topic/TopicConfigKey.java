package io.tidemark.topic;

import java.util.Optional;

/**
 * The definition of a topic config. Both ports and {@code apply} derive from it, and tests compare the manual with it.
 *
 * @param defaultValue the default value, written as Kafka's DescribeConfigs returns it
 * @param description present only for a config that Kafka does not have. The others have Kafka's text.
 */
public record TopicConfigKey(
        String name, ConfigType type, String defaultValue, Effect effect, Optional<String> description) {

    /**
     * What a config does. Each effect but the first and the last is that of a limit: a lower value can delete data, and
     * so needs confirmation. A value below 0 means no limit.
     */
    public enum Effect {
        /** It is about files, replicas, leaders or flushes. Clients can set it, so that tools for Kafka work. */
        NONE,
        EXPIRES_RECORDS,
        DELAYS_COMPACTION,
        EXPIRES_TOMBSTONES,
        HOLDS_FOR_TABLE,
        EXPIRES_ROWS,
        /** It has an effect, but is not a limit at which data is deleted. */
        DELETES_NOTHING
    }

    public boolean isKnownToKafka() {
        return description.isEmpty();
    }
}

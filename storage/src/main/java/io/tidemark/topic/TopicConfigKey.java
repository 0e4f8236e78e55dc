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

    /** What a config does. */
    public enum Effect {
        /** It is about files, replicas, leaders or flushes. Clients can set it, so that tools for Kafka work. */
        NONE,
        /** It is a number whose lowering can delete data, so {@code apply} asks for consent. Below 0 means no limit. */
        LOWERING_DELETES_DATA,
        OTHER
    }

    public boolean isKnownToKafka() {
        return description.isEmpty();
    }
}

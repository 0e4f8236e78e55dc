package io.tidemark.topic;

/**
 * A topic config with its current value, like in the response of Kafka's DescribeConfigs.
 *
 * @param value the current value, without spaces around it, and without duplicates in a list
 * @param source whether the value is the default or was set for the topic
 * @param hasEffect false if Tidemark only stores this config and does not use it
 */
public record DescribedTopicConfig(String name, String value, ConfigValueSource source, boolean hasEffect) {
    /**
     * Origin of a config value: the default, or a setting of the topic. The constants have the same names as in Kafka.
     */
    public enum ConfigValueSource {
        DYNAMIC_TOPIC_CONFIG,
        DEFAULT_CONFIG
    }

    /** Returns true if the topic does not set this config explicitly. */
    public boolean isDefault() {
        return source == ConfigValueSource.DEFAULT_CONFIG;
    }
}

package io.tidemark.wire;

/** Whether a value is the default, or has been set on the topic. */
public enum ConfigSource {
    DEFAULT_CONFIG,
    DYNAMIC_TOPIC_CONFIG
}

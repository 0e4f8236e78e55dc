package io.tidemark.topic;

/** A change of one config of a topic or a group, like in Kafka's IncrementalAlterConfigs (KIP-339). */
public sealed interface TopicConfigChange {

    String name();

    /** Sets the config {@code name} to a value. */
    record Assign(String name, String value) implements TopicConfigChange {}

    /** Resets the config {@code name} to its default value. */
    record Reset(String name) implements TopicConfigChange {}

    static TopicConfigChange set(String name, String value) {
        return new Assign(name, value);
    }

    static TopicConfigChange reset(String name) {
        return new Reset(name);
    }
}

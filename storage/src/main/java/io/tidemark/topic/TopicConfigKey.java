package io.tidemark.topic;

/**
 * The definition of a topic config: its name, valid values and default value.
 *
 * @param name the name of the config in Kafka
 * @param defaultValue the default value, written as Kafka's DescribeConfigs returns it
 * @param hasEffect false for configs about files, replicas, leaders and flushes, because Tidemark has none of these.
 *     Clients can still set and describe such a config, so that tools for Kafka work.
 * @param layout the lowest layout of a store in which every process knows the config
 */
record TopicConfigKey(String name, ConfigType type, String defaultValue, boolean hasEffect, int layout) {}

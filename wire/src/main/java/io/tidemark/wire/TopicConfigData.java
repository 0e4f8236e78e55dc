package io.tidemark.wire;

import java.util.List;

/**
 * One config of a topic.
 *
 * @param value The current value.
 * @param hasEffect Whether the config has an effect in Tidemark. Configs that concern a broker's files or replicas have
 *     none, and are only stored and returned.
 * @param synonyms All sources of a value for this config. The first one applies.
 */
@ResourceKind("KafkaTopicConfig")
public record TopicConfigData(
        Metadata metadata,
        String clusterId,
        String topicName,
        String name,
        String value,
        boolean isDefault,
        @Schema("const: false") boolean isReadOnly,
        @Schema("const: false") boolean isSensitive,
        OpenEnum<ConfigSource> source,
        boolean hasEffect,
        @Schema("minItems: 1") List<Synonym> synonyms)
        implements Resource {
    /** The value from one source. */
    public record Synonym(String name, String value, OpenEnum<ConfigSource> source) {}
}

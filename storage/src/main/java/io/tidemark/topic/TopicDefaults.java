package io.tidemark.topic;

import io.tidemark.common.ResultOrError;
import java.util.HashMap;
import java.util.Map;

/**
 * What a new topic gets if its creator does not choose. A topic keeps the defaults that it was created with, so other
 * defaults never delete the records of an existing topic.
 *
 * @param partitionCount the number of partitions, like Kafka's {@code num.partitions}
 * @param configs values that replace Kafka's defaults, by the name of the topic config. Without a
 *     {@code retention.ms} among them, retention is unlimited.
 */
public record TopicDefaults(int partitionCount, Map<String, String> configs) {
    private static final String RETENTION = TopicConfigKeys.RETENTION_MS.name();

    /** The defaults of both APIs, unless a server's options say otherwise. */
    public static final TopicDefaults STANDARD = new TopicDefaults(1, Map.of());

    /** The defaults of a Kafka broker, which keeps records for seven days. */
    public static final TopicDefaults KAFKA =
            new TopicDefaults(1, Map.of(RETENTION, TopicConfigKeys.RETENTION_MS.defaultValue()));

    /** @throws IllegalArgumentException if a topic cannot have these values */
    public TopicDefaults {
        configs = Map.copyOf(configs);
        if (partitionCount < 1) {
            throw new IllegalArgumentException("a topic cannot have " + partitionCount + " partitions");
        }
        if (TopicConfig.of(configs) instanceof ResultOrError.Failure<TopicConfig> refused) {
            throw new IllegalArgumentException(refused.details().message());
        }
    }

    /** Returns these defaults without compressed segments. */
    public TopicDefaults withPlainSegments() {
        Map<String, String> others = new HashMap<>(configs);
        others.remove(TopicConfig.SEGMENT_COMPRESSION);
        return new TopicDefaults(partitionCount, others);
    }

    /** Returns these defaults with compressed segments, unless they choose otherwise. */
    public TopicDefaults withCompressedSegments() {
        Map<String, String> all = new HashMap<>(configs);
        all.putIfAbsent(TopicConfig.SEGMENT_COMPRESSION, SegmentCompression.ZSTD.configValue());
        return new TopicDefaults(partitionCount, all);
    }

    /** Returns the defaults that a new topic stores. A config that a topic does not store has Kafka's default. */
    public Map<String, String> differencesFromKafka() {
        Map<String, String> differences = new HashMap<>(configs);
        differences.putIfAbsent(RETENTION, "-1");
        differences.remove(RETENTION, TopicConfigKeys.RETENTION_MS.defaultValue());
        return differences;
    }
}

package io.tidemark.wire;

import java.util.List;
import java.util.Optional;

/**
 * A topic.
 *
 * @param topicId A topic that is deleted and created again gets a new id.
 * @param isInternal Whether the name is that of one of Kafka's internal topics, to which clients do not write.
 * @param replicationFactor The value given when the topic was created, or 1. It has no effect, because the underlying
 *     stores replicate all data.
 * @param authorizedOperations Present only with {@code include_authorized_operations=true}.
 */
@ResourceKind("KafkaTopic")
public record TopicData(
        Metadata metadata,
        String clusterId,
        String topicName,
        @Schema("format: uuid") String topicId,
        boolean isInternal,
        int replicationFactor,
        @Range(min = 1) int partitionsCount,
        Related partitions,
        Related configs,
        Related partitionReassignments,
        Optional<List<String>> authorizedOperations)
        implements Resource {}

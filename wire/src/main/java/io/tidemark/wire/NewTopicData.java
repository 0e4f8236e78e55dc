package io.tidemark.wire;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Creates a topic.
 *
 * @param topicName 1 to 249 letters, digits, '.', '_' and '-'.
 * @param partitionsCount From 1 to 1,000. If it is absent or -1, the topic has one partition.
 * @param replicationFactor Stored and reported, but without effect, because the underlying stores replicate all data.
 * @param replicasAssignments An alternative to {@code partitions_count} and {@code replication_factor}, with one entry
 *     for each partition.
 * @param validateOnly If true, the request is validated, but no topic is created.
 */
public record NewTopicData(
        String topicName,
        @Schema("format: int32") Optional<Integer> partitionsCount,
        @Range(min = Short.MIN_VALUE, max = Short.MAX_VALUE) Optional<Integer> replicationFactor,
        @OmitEmpty @MaxItems(1_000) List<Assignment> replicasAssignments,
        @OmitEmpty @MaxItems(100) List<Config> configs,
        @OmitEmpty boolean validateOnly)
        implements Request {
    /**
     * The replicas of one partition.
     *
     * @param brokerIds Only the number of brokers matters.
     */
    @Schema("required: [partition_id, broker_ids]")
    public record Assignment(
            @PartitionNumber int partitionId,

            @OmitEmpty @MaxItems(Short.MAX_VALUE) @Schema("{minItems: 1, items: {type: integer}}")
            List<JsonNode> brokerIds) {}

    /** A topic config. */
    public record Config(String name, String value) {}

    public static NewTopicData of(String name, Optional<Integer> partitions, Map<String, String> configs) {
        List<Config> entries = configs.entrySet().stream()
                .map(config -> new Config(config.getKey(), config.getValue()))
                .toList();
        return new NewTopicData(name, partitions, Optional.empty(), List.of(), entries, /* validateOnly= */ false);
    }

    public NewTopicData asDryRun() {
        return new NewTopicData(
                topicName, partitionsCount, replicationFactor, replicasAssignments, configs, /* validateOnly= */ true);
    }
}

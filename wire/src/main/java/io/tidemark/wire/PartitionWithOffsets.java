package io.tidemark.wire;

/** The earliest and the latest offset of a partition. */
@ResourceKind("KafkaPartitionWithOffsets")
public record PartitionWithOffsets(
        Metadata metadata,
        String clusterId,
        String topicName,
        @PartitionNumber int partitionId,
        @Offset long earliestOffset,
        @Offset long latestOffset)
        implements Resource {}

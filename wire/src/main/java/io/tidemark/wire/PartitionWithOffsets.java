package io.tidemark.wire;

/** The earliest and the latest offset of a partition. */
@Kind("KafkaPartitionWithOffsets")
public record PartitionWithOffsets(
        Metadata metadata,
        String clusterId,
        String topicName,
        @PartitionId int partitionId,
        @Offset long earliestOffset,
        @Offset long latestOffset)
        implements Resource {}

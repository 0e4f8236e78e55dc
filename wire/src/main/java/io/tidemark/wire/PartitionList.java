package io.tidemark.wire;

import java.util.List;

/** All partitions of a topic. */
@ResourceKind("KafkaPartitionList")
public record PartitionList(ListMetadata metadata, List<PartitionData> data) implements ResourceList<PartitionData> {}

package io.tidemark.wire;

import java.util.List;

/** A group's lag in each partition for which it has committed an offset. */
@ResourceKind("KafkaConsumerLagList")
public record ConsumerLagList(ListMetadata metadata, List<ConsumerLag> data) implements ResourceList<ConsumerLag> {}

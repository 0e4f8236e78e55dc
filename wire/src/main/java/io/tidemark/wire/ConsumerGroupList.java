package io.tidemark.wire;

import java.util.List;

/** A list of consumer groups. */
@ResourceKind("KafkaConsumerGroupList")
public record ConsumerGroupList(ListMetadata metadata, List<ConsumerGroup> data)
        implements ResourceList<ConsumerGroup> {}

package io.tidemark.wire;

import java.util.List;

/** A list of consumer groups. */
@Kind("KafkaConsumerGroupList")
public record ConsumerGroupList(ListMetadata metadata, List<ConsumerGroup> data)
        implements ResourceList<ConsumerGroup> {}

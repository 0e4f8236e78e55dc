package io.tidemark.wire;

import java.util.List;

/** The members of a consumer group. */
@ResourceKind("KafkaConsumerList")
public record ConsumerList(ListMetadata metadata, List<ConsumerData> data) implements ResourceList<ConsumerData> {}

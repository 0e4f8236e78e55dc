package io.tidemark.wire;

import java.util.List;

/** The effect of an offset reset on each partition. */
@ResourceKind("KafkaConsumerGroupOffsetList")
public record ConsumerGroupOffsetList(ListMetadata metadata, List<Move> data) implements ResourceList<Move> {}

package io.tidemark.wire;

import java.util.List;

/** The effect of an offset reset on each partition. */
@Kind("KafkaConsumerGroupOffsetList")
public record ConsumerGroupOffsetList(ListMetadata metadata, List<Move> data) implements ResourceList<Move> {}

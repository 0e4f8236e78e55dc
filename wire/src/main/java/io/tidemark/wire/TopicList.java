package io.tidemark.wire;

import java.util.List;

/** One page of topics. */
@ResourceKind("KafkaTopicList")
public record TopicList(ListMetadata metadata, List<TopicData> data) implements ResourceList<TopicData> {}

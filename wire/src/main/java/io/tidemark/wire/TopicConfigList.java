package io.tidemark.wire;

import java.util.List;

/** All configs of a topic. */
@ResourceKind("KafkaTopicConfigList")
public record TopicConfigList(ListMetadata metadata, List<TopicConfigData> data)
        implements ResourceList<TopicConfigData> {}

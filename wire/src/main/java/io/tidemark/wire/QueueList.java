package io.tidemark.wire;

import java.util.List;
import java.util.Map;

/**
 * One page of the queues of all topics.
 *
 * @param unlistedQueues For each group that the caller may describe, the number of queues that this page omits because
 *     the caller may not describe their topics. The last page can therefore be empty.
 */
@ResourceKind("KafkaQueueList")
public record QueueList(ListMetadata metadata, List<QueueNameData> data, Map<String, Integer> unlistedQueues)
        implements ResourceList<QueueNameData> {}

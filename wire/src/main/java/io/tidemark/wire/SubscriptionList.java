package io.tidemark.wire;

import java.util.List;

/** One page of a topic's subscriptions. */
@ResourceKind("KafkaSubscriptionList")
public record SubscriptionList(ListMetadata metadata, List<SubscriptionData> data)
        implements ResourceList<SubscriptionData> {}

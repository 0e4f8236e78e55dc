package io.tidemark.wire;

import java.util.List;

/** The subscriptions of all topics that the caller may read. */
@ResourceKind("SubscriptionNameList")
public record SubscriptionNameList(ListMetadata metadata, List<SubscriptionNameList.Name> data)
        implements ResourceList<SubscriptionNameList.Name> {
    /** Identifies a subscription. */
    public record Name(String topicName, String subscriptionName) {}
}

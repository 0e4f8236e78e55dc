package io.tidemark.wire;

import java.util.List;

/** The list of clusters, which always has exactly one entry. */
@ResourceKind("KafkaClusterList")
public record ClusterList(ListMetadata metadata, List<ClusterData> data) implements ResourceList<ClusterData> {}

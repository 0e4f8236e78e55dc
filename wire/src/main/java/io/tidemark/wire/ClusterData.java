package io.tidemark.wire;

/**
 * The cluster. Some links lead nowhere: they exist because clients that are generated from Confluent's API require
 * them.
 */
@ResourceKind("KafkaCluster")
public record ClusterData(
        Metadata metadata,
        String clusterId,
        Related topics,
        Related consumerGroups,
        Related acls,
        Related brokers,
        Related brokerConfigs,
        Related partitionReassignments)
        implements Resource {}

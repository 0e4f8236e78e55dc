package io.tidemark.produce;

import io.tidemark.common.Bytes;
import io.tidemark.topic.TopicPartition;

/** A record batch from a client, and the partition to which it must be appended. The batch is not checked yet. */
public record PartitionBatch(TopicPartition partition, Bytes batch) {}

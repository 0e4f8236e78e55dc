package io.tidemark.api.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.log.OffsetLookupResult;
import io.tidemark.topic.TopicPartition;

/** Writes the offsets of partitions as JSON. As in Kafka, -1 means that an offset or a timestamp does not exist. */
public final class PartitionOffsetsJson {
    private static final long NONE = -1;

    private PartitionOffsetsJson() {}

    public static ObjectNode partitionOffset(TopicPartition partition, OffsetLookupResult listed) {
        ObjectNode json = StrictJsonMapper.object().put("kind", "KafkaPartitionOffset");
        putPartition(json, partition);
        putOffset(json, listed);
        return json;
    }

    public static ObjectNode earliestAndLatest(
            String clusterId, TopicPartition partition, OffsetLookupResult earliest, OffsetLookupResult latest) {
        ObjectNode json = RestResourcePathAndName.topic(clusterId, partition.topic())
                .child("partitions", "partition", Integer.toString(partition.partition()))
                .describe("KafkaPartitionWithOffsets")
                .put("cluster_id", clusterId);
        putPartition(json, partition);
        return json.put("earliest_offset", earliest.offset().orElse(NONE))
                .put("latest_offset", latest.offset().orElse(NONE));
    }

    /** Adds the fields {@code topic_name} and {@code partition_id} to a JSON object. */
    static void putPartition(ObjectNode json, TopicPartition partition) {
        json.put("topic_name", partition.topic().value()).put("partition_id", partition.partition());
    }

    static void putOffset(ObjectNode json, OffsetLookupResult listed) {
        json.put("offset", listed.offset().orElse(NONE))
                .put("timestamp", listed.timestampMs().orElse(NONE))
                .put("leader_epoch", listed.leaderEpoch().orElse((int) NONE));
    }
}

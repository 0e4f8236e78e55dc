package io.tidemark.api.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.PermissionChecker;
import io.tidemark.log.PartitionOffsetsAndSize;
import io.tidemark.partition.keyindex.KeyIndexStatusReader;
import io.tidemark.produce.ErasureService;
import io.tidemark.topic.DescribedTopicConfig;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Writes topics, configs and partitions in the format of Confluent's REST v3. Clients that are generated from v3 reject
 * a resource without its required links, so these are present even where Tidemark has nothing behind them.
 */
public final class TopicReplyJson {
    /** The operations that Kafka knows for a topic. */
    private static final List<String> TOPIC_OPERATIONS =
            List.of("ALTER", "ALTER_CONFIGS", "CREATE", "DELETE", "DESCRIBE", "DESCRIBE_CONFIGS", "READ", "WRITE");

    private final String clusterId;

    public TopicReplyJson(String clusterId) {
        this.clusterId = clusterId;
    }

    public ObjectNode cluster() {
        RestResourcePathAndName cluster = RestResourcePathAndName.cluster(clusterId);
        ObjectNode json = cluster.describe("KafkaCluster").put("cluster_id", clusterId);
        cluster.putRelated(json, "topics");
        cluster.putRelated(json, "consumer_groups", "consumer-groups");
        cluster.putRelated(json, "acls");
        cluster.putRelated(json, "brokers");
        cluster.putRelated(json, "broker_configs", "broker-configs");
        cluster.putRelated(json, "partition_reassignments", "topics/-/partitions/-/reassignment");
        return json;
    }

    public ObjectNode clusters() {
        return RestResourcePathAndName.clusters(cluster());
    }

    /**
     * Returns the JSON for a list of topics.
     *
     * @param next the token for the next page; absent on the last page
     */
    public ObjectNode topics(List<Topic> topics, Optional<String> next) {
        return RestResourcePathAndName.cluster(clusterId)
                .list(
                        "topics",
                        "KafkaTopicList",
                        next,
                        topics.stream().map(this::topic).toList());
    }

    public ObjectNode topic(Topic topic) {
        RestResourcePathAndName resource = RestResourcePathAndName.topic(clusterId, topic.name());
        ObjectNode json = putNames(resource.describe("KafkaTopic"), topic)
                .put("topic_id", topic.id().toString())
                .put("is_internal", topic.name().isInternal())
                .put("replication_factor", topic.replicationFactor())
                .put("partitions_count", topic.partitionCount());
        resource.putRelated(json, "partitions");
        resource.putRelated(json, "configs");
        resource.putRelated(json, "partition_reassignments", "partitions/-/reassignment");
        return json;
    }

    /** Adds the field {@code authorized_operations} to the JSON of a topic. */
    public static void putAuthorizedOperations(ObjectNode topic, PermissionChecker permissions) {
        String name = topic.path("topic_name").asText();
        TOPIC_OPERATIONS.stream()
                .filter(operation -> permissions.allows(AclOperation.valueOf(operation), ResourceType.TOPIC, name))
                .forEach(topic.putArray("authorized_operations")::add);
    }

    public ObjectNode partitions(
            Topic topic,
            List<PartitionOffsetsAndSize> statuses,
            Map<Integer, KeyIndexStatusReader.Status> keyIndexes,
            Map<Integer, ErasureService.Status> erasures) {
        return RestResourcePathAndName.topic(clusterId, topic.name())
                .list(
                        "partitions",
                        "KafkaPartitionList",
                        IntStream.range(0, topic.partitionCount())
                                .mapToObj(partition ->
                                        partition(topic, partition, statuses.get(partition), keyIndexes, erasures))
                                .toList());
    }

    public ObjectNode partition(
            Topic topic,
            int partition,
            PartitionOffsetsAndSize status,
            Map<Integer, KeyIndexStatusReader.Status> keyIndexes,
            Map<Integer, ErasureService.Status> erasures) {
        RestResourcePathAndName resource = RestResourcePathAndName.topic(clusterId, topic.name())
                .child("partitions", "partition", Integer.toString(partition));
        ObjectNode json = putNames(resource.describe("KafkaPartition"), topic)
                .put("partition_id", partition)
                .put("log_start_offset", status.offsets().logStartOffset())
                .put("last_stable_offset", status.offsets().lastStableOffset())
                .put("high_watermark", status.offsets().highWatermark())
                .put("size_bytes", status.sizeBytes())
                .put("stored_bytes", status.storedBytes());
        status.offsets()
                .dropped()
                .ranges()
                .forEach(range -> json.withArrayProperty("dropped_offsets")
                        .addObject()
                        .put("from_offset", range.from())
                        .put("to_offset", range.to()));
        Optional.ofNullable(keyIndexes.get(partition))
                .ifPresent(index -> json.putObject("key_index")
                        .put("indexed", index.indexed())
                        .put("missing", index.missing())
                        .put("recent", index.recent()));
        Optional.ofNullable(erasures.get(partition)).ifPresent(orders -> {
            ObjectNode counts = json.putObject("erasures")
                    .put("erasing", orders.erasing())
                    .put("tombstones", orders.tombstones())
                    .put("failed", orders.failed())
                    .put("oldest_timestamp", orders.oldestMs());
            orders.offsets().ifPresent(offsets -> offsets.forEach(counts.putArray("offsets")::add));
        });
        resource.putRelated(json, "replicas");
        resource.putRelated(json, "reassignment");
        return json;
    }

    public ObjectNode configs(Topic topic) {
        return RestResourcePathAndName.topic(clusterId, topic.name())
                .list(
                        "configs",
                        "KafkaTopicConfigList",
                        topic.config().describedWithOwnDefaults().stream()
                                .map(config -> config(topic, config))
                                .toList());
    }

    public ObjectNode config(Topic topic, DescribedTopicConfig config) {
        RestResourcePathAndName resource =
                RestResourcePathAndName.topic(clusterId, topic.name()).child("configs", "config", config.name());
        ObjectNode json = putNames(resource.describe("KafkaTopicConfig"), topic)
                .put("name", config.name())
                .put("value", config.value())
                .put("is_default", config.isDefault())
                .put("is_read_only", false)
                .put("is_sensitive", false)
                .put("source", config.source().name())
                .put("has_effect", config.hasEffect());
        ArrayNode synonyms = json.putArray("synonyms");
        if (!config.isDefault()) {
            putSynonym(synonyms, config);
        }
        TopicConfig.DEFAULTS
                .described(config.name())
                .map(kafkas -> new DescribedTopicConfig(
                        kafkas.name(),
                        topic.config().defaults().getOrDefault(kafkas.name(), kafkas.value()),
                        kafkas.source(),
                        kafkas.hasEffect()))
                .ifPresent(each -> putSynonym(synonyms, each));
        return json;
    }

    private ObjectNode putNames(ObjectNode json, Topic topic) {
        return json.put("cluster_id", clusterId).put("topic_name", topic.name().value());
    }

    private static void putSynonym(ArrayNode synonyms, DescribedTopicConfig config) {
        synonyms.addObject()
                .put("name", config.name())
                .put("value", config.value())
                .put("source", config.source().name());
    }
}

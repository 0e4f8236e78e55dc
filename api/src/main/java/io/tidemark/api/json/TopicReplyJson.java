package io.tidemark.api.json;

import io.tidemark.api.http.PermissionChecker;
import io.tidemark.log.PartitionOffsets;
import io.tidemark.log.PartitionOffsetsAndSize;
import io.tidemark.partition.keyindex.KeyIndexStatusReader;
import io.tidemark.produce.ErasureService;
import io.tidemark.topic.DescribedTopicConfig;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.wire.ClusterData;
import io.tidemark.wire.ClusterList;
import io.tidemark.wire.ConfigSource;
import io.tidemark.wire.OpenEnum;
import io.tidemark.wire.PartitionData;
import io.tidemark.wire.PartitionList;
import io.tidemark.wire.TopicConfigData;
import io.tidemark.wire.TopicConfigData.Synonym;
import io.tidemark.wire.TopicConfigList;
import io.tidemark.wire.TopicData;
import io.tidemark.wire.TopicList;
import java.util.ArrayList;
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

    public ClusterData cluster() {
        RestResourcePathAndName cluster = RestResourcePathAndName.cluster(clusterId);
        return new ClusterData(
                cluster.metadata(),
                clusterId,
                cluster.related("topics"),
                cluster.related("consumer-groups"),
                cluster.related("acls"),
                cluster.related("brokers"),
                cluster.related("broker-configs"),
                cluster.related("topics/-/partitions/-/reassignment"));
    }

    public ClusterList clusters() {
        return new ClusterList(RestResourcePathAndName.clusters(), List.of(cluster()));
    }

    /**
     * Returns one page of topics.
     *
     * @param next the token for the next page; absent on the last page
     * @param permissions present if the topics should list their authorized operations
     */
    public TopicList topics(List<Topic> topics, Optional<String> next, Optional<PermissionChecker> permissions) {
        return new TopicList(
                RestResourcePathAndName.cluster(clusterId).list("topics", next),
                topics.stream().map(topic -> topic(topic, permissions)).toList());
    }

    public TopicData topic(Topic topic) {
        return topic(topic, Optional.empty());
    }

    /** @param permissions present if the topic should list its authorized operations */
    public TopicData topic(Topic topic, Optional<PermissionChecker> permissions) {
        RestResourcePathAndName resource = resource(topic);
        return new TopicData(
                resource.metadata(),
                clusterId,
                topic.name().value(),
                topic.id().toString(),
                topic.name().isInternal(),
                topic.replicationFactor(),
                topic.partitionCount(),
                resource.related("partitions"),
                resource.related("configs"),
                resource.related("partitions/-/reassignment"),
                permissions.map(caller -> authorizedOperations(topic.name().value(), caller)));
    }

    /** Returns the operations that the caller may perform on the topic. */
    private static List<String> authorizedOperations(String topic, PermissionChecker permissions) {
        return TOPIC_OPERATIONS.stream()
                .filter(operation -> permissions.allows(AclOperation.valueOf(operation), ResourceType.TOPIC, topic))
                .toList();
    }

    public PartitionList partitions(
            Topic topic,
            List<PartitionOffsetsAndSize> statuses,
            Map<Integer, KeyIndexStatusReader.Status> keyIndexes,
            Map<Integer, ErasureService.Status> erasures) {
        return new PartitionList(
                resource(topic).list("partitions"),
                IntStream.range(0, topic.partitionCount())
                        .mapToObj(
                                partition -> partition(topic, partition, statuses.get(partition), keyIndexes, erasures))
                        .toList());
    }

    public PartitionData partition(
            Topic topic,
            int partition,
            PartitionOffsetsAndSize status,
            Map<Integer, KeyIndexStatusReader.Status> keyIndexes,
            Map<Integer, ErasureService.Status> erasures) {
        RestResourcePathAndName resource =
                resource(topic).child("partitions", "partition", Integer.toString(partition));
        PartitionOffsets offsets = status.offsets();
        return new PartitionData(
                resource.metadata(),
                clusterId,
                topic.name().value(),
                partition,
                offsets.logStartOffset(),
                offsets.lastStableOffset(),
                offsets.highWatermark(),
                status.sizeBytes(),
                status.storedBytes(),
                offsets.dropped().ranges().stream()
                        .map(range -> new PartitionData.DroppedRange(range.from(), range.to()))
                        .toList(),
                Optional.ofNullable(keyIndexes.get(partition)).map(TopicReplyJson::keyIndex),
                Optional.ofNullable(erasures.get(partition)).map(TopicReplyJson::erasures),
                resource.related("replicas"),
                resource.related("reassignment"));
    }

    private static PartitionData.KeyIndex keyIndex(KeyIndexStatusReader.Status status) {
        return new PartitionData.KeyIndex(status.indexed(), status.missing(), status.recent());
    }

    private static PartitionData.Erasures erasures(ErasureService.Status status) {
        return new PartitionData.Erasures(
                status.erasing(), status.tombstones(), status.failed(), status.oldestMs(), status.offsets());
    }

    public TopicConfigList configs(Topic topic) {
        return new TopicConfigList(
                resource(topic).list("configs"),
                topic.config().describedWithOwnDefaults().stream()
                        .map(config -> config(topic, config))
                        .toList());
    }

    public TopicConfigData config(Topic topic, DescribedTopicConfig config) {
        return new TopicConfigData(
                resource(topic).child("configs", "config", config.name()).metadata(),
                clusterId,
                topic.name().value(),
                config.name(),
                config.value(),
                config.isDefault(),
                /* isReadOnly= */ false,
                /* isSensitive= */ false,
                source(config),
                config.hasEffect(),
                synonyms(topic, config));
    }

    private static List<Synonym> synonyms(Topic topic, DescribedTopicConfig config) {
        List<Synonym> synonyms = new ArrayList<>();
        if (!config.isDefault()) {
            synonyms.add(new Synonym(config.name(), config.value(), source(config)));
        }
        TopicConfig.DEFAULTS.described(config.name()).ifPresent(kafkaDefault -> {
            String value = topic.config().defaults().getOrDefault(kafkaDefault.name(), kafkaDefault.value());
            synonyms.add(new Synonym(kafkaDefault.name(), value, source(kafkaDefault)));
        });
        return synonyms;
    }

    private static OpenEnum<ConfigSource> source(DescribedTopicConfig config) {
        return switch (config.source()) {
            case DEFAULT_CONFIG -> OpenEnum.of(ConfigSource.DEFAULT_CONFIG);
            case DYNAMIC_TOPIC_CONFIG -> OpenEnum.of(ConfigSource.DYNAMIC_TOPIC_CONFIG);
        };
    }

    private RestResourcePathAndName resource(Topic topic) {
        return RestResourcePathAndName.topic(clusterId, topic.name());
    }
}

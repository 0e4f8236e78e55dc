package io.tidemark.admin;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicDefaults;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * A request to create a topic. The values come from the client and are not checked yet.
 *
 * @param partitionCount number of partitions. If it is empty or -1, the topic gets the default number. Kafka's
 *     clients send -1 for this.
 * @param configs config values by name. Configs that are not in this map get their default values.
 * @param replicationFactor the value for {@link Topic#replicationFactor}. A number below 1 counts as none.
 */
public record NewTopic(
        String name,
        Optional<Integer> partitionCount,
        Map<String, String> configs,
        Optional<Integer> replicationFactor) {
    /** The default number of partitions, unless {@link TopicDefaults} has another one. */
    public static final int DEFAULT_PARTITIONS = 1;

    /** Maximum number of partitions. With more, creating the topic could take longer than one request may run. */
    public static final int MAX_PARTITIONS = 1_000;

    private static final int USE_DEFAULT = -1;

    public NewTopic {
        configs = Map.copyOf(configs);
    }

    /** Creates a request without a replication factor. */
    public NewTopic(String name, Optional<Integer> partitionCount, Map<String, String> configs) {
        this(name, partitionCount, configs, Optional.empty());
    }

    /**
     * Checks this request. Returns the topic to create, or the first error that was found. Like Kafka, checks the
     * configs before the partition count.
     */
    ResultOrError<Topic> topic(TopicName checkedName, TopicId id, Instant createdAt, TopicDefaults defaults) {
        Optional<Integer> replicas = replicationFactor.filter(factor -> factor > 0);
        return TopicConfig.of(configs, defaults.differencesFromKafka())
                .then(config -> partitions(defaults.partitionCount())
                        .map(count -> new Topic(checkedName, id, count, config, createdAt, false, replicas)));
    }

    private ResultOrError<Integer> partitions(int defaultCount) {
        int count = partitionCount.filter(given -> given != USE_DEFAULT).orElse(defaultCount);
        if (count < 1 || count > MAX_PARTITIONS) {
            return ResultOrError.failure(
                    KafkaError.INVALID_PARTITIONS,
                    "A topic can have 1 to " + MAX_PARTITIONS + " partitions, but the request has " + count
                            + ". Use -1 for the default of " + defaultCount + ".");
        }
        return ResultOrError.of(count);
    }
}

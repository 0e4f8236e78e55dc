package io.tidemark.partition;

import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds topics by name, and partitions by topic name and partition number. Thread-safe. */
public final class TopicAndPartitionFinder {
    private static final Logger LOG = LoggerFactory.getLogger(TopicAndPartitionFinder.class);

    private final TopicCache topics;

    public TopicAndPartitionFinder(TopicCache topics) {
        this.topics = topics;
    }

    /** A partition that was found, with its topic. */
    public record ResolvedPartition(Topic topic, PartitionId id) {}

    /**
     * Returns the topic, or UNKNOWN_TOPIC_OR_PARTITION if it does not exist.
     *
     * @param partitions the partitions that the caller wants to use. If the cached topic lacks one, the topic is read
     *     again, because the partition may be new.
     */
    public ResultOrError<Topic> topic(TopicName name, Collection<Integer> partitions) {
        Optional<Topic> cached = topics.cachedOrRead(name);
        if (cached.isEmpty()) {
            return ResultOrError.failure(unknown("There is no topic " + name + "."));
        }
        if (partitions.stream().allMatch(cached.get()::hasPartition)) {
            return ResultOrError.of(cached.get());
        }
        return topics.fresh(name).map(ResultOrError::of).orElseGet(() -> ResultOrError.failure(deleted(name)));
    }

    /** Returns the topic if that needs no request. */
    public Optional<Topic> cached(TopicName name) {
        return topics.cached(name);
    }

    /** Reads the topic from the store. Returns UNKNOWN_TOPIC_OR_PARTITION if it or one of the partitions is missing. */
    public ResultOrError<Topic> topicNow(TopicName name, Collection<Integer> partitions) {
        topics.forget(name);
        return topic(name, List.of())
                .then(topic -> partitions.stream()
                        .filter(partition -> !topic.hasPartition(partition))
                        .findAny()
                        .map(missing -> find(topic, missing).map(ResolvedPartition::topic))
                        .orElseGet(() -> ResultOrError.of(topic)));
    }

    /** Returns the partition, or UNKNOWN_TOPIC_OR_PARTITION if it does not exist. */
    public ResultOrError<ResolvedPartition> find(TopicPartition partition) {
        return topic(partition.topic(), List.of(partition.partition()))
                .then(topic -> find(topic, partition.partition()));
    }

    /** Returns the partition of the topic, or UNKNOWN_TOPIC_OR_PARTITION if it does not exist. */
    public static ResultOrError<ResolvedPartition> find(Topic topic, int partition) {
        if (topic.hasPartition(partition)) {
            return ResultOrError.of(new ResolvedPartition(topic, topic.partition(partition)));
        }
        return ResultOrError.failure(unknown("Topic " + topic.name() + " has no partition " + partition
                + ". Its highest partition number is " + (topic.partitionCount() - 1) + "."));
    }

    /**
     * Returns a partition if clients may write to it. Returns INVALID_TOPIC_EXCEPTION for Kafka's internal topics, and
     * UNKNOWN_TOPIC_OR_PARTITION if the partition does not exist.
     */
    public ResultOrError<ResolvedPartition> findWritable(TopicPartition partition) {
        return topic(partition.topic(), List.of(partition.partition()))
                .then(topic -> findWritable(topic, partition.partition()));
    }

    /**
     * Returns a partition like {@link #findWritable(TopicPartition)}, but always reads the topic from the store,
     * because the cached topic may be stale.
     */
    public ResultOrError<ResolvedPartition> findWritableNow(TopicPartition partition) {
        topics.forget(partition.topic());
        return findWritable(partition);
    }

    /**
     * Returns a partition if clients may write to it. Returns INVALID_TOPIC_EXCEPTION for Kafka's internal topics, and
     * UNKNOWN_TOPIC_OR_PARTITION if the partition does not exist.
     */
    public static ResultOrError<ResolvedPartition> findWritable(Topic topic, int partition) {
        ResultOrError<ResolvedPartition> found = find(topic, partition);
        if (found instanceof ResultOrError.Success<ResolvedPartition>
                && topic.name().isInternal()) {
            return ResultOrError.failure(
                    KafkaError.INVALID_TOPIC_EXCEPTION,
                    "Topic " + topic.name() + " has the name of an internal Kafka topic. Clients cannot write to it.");
        }
        return found;
    }

    /**
     * Reads the topic again to find out why a partition has no head. Returns the error for the client:
     *
     * <ul>
     *   <li>UNKNOWN_TOPIC_OR_PARTITION if the topic was deleted
     *   <li>UNKNOWN_TOPIC_ID if the topic was deleted and created again; the client can retry
     *   <li>KAFKA_STORAGE_ERROR if the topic still exists, which means that the head was lost
     * </ul>
     */
    public KafkaErrorDetails missingHead(Topic topic) {
        Optional<Topic> now = topics.fresh(topic.name());
        if (now.isEmpty()) {
            return deleted(topic.name());
        }
        if (now.get().id().equals(topic.id())) {
            LOG.error("the head item of a partition is missing, topic={} id={}", topic.name(), topic.id());
            return new KafkaErrorDetails(
                    KafkaError.KAFKA_STORAGE_ERROR,
                    "A partition of topic " + topic.name() + " cannot be found. The server log has the details.");
        }
        return new KafkaErrorDetails(
                KafkaError.UNKNOWN_TOPIC_ID,
                "Topic " + topic.name()
                        + " was just deleted and recreated. The request had no effect, so send it again.");
    }

    private static KafkaErrorDetails deleted(TopicName name) {
        return unknown("Topic " + name + " was deleted.");
    }

    private static KafkaErrorDetails unknown(String message) {
        return new KafkaErrorDetails(KafkaError.UNKNOWN_TOPIC_OR_PARTITION, message);
    }
}

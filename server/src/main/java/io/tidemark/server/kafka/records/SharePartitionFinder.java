package io.tidemark.server.kafka.records;

import static org.apache.kafka.common.resource.ResourceType.TOPIC;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.QueuePartition;
import io.tidemark.queue.group.GroupId;
import io.tidemark.server.kafka.permission.EntryPermissions;
import io.tidemark.topic.Topic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/** Finds the partitions of one request of a share consumer. It looks up each topic once, and checks its permission. */
final class SharePartitionFinder {
    private final GroupId group;
    private final Map<Uuid, ResultOrError<Topic>> found = new HashMap<>();

    /** @param all those that {@link #find} will be asked for */
    SharePartitionFinder(TopicAdmin topics, GroupId group, EntryPermissions permissions, Stream<SessionPartition> all) {
        this.group = group;
        all.collect(Collectors.toMap(SessionPartition::topicId, SessionPartition::number, Math::max))
                .forEach((id, highest) -> found.put(
                        id,
                        topics.find(TopicNameResolver.id(id))
                                .then(topic ->
                                        permissions.allows(TOPIC, topic.name().value())
                                                // This reads the topic again if the partition may be new.
                                                ? topics.find(topic.name(), List.of(Math.max(0, highest)))
                                                : permissions.deniedTopic())));
    }

    /** Returns the partition, or else reports the error. */
    Optional<QueuePartition> find(SessionPartition partition, Consumer<KafkaErrorDetails> onError) {
        ResultOrError<QueuePartition> result =
                Objects.requireNonNull(found.get(partition.topicId())).then(topic -> in(topic, partition));
        if (result instanceof ResultOrError.Failure(var error)) {
            onError.accept(error);
        }
        return result.toOptional();
    }

    private ResultOrError<QueuePartition> in(Topic topic, SessionPartition partition) {
        if (!topic.id().equals(TopicNameResolver.id(partition.topicId()))) {
            return ResultOrError.failure(KafkaError.UNKNOWN_TOPIC_ID, "The topic " + topic.name() + " was deleted.");
        }
        return topic.hasPartition(partition.number())
                ? ResultOrError.of(
                        new QueuePartition(new QueueName(topic.name(), group), topic.partition(partition.number())))
                : ResultOrError.failure(
                        KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
                        "Topic " + topic.name() + " has no partition " + partition.number() + ".");
    }
}

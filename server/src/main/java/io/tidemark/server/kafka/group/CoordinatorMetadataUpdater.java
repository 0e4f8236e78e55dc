package io.tidemark.server.kafka.group;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.record.KafkaError;
import io.tidemark.record.ResultOrError;
import io.tidemark.server.kafka.records.TopicNameResolver;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;

/**
 * Tells Kafka's group coordinator which topics exist. The coordinator needs the topics to assign partitions, and to
 * delete the offsets of deleted topics. Thread-safe.
 */
final class CoordinatorMetadataUpdater {
    private final TopicAdmin topics;
    private final GroupCoordinator coordinator;
    private volatile boolean isUsed;

    private volatile Map<TopicId, Topic> known = Map.of();

    // The topic metadata that the group coordinator last received. Guarded by "this".
    private MetadataImage image = MetadataImage.EMPTY;

    CoordinatorMetadataUpdater(TopicAdmin topics, GroupCoordinator coordinator) {
        this.topics = topics;
        this.coordinator = coordinator;
    }

    /** Makes the next {@link #refreshIfUsed} reload the list of topics. Call this when a group request arrives. */
    void use() {
        isUsed = true;
    }

    /**
     * Reloads the group coordinator's list of topics, but only if a group request has arrived since the previous call.
     * This saves store reads while no client uses consumer groups.
     */
    void refreshIfUsed() {
        if (isUsed) {
            isUsed = false;
            refresh();
        }
    }

    /**
     * Reloads the group coordinator's list of topics if this topic's id is not in the list.
     *
     * <p>Call this before reading or committing offsets. Offsets that were committed in a transaction have only a topic
     * name, no topic id. So a new topic could inherit them from a deleted topic with the same name. The reload prevents
     * this: it deletes the offsets of deleted topics.
     */
    void add(Topic topic) {
        if (!known.containsKey(topic.id())) {
            refresh();
        }
    }

    /** Reads the list of topics, and tells the coordinator what has changed. */
    synchronized void refresh() {
        Map<TopicId, Topic> current = all();
        MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
        boolean isChanged = false;
        for (Topic topic : known.values()) {
            if (!current.containsKey(topic.id())) {
                if (isDeleted(topic)) {
                    delta.replay(new RemoveTopicRecord().setTopicId(TopicNameResolver.uuid(topic.id())));
                    isChanged = true;
                } else {
                    current.put(topic.id(), topic);
                }
            }
        }
        for (Topic topic : current.values()) {
            int before = Optional.ofNullable(known.get(topic.id()))
                    .map(Topic::partitionCount)
                    .orElse(0);
            isChanged |= before < topic.partitionCount();
            add(delta, topic, before);
        }
        known = Map.copyOf(current);
        if (isChanged) {
            image = delta.apply(new MetadataProvenance(image.offset() + 1, 0, 0, true));
            coordinator.onMetadataUpdate(delta, image);
        }
    }

    private Map<TopicId, Topic> all() {
        Map<TopicId, Topic> all = new HashMap<>();
        topics.all().forEach(topic -> all.put(topic.id(), topic));
        return all;
    }

    /**
     * Reads one topic to confirm that it was deleted. Listing all topics is not enough: a listing can miss a topic
     * while others are created or deleted.
     */
    private boolean isDeleted(Topic topic) {
        ResultOrError<Topic> now = topics.describe(topic.name());
        return now instanceof ResultOrError.Success<Topic> success
                ? !success.value().id().equals(topic.id())
                : ((ResultOrError.Failure<Topic>) now).details().error() == KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
    }

    private static void add(MetadataDelta delta, Topic topic, int partitionsBefore) {
        if (partitionsBefore == 0) {
            delta.replay(
                    new TopicRecord().setName(topic.name().value()).setTopicId(TopicNameResolver.uuid(topic.id())));
        }
        for (int partition = partitionsBefore; partition < topic.partitionCount(); partition++) {
            delta.replay(new PartitionRecord()
                    .setTopicId(TopicNameResolver.uuid(topic.id()))
                    .setPartitionId(partition)
                    .setReplicas(List.of())
                    .setIsr(List.of())
                    .setLeader(-1));
        }
    }
}

package io.tidemark.server.kafka.group;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.server.kafka.records.TopicNameResolver;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;

/**
 * Tells Kafka's group coordinator which topics exist. The coordinator needs the topics to assign partitions, and to
 * delete the offsets of deleted topics. Thread-safe.
 */
final class CoordinatorMetadataUpdater {
    /** How often the coordinator's topic metadata is refreshed while consumer groups are in use. */
    static final Duration TOPIC_REFRESH_INTERVAL = Duration.ofSeconds(2);

    private final TopicAdmin topics;
    private final GroupCoordinator coordinator;
    private final LongSupplier nanoTime;
    private final AtomicLong begunReads = new AtomicLong();
    private volatile boolean isUsed;

    private volatile Map<TopicId, Topic> known = Map.of();
    private volatile PartitionCounts partitionCounts = new PartitionCounts(0, Map.of());

    // The topic metadata that the group coordinator last received. Guarded by "this".
    private MetadataImage image = MetadataImage.EMPTY;
    private long refreshedNanos;
    private long lastCompleteRead;

    CoordinatorMetadataUpdater(TopicAdmin topics, GroupCoordinator coordinator, LongSupplier nanoTime) {
        this.topics = topics;
        this.coordinator = coordinator;
        this.nanoTime = nanoTime;
        this.refreshedNanos = nanoTime.getAsLong();
    }

    PartitionCounts partitionCounts() {
        return partitionCounts;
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

    /** Reloads the list of topics unless that was just done. Call this before reading all offsets of a group. */
    synchronized void refreshIfOld() {
        if (nanoTime.getAsLong() - refreshedNanos > TOPIC_REFRESH_INTERVAL.toNanos()) {
            isUsed = false;
            refresh();
        }
    }

    /**
     * Finds a topic whose offsets are about to be read or committed. If the coordinator does not know the topic, reloads
     * its list first. This deletes the offsets of a deleted topic with the same name.
     *
     * @param lookup may use the topic cache
     */
    Optional<Topic> find(Supplier<ResultOrError<Topic>> lookup) {
        Optional<Topic> found = lookup.get().toOptional();
        if (found.isEmpty() || known.containsKey(found.get().id())) {
            return found;
        }
        refresh();
        // If the topic is still unknown, it came from a stale cache, which the reload has corrected.
        return known.containsKey(found.get().id()) ? found : lookup.get().toOptional();
    }

    /**
     * Reads the list of topics, and returns a function that finds a topic by its name. The function is for one thread.
     * It returns empty only if the store has no such topic.
     */
    Function<String, Optional<Topic>> snapshot() {
        refresh();
        Map<String, Optional<Topic>> byName = new HashMap<>();
        known.values().forEach(topic -> byName.put(topic.name().value(), Optional.of(topic)));
        // A listing can miss a topic while others are created or deleted.
        return name -> byName.computeIfAbsent(
                name, missing -> TopicName.parse(missing).then(topics::describe).toOptional());
    }

    /**
     * Reads the list of topics, and tells the coordinator what has changed. Callers that wait together share one read,
     * which begins after they have called.
     */
    void refresh() {
        long begunBefore = begunReads.get();
        synchronized (this) {
            if (lastCompleteRead <= begunBefore) {
                long number = begunReads.incrementAndGet();
                update();
                lastCompleteRead = number;
            }
        }
    }

    private void update() {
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
        if (isChanged) {
            Map<String, Integer> counts = new HashMap<>();
            current.values().forEach(topic -> counts.put(topic.name().value(), topic.partitionCount()));
            partitionCounts = new PartitionCounts(partitionCounts.version() + 1, counts);
            image = TopicImages.image(image.offset() + 1, current.values());
            coordinator.onMetadataUpdate(delta, image);
        }
        // Set this last. A request that finds its topic here must no longer see the offsets of an earlier topic.
        known = Map.copyOf(current);
        refreshedNanos = nanoTime.getAsLong();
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
                : now.hasError(KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
    }

    private static void add(MetadataDelta delta, Topic topic, int partitionsBefore) {
        if (partitionsBefore == 0) {
            delta.replay(
                    new TopicRecord().setName(topic.name().value()).setTopicId(TopicNameResolver.uuid(topic.id())));
        }
        // The coordinator reads only which topics have changed, so one partition stands for all new ones.
        if (partitionsBefore < topic.partitionCount()) {
            delta.replay(TopicImages.partition(TopicNameResolver.uuid(topic.id()), partitionsBefore));
        }
    }
}

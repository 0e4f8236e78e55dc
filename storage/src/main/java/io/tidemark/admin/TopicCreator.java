package io.tidemark.admin;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PendingTopicPurge;
import io.tidemark.layout.PendingTopicPurge.Cause;
import io.tidemark.layout.TopicItem;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicDefaults;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates topics. Thread-safe. */
final class TopicCreator {
    /**
     * Maximum attempts to write the topic item. An attempt fails if an older topic with the same name is still being
     * deleted.
     */
    static final int MAX_TRIES = 5;

    /**
     * Timeout for creating a topic. Maintenance treats a creation that is unfinished after one hour as crashed, and may
     * delete its partitions. So this timeout must stay well below one hour.
     */
    static final Duration MAX_TIME = Duration.ofMinutes(15);

    /**
     * How far a writer's clock may be behind when it appends to a new partition.
     *
     * <p>A partition rejects objects created before its cutoff time, because the sweep may have deleted them. A writer
     * with a slow clock makes new objects look old. So the first cutoff is the creation time minus this margin.
     */
    static final Duration OBJECT_CUTOFF_MARGIN = Duration.ofMinutes(5);

    private static final Logger LOG = LoggerFactory.getLogger(TopicCreator.class);

    private final ItemStore items;
    private final RuntimeEnvironment environment;
    private final UncachedTopicReader topics;
    private final TopicDeleter deletion;
    private final TopicDefaults defaults;
    private final TableConfigRules tableRules;

    TopicCreator(ItemStore items, RuntimeEnvironment environment, TopicDefaults defaults) {
        this.defaults = defaults;
        this.items = items;
        this.environment = environment;
        this.topics = new UncachedTopicReader(items, environment.executor());
        this.tableRules = new TableConfigRules(items);
        this.deletion = new TopicDeleter(items, environment);
    }

    ResultOrError<Topic> create(NewTopic request) {
        return validate(request).then(this::create);
    }

    /** Returns the topic that {@link #create} would create now, or the error that it would return. Writes nothing. */
    ResultOrError<Topic> validate(NewTopic request) {
        return TopicName.parse(request.name()).then(name -> validate(name, request));
    }

    private ResultOrError<Topic> validate(TopicName name, NewTopic request) {
        Optional<Topic> existing = topics.findByKey(name).map(TopicItem::topic);
        if (existing.isPresent() && !existing.get().deleting()) {
            return UncachedTopicReader.nameTaken(name, existing.get());
        }
        Instant now = items.now(environment.clock()).truncatedTo(ChronoUnit.MILLIS);
        return request.topic(name, TopicId.random(environment.random()), now, defaultsFor(name))
                .then(tableRules::checkNew);
    }

    private TopicDefaults defaultsFor(TopicName name) {
        if (name.isInternal()) {
            return TopicDefaults.KAFKA;
        }
        // Nobody chooses this topic's configs, so compressed checkpoints would rule out a rollback unnoticed.
        return name.value().equals(TopicName.LOAD_CHECKPOINTS) ? defaults.withPlainSegments() : defaults;
    }

    private ResultOrError<Topic> create(Topic topic) {
        if (UnfinishedCopy.isIn(items)) {
            return ResultOrError.failure(KafkaError.POLICY_VIOLATION, UnfinishedCopy.MESSAGE);
        }
        PendingTopicPurge entry = new PendingTopicPurge(
                topic.id(), topic.name(), topic.partitionCount(), Cause.CREATING, topic.createdAt());
        items.put(PendingTopicPurge.key(topic.id()), entry.encode(), List.of());
        putHeads(topic);
        ResultOrError<Topic> answer = commit(topic);
        if (answer instanceof ResultOrError.Success<Topic>) {
            removePurgeEntry(entry);
        }
        return answer;
    }

    private void putHeads(Topic topic) {
        long objectCutoffMs = topic.createdAt().minus(OBJECT_CUTOFF_MARGIN).toEpochMilli();
        Item head = PartitionHead.empty(objectCutoffMs).encode();
        List<ItemCondition> isNew = List.of(ItemFormatVersion.absentCondition());
        topics.forEachPartition(topic, partition -> items.put(PartitionHead.key(partition), head, isNew));
    }

    /**
     * Makes the new topic visible by writing its item. If an old topic with this name is still being deleted, finishes
     * that deletion first.
     *
     * <p>The caller must already have written a {@link PendingTopicPurge}, and after it the partition heads. If the
     * creation fails, the {@code PendingTopicPurge} tells maintenance to delete these heads.
     */
    private ResultOrError<Topic> commit(Topic topic) {
        for (int i = 0; i < MAX_TRIES && isInTime(topic); i++) {
            Optional<Topic> existing = putIfAbsent(topic);
            if (existing.isEmpty()) {
                return ResultOrError.of(topic);
            }
            if (!existing.get().deleting()) {
                return UncachedTopicReader.nameTaken(topic.name(), existing.get());
            }
            deletion.finish(existing.get());
        }
        return ResultOrError.failure(
                KafkaError.REQUEST_TIMED_OUT,
                "The topic " + topic.name() + " could not be created in time, because other requests created or deleted"
                        + " it. Try again.");
    }

    private boolean isInTime(Topic topic) {
        Duration elapsed = Duration.between(topic.createdAt(), items.now(environment.clock()));
        return elapsed.compareTo(MAX_TIME) <= 0;
    }

    /**
     * Writes the topic item if the name is free. If the name is taken, returns the existing topic.
     *
     * <p>If the store's response is lost, reads the item to see whether the write succeeded. Never retry the write: it
     * may have succeeded, and another request may have deleted the topic since. A retry would bring the topic back
     * without its partitions.
     */
    private Optional<Topic> putIfAbsent(Topic topic) {
        ItemKey key = TopicItem.key(topic.name());
        try {
            ConditionalWriteResult<Item> outcome =
                    items.put(key, TopicItem.first(topic).encode(), List.of(ItemFormatVersion.absentCondition()));
            if (outcome instanceof ConditionalWriteResult.ConditionFailed<Item> failed) {
                Item existing = failed.current().orElseThrow();
                return Optional.of(TopicItem.decode(key, existing).topic());
            }
            return Optional.empty();
        } catch (StoreUnavailableException e) {
            if (e.effect() == Effect.UNKNOWN && isStored(topic)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private boolean isStored(Topic topic) {
        return topics.findByKey(topic.name())
                .filter(item -> item.topic().id().equals(topic.id()))
                .isPresent();
    }

    /**
     * Cancels the cleanup of a topic that was created successfully. Each creation first schedules this cleanup, in case
     * it crashes. If cancelling fails, no data is lost: maintenance never cleans up a topic that is in use.
     */
    private void removePurgeEntry(PendingTopicPurge entry) {
        try {
            items.delete(PendingTopicPurge.key(entry.topic()), entry.unchangedConditions());
        } catch (StoreUnavailableException e) {
            LOG.atWarn()
                    .addKeyValue("topic", entry.name())
                    .setCause(e)
                    .log("could not remove the purge entry of a created topic");
        }
    }
}

package io.tidemark.queue;

import io.tidemark.layout.QueueBoard;
import io.tidemark.layout.ShareItem;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.PartitionOffsets;
import io.tidemark.queue.group.Group;
import io.tidemark.queue.group.GroupConfig;
import io.tidemark.queue.group.GroupId;
import io.tidemark.queue.group.QueueEntry;
import io.tidemark.store.ItemKey;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A queue with its topic and its group's configs, as a request has found them. They may be 30 seconds old.
 *
 * @param isOnDeadLetters whether the topic has dead letters of the same group. Such a queue has no dead-letter topic,
 *     because it would get its own dead letters forever.
 */
record OpenQueue(
        Topic topic,
        GroupId group,
        QueueEntry entry,
        GroupConfig config,
        Optional<TopicName> deadLetterTopic,
        boolean isOnDeadLetters) {
    static OpenQueue of(Topic topic, Group group, QueueEntry entry) {
        GroupConfig config = group.config();
        boolean isOnDeadLetters = config.deadLetterTopic().isPresent() && group.isDeadLetterTopic(topic.name());
        return new OpenQueue(topic, group.id(), entry, config, group.deadLetterTopicOf(topic.name()), isOnDeadLetters);
    }

    QueueName name() {
        return new QueueName(topic.name(), group);
    }

    List<Integer> partitions() {
        return IntStream.range(0, topic.partitionCount()).boxed().toList();
    }

    TopicPartition topicPartition(int partition) {
        return new TopicPartition(topic.name(), partition);
    }

    ItemKey shareKey(int partition) {
        return ShareItem.key(topic.partition(partition), group);
    }

    ItemKey boardKey() {
        return QueueBoard.key(topic.id(), group);
    }

    IsolationLevel isolation() {
        return config.readsCommitted() ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED;
    }

    SharePlan plan(ShareItem share, PartitionOffsets offsets, long nowMs, RandomGenerator random) {
        OffsetRange log = new OffsetRange(offsets.logStartOffset(), offsets.end(isolation()));
        return new SharePlan(share, log, offsets.dropped(), rules(), nowMs, random);
    }

    ShareRules rules() {
        return new ShareRules(
                config.deliveryCountLimit(),
                config.maxRecordLocks(),
                deadLetterTopic().isPresent(),
                config.retryBackoff().toMillis(),
                isOnDeadLetters);
    }
}

package io.tidemark.queue;

import io.tidemark.layout.QueueBoard;
import io.tidemark.layout.ShareItem;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.PartitionOffsets;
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

/** A queue with its topic and its group's configs, as a request has found them. They may be 30 seconds old. */
record OpenQueue(Topic topic, GroupId group, QueueEntry entry, GroupConfig config) {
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

    /** A queue on the dead-letter topic itself has none. It would get its own letters for ever. */
    Optional<TopicName> deadLetterTopic() {
        return config.deadLetterTopic().filter(name -> !name.equals(topic.name()));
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
                config.deadLetterTopic().equals(Optional.of(topic.name())));
    }
}

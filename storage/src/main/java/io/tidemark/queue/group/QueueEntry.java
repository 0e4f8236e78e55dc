package io.tidemark.queue.group;

import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;

/**
 * Says that a group has a queue on a topic.
 *
 * @param topic lets a reader find the topic without a list of all topics. If it has another id now, it was deleted.
 * @param queueId random. It tells this queue from a deleted one of the same group and topic.
 * @param start where the queue begins, as in ListOffsets: {@link #LATEST}, {@link #EARLIEST} or epoch milliseconds
 * @param ready whether each partition that the topic had at the start has got its share item
 */
public record QueueEntry(TopicId topicId, TopicName topic, long queueId, long start, boolean ready) {
    public static final long LATEST = -1;
    public static final long EARLIEST = -2;

    public QueueEntry {
        if (start < EARLIEST) {
            throw new IllegalArgumentException("invalid start of a queue: " + start);
        }
    }

    public QueueEntry asReady() {
        return new QueueEntry(topicId, topic, queueId, start, true);
    }
}

package io.tidemark.queue;

import io.tidemark.queue.group.GroupId;
import io.tidemark.topic.TopicName;

/** Names a queue: one group on one topic. */
public record QueueName(TopicName topic, GroupId group) {
    @Override
    public String toString() {
        return "queue " + group + " of topic " + topic;
    }
}

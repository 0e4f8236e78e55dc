package io.tidemark.queue.group;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.topic.TopicId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The configs and the queues of a group. Nobody creates a group: each id has one, which starts as {@link #unused}. */
public record Group(GroupId id, GroupConfig config, Map<TopicId, QueueEntry> queues) {
    /** With this many queues on topics with the longest names, the group still fits into an item. */
    public static final int MAX_QUEUES = 1_000;

    public Group {
        queues = Map.copyOf(queues);
    }

    public static Group unused(GroupId id) {
        return new Group(id, GroupConfig.DEFAULTS, Map.of());
    }

    public boolean isUnused() {
        return equals(unused(id));
    }

    public Optional<QueueEntry> queue(TopicId topic) {
        return Optional.ofNullable(queues.get(topic));
    }

    public Group withConfig(GroupConfig changed) {
        return new Group(id, changed, queues);
    }

    /** Adds the queue, or replaces the one on its topic. Returns POLICY_VIOLATION if that makes too many. */
    public ResultOrError<Group> withQueue(QueueEntry queue) {
        Map<TopicId, QueueEntry> changed = new HashMap<>(queues);
        changed.put(queue.topicId(), queue);
        if (changed.size() > MAX_QUEUES) {
            return ResultOrError.failure(
                    KafkaError.POLICY_VIOLATION,
                    "A group can have at most " + MAX_QUEUES + " queues. Delete one, or use another group.");
        }
        return ResultOrError.of(new Group(id, config, changed));
    }

    public Group withoutQueue(TopicId topic) {
        Map<TopicId, QueueEntry> changed = new HashMap<>(queues);
        changed.remove(topic);
        return new Group(id, config, changed);
    }
}

package io.tidemark.queue.group;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.topic.DeadLetterNames;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The configs and the queues of a group. Nobody creates a group: each id has one, which starts as {@link #unused}.
 *
 * @param separatesDeadLetters whether a further queue gets a dead-letter topic of its own. It is false while only share
 *     consumers have created queues, because in Kafka a group has one dead-letter topic.
 * @param firstQueues the {@link DeadLetterNames#digest digests} of the queues that keep the group's dead-letter topic.
 *     It is empty until a further queue gets its own. After that it never changes, so a queue that is deleted and
 *     created again finds its dead letters.
 */
public record Group(
        GroupId id,
        GroupConfig config,
        Map<TopicId, QueueEntry> queues,
        boolean separatesDeadLetters,
        Set<String> firstQueues) {
    /** With this many queues on topics with the longest names, the group still fits into an item. */
    public static final int MAX_QUEUES = 1_000;

    public Group {
        queues = Map.copyOf(queues);
        firstQueues = Set.copyOf(firstQueues);
    }

    public static Group unused(GroupId id) {
        return new Group(id, GroupConfig.DEFAULTS, Map.of(), /* separatesDeadLetters= */ false, Set.of());
    }

    public boolean isUnused() {
        return config.equals(GroupConfig.DEFAULTS) && queues.isEmpty();
    }

    public Optional<QueueEntry> queue(TopicId topic) {
        return Optional.ofNullable(queues.get(topic));
    }

    /** Returns where the queue on this topic keeps dead letters. One on a dead-letter topic of the group keeps none. */
    public Optional<TopicName> deadLetterTopicOf(TopicName topic) {
        if (config.deadLetterTopic().isEmpty() || isDeadLetterTopic(topic)) {
            return Optional.empty();
        }
        if (firstQueues.isEmpty() || firstQueues.contains(digest(topic))) {
            return config.deadLetterTopic();
        }
        return Optional.of(
                new TopicName(DeadLetterNames.forFurtherQueue(groupsDeadLetterTopic(), id.value(), topic.value())));
    }

    /** Returns whether queues of this group write dead letters to this topic, or would once they are turned on. */
    public boolean isDeadLetterTopic(TopicName topic) {
        String groupsTopic = groupsDeadLetterTopic();
        return topic.value().equals(groupsTopic) || DeadLetterNames.isForFurtherQueue(topic.value(), groupsTopic);
    }

    public Group withSeparateDeadLetters() {
        return new Group(id, config, queues, /* separatesDeadLetters= */ true, firstQueues);
    }

    /** Reserves the group's dead-letter topic for the queues on these topics. */
    public Group withFirstQueues(Collection<TopicName> topics) {
        Set<String> digests = topics.stream().map(this::digest).collect(Collectors.toSet());
        return new Group(id, config, queues, /* separatesDeadLetters= */ true, digests);
    }

    private String groupsDeadLetterTopic() {
        return config.deadLetterTopic().map(TopicName::value).orElseGet(() -> DeadLetterNames.forGroup(id.value()));
    }

    private String digest(TopicName topic) {
        return DeadLetterNames.digest(id.value(), topic.value());
    }

    public Group withConfig(GroupConfig changed) {
        return new Group(id, changed, queues, separatesDeadLetters, firstQueues);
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
        return ResultOrError.of(new Group(id, config, changed, separatesDeadLetters, firstQueues));
    }

    public Group withoutQueue(TopicId topic) {
        Map<TopicId, QueueEntry> changed = new HashMap<>(queues);
        changed.remove(topic);
        return new Group(id, config, changed, separatesDeadLetters, firstQueues);
    }
}

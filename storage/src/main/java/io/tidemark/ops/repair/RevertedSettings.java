package io.tidemark.ops.repair;

import io.tidemark.layout.GroupItem;
import io.tidemark.layout.Subscription;
import io.tidemark.queue.QueueName;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfigKey;
import io.tidemark.topic.TopicConfigKeys;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What users have set up since the backup, and a cutover undoes.
 *
 * @param subscriptions those that only the replaced log has
 * @param queues those that only the replaced log has
 * @param configs the changes in the topics that both logs have
 */
public record RevertedSettings(List<Subscription> subscriptions, List<QueueName> queues, List<ConfigChange> configs) {
    public static final RevertedSettings NONE = new RevertedSettings(List.of(), List.of(), List.of());

    public record ConfigChange(TopicName topic, String name, String current, String restored) {}

    /** Compares two logs. Only reads, and skips damaged items. */
    public static RevertedSettings of(ItemStore restored, ItemStore replaced) {
        List<Topic> topics = Cutover.publicTopics(replaced);
        Set<TopicId> ids = topics.stream().map(Topic::id).collect(Collectors.toSet());
        List<Subscription> subscriptions = subscriptionsOf(replaced, ids).stream()
                .filter(subscription -> restored.get(subscription.key()).isEmpty())
                .toList();
        Set<QueueName> keptQueues = Set.copyOf(queuesOf(restored, ids));
        List<QueueName> queues = queuesOf(replaced, ids).stream()
                .filter(queue -> !keptQueues.contains(queue))
                .toList();
        return new RevertedSettings(subscriptions, queues, configChanges(topics, Cutover.publicTopics(restored)));
    }

    /** Leaves out redrives and replays, which belong to another subscription. */
    private static List<Subscription> subscriptionsOf(ItemStore log, Set<TopicId> topics) {
        return Cutover.readSound(
                        log, Subscription.range(Optional.empty(), Cutover.ITEMS_PER_QUERY), Subscription::decode)
                .stream()
                .filter(subscription -> topics.contains(subscription.topicId()))
                .filter(subscription -> !subscription.isRedrive() && !subscription.isReplay())
                .toList();
    }

    private static List<QueueName> queuesOf(ItemStore log, Set<TopicId> topics) {
        return Cutover.readSound(log, GroupItem.range(Cutover.ITEMS_PER_QUERY), GroupItem::decode).stream()
                .map(GroupItem::group)
                .flatMap(group -> group.queues().values().stream()
                        .filter(queue -> topics.contains(queue.topicId()))
                        .map(queue -> new QueueName(queue.topic(), group.id())))
                .toList();
    }

    private static List<ConfigChange> configChanges(List<Topic> current, List<Topic> restored) {
        Map<TopicId, Topic> restoredById = restored.stream().collect(Collectors.toMap(Topic::id, topic -> topic));
        List<ConfigChange> changes = new ArrayList<>();
        for (Topic topic : current) {
            Topic inBackup = restoredById.get(topic.id());
            if (inBackup == null) {
                continue;
            }
            for (TopicConfigKey key : TopicConfigKeys.all()) {
                ConfigChange change =
                        new ConfigChange(topic.name(), key.name(), valueOf(topic, key), valueOf(inBackup, key));
                if (!change.current().equals(change.restored())) {
                    changes.add(change);
                }
            }
        }
        return changes;
    }

    private static String valueOf(Topic topic, TopicConfigKey key) {
        return topic.config().described(key.name()).orElseThrow().value();
    }
}

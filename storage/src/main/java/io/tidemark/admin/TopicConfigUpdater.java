package io.tidemark.admin;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.layout.TopicItem;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.retry.ConflictRetry;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Changes the configs of a topic. Applies all given changes or none. Thread-safe. */
final class TopicConfigUpdater {
    /**
     * Maximum number of times that one request tries to store its changes. A try fails if another request has changed
     * the configs of the topic in the meantime.
     */
    static final int MAX_TRIES = 10;

    private final ItemStore items;
    private final RuntimeEnvironment environment;
    private final UncachedTopicReader topics;
    private final TableConfigRules tableRules;

    TopicConfigUpdater(ItemStore items, RuntimeEnvironment environment) {
        this.items = items;
        this.environment = environment;
        this.topics = new UncachedTopicReader(items, environment.executor());
        this.tableRules = new TableConfigRules(items);
    }

    /** Returns the configs that the topic would have after these changes. Writes nothing. */
    ResultOrError<TopicConfig> validate(Topic topic, List<TopicConfigChange> changes) {
        return topic.config().altered(changes).then(config -> tableRules.checkChange(topic, config));
    }

    ResultOrError<Topic> alter(TopicName name, Function<Topic, ResultOrError<List<TopicConfigChange>>> changes) {
        return ConflictRetry.run(environment, MAX_TRIES, () -> tryAlter(name, changes))
                .orElseGet(() -> ResultOrError.failure(
                        KafkaError.REQUEST_TIMED_OUT,
                        "Too many requests are changing the configs of the topic " + name + " at once. Try again."));
    }

    private Optional<ResultOrError<Topic>> tryAlter(
            TopicName name, Function<Topic, ResultOrError<List<TopicConfigChange>>> changes) {
        return switch (topics.findLive(name)) {
            case ResultOrError.Failure(var details) -> Optional.of(ResultOrError.failure(details));
            case ResultOrError.Success(var item) -> tryAlter(item, changes.apply(item.topic()));
        };
    }

    private Optional<ResultOrError<Topic>> tryAlter(TopicItem item, ResultOrError<List<TopicConfigChange>> changes) {
        return switch (changes.then(wanted -> validate(item.topic(), wanted))) {
            case ResultOrError.Failure(var details) -> Optional.of(ResultOrError.failure(details));
            case ResultOrError.Success(var config) -> tryStore(item, config);
        };
    }

    private Optional<ResultOrError<Topic>> tryStore(TopicItem item, TopicConfig config) {
        if (!config.equals(item.topic().config())) {
            boolean isCommitted = commit(item, config);
            if (!isCommitted) {
                return Optional.empty();
            }
        }
        // Schedule maintenance even if the configs are unchanged: an earlier request may have stored the same
        // configs, and then crashed before it scheduled maintenance.
        schedulePartitions(item.topic());
        return Optional.of(ResultOrError.of(item.topic().withConfig(config)));
    }

    /**
     * Adds each partition to the maintenance queue, so that its next run applies the new configs. Otherwise,
     * maintenance could check an idle partition much later, at a time that was computed from the old configs.
     */
    private void schedulePartitions(Topic topic) {
        Instant now = environment.clock().instant();
        topics.forEachPartition(topic, partition -> {
            PartitionMaintenanceTask entry = PartitionMaintenanceTask.exactly(topic.name(), partition, now);
            items.put(entry.key(), entry.encode(), List.of());
        });
    }

    /** Stores the new configs. If the topic was changed since it was read, stores nothing and returns false. */
    private boolean commit(TopicItem expected, TopicConfig config) {
        ItemUpdate.Builder update = ItemUpdate.builder();
        expected.unchangedConditions().forEach(update::when);
        TopicItem.setConfig(update, config);
        update.add(TopicItem.REVISION, 1);
        ItemKey key = TopicItem.key(expected.topic().name());
        return items.update(key, update.build()) instanceof ConditionalWriteResult.Applied;
    }

    ResultOrError<Topic> setReplicationFactor(TopicName name, int factor) {
        return topics.findLive(name).then(found -> {
            ItemUpdate.Builder update = ItemUpdate.builder();
            TopicItem.sameTopicConditions(found.topic().id()).forEach(update::when);
            update.set(TopicItem.REPLICAS, ItemValue.of(factor));
            ItemKey key = TopicItem.key(name);
            return switch (items.update(key, update.build())) {
                case ConditionalWriteResult.Applied(var item) ->
                    ResultOrError.of(TopicItem.decode(key, item).topic());
                case ConditionalWriteResult.ConditionFailed<?> _ -> UncachedTopicReader.unknown(name);
            };
        });
    }
}

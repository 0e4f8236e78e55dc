package io.tidemark.admin;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.HeapShare;
import io.tidemark.layout.TopicItem;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicCache;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicDefaults;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Creates, deletes, describes, lists and configures topics, like Kafka's admin requests. Reads from the store and not
 * from a cache, except for {@link #find}. Thread-safe.
 *
 * <p>If the store is unavailable, a method throws {@link io.tidemark.store.StoreUnavailableException}. The caller can
 * safely repeat the call.
 */
public final class TopicAdmin {
    private final UncachedTopicReader store;
    private final TopicCreator creation;
    private final TopicDeleter deletion;
    private final TopicConfigUpdater alteration;
    private final PartitionCreator growth;
    private final TopicByIdFinder byIdFinder;
    private final TopicListLimit limit;
    private final TopicCache cache;
    private final TopicDefaults defaults;

    /**
     * @param cache the topic cache of this process. When a method changes a topic, it removes the topic from this
     *     cache. Other processes may use the old configs for up to {@link TopicCache#MAX_AGE}.
     * @param defaults what a new topic gets if its creator does not choose
     */
    public TopicAdmin(ItemStore items, RuntimeEnvironment environment, TopicCache cache, TopicDefaults defaults) {
        this.defaults = defaults;
        this.store = new UncachedTopicReader(items, environment.executor());
        this.creation = new TopicCreator(items, environment, defaults);
        this.deletion = new TopicDeleter(items, environment);
        this.alteration = new TopicConfigUpdater(items, environment);
        this.growth = new PartitionCreator(items, environment);
        this.byIdFinder = new TopicByIdFinder(store, cache, environment.clock());
        this.limit = new TopicListLimit(store, environment.clock(), HeapShare.TOPIC_LIST.bytes());
        this.cache = cache;
    }

    /** Returns what a new topic gets if its creator does not choose. */
    public TopicDefaults defaults() {
        return defaults;
    }

    /**
     * Creates a topic with all its partitions. If this fails, no part of the topic is visible. Topic names collide if
     * they differ only in '.' and '_'. If several requests create topics with the same name or colliding names, only
     * one of them succeeds.
     *
     * @return the topic, or INVALID_TOPIC_EXCEPTION (also for a colliding name), TOPIC_ALREADY_EXISTS, INVALID_CONFIG,
     *     INVALID_PARTITIONS, POLICY_VIOLATION if there are too many topics for the heap, REQUEST_TIMED_OUT
     */
    public ResultOrError<Topic> create(NewTopic request) {
        return TopicName.parse(request.name())
                .then(TopicAdmin::changeable)
                .then(_ -> limit.ifWithinLimit(() -> createInternal(request)));
    }

    /**
     * Checks that clients may change this topic.
     *
     * @return the given name, or INVALID_TOPIC_EXCEPTION for an internal topic
     */
    private static ResultOrError<TopicName> changeable(TopicName name) {
        return name.isInternal()
                ? ResultOrError.failure(
                        KafkaError.INVALID_TOPIC_EXCEPTION,
                        "The topic " + name + " is internal. Only the server can create, change or use it.")
                : ResultOrError.of(name);
    }

    /**
     * Creates a topic like {@link #create}, but also accepts the names of internal topics. Only the server calls this
     * method.
     */
    public ResultOrError<Topic> createInternal(NewTopic request) {
        ResultOrError<Topic> answer = creation.create(request);
        if (answer instanceof ResultOrError.Success<Topic> created) {
            // the cache may still contain an older topic with this name, which another process has deleted
            cache.forget(created.value().name());
            byIdFinder.add(created.value());
        }
        return answer;
    }

    /** Returns the topic that {@link #create} would create now, or its error. Creates nothing. */
    public ResultOrError<Topic> validate(NewTopic request) {
        return TopicName.parse(request.name()).then(TopicAdmin::changeable).then(_ -> creation.validate(request));
    }

    /**
     * Adds empty partitions to a topic. As in Kafka, a key may then map to a different partition.
     *
     * @param partitionCount the new number of partitions, which must be higher than the current one
     * @param validateOnly if true, only checks the request and changes nothing
     * @return the topic with the new number of partitions, or UNKNOWN_TOPIC_OR_PARTITION, INVALID_PARTITIONS,
     *     REQUEST_TIMED_OUT
     */
    public ResultOrError<Topic> grow(TopicName name, int partitionCount, boolean validateOnly) {
        return grow(name, partitionCount, validateOnly, _ -> {});
    }

    /** @param guard sees the topic before it grows, and can throw. Its last call is just before the commit. */
    public ResultOrError<Topic> grow(TopicName name, int partitionCount, boolean validateOnly, Consumer<Topic> guard) {
        ResultOrError<Topic> answer =
                changeable(name).then(valid -> growth.grow(valid, partitionCount, validateOnly, guard));
        cache.forget(name);
        return answer;
    }

    /** Makes {@link #grow} refuse more partitions than all subscriptions together may have. */
    public void limitSubscribedPartitions(int limit) {
        growth.maxSubscribedPartitions = limit;
    }

    /** Returns POLICY_VIOLATION if one more subscription to this topic would pass the limit. */
    public ResultOrError<Topic> checkSubscribedPartitions(Topic topic, int limit) {
        return growth.checkSubscribed(topic, 1, limit);
    }

    /**
     * Forces every {@link #grow} call in progress for this topic to retry. Call this after storing a subscription.
     *
     * <p>A subscription needs a stored delivery position in every partition. A {@code grow} call that started earlier
     * may not know the new subscription. Without a retry, it would add partitions that lack this position.
     *
     * @return the topic with its current number of partitions, or UNKNOWN_TOPIC_OR_PARTITION
     */
    public ResultOrError<Topic> restartPartitionCreation(Topic topic) {
        return growth.restart(topic);
    }

    /**
     * Deletes a topic. After this call, reads and appends to the topic fail, and a new topic can use the name.
     *
     * @return the deleted topic, or UNKNOWN_TOPIC_OR_PARTITION
     */
    public ResultOrError<Topic> delete(TopicName name) {
        ResultOrError<Topic> answer = changeable(name).then(deletion::delete);
        cache.forget(name);
        return answer;
    }

    /** Deletes the topic with this id, and returns it. Returns UNKNOWN_TOPIC_ID if no topic has this id. */
    public ResultOrError<Topic> delete(TopicId id) {
        return byIdFinder.find(id).then(found -> {
            ResultOrError<Topic> answer = changeable(found.name()).then(name -> deletion.delete(name, id));
            cache.forget(found.name());
            return answer;
        });
    }

    /** Returns the topic with its configs, or UNKNOWN_TOPIC_OR_PARTITION. */
    public ResultOrError<Topic> describe(TopicName name) {
        ResultOrError<Topic> answer = store.findLive(name).map(TopicItem::topic);
        // cache the topic id, because the client's next requests will use the id instead of the name
        answer.map(byIdFinder::add);
        return answer;
    }

    /**
     * Returns the topic with this id, or UNKNOWN_TOPIC_ID. Fast enough to be called for every request, because it uses
     * the cache. So the configs can be up to {@link TopicCache#MAX_AGE} old.
     */
    public ResultOrError<Topic> find(TopicId id) {
        return byIdFinder.find(id);
    }

    /**
     * Returns the topic with this name, usually from the cache, or UNKNOWN_TOPIC_OR_PARTITION.
     *
     * @param partitions the partitions that the caller needs. If the cached topic lacks one, the topic is reloaded.
     */
    public ResultOrError<Topic> find(TopicName name, Collection<Integer> partitions) {
        return new TopicAndPartitionFinder(cache).topic(name, partitions);
    }

    /**
     * Lists topics in name order, with pagination. The order treats '.' and '_' as the same character, like Kafka's
     * check for colliding topic names.
     *
     * @param after {@link TopicListPage#next} of the previous response; empty for the first request
     */
    public TopicListPage list(Optional<String> after) {
        TopicListPage page = store.page(after);
        page.topics().forEach(byIdFinder::add);
        return page;
    }

    /** Returns all topics, in the same order as {@link #list}. */
    public List<Topic> all() {
        List<Topic> all = store.all();
        all.forEach(byIdFinder::add);
        return all;
    }

    /**
     * Changes the configs of a topic. Applies all changes or none. Only the final configs must be valid, not the
     * configs after each single change.
     *
     * <p>If several requests change the same topic, their changes are applied one after the other. No change is lost.
     *
     * @return the changed topic, or UNKNOWN_TOPIC_OR_PARTITION, INVALID_CONFIG, INVALID_REQUEST if a config is given
     *     twice, REQUEST_TIMED_OUT
     */
    public ResultOrError<Topic> alterConfigs(TopicName name, List<TopicConfigChange> changes) {
        return alterConfigs(name, _ -> ResultOrError.of(changes));
    }

    /** Returns what {@link #alterConfigs(TopicName, List)} would return, but changes nothing. */
    public ResultOrError<Topic> validateConfigs(TopicName name, List<TopicConfigChange> changes) {
        return changeable(name)
                .then(this::describe)
                .then(topic -> alteration.validate(topic, changes).map(topic::withConfig));
    }

    /**
     * Applies config changes that depend on the current values, such as appending an element to a list config.
     *
     * @param changes computes the changes. It is called again if another request changes the topic first.
     */
    public ResultOrError<Topic> alterConfigs(
            TopicName name, Function<Topic, ResultOrError<List<TopicConfigChange>>> changes) {
        ResultOrError<Topic> answer = changeable(name).then(valid -> alteration.alter(valid, changes));
        cache.forget(name);
        return answer;
    }

    /**
     * Changes {@link Topic#replicationFactor}. Moves no data.
     *
     * @return the changed topic, or UNKNOWN_TOPIC_OR_PARTITION, INVALID_REQUEST if the factor is below 1
     */
    public ResultOrError<Topic> setReplicationFactor(TopicName name, int factor) {
        if (factor < 1) {
            return ResultOrError.failure(
                    KafkaError.INVALID_REQUEST, "The replication factor is " + factor + ", but must be 1 or more.");
        }
        ResultOrError<Topic> answer = changeable(name).then(valid -> alteration.setReplicationFactor(valid, factor));
        cache.forget(name);
        return answer;
    }
}

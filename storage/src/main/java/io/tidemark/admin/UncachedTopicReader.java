package io.tidemark.admin;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.layout.TopicItem;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Reads topics directly from the store, without a cache. Thread-safe. */
final class UncachedTopicReader {
    static final int PAGE_SIZE = 1_000;
    static final int MAX_CONCURRENT_WRITES = 32;

    private final ItemStore items;
    private final Executor executor;

    UncachedTopicReader(ItemStore items, Executor executor) {
        this.items = items;
        this.executor = executor;
    }

    /**
     * Returns the topic with this name, or with a name that collides with it. For example, {@code a_b} collides with
     * {@code a.b}. The topic may be marked as deleting.
     */
    Optional<TopicItem> findByKey(TopicName name) {
        ItemKey key = TopicItem.key(name);
        return items.get(key).map(item -> TopicItem.decode(key, item));
    }

    /**
     * Returns the topic with exactly this name, even if it is marked as deleting. Returns UNKNOWN_TOPIC_OR_PARTITION if
     * no topic has this name.
     */
    ResultOrError<TopicItem> find(TopicName name) {
        return findByKey(name)
                .filter(found -> found.topic().name().equals(name))
                .map(ResultOrError::of)
                .orElseGet(() -> unknown(name));
    }

    /**
     * Returns the topic with exactly this name. Returns UNKNOWN_TOPIC_OR_PARTITION if no topic has this name, or if the
     * topic is marked as deleting.
     */
    ResultOrError<TopicItem> findLive(TopicName name) {
        return find(name).then(found -> found.topic().deleting() ? unknown(name) : ResultOrError.of(found));
    }

    TopicListPage page(Optional<String> after) {
        return read(after, PAGE_SIZE);
    }

    List<Topic> all() {
        return read(Optional.empty(), Integer.MAX_VALUE).topics();
    }

    /** Reads up to {@code limit} topics. Skips topics that are being deleted. */
    private TopicListPage read(Optional<String> after, int limit) {
        ItemIterator entries = new ItemIterator(items, TopicItem.range(after, PAGE_SIZE));
        List<Topic> topics = new ArrayList<>();
        while (entries.hasNext()) {
            ItemQueryResult.ItemWithKey entry = entries.next();
            Topic topic = TopicItem.decode(entry.key(), entry.item()).topic();
            if (!topic.deleting()) {
                topics.add(topic);
            }
            if (topics.size() == limit) {
                return new TopicListPage(topics, Optional.of(entry.key().sortKey()));
            }
        }
        return new TopicListPage(topics, Optional.empty());
    }

    /**
     * Calls {@code write} for each partition of the topic, in parallel. If a write fails, waits for the writes that
     * have already started, and then throws the exception.
     */
    void forEachPartition(Topic topic, Consumer<PartitionId> write) {
        ParallelTaskRunner.map(executor, MAX_CONCURRENT_WRITES, topic.partitions(), partition -> {
            write.accept(partition);
            return true;
        });
    }

    static <T> ResultOrError<T> unknown(TopicName name) {
        return ResultOrError.failure(KafkaError.UNKNOWN_TOPIC_OR_PARTITION, "There is no topic " + name + ".");
    }

    /**
     * Returns the error for a request to create a topic whose name is already taken. The error is TOPIC_ALREADY_EXISTS
     * if the existing topic has the same name. It is INVALID_TOPIC_EXCEPTION if the names only collide, like
     * {@code a.b} and {@code a_b}.
     */
    static <T> ResultOrError<T> nameTaken(TopicName name, Topic existing) {
        if (existing.name().equals(name)) {
            return ResultOrError.failure(KafkaError.TOPIC_ALREADY_EXISTS, "The topic " + name + " already exists.");
        }
        return ResultOrError.failure(
                KafkaError.INVALID_TOPIC_EXCEPTION,
                "The topic name " + name + " collides with the existing topic " + existing.name()
                        + ". Topic names must differ in more than '.' and '_'.");
    }
}

package io.tidemark.admin;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.LruCache;
import io.tidemark.partition.TopicCache;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds topics by id. The store has no index by id, so this class caches the topic name of each id. On a cache miss, it
 * reads the list of all topics. Thread-safe.
 */
final class TopicByIdFinder {
    /**
     * Minimum time between two reads of the list of all topics. Without it, each request with an unknown id would read
     * the whole list.
     */
    static final Duration LIST_INTERVAL = Duration.ofSeconds(1);

    static final int MAX_IDS = 10_000;

    private final UncachedTopicReader store;
    private final TopicCache cache;
    private final Clock clock;
    private final LruCache<TopicId, TopicName> names = new LruCache<>(MAX_IDS);

    /** All names of the last list. The cache can be too small for them, and would lose the one that is wanted. */
    private volatile Map<TopicId, TopicName> listed = Map.of();

    private Instant lastList = Instant.MIN;

    TopicByIdFinder(UncachedTopicReader store, TopicCache cache, Clock clock) {
        this.store = store;
        this.cache = cache;
        this.clock = clock;
    }

    /** Caches the topic's name under its id, so that a lookup by id need not list all topics. Returns the topic. */
    Topic add(Topic topic) {
        names.put(topic.id(), topic.name());
        cache.forgetIfOutdatedBy(topic);
        return topic;
    }

    /**
     * Returns the topic with this id, or UNKNOWN_TOPIC_ID. The topic comes from the cache, so its configs may be stale.
     */
    ResultOrError<Topic> find(TopicId id) {
        if (nameOf(id).isEmpty()) {
            readList();
        }
        return nameOf(id)
                .flatMap(name -> current(id, name))
                .map(ResultOrError::of)
                .orElseGet(() -> ResultOrError.failure(
                        KafkaError.UNKNOWN_TOPIC_ID, "There is no topic with the id " + id + "."));
    }

    private Optional<TopicName> nameOf(TopicId id) {
        return names.get(id).or(() -> Optional.ofNullable(listed.get(id)));
    }

    /** Looks up a topic by name. Returns empty if it was deleted, or was created again and so has another id. */
    private Optional<Topic> current(TopicId id, TopicName name) {
        Optional<Topic> cached =
                cache.cachedOrRead(name).filter(topic -> topic.id().equals(id));
        return cached.isPresent()
                ? cached
                : cache.fresh(name).filter(topic -> topic.id().equals(id));
    }

    private synchronized void readList() {
        Instant now = clock.instant();
        if (now.isBefore(lastList.plus(LIST_INTERVAL)) && !now.isBefore(lastList)) {
            return;
        }
        List<Topic> all = store.all();
        all.forEach(cache::forgetIfOutdatedBy);
        listed = all.stream().collect(Collectors.toUnmodifiableMap(Topic::id, Topic::name, (_, second) -> second));
        lastList = clock.instant();
    }
}

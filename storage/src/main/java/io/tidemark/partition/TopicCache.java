package io.tidemark.partition;

import io.tidemark.concurrent.LruCache;
import io.tidemark.layout.TopicItem;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Cache of topics. Misses are not cached, so a new topic is found at once. Thread-safe. */
public final class TopicCache {
    /** After this time, a cached topic is stale and is read from the store again. */
    public static final Duration MAX_AGE = Duration.ofSeconds(30);

    public static final int MAX_TOPICS = 1_000;

    private final ItemStore items;
    private final Clock clock;
    private final LruCache<TopicName, CachedTopic> topics =
            LruCache.ofVaryingEntries(MAX_TOPICS, CachedTopic::heapBytes);

    private record CachedTopic(Topic topic, Instant readAt) {
        int heapBytes() {
            return heapBytesOf(topic);
        }
    }

    /** Estimates the memory for a topic. A config value is in memory twice: as it was given, and in its normal form. */
    public static int heapBytesOf(Topic topic) {
        return 3 * LruCache.SMALL_ENTRY_BYTES
                + topic.config().overrides().values().stream()
                        .mapToInt(value -> LruCache.SMALL_ENTRY_BYTES + 2 * value.length())
                        .sum();
    }

    public TopicCache(ItemStore items, Clock clock) {
        this.items = items;
        this.clock = clock;
    }

    /**
     * Returns the topic from the cache. If the cached topic is missing or stale, reads the topic from the store.
     * Returns empty if the topic does not exist or is being deleted.
     */
    public Optional<Topic> cachedOrRead(TopicName name) {
        return cached(name).or(() -> fresh(name));
    }

    Optional<Topic> cached(TopicName name) {
        return topics.get(name).filter(this::isRecent).map(CachedTopic::topic);
    }

    /** Returns the topic as this process has last seen it, without a request. */
    public Optional<Topic> lastSeen(TopicName name) {
        return topics.get(name).map(CachedTopic::topic);
    }

    /** Reads the topic from the store and caches it. Returns empty if the topic does not exist or is being deleted. */
    public Optional<Topic> fresh(TopicName name) {
        Instant now = clock.instant();
        ItemKey key = TopicItem.key(name);
        Optional<Topic> topic = items.get(key)
                .map(item -> TopicItem.decode(key, item).topic())
                .filter(found -> found.name().equals(name) && !found.deleting());
        topic.ifPresentOrElse(found -> topics.put(name, new CachedTopic(found, now)), () -> forget(name));
        return topic;
    }

    /** Removes a cached topic that has the name of this topic, but another id or fewer partitions. */
    public void forgetIfOutdatedBy(Topic topic) {
        if (topics.get(topic.name())
                .filter(cached -> !cached.topic().id().equals(topic.id())
                        || cached.topic().partitionCount() < topic.partitionCount())
                .isPresent()) {
            forget(topic.name());
        }
    }

    /** Removes the topic from the cache. */
    public void forget(TopicName name) {
        topics.remove(name);
    }

    /**
     * Returns whether the cached topic is still fresh. Returns false if its age is negative, which happens if the clock
     * was set back.
     */
    private boolean isRecent(CachedTopic cached) {
        Duration age = Duration.between(cached.readAt(), clock.instant());
        return !age.isNegative() && age.compareTo(MAX_AGE) <= 0;
    }
}

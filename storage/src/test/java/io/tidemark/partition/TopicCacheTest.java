package io.tidemark.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.TopicItem;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class TopicCacheTest {
    private static final TopicName ORDERS = new TopicName("orders");

    private final ItemStore items = EmbeddedStore.inMemory().items();
    private final Random random = new Random(4);
    private Instant now = Instant.parse("2026-01-02T03:04:05Z");
    private final InstantSource clock = () -> now;
    private final TopicCache reader = new TopicCache(items, clock.withZone(ZoneOffset.UTC));

    @Test
    void absenceOfATopicIsNotCached() {
        assertThat(reader.cachedOrRead(ORDERS)).isEmpty();

        Topic topic = put("orders");

        assertThat(reader.cachedOrRead(ORDERS)).contains(topic);
    }

    @Test
    void cachedTopicIsReadAgainAfterTheMaximumAge() {
        Topic first = put("orders");
        assertThat(reader.cachedOrRead(ORDERS)).contains(first);
        Topic second = put("orders");

        now = now.plus(TopicCache.MAX_AGE);
        assertThat(reader.cachedOrRead(ORDERS)).contains(first);
        now = now.plusNanos(1);
        assertThat(reader.cachedOrRead(ORDERS)).contains(second);
    }

    @Test
    void cachedTopicIsReadAgainIfTheClockWasSetBack() {
        put("orders");
        reader.cachedOrRead(ORDERS);
        Topic second = put("orders");

        now = now.minus(Duration.ofNanos(1));

        assertThat(reader.cachedOrRead(ORDERS)).contains(second);
    }

    @Test
    void readingATopicFromTheStoreUpdatesTheCache() {
        put("orders");
        reader.cachedOrRead(ORDERS);
        Topic second = put("orders");

        assertThat(reader.fresh(ORDERS)).contains(second);
        put("orders");
        assertThat(reader.cachedOrRead(ORDERS)).contains(second);
    }

    @Test
    void topicRemovedFromCacheIsReadAgain() {
        put("orders");
        reader.cachedOrRead(ORDERS);
        Topic second = put("orders");

        reader.forget(ORDERS);

        assertThat(reader.cachedOrRead(ORDERS)).contains(second);
    }

    @Test
    void deletedTopicIsRemovedFromCache() {
        put("orders");
        reader.cachedOrRead(ORDERS);
        items.delete(TopicItem.key(ORDERS), List.of());

        assertThat(reader.fresh(ORDERS)).isEmpty();
        assertThat(reader.cachedOrRead(ORDERS)).isEmpty();
    }

    @Test
    void topicThatIsBeingDeletedIsNotFound() {
        put("orders");
        items.update(
                TopicItem.key(ORDERS),
                ItemUpdate.builder().set(TopicItem.DELETING, ItemValue.of(1)).build());

        assertThat(reader.fresh(ORDERS)).isEmpty();
    }

    @Test
    void cacheDistinguishesDotFromUnderscoreInTopicNames() {
        Topic topic = put("a.b");

        assertThat(reader.fresh(new TopicName("a_b"))).isEmpty();
        assertThat(reader.fresh(new TopicName("a.b"))).contains(topic);
    }

    @Test
    void fullCacheEvictsLeastRecentlyUsedTopic() {
        Topic oldest = put("oldest");
        reader.cachedOrRead(oldest.name());
        for (int i = 1; i < TopicCache.MAX_TOPICS; i++) {
            reader.cachedOrRead(put("t" + i).name());
        }
        put("oldest");
        assertThat(reader.cachedOrRead(oldest.name())).contains(oldest);
        Topic changed = put("t1");

        reader.cachedOrRead(put("one-more").name());

        assertThat(reader.cachedOrRead(changed.name())).contains(changed);
        assertThat(reader.cachedOrRead(oldest.name())).contains(oldest);
    }

    private Topic put(String name) {
        Topic topic = new Topic(
                new TopicName(name), TopicId.random(random), 1, TopicConfig.DEFAULTS, now, false, Optional.empty());
        items.put(TopicItem.key(topic.name()), TopicItem.first(topic).encode(), List.of());
        return topic;
    }
}

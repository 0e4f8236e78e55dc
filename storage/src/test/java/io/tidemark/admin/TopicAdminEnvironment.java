package io.tidemark.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PendingTopicPurge;
import io.tidemark.layout.TopicItem;
import io.tidemark.partition.TopicCache;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicDefaults;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * Test environment for creating and deleting topics. {@link #assertConsistent} checks the invariants of the stored
 * items.
 */
final class TopicAdminEnvironment extends TestEnvironment {
    private static final int MAX_PURGE_ENTRIES = 1_000;
    private static final String HEAD = "H";

    private final Set<ItemKey> writtenHeads = ConcurrentHashMap.newKeySet();

    TopicAdminEnvironment(long seed) {
        super(seed);
    }

    TopicAdmin topics() {
        return topics(StoreInterceptor.NONE);
    }

    /**
     * Returns the {@link TopicAdmin} of a new simulated process with an empty cache. The interceptor can watch each
     * store call, or make it fail.
     */
    TopicAdmin topics(StoreInterceptor interceptor) {
        ItemStore seen = new WrittenHeads(items(interceptor));
        return new TopicAdmin(seen, environment(), new TopicCache(seen, clock()), TopicDefaults.KAFKA);
    }

    /**
     * Item store that remembers the keys of all partition heads that were ever written. So a test can find heads that a
     * crash has left behind.
     */
    private final class WrittenHeads extends ForwardingItemStore {
        WrittenHeads(ItemStore items) {
            super(items);
        }

        @Override
        public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
            if (key.sortKey().equals(HEAD)) {
                writtenHeads.add(key);
            }
            return super.put(key, item, conditions);
        }
    }

    Optional<Topic> stored(String name) {
        ItemKey key = TopicItem.key(new TopicName(name));
        return items().get(key).map(item -> TopicItem.decode(key, item).topic());
    }

    List<PendingTopicPurge> purgeEntries() {
        ItemQueryResult page = items().query(PendingTopicPurge.range(MAX_PURGE_ENTRIES));
        assertThat(page.next()).isEmpty();
        return page.entries().stream()
                .map(entry -> PendingTopicPurge.decode(entry.key(), entry.item()))
                .toList();
    }

    Optional<PendingTopicPurge> purgeEntry(TopicId id) {
        return purgeEntries().stream().filter(entry -> entry.topic().equals(id)).findFirst();
    }

    long heads(Topic topic) {
        return IntStream.range(0, topic.partitionCount())
                .filter(i -> items().get(PartitionHead.key(topic.partition(i))).isPresent())
                .count();
    }

    /**
     * Checks that a topic is either complete, or can be cleaned up by maintenance. A live topic must have a head for
     * each partition. A half-deleted topic must have a {@link PendingTopicPurge}, the item that tells maintenance to
     * delete its data. Every head must belong to a live topic, or to one that waits for this cleanup.
     */
    void assertConsistent(String name, String description) {
        Optional<Topic> stored = stored(name);
        stored.filter(topic -> !topic.deleting())
                .ifPresent(topic -> assertThat(heads(topic)).as(description).isEqualTo(topic.partitionCount()));
        stored.filter(Topic::deleting)
                .ifPresent(topic ->
                        assertThat(purgeEntry(topic.id())).as(description).isPresent());
        Set<TopicId> knownIds = new HashSet<>();
        purgeEntries().forEach(entry -> knownIds.add(entry.topic()));
        stored.ifPresent(topic -> knownIds.add(topic.id()));
        for (ItemKey head : writtenHeads) {
            if (items().get(head).isPresent()) {
                assertThat(knownIds.stream().map(id -> PartitionHead.key(new PartitionId(id, partition(head)))))
                        .as(description)
                        .contains(head);
            }
        }
    }

    static NewTopic request(String name, int partitions) {
        return new NewTopic(name, Optional.of(partitions), Map.of());
    }

    static <T> T given(ResultOrError<T> answer) {
        assertThat(answer).isInstanceOf(ResultOrError.Success.class);
        return ((ResultOrError.Success<T>) answer).value();
    }

    static KafkaError error(ResultOrError<?> answer) {
        assertThat(answer).isInstanceOf(ResultOrError.Failure.class);
        return ((ResultOrError.Failure<?>) answer).details().error();
    }

    private static int partition(ItemKey head) {
        return Integer.parseInt(
                head.partitionKey().substring(head.partitionKey().lastIndexOf('#') + 1));
    }
}

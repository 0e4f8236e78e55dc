package io.tidemark.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UncachedTopicReaderTest {
    private static final int MAX = UncachedTopicReader.MAX_CONCURRENT_WRITES;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final UncachedTopicReader store =
            new UncachedTopicReader(EmbeddedStore.inMemory().items(), threads);

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, MAX - 1, MAX, MAX + 1, 3 * MAX})
    void createTopicWritesLimitedNumberOfPartitionsAtOnce(int partitions) {
        Set<Integer> written = ConcurrentHashMap.newKeySet();
        AtomicInteger out = new AtomicInteger();
        AtomicInteger mostOut = new AtomicInteger();

        store.forEachPartition(topic(partitions), partition -> {
            mostOut.accumulateAndGet(out.incrementAndGet(), Math::max);
            written.add(partition.partition());
            out.decrementAndGet();
        });

        assertThat(written).hasSize(partitions).contains(0, partitions - 1);
        assertThat(mostOut.get()).isLessThanOrEqualTo(MAX);
    }

    @Test
    void createTopicWritesSeveralPartitionsInParallel() {
        CountDownLatch allOut = new CountDownLatch(MAX);

        store.forEachPartition(topic(MAX), _ -> {
            allOut.countDown();
            ConditionWaiter.open(allOut);
        });

        assertThat(allOut.getCount()).isZero();
    }

    @Test
    void failedPartitionWriteThrowsOnlyAfterTheOtherRunningWritesEnd() {
        AtomicInteger ended = new AtomicInteger();
        CountDownLatch failed = new CountDownLatch(1);

        assertThatThrownBy(() -> store.forEachPartition(topic(2 * MAX), partition -> {
                    if (partition.partition() == 1) {
                        failed.countDown();
                        throw new IllegalStateException("of one");
                    }
                    ConditionWaiter.open(failed);
                    ended.incrementAndGet();
                }))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("of one");
        assertThat(ended.get()).isEqualTo(MAX - 1);
    }

    private static Topic topic(int partitions) {
        return new Topic(
                new TopicName("orders"),
                TopicId.parse("0f8fad5b-d9cb-469f-a165-70867728950e"),
                partitions,
                TopicConfig.DEFAULTS,
                Instant.EPOCH,
                false,
                Optional.empty());
    }
}

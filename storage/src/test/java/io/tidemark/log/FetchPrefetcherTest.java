package io.tidemark.log;

import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Tidemark;
import io.tidemark.record.Bytes;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall.Kind;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class FetchPrefetcherTest {

    private static final TopicPartition PARTITION = TopicEnvironment.partition(0);

    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final FaultInjector calls = new FaultInjector();
    private final Tidemark server = env.process(calls);

    @Test
    void fetchAfterPrefetchReadsNoObjectAndReturnsCurrentOffsets() {
        append(PARTITION, 4);
        server.prefetch(oneBatch(2));
        append(PARTITION, 1);
        env.deleteBefore(PARTITION, 2);

        FetchedBatches answer = (FetchedBatches) fetch(oneBatch(2));

        assertThat(calls.count(Kind.GET_OBJECT)).isOne();
        assertThat(answer.offsets()).isEqualTo(new PartitionOffsets(2, 5, 5));
        assertThat(answer.nextOffset()).isEqualTo(3);
        assertThat(answer.batches().get(0).bytesWithOffset())
                .isEqualTo(env.fetch(PARTITION, 2, 1).batches().get(0).bytesWithOffset());
    }

    @Test
    void fetchOfRecordsDeletedAfterPrefetchIsOutOfRange() {
        append(PARTITION, 4);
        server.prefetch(oneBatch(1));
        env.deleteBefore(PARTITION, 2);

        assertThat(fetch(oneBatch(1))).isInstanceOf(FetchResult.OutOfRange.class);
    }

    @Test
    void fetchFromRecreatedTopicReturnsNoPrefetchedRecordsOfOldTopic() {
        append(PARTITION, 4);
        server.prefetch(oneBatch(0));
        value(server.topics().delete(PARTITION.topic()));
        env.create(PARTITION.topic(), 1);

        assertThat(((FetchedBatches) fetch(oneBatch(0))).batches()).isEmpty();
    }

    @Test
    void fetchReturnsBatchesAppendedAfterPrefetchOfLogEnd() {
        FetchRequest request = request(PARTITION, 0, FetchPrefetcher.MAX_ANSWER_BYTES);
        append(PARTITION, 2);
        server.prefetch(request);
        append(PARTITION, 1);

        assertThat(((FetchedBatches) fetch(request)).batches()).hasSize(3);
    }

    @Test
    void compactedTopicsAndLargeRequestsAreNotPrefetched() {
        TopicPartition compacted = new TopicPartition(new TopicName("compacted"), 0);
        env.create("compacted", 1, Map.of("cleanup.policy", "compact,delete"));
        append(compacted, 2);
        append(PARTITION, 2);

        server.prefetch(request(compacted, 0, 1));
        server.prefetch(request(PARTITION, 0, FetchPrefetcher.MAX_ANSWER_BYTES + 1));

        assertThat(calls.count(Kind.GET_OBJECT)).isZero();
    }

    @Test
    void prefetchAtTheLimitStartsOnlyAfterAnAnswerIsFetchedOrExpired() {
        int limit = FetchPrefetcher.MAX_ANSWERS;
        append(PARTITION, limit + 3);
        for (int offset = 0; offset <= limit; offset++) {
            server.prefetch(oneBatch(offset));
        }
        assertThat(calls.count(Kind.GET_OBJECT)).isEqualTo(limit);

        fetch(oneBatch(0));
        server.prefetch(oneBatch(limit));
        assertThat(calls.count(Kind.GET_OBJECT)).isEqualTo(limit + 1);

        env.passes(FetchPrefetcher.MAX_AGE);
        server.prefetch(oneBatch(limit + 1));
        assertThat(calls.count(Kind.GET_OBJECT)).isEqualTo(limit + 2);
    }

    @Test
    void failedPrefetchesDoNotCountTowardsTheLimit() {
        append(PARTITION, 2);
        for (int i = 0; i < FetchPrefetcher.MAX_ANSWERS; i++) {
            server.prefetch(oneBatch(100L + i));
        }

        server.prefetch(oneBatch(0));

        assertThat(calls.count(Kind.GET_OBJECT)).isOne();
    }

    @Test
    void fetchSucceedsAfterFailedPrefetch() {
        append(PARTITION, 2);
        calls.beforeFirst(call -> call.kind() == Kind.GET_OBJECT, () -> {
            throw new StoreUnavailableException(StoreUnavailableException.Effect.NONE, "outage");
        });
        server.prefetch(oneBatch(0));

        assertThat(((FetchedBatches) fetch(oneBatch(0))).batches()).hasSize(1);
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void fetchCancelsPrefetchThatWaitsForAThread() {
        append(PARTITION, 2);
        List<Runnable> queued = new ArrayList<>();
        Tidemark busy =
                env.process(calls, new RuntimeEnvironment(env.clock(), new Random(1), pause -> {}, queued::add));
        busy.prefetch(oneBatch(0));

        assertThat(busy.fetch(List.of(oneBatch(0)), 1).get(0)).isInstanceOf(FetchedBatches.class);
        queued.get(0).run();
        assertThat(calls.count(Kind.GET_OBJECT)).isOne();
    }

    private void append(TopicPartition partition, int batches) {
        for (int i = 0; i < batches; i++) {
            SimpleRecord record = new SimpleRecord(TopicEnvironment.START_MS, new byte[] {(byte) i}, new byte[1]);
            Bytes batch = Bytes.copyOf(
                    MemoryRecords.withRecords(Compression.NONE, record).buffer());
            value(TopicEnvironment.produce(env.process(), partition, batch));
        }
    }

    private FetchResult fetch(FetchRequest request) {
        return server.fetch(List.of(request), Fetch.MAX_SIZE_BYTES).get(0);
    }

    private static FetchRequest oneBatch(long offset) {
        return request(PARTITION, offset, 1);
    }

    private static FetchRequest request(TopicPartition partition, long offset, int maxSizeBytes) {
        return new FetchRequest(
                partition, offset, maxSizeBytes, IsolationLevel.READ_COMMITTED, Duration.ZERO, Optional.empty());
    }
}

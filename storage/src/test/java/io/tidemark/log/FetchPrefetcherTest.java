package io.tidemark.log;

import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.TransactionWritingProcess;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class FetchPrefetcherTest {

    private static final TopicPartition PARTITION = TopicEnvironment.partition(0);
    private static final ProducerEpoch PRODUCER = new ProducerEpoch(1, (short) 0);

    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final FaultInjector calls = new FaultInjector();
    private final TestProcess server = env.process(calls);

    @Test
    void prefetchedResponseHasCurrentLogStartAndHighWatermark() {
        append(PARTITION, 4);
        prefetch(oneBatch(2));
        append(PARTITION, 1);
        env.deleteBefore(PARTITION, 2);

        FetchedBatches answer = (FetchedBatches) fetch(oneBatch(2));

        assertThat(calls.count(CallType.GET_OBJECT)).isOne();
        assertThat(answer.offsets()).isEqualTo(new PartitionOffsets(2, 5, 5));
        assertThat(answer.nextOffset()).isEqualTo(3);
        assertThat(answer.batches().get(0).bytesWithOffset())
                .isEqualTo(env.fetch(PARTITION, 2, 1).batches().get(0).bytesWithOffset());
    }

    @Test
    void fetchIsOutOfRangeIfPrefetchedRecordsWereDeleted() {
        append(PARTITION, 4);
        prefetch(oneBatch(1));
        env.deleteBefore(PARTITION, 2);

        assertThat(fetch(oneBatch(1))).isInstanceOf(FetchResult.OutOfRange.class);
    }

    @Test
    void prefetchedRecordsAreIgnoredAfterTopicIsRecreated() {
        append(PARTITION, 4);
        prefetch(oneBatch(0));
        value(server.topics().delete(PARTITION.topic()));
        env.create(PARTITION.topic(), 1);
        value(TopicEnvironment.produce(server, PARTITION, plain("new", 1, 2, 3)));

        assertThat(((FetchedBatches) fetch(oneBatch(0))).nextOffset()).isEqualTo(3);
    }

    @Test
    void fetchAlsoReturnsBatchesAppendedAfterThePrefetch() {
        FetchRequest request = request(PARTITION, 0, FetchPrefetcher.MAX_ANSWER_BYTES);
        append(PARTITION, 2);
        prefetch(request);
        append(PARTITION, 1);

        assertThat(((FetchedBatches) fetch(request)).batches()).hasSize(3);
    }

    @Test
    void compactedTopicsAndLargeRequestsAreNotPrefetched() {
        TopicPartition compacted = new TopicPartition(new TopicName("compacted"), 0);
        env.create("compacted", 1, Map.of("cleanup.policy", "compact,delete"));
        append(compacted, 2);
        append(PARTITION, 2);

        prefetch(request(compacted, 0, 1));
        prefetch(request(PARTITION, 0, FetchPrefetcher.MAX_ANSWER_BYTES + 1));

        assertThat(calls.count(CallType.GET_OBJECT)).isZero();
    }

    @Test
    void onlyRecordsBehindTheLastErasureArePrefetched() {
        append(PARTITION, 2);
        long tombstone = value(server.erasures().erase(PARTITION, Bytes.utf8("k"), RequestDeadline.NONE));
        append(PARTITION, 2);
        fetch(oneBatch(0));
        long before = calls.count(CallType.GET_OBJECT);

        prefetch(oneBatch(1));
        assertThat(calls.count(CallType.GET_OBJECT)).isEqualTo(before);
        prefetch(oneBatch(tombstone + 1));
        assertThat(calls.count(CallType.GET_OBJECT)).isEqualTo(before + 1);
    }

    @Test
    void prefetchIsSkippedWhileTooManyPrefetchedResponsesAreInMemory() {
        int limit = FetchPrefetcher.MAX_ANSWERS;
        append(PARTITION, limit + 3);
        for (int offset = 0; offset <= limit; offset++) {
            prefetch(oneBatch(offset));
        }
        assertThat(calls.count(CallType.GET_OBJECT)).isEqualTo(limit);

        fetch(oneBatch(0));
        prefetch(oneBatch(limit));
        assertThat(calls.count(CallType.GET_OBJECT)).isEqualTo(limit + 1);

        env.passes(FetchPrefetcher.MAX_AGE);
        server.log().prefetcher().removeExpired();
        prefetch(oneBatch(limit + 1));
        assertThat(calls.count(CallType.GET_OBJECT)).isEqualTo(limit + 2);
    }

    @Test
    void failedPrefetchesDoNotFillThePrefetchCache() {
        append(PARTITION, 2);
        for (int i = 0; i < FetchPrefetcher.MAX_ANSWERS; i++) {
            prefetch(oneBatch(100L + i));
        }

        prefetch(oneBatch(0));

        assertThat(calls.count(CallType.GET_OBJECT)).isOne();
    }

    @Test
    void fetchSucceedsAfterFailedPrefetch() {
        append(PARTITION, 2);
        calls.beforeFirst(call -> call.kind() == CallType.GET_OBJECT, () -> {
            throw new StoreUnavailableException(StoreUnavailableException.Effect.NONE, "outage");
        });
        prefetch(oneBatch(0));

        assertThat(((FetchedBatches) fetch(oneBatch(0))).batches()).hasSize(1);
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void fetchCancelsPrefetchThatHasNotStarted() {
        append(PARTITION, 2);
        List<Runnable> queued = new ArrayList<>();
        server.log().prefetcher().start(List.of(oneBatch(0)), queued::add);

        assertThat(fetch(oneBatch(0))).isInstanceOf(FetchedBatches.class);
        queued.get(0).run();
        assertThat(calls.count(CallType.GET_OBJECT)).isOne();
    }

    @Test
    void fetchReusesAPrefetchThatIsStillRunning() {
        append(PARTITION, 2);
        FutureTask<FetchResult> answer = new FutureTask<>(() -> fetch(oneBatch(0)));
        Thread consumer = new Thread(answer);
        calls.beforeFirst(call -> call.kind() == CallType.GET_OBJECT, () -> {
            consumer.start();
            ConditionWaiter.holds(
                    "the fetch waits", () -> answer.isDone() || consumer.getState() == Thread.State.WAITING);
        });

        prefetch(oneBatch(0));

        assertThat(answer).succeedsWithin(ConditionWaiter.PATIENCE).isInstanceOf(FetchedBatches.class);
        assertThat(calls.count(CallType.GET_OBJECT)).isOne();
    }

    @Test
    void prefetchedResponseIncludesAbortedTransactions() {
        TransactionWritingProcess writer = new TransactionWritingProcess(env);
        value(writer.write(0, PRODUCER, 0));
        writer.abort(0, PRODUCER);
        prefetch(oneBatch(0));

        assertThat(((FetchedBatches) fetch(oneBatch(0))).abortedTransactions())
                .containsExactly(new FetchedBatches.AbortedRecords(PRODUCER.producerId(), 0));
        assertThat(calls.count(CallType.GET_OBJECT)).isOne();
    }

    @Test
    void fetchSeesACommitThatHappenedAfterThePrefetch() {
        FetchRequest request = request(PARTITION, 0, FetchPrefetcher.MAX_ANSWER_BYTES);
        TransactionWritingProcess writer = new TransactionWritingProcess(env);
        append(PARTITION, 1);
        value(writer.write(0, PRODUCER, 0));
        prefetch(request);
        writer.commit(0, PRODUCER);

        assertThat(((FetchedBatches) fetch(request)).nextOffset()).isEqualTo(3);
    }

    private void prefetch(FetchRequest request) {
        server.log().prefetcher().start(List.of(request), Runnable::run);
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
        return server.fetch(List.of(request), PartitionFetcher.MAX_SIZE_BYTES, ByteBuffer::allocate)
                .get(0);
    }

    private static FetchRequest oneBatch(long offset) {
        return request(PARTITION, offset, 1);
    }

    private static FetchRequest request(TopicPartition partition, long offset, int maxSizeBytes) {
        return new FetchRequest(
                partition, offset, maxSizeBytes, IsolationLevel.READ_COMMITTED, Duration.ZERO, Optional.empty());
    }
}

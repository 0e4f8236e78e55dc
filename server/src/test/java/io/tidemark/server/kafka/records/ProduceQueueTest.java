package io.tidemark.server.kafka.records;

import static io.tidemark.simulation.RawBatchBuilder.idAndSequence;
import static io.tidemark.simulation.RawBatchBuilder.idempotent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.TopicEnvironment;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class ProduceQueueTest {
    private static final String CONNECTION = "1";
    private static final int SMALL_BYTES = 100;

    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final FaultInjector calls = new FaultInjector();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private int sequence;

    @Test
    void fivePipelinedRequestsNeedOneObjectWriteAndOneHeadUpdate() {
        ProduceQueue queue = queue(Duration.ZERO);
        assertThat(send(queue, 5, SMALL_BYTES)).containsExactly(0L, 1L, 2L, 3L, 4L);
        int before = calls.count();

        assertThat(send(queue, 5, SMALL_BYTES)).containsExactly(5L, 6L, 7L, 8L, 9L);

        assertThat(calls.calls().subList(before, calls.count()))
                .extracting(StoreCall::kind)
                .containsExactly(CallType.PUT_OBJECT, CallType.UPDATE);
    }

    @Test
    @Timeout(180)
    void nonPipelinedRequestIsAppendedWithoutDelay() {
        ProduceQueue queue = queue(Duration.ofDays(1));

        assertThat(send(queue, 1, SMALL_BYTES)).containsExactly(0L);
        assertThat(send(queue, 1, SMALL_BYTES)).containsExactly(1L);
    }

    @Test
    @Timeout(180)
    void largeRequestsAreAppendedAtOnceAndNotCombined() {
        assertThat(send(queue(Duration.ofDays(1)), 4, ProduceQueue.FULL_GROUP_BYTES))
                .containsExactly(0L, 1L, 2L, 3L);

        assertThat(calls.count(CallType.PUT_OBJECT)).isEqualTo(4);
    }

    @Test
    void singleRequestAfterFivePipelinedOnesDoesNotWaitForeverForMore() {
        ProduceQueue queue = queue(ProduceQueue.MAX_WAIT);
        assertThat(send(queue, 5, SMALL_BYTES)).hasSize(5);

        assertThat(send(queue, 1, SMALL_BYTES)).containsExactly(5L);
    }

    @Test
    void failedRequestDoesNotBlockItsConnection() {
        ProduceQueue queue = queue(Duration.ZERO);
        CompletableFuture<?> failed = queue.produce(CONNECTION, SMALL_BYTES, () -> {
            throw new IllegalStateException("the topic cannot be read");
        });

        assertThat(send(queue, 2, SMALL_BYTES)).containsExactly(0L, 1L);
        assertThatThrownBy(failed::join).hasRootCauseMessage("the topic cannot be read");
    }

    private ProduceQueue queue(Duration maxWait) {
        return new ProduceQueue(env.process(calls), tasks::add, maxWait);
    }

    /** Sends pipelined requests. Returns their offsets, or -1 for a request that got no response. */
    private List<Long> send(ProduceQueue queue, int count, int sizeBytes) {
        List<CompletableFuture<Long>> offsets = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            PartitionBatch batch = new PartitionBatch(
                    TopicEnvironment.partition(0), idempotent(idAndSequence(7, 0, sequence++), "a", 1));
            offsets.add(queue.produce(CONNECTION, sizeBytes, () -> new ProduceRequest(Optional.empty(), List.of(batch)))
                    .thenApply(answers -> TopicEnvironment.value(answers.get(0)).baseOffset()));
        }
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        return offsets.stream().map(offset -> offset.getNow(-1L)).toList();
    }
}

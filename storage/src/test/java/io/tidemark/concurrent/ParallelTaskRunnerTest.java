package io.tidemark.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.store.ConditionWaiter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ParallelTaskRunnerTest {
    private static final Executor REJECTING = _ -> {
        throw new RejectedExecutionException("full");
    };

    private final ExecutorService pool = Executors.newFixedThreadPool(4);

    @AfterEach
    void stop() {
        pool.shutdownNow();
    }

    @Test
    void parallelCallsReturnResultsInInputOrder() {
        for (Executor executor : List.of(pool, Runnable::run, REJECTING)) {
            AtomicInteger calls = new AtomicInteger();
            List<Integer> elements = IntStream.range(0, 500).boxed().toList();

            List<Integer> results = ParallelTaskRunner.map(executor, elements, element -> {
                calls.incrementAndGet();
                return element * 3;
            });

            assertThat(results)
                    .isEqualTo(elements.stream().map(element -> element * 3).toList());
            assertThat(calls).hasValue(500);
        }
    }

    /**
     * The 7 calls run in groups of 3, 3 and 1, one group after the other. The calling thread keeps one call of each
     * group, so the executor gets 2, 2 and 0 tasks. Each call records how many tasks the executor has got so far.
     */
    @Test
    void callsAboveTheConcurrencyLimitWaitForEarlierCalls() {
        List<Runnable> submitted = new ArrayList<>();
        List<Integer> seen = new ArrayList<>();
        List<Integer> elements = IntStream.range(0, 7).boxed().toList();

        List<Integer> results = ParallelTaskRunner.map(submitted::add, 3, elements, element -> {
            seen.add(submitted.size());
            return element * 3;
        });

        assertThat(results).containsExactly(0, 3, 6, 9, 12, 15, 18);
        assertThat(seen).containsExactly(2, 2, 2, 4, 4, 4, 4);
    }

    @Test
    void parallelCallsOfEmptyListReturnEmptyList() {
        assertThat(ParallelTaskRunner.map(REJECTING, List.<Integer>of(), element -> element))
                .isEmpty();
    }

    @Test
    void firstExceptionIsThrownAfterAllParallelCallsHaveEnded() {
        CountDownLatch failed = new CountDownLatch(1);
        ConcurrentLinkedQueue<Integer> ended = new ConcurrentLinkedQueue<>();

        assertThatThrownBy(() -> ParallelTaskRunner.map(pool, List.of(0, 1, 2, 3), element -> {
                    if (element == 0) {
                        failed.countDown();
                        throw new IllegalStateException("call 0");
                    }
                    ConditionWaiter.open(failed);
                    ended.add(element);
                    if (element == 2) {
                        throw new IllegalStateException("call 2");
                    }
                    return element;
                }))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("call 0");
        assertThat(ended).containsExactlyInAnyOrder(1, 2, 3);
    }

    @Test
    void stackOverflowErrorOfAParallelCallIsThrownUnchanged() {
        assertThatThrownBy(() -> ParallelTaskRunner.map(pool, List.of(0, 1), _ -> {
                    throw new StackOverflowError("deep");
                }))
                .isInstanceOf(StackOverflowError.class);
    }

    @Test
    void nestedParallelCallsOnOneThreadDoNotDeadlock() throws Exception {
        ExecutorService one = Executors.newSingleThreadExecutor();
        try {
            assertThat(one.submit(() -> nested(one, 3)).get(ConditionWaiter.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isEqualTo(27);
        } finally {
            one.shutdownNow();
        }
    }

    @Test
    void callingThreadRunsAllTasksIfExecutorIsBlocked() {
        assertThat(ParallelTaskRunner.map(_ -> {}, List.of(1, 2, 3), element -> element + 1))
                .containsExactly(2, 3, 4);
    }

    @Test
    void interruptedCallerWaitsForAllParallelCallsAndStaysInterrupted() {
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        Thread caller = Thread.currentThread();

        List<Integer> results = ParallelTaskRunner.map(pool, List.of(0, 1), element -> {
            if (element == 0) {
                ConditionWaiter.open(begun);
                caller.interrupt();
                release.countDown();
            } else {
                begun.countDown();
                ConditionWaiter.open(release);
            }
            return element;
        });

        assertThat(results).containsExactly(0, 1);
        assertThat(Thread.interrupted()).isTrue();
    }

    private static int nested(Executor executor, int depth) {
        return depth == 0
                ? 1
                : ParallelTaskRunner.map(executor, List.of(1, 2, 3), _ -> nested(executor, depth - 1)).stream()
                        .mapToInt(Integer::intValue)
                        .sum();
    }
}

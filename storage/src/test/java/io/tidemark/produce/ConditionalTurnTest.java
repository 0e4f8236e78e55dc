package io.tidemark.produce;

import static io.tidemark.produce.TestWrite.sameKey;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.RuntimeEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a write with a condition and the other appends of its process take turns at the head of a partition. */
final class ConditionalTurnTest {
    private static final TestWrite ANN = TestWrite.of("ann");
    private static final TestWrite BOB = TestWrite.of("bob");

    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final FaultInjector faults = new FaultInjector();
    private final AtomicInteger waits = new AtomicInteger();
    private final TestProcess other = env.process();
    private final TestProcess own = env.process(
            faults, new RuntimeEnvironment(env.clock(), new Random(1), new CountingSleeper(), Runnable::run));

    private final class CountingSleeper implements RuntimeEnvironment.Sleeper {
        @Override
        public void sleep(Duration duration) {}

        @Override
        public void await(CompletableFuture<?> future) {
            if (!future.isDone()) {
                waits.incrementAndGet();
            }
            future.join();
        }
    }

    @Test
    void neighbourInTheQueueCannotSlipBetweenCheckAndAppend() {
        BOB.append(own);
        BOB.append(other);
        List<CompletableFuture<?>> queued = new ArrayList<>();
        // The first write holds the turn and appends nothing. So the head stays the one that the third has checked.
        faults.beforeFirst(StoreCall::isHeadUpdate, () -> {
            queued.add(startUntilItWaits(() -> ANN.append(own)));
            queued.add(startUntilItWaits(() -> ANN.appendIf(own, sameKey(2))));
            queued.add(startUntilItWaits(() -> BOB.append(own)));
        });

        assertThat(BOB.appendIf(own, sameKey(1))).isEqualTo("CHANGED 1");
        assertThat(queued.stream().<Object>map(CompletableFuture::join)).containsExactly(2L, "CHANGED 2", 3L);
    }

    @Test
    void appendsOfTheSameProcessPassTheLongPartButCannotOvertakeTheLastOne() {
        BOB.append(other);
        List<CompletableFuture<Long>> appends = new ArrayList<>();
        List<Boolean> passed = new ArrayList<>();

        String outcome = ANN.appendIf(own, sameKey(0), _ -> {
            appends.add(startUntilItWaits(() -> BOB.append(own)));
            passed.add(appends.getLast().isDone());
        });

        assertThat(outcome).isEqualTo("stored 2");
        assertThat(passed).containsExactly(true, false);
        assertThat(appends.stream().map(CompletableFuture::join)).containsExactly(1L, 3L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void appendWaitsOnlyForALimitedPart(boolean isSlowStore) {
        int limitBytes = isSlowStore ? 2_000_000 : 19_000_000;
        AtomicBoolean isBehind = new AtomicBoolean();
        faults.afterEach(call -> {
            if (call.kind() == CallType.PUT_OBJECT && !isBehind.getAndSet(true)) {
                IntStream.range(0, limitBytes / 1_000_000 + 1)
                        .forEach(_ -> BOB.sized(1_000_000).append(other));
                BOB.append(own);
            }
        });
        List<CompletableFuture<Long>> waiting = new ArrayList<>();
        AtomicLong searched = new AtomicLong();

        String outcome = ANN.appendIf(own, sameKey(0), bytes -> {
            env.passes(Duration.ofMillis(isSlowStore ? 300 : 0));
            if (waiting.isEmpty()) {
                waiting.add(startUntilItWaits(() -> BOB.append(own)));
                assertThat(waiting.get(0)).isNotDone();
            }
            if (searched.addAndGet(bytes) > limitBytes) {
                ConditionWaiter.until(waiting.get(0)::isDone, isDone -> isDone);
            }
        });

        assertThat(outcome).isEqualTo("stored " + (waiting.get(0).join() + 1));
    }

    @Test
    void writeThatAnotherProcessOvertakesGivesUpItsTurn() {
        List<CompletableFuture<Long>> waiting = new ArrayList<>();
        faults.beforeFirst(StoreCall::isHeadUpdate, () -> {
            waiting.add(startUntilItWaits(() -> BOB.append(own)));
            BOB.append(other);
        });

        assertThat(ANN.appendIf(own, sameKey(0))).isEqualTo("stored 2");
        assertThat(waiting.get(0).join()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Exhaustive
    void writersOfDifferentKeysAllGetThroughBesideSixteenThatNeverPause(boolean isLocal) {
        TestProcess server = env.process(isLocal ? new FaultInjector().local() : new FaultInjector());
        AtomicBoolean ends = new AtomicBoolean();
        List<CompletableFuture<Boolean>> busy = IntStream.range(0, 16)
                .mapToObj(_ -> start(() -> {
                    while (!ends.get()) {
                        BOB.append(server);
                    }
                    return true;
                }))
                .toList();
        try {
            ConditionWaiter.until(() -> env.head(0).offsets().high(), high -> high > 200);
            IntStream.range(0, 4)
                    .mapToObj(i -> start(() -> writeOwnKey(server, TestWrite.of("key " + i))))
                    .toList()
                    .forEach(CompletableFuture::join);
        } finally {
            ends.set(true);
        }
        busy.forEach(CompletableFuture::join);
    }

    private static long writeOwnKey(TestProcess server, TestWrite write) {
        long end = 0;
        for (int i = 0; i < 25; i++) {
            String outcome = write.appendIf(server, sameKey(end));
            assertThat(outcome).startsWith("stored ");
            end = Long.parseLong(outcome.substring("stored ".length())) + 1;
        }
        return end;
    }

    /** Runs a write on another thread, until it has ended or waits for its turn. */
    private <T> CompletableFuture<T> startUntilItWaits(Supplier<T> write) {
        int before = waits.get();
        CompletableFuture<T> result = start(write);
        ConditionWaiter.until(() -> result.isDone() || waits.get() > before, hasStopped -> hasStopped);
        return result;
    }

    private static <T> CompletableFuture<T> start(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, task -> new Thread(task).start());
    }
}

package io.tidemark.simulation.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.simulation.VirtualTime;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A process with a wrong clock, whose store calls take time and fail: they are throttled, get no reply, or land up to 90
 * seconds late. After a crash, {@link #ask} puts a new process with empty caches in its place.
 */
public final class FaultyProcess implements StoreInterceptor {
    private static final Set<KafkaError> EXPECTED =
            Set.of(KafkaError.KAFKA_STORAGE_ERROR, KafkaError.RESOURCE_NOT_FOUND);
    private static final int[] MAX_LATE_MS = {20, 1_000, 10_000, 90_000};
    private static final int[] MAX_SKEW_MS = {1, 1_500, 40_000};

    private final TestEnvironment env;
    private final VirtualTime time;
    private final Random random;
    private final QueueModel model;
    private final int faultsOneIn;
    private final int lostWritesOneIn;
    private Clock clock = Clock.systemUTC();
    private TestProcess log;
    private boolean hasCrashed;
    private Optional<Troubles> troubles = Optional.empty();
    private Duration throttledUntil = Duration.ZERO;

    /**
     * @param faultsOneIn 0 for a process that never fails
     * @param lostWritesOneIn how often a write gets no reply; 0 for never
     */
    FaultyProcess(
            TestEnvironment env,
            VirtualTime time,
            QueueModel model,
            Random random,
            int faultsOneIn,
            int lostWritesOneIn) {
        this.env = env;
        this.time = time;
        this.random = random;
        this.model = model;
        this.faultsOneIn = faultsOneIn;
        this.lostWritesOneIn = lostWritesOneIn;
        this.log = start();
    }

    private TestProcess start() {
        int maxSkewMs = faultsOneIn == 0 ? 1 : MAX_SKEW_MS[random.nextInt(MAX_SKEW_MS.length)];
        clock = Clock.offset(env.clock(), Duration.ofMillis(random.nextInt(-maxSkewMs + 1, maxSkewMs)));
        ItemStore items = new ForwardingItemStore(env.items(this)) {
            // DynamoDB tells whole seconds.
            @Override
            public Instant now(Clock processClock) {
                return env.now().truncatedTo(ChronoUnit.SECONDS);
            }

            @Override
            public Map<ItemKey, Item> getAllEventuallyConsistent(Set<ItemKey> keys) {
                return intercept(
                        new StoreCall(StoreCall.CallType.GET_ALL, ""),
                        () -> env.items().getAllEventuallyConsistent(keys));
            }
        };
        return new TestProcess(env.objects(this), items, new RuntimeEnvironment(clock, random, time, Runnable::run));
    }

    FaultyProcess in(Troubles shared) {
        troubles = Optional.of(shared);
        return this;
    }

    public TestProcess log() {
        return log;
    }

    Clock clock() {
        return clock;
    }

    public boolean hasCrashed() {
        return hasCrashed;
    }

    /** Returns the answer; empty if the process has crashed meanwhile. */
    <T> Optional<ResultOrError<T>> ask(Function<TestProcess, ResultOrError<T>> request) {
        ResultOrError<T> answer = request.apply(log);
        if (answer instanceof ResultOrError.Failure<T> failure) {
            assertThat(failure.details().error()).as("%s", failure).isIn(EXPECTED);
        }
        if (!hasCrashed) {
            return Optional.of(answer);
        }
        model.count("crash");
        hasCrashed = false;
        log = start();
        return Optional.empty();
    }

    /** Returns the value of the answer; empty after an error or a crash. */
    <T> Optional<T> tryToGet(Function<TestProcess, ResultOrError<T>> request) {
        return ask(request).filter(ResultOrError.Success.class::isInstance).map(TestEnvironment::value);
    }

    @Override
    public <T> T intercept(StoreCall call, Supplier<T> storeCall) {
        Supplier<T> action = () -> model.callOf(this, storeCall);
        if (call.kind() == StoreCall.CallType.QUERY && call.key().startsWith("T ")) {
            // A server lists the topics while it holds a monitor. A wait there would stop the simulated time.
            return action.get();
        }
        if (hasCrashed) {
            throw new StoreUnavailableException(Effect.NONE, "the process has crashed");
        }
        time.sleep(Duration.ofMillis(isFault() ? random.nextInt(8_000) : 2 + random.nextInt(8)));
        if (troubles.isPresent()) {
            return troubles.get().intercept(call, action, () -> hasCrashed = true);
        }
        if (isFault() && random.nextInt(3) == 0) {
            throttledUntil = time.elapsed().plusMillis(random.nextInt(2_000));
        }
        if (time.elapsed().compareTo(throttledUntil) < 0) {
            model.count("throttled call");
            throw new StoreUnavailableException(Effect.NONE, Kind.THROTTLED, "throttled " + call);
        }
        if (!happens(call.isWrite() ? lostWritesOneIn : faultsOneIn)) {
            return action.get();
        }
        hasCrashed |= random.nextInt(4) == 0;
        if (call.isWrite()) {
            applyNowLaterOrNever(() -> {
                var _ = action.get();
            });
        }
        throw new StoreUnavailableException(call.isWrite() ? Effect.UNKNOWN : Effect.NONE, "no reply to " + call);
    }

    private void applyNowLaterOrNever(Runnable write) {
        int fate = random.nextInt(4);
        if (fate == 0) {
            model.count("lost reply");
            write.run();
        } else if (fate < 3) {
            model.count("late write");
            time.schedule(Duration.ofMillis(random.nextInt(MAX_LATE_MS[random.nextInt(MAX_LATE_MS.length)])), write);
        }
    }

    private boolean isFault() {
        return happens(faultsOneIn);
    }

    private boolean happens(int oneIn) {
        return oneIn > 0 && random.nextInt(oneIn) == 0;
    }
}

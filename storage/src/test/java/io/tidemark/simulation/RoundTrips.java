package io.tidemark.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.store.ConditionWaiter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;

/**
 * Shows which store calls of an operation run side by side, without measuring time. It holds each call until all calls of
 * its round trip have begun. So an operation that sends them one after the other never ends, and fails. Thread-safe.
 */
public final class RoundTrips implements StoreInterceptor {
    private final List<StoreCall> calls = new ArrayList<>();

    /** For each expected call, the latch of its round trip. */
    private final List<CountDownLatch> latches = new ArrayList<>();

    /** Runs an operation, and asserts that it makes exactly this many calls in each of its round trips. */
    public <T> T assertThatTakes(List<Integer> callsPerRoundTrip, Supplier<T> operation) {
        expect(callsPerRoundTrip);
        T result = operation.get();
        synchronized (this) {
            assertThat(calls).hasSameSizeAs(latches);
        }
        expect(List.of());
        return result;
    }

    private synchronized void expect(List<Integer> callsPerRoundTrip) {
        calls.clear();
        latches.clear();
        for (int count : callsPerRoundTrip) {
            CountDownLatch latch = new CountDownLatch(count);
            for (int i = 0; i < count; i++) {
                latches.add(latch);
            }
        }
    }

    @Override
    public <T> T intercept(StoreCall call, Supplier<T> action) {
        CountDownLatch latch = latchOf(call);
        latch.countDown();
        ConditionWaiter.open(latch);
        return action.get();
    }

    private synchronized CountDownLatch latchOf(StoreCall call) {
        calls.add(call);
        return calls.size() <= latches.size() ? latches.get(calls.size() - 1) : new CountDownLatch(0);
    }
}

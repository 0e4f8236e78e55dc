package io.tidemark.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.store.RuntimeEnvironment.Sleeper;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class LargeRequestConcurrencyLimiterTest {
    private final LargeRequestConcurrencyLimiter limiter = new LargeRequestConcurrencyLimiter(1);

    @Test
    void waitingLongPollDoesNotCountTowardsTheConcurrencyLimit() throws InterruptedException {
        CountDownLatch otherHasRun = new CountDownLatch(1);
        Sleeper sleeper = limiter.releasingPermitDuringSleep(duration -> await(otherHasRun));
        CountDownLatch sleeps = new CountDownLatch(1);
        Thread waiting = new Thread(() -> limiter.run(Optional.of(() -> false), () -> {
            sleeps.countDown();
            sleeper.sleep(Duration.ZERO);
        }));
        waiting.start();
        sleeps.await();

        limiter.run(Optional.empty(), otherHasRun::countDown);

        waiting.join();
    }

    /**
     * An append that sleeps before a retry must still count toward the limit. Later appends to the same partition wait
     * for it. If they could fill the limit, the sleeping append could never continue: a deadlock.
     */
    @Test
    void sleepingRequestCountsTowardsTheConcurrencyLimitUnlessLongPolling() throws InterruptedException {
        AtomicBoolean otherHasRun = new AtomicBoolean();
        Thread other = new Thread(() -> limiter.run(Optional.empty(), () -> otherHasRun.set(true)));
        Sleeper sleeper = limiter.releasingPermitDuringSleep(duration -> {
            other.start();
            join(other, duration);
        });

        limiter.run(Optional.empty(), () -> {
            sleeper.sleep(Duration.ofMillis(100));
            assertThat(otherHasRun).isFalse();
        });

        other.join();
        assertThat(otherHasRun).isTrue();
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static void join(Thread thread, Duration longest) {
        try {
            thread.join(longest.toMillis());
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}

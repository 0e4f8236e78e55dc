package io.tidemark.server.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.LoggedLines;
import io.tidemark.server.SystemEnvironment;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.StoreUnavailableException;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Lets tasks fail on the real schedulers and threads of a server. */
@Isolated
final class BackgroundFailuresTest {
    private static final Duration MOMENT = Duration.ofMillis(1);
    private static final String LINE = "a background task failed, task=test";

    private final AtomicLong nanos = new AtomicLong();
    private final BackgroundFailures failures = new BackgroundFailures(nanos::get);
    private final ServerEnvironment environment =
            new SystemEnvironment(SystemEnvironment.create().storage(), failures);

    @AutoClose("stopNow")
    private final ServerScheduler scheduler = environment.newScheduler("test", 1);

    @AutoClose
    private final LoggedLines log = new LoggedLines(BackgroundFailures.class.getName());

    @Test
    void repeatedTaskGoesOnAfterItHasThrown() {
        scheduler.repeat(MOMENT, BackgroundFailuresTest::fail);

        ConditionWaiter.holds("three failures", () -> failures.count() >= 3);
        assertThat(log.take()).containsExactly(LINE);
    }

    @Test
    void errorOfASingleTaskIsLoggedAndCounted() {
        scheduler.execute(() -> {
            throw new StackOverflowError();
        });

        ConditionWaiter.holds("one failure", () -> failures.count() == 1);
        assertThat(log.take()).containsExactly(LINE);
    }

    @Test
    void failureOfADelayedTaskInAPoolIsLoggedAndCounted() {
        ExecutorService pool = Executors.newFixedThreadPool(1, environment.threads("test"));

        environment.schedulerOn(pool).schedule(MOMENT, BackgroundFailuresTest::fail);

        ConditionWaiter.holds("one failure", () -> failures.count() == 1);
        pool.shutdown();
        assertThat(log.take()).containsExactly(LINE);
    }

    @Test
    void lastingFailureIsLoggedAgainAfterTheQuietTime() {
        Runnable task = scheduler.guard(BackgroundFailuresTest::fail);

        task.run();
        task.run();
        nanos.addAndGet(BackgroundFailures.QUIET_TIME.toNanos());
        task.run();

        assertThat(log.take()).containsExactly(LINE, LINE);
        assertThat(failures.count()).isEqualTo(3);
    }

    @Test
    void otherFailureOfTheSameTaskIsLoggedAtOnce() {
        Runnable task = scheduler.guard(() -> {
            if (failures.count() == 0) {
                throw new StoreUnavailableException(StoreUnavailableException.Effect.NONE, "no route");
            }
            fail();
        });

        task.run();
        task.run();

        assertThat(log.take())
                .satisfiesExactly(
                        first -> assertThat(first).contains("cannot use the store", "no route"),
                        second -> assertThat(second).isEqualTo(LINE));
    }

    @Test
    void failureAfterTheStopIsNotReported() {
        scheduler.stopNow();

        scheduler.guard(BackgroundFailuresTest::fail).run();

        assertThat(log.take()).isEmpty();
        assertThat(failures.count()).isZero();
    }

    private static void fail() {
        throw new IllegalStateException("a bug");
    }
}

package io.tidemark.server.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.SystemEnvironment;
import io.tidemark.store.ConditionWaiter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the real scheduler, and the one of tests, keep the same contract. */
final class ServerSchedulerTest {
    private static final Duration MOMENT = Duration.ofMillis(1);

    private final List<String> runs = new CopyOnWriteArrayList<>();

    static List<ServerEnvironment> environments() {
        return List.of(SystemEnvironment.create(), new VirtualEnvironment());
    }

    @ParameterizedTest
    @MethodSource("environments")
    void taskRepeatsUntilTheStop(ServerEnvironment environment) throws InterruptedException {
        ServerScheduler scheduler = environment.newScheduler("test", 1);

        scheduler.repeat(MOMENT, () -> {
            runs.add("run");
            if (runs.size() == 3) {
                scheduler.stop();
            }
        });

        awaitRuns(environment, 3);
        assertThat(scheduler.awaitStop(ConditionWaiter.PATIENCE)).isTrue();
        environment.sleep(MOMENT);
        assertThat(runs).hasSize(3);
    }

    @ParameterizedTest
    @MethodSource("environments")
    void stopDropsWaitingAndNewTasksButLetsTheRunningOneEnd(ServerEnvironment environment) throws InterruptedException {
        ServerScheduler scheduler = environment.newScheduler("test", 1);
        scheduler.schedule(Duration.ofDays(1), () -> runs.add("waiting"));
        scheduler.execute(() -> {
            runs.add("started");
            environment.sleep(MOMENT.multipliedBy(20));
            runs.add(Thread.currentThread().isInterrupted() ? "interrupted" : "ended");
        });
        awaitRuns(environment, 1);

        scheduler.stop();
        scheduler.execute(() -> runs.add("new"));

        assertThat(scheduler.awaitStop(ConditionWaiter.PATIENCE)).isTrue();
        assertThat(runs).containsExactly("started", "ended");
    }

    private void awaitRuns(ServerEnvironment environment, int count) {
        ConditionWaiter.holds(count + " runs", () -> {
            environment.sleep(MOMENT);
            return runs.size() >= count;
        });
    }
}

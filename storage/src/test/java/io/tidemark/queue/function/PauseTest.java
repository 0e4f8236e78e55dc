package io.tidemark.queue.function;

import static io.tidemark.queue.function.FunctionEnvironment.HANDLED;
import static io.tidemark.queue.function.FunctionEnvironment.QUEUE;
import static io.tidemark.queue.function.FunctionEnvironment.jobs;
import static io.tidemark.queue.function.FunctionEnvironment.rejecting;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.queue.function.FunctionEnvironment.Invocation;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code :pause} and {@code :resume} do. */
final class PauseTest {
    private final FunctionEnvironment env = new FunctionEnvironment(1);

    @Test
    void pauseLetsRunningCallsEndAndStartsNoRunUntilResume() {
        env.answer(_ -> env.handledAfter(Duration.ofSeconds(2)));
        env.append(0, jobs(4));
        env.setFunction(2, 1);
        env.seconds(1);

        value(env.functions.pause(QUEUE));
        env.append(0, "later");
        env.seconds(199);

        assertThat(env.status().lag()).isEqualTo(3);
        assertThat(env.runs).hasSize(1);
        assertThat(env.measuredLag).as("a pause raises no alarm").contains(Duration.ZERO);
        value(env.functions.resume(QUEUE));
        env.seconds(4);
        assertThat(env.callSeconds()).containsExactly(0L, 0L, 200L, 200L, 202L);
        assertThat(env.calls).extracting(Invocation::deliveryCount).containsOnly(1);
    }

    @Test
    void resumeKeepsTheConcurrencyForCallsThatStillRun() {
        env.answer(_ -> env.handledAfter(Duration.ofSeconds(5)));
        env.append(0, jobs(2));
        env.setFunction(1, 1);
        env.seconds(1);
        value(env.functions.pause(QUEUE));
        env.seconds(1);

        value(env.functions.resume(QUEUE));
        env.seconds(10);

        assertThat(env.callSeconds()).containsExactly(0L, 5L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void resumeEndsTheWaitAfterARefusalOrALostAnswer(boolean isLost) {
        env.answer(_ -> env.calls.size() == 1
                ? new Response.Unavailable("no", isLost, Duration.ofMinutes(15), false)
                : HANDLED);
        env.append(0, "a");
        env.setFunction(1, 1);
        env.seconds(5);

        value(env.functions.resume(QUEUE));
        env.seconds(1);

        assertThat(env.callSeconds()).containsExactly(0L, 5L);
    }

    @Test
    void pauseStopsARedriveAndAnotherRedriveGoesOnWithoutTheRecords() {
        env.answer(_ -> rejecting(0, "no"));
        env.append(0, "a", "b");
        env.setFunction(1, 1);
        env.seconds(1);
        env.calls.clear();
        env.answer(_ -> env.handledAfter(Duration.ofSeconds(2)));
        value(env.functions.redrive(QUEUE));
        env.seconds(1);

        value(env.functions.pause(QUEUE));
        env.append(0, "new");
        env.seconds(70);

        assertThat(env.values()).containsExactly(List.of("a"));
        value(env.functions.redrive(QUEUE));
        env.seconds(70);
        assertThat(env.values()).containsExactly(List.of("a"), List.of("b"));
        assertThat(env.stored().isStopped()).isTrue();
    }
}

package io.tidemark.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.layout.SubscriptionCursor.State;
import io.tidemark.simulation.StoreCall;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A failure of the bucket is not the fault of the function. */
final class StoreOutageTest {
    private static final String LARGE = "x".repeat(10_000);

    private final DeliveryEnvironment env = new DeliveryEnvironment(1);

    @BeforeEach
    void appendAndLoseTheBucket() {
        env.subscribe();
        env.append(0, LARGE, LARGE, LARGE, LARGE);
        env.faults.fail(StoreCall::isForObjects);
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 20, 90})
    void deliveryResumesWithinAMinuteAfterAnOutageOfAnyLength(int minutes) {
        env.deliver();
        env.passes(Duration.ofMinutes(minutes));
        env.faults.heal();
        assertThat(env.status().state()).isEqualTo(State.WAITING);

        env.passes(Duration.ofMinutes(1));

        assertThat(env.calls).hasSize(1);
        assertThat(env.status().state()).isEqualTo(State.ACTIVE);
    }

    @Test
    void firstRefusalAfterAnOutageWaitsOneSecondAndKeepsTheBatch() {
        env.deliver();
        env.passes(Duration.ofMinutes(20));
        env.faults.heal();
        env.answer(_ -> env.calls.size() == 1 ? new Response.Unavailable("busy", false) : new Response.Handled());

        env.passes(Duration.ofMinutes(1));

        assertThat(env.calls).map(List::size).containsExactly(4, 4);
        assertThat(Duration.between(env.times.get(0), env.times.get(1))).hasSeconds(1);
    }

    @Test
    void errorOfAnOutageEndsWhenRecordsArePassedOver() {
        env.subscribe(List.of("rare"), Duration.ZERO);
        env.deliver();
        env.passes(Duration.ofMinutes(2));
        assertThat(env.status().state()).isEqualTo(State.WAITING);
        env.faults.heal();

        env.passes(Duration.ofMinutes(1));
        env.append(0, "waits");

        assertThat(env.progress(0).lag()).isOne();
        assertThat(env.progress(0).cursor().attempts().lastError()).isEmpty();
        assertThat(env.status().state()).isEqualTo(State.ACTIVE);
    }

    @Test
    void outageOfASecondNeedsNoCheckOfEachMinute() {
        env.duringNextSleep(env.faults::heal);

        env.deliver();

        assertThat(env.calls).hasSize(1);
    }
}

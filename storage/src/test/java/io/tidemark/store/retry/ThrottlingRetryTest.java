package io.tidemark.store.retry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Counts up through a {@link RetryingItemStore}, so that a write that applies twice shows. Pauses move the clock. */
final class ThrottlingRetryTest {
    private static final ItemKey KEY = new ItemKey("N", "counter");

    private final TestEnvironment env = new TestEnvironment(1);
    private final FaultInjector faults = new FaultInjector().withCause(Kind.THROTTLED);
    private final ItemStore items = new RetryingItemStore(
            env.items(faults), new RuntimeEnvironment(env.clock(), new Random(1), env::passes, Runnable::run));

    @BeforeEach
    void createCounter() {
        env.items().put(KEY, new Item(Map.of("n", ItemValue.of(0))), List.of());
    }

    @Test
    void refusedWriteIsRepeatedAndAppliesOnce() {
        faults.fail(_ -> faults.count() < ThrottlingRetry.BRIEF_ATTEMPTS);

        countUp();

        assertCountedOnce();
    }

    @Test
    void throttledWriteThatMayHaveAppliedIsNotRepeated() {
        faults.lose(1, Loss.LOST_REPLY);

        assertThatThrownBy(this::countUp).isInstanceOf(StoreUnavailableException.class);

        assertCountedOnce();
    }

    @ParameterizedTest
    @EnumSource(value = Kind.class, names = "THROTTLED", mode = EnumSource.Mode.EXCLUDE)
    void otherFailureIsNotRepeated(Kind kind) {
        faults.withCause(kind).fail(_ -> true);

        assertThatThrownBy(this::countUp).isInstanceOf(StoreUnavailableException.class);

        assertThat(faults.count()).isEqualTo(1);
    }

    @Test
    void lastingThrottlingReachesTheCallerWithinTheBriefTime() {
        faults.fail(_ -> true);

        assertThatThrownBy(this::countUp)
                .isInstanceOfSatisfying(
                        StoreUnavailableException.class,
                        failure ->
                                assertThat(ThrottlingRetry.wasRefused(failure)).isTrue());

        assertThat(faults.count()).isEqualTo(ThrottlingRetry.BRIEF_ATTEMPTS);
        assertThat(Duration.between(TestEnvironment.START, env.now()))
                .isBetween(Duration.ofMillis(380), ThrottlingRetry.BRIEF_TIME);
    }

    @Test
    void callThatHasUsedUpTheBriefTimeIsNotRepeated() {
        faults.beforeCall(1, () -> env.passes(ThrottlingRetry.BRIEF_TIME)).fail(_ -> true);

        assertThatThrownBy(() -> items.put(KEY, Item.EMPTY, List.of())).isInstanceOf(StoreUnavailableException.class);

        assertThat(faults.count()).isEqualTo(1);
    }

    private void countUp() {
        items.update(KEY, ItemUpdate.builder().add(AttributePath.of("n"), 1).build());
    }

    private void assertCountedOnce() {
        assertThat(env.items().get(KEY).orElseThrow().attribute("n")).contains(ItemValue.of(1));
    }
}

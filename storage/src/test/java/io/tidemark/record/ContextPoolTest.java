package io.tidemark.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class ContextPoolTest {
    private final AtomicInteger created = new AtomicInteger();
    private final List<Integer> closed = new ArrayList<>();
    private final ContextPool<Integer> pool = new ContextPool<>(2, created::incrementAndGet, closed::add);

    private int useAtOnce(int contexts) {
        return contexts == 0 ? 0 : pool.call(_ -> useAtOnce(contexts - 1));
    }

    @Test
    void contextIsReusedAlsoAfterAFailure() {
        assertThatThrownBy(() -> pool.call(_ -> Integer.parseInt("no number")))
                .isInstanceOf(NumberFormatException.class);

        assertThat(pool.call(context -> context)).isEqualTo(1);
        assertThat(closed).isEmpty();
    }

    @Test
    void contextsAboveTheLimitAreClosed() {
        for (int round = 1; round <= 3; round++) {
            useAtOnce(5);

            assertThat(created).hasValue(2 + 3 * round);
            assertThat(closed).hasSize(3 * round).doesNotHaveDuplicates();
        }
    }
}

package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.audit.AuditFinding;
import io.tidemark.audit.AuditRule;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.StoreUnavailableException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class StoreLayoutTest {
    private final TestEnvironment env = new TestEnvironment(1);
    private final FaultInjector calls = new FaultInjector();
    private final StoreLayout layout = new StoreLayout(env.items(calls), env.clock());

    @Test
    void layout2IsReadAgainEachMinuteAndLayout3Never() {
        assertThat(layout.allowsRuns()).isFalse();
        assertThat(new StoreLayout(env.items(), env.clock()).raise()).isTrue();
        env.passes(StoreLayout.MAX_AGE.minusMillis(1));
        assertThat(layout.allowsRuns()).isFalse();
        assertThat(calls.count()).isEqualTo(1);

        for (int i = 0; i < 3; i++) {
            env.passes(StoreLayout.MAX_AGE);
            assertThat(layout.allowsRuns()).isTrue();
        }
        assertThat(calls.count()).isEqualTo(2);
    }

    @Test
    void layout3AllowsRunsAndIsRaisedTo5() {
        env.items().put(StoreLayout.key(), StoreLayout.encode(3), List.of());

        assertThat(layout.allowsRuns()).isTrue();
        assertThat(layout.raise()).isTrue();
        assertThat(layout.read()).isEqualTo(5);
    }

    @Test
    void raisingCanBeRepeatedAfterALostReply() {
        env.keepLayout2();
        calls.lose(call -> call.isWrite(), 2, FaultInjector.Loss.LOST_REPLY);

        assertThatThrownBy(layout::raise).isInstanceOf(StoreUnavailableException.class);
        assertThat(layout.raise()).isFalse();
        assertThat(layout.read()).isEqualTo(5);
    }

    @Test
    void newerLayoutIsRefusedAndNeverLowered() {
        env.items().put(StoreLayout.key(), StoreLayout.encode(6), List.of());

        assertThatThrownBy(layout::raise).hasMessageContaining("the store has layout version 6");
        assertThatThrownBy(layout::allowsRuns).isInstanceOf(UnreadableItemException.class);
        layout.startIfNoTopicExists();
        assertThat(env.items().get(StoreLayout.key())).contains(StoreLayout.encode(6));
        assertThat(env.audit().findings()).extracting(AuditFinding::rule).containsExactly(AuditRule.ITEM_IS_READABLE);
    }

    @Test
    void firstTopicOfAStoreRaisesTheLayout() {
        env.create("first", 1, Map.of());

        assertThat(layout.read()).isEqualTo(5);
    }

    @Test
    void topicInAStoreOfAnOlderReleaseLeavesTheLayout() {
        env.create("first", 1, Map.of());
        env.items().delete(StoreLayout.key(), List.of());

        env.create("second", 1, Map.of());

        assertThat(env.items().get(StoreLayout.key())).isEmpty();
    }
}

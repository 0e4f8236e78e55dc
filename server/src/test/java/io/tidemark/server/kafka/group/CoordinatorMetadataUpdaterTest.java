package io.tidemark.server.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.partition.TopicCache;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.TopicDefaults;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class CoordinatorMetadataUpdaterTest {
    @Test
    @SuppressWarnings("NullAway") // Without topics, there is nothing to tell a coordinator.
    void callersThatArriveDuringAListOfTopicsShareTheNextOne() {
        FaultInjector calls = new FaultInjector();
        TestEnvironment env = new TestEnvironment(1);
        ItemStore items = env.items(calls);
        CoordinatorMetadataUpdater updater = new CoordinatorMetadataUpdater(
                new TopicAdmin(items, env.environment(), new TopicCache(items, env.clock()), TopicDefaults.KAFKA),
                null,
                () -> 0);
        List<Thread> callers =
                Stream.generate(() -> new Thread(updater::refresh)).limit(20).toList();
        calls.beforeCall(
                1,
                () -> callers.forEach(caller -> {
                    caller.start();
                    ConditionWaiter.until(caller::getState, Thread.State.BLOCKED::equals);
                }));

        updater.refresh();

        ConditionWaiter.holds("all callers are done", () -> callers.stream().noneMatch(Thread::isAlive));
        assertThat(calls.count()).isEqualTo(2);
    }
}

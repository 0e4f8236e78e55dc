package io.tidemark.server.kafka.group;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.admin.GroupStore;
import io.tidemark.queue.group.GroupId;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.TopicConfigChange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.junit.jupiter.api.Test;

final class StoredGroupConfigsTest {
    private static final String GROUP = "billing";

    private final TestEnvironment env = new TestEnvironment(1);
    private final FaultInjector calls = new FaultInjector();
    private final StoredGroupConfigs configs = new StoredGroupConfigs(
            env.process(calls).groups(),
            new GroupCoordinatorConfig(CoordinatorSettings.with(Map.of())),
            () -> Duration.between(TestEnvironment.START, env.now()).toNanos());

    @Test
    void heartbeatsOfAMinuteCostTwoReads() {
        for (int i = 0; i < 12; i++) {
            configs.prepareHeartbeat(GROUP, 1);
            assertThat(configs.groupConfig(GROUP)).isEmpty();
            env.passes(Duration.ofSeconds(5));
        }

        assertThat(calls.count()).isEqualTo(2);
    }

    @Test
    void joiningMemberGetsTheNewestConfigs() {
        configs.prepareHeartbeat(GROUP, 0);
        storeSessionTimeout(7_000);

        configs.prepareHeartbeat(GROUP, 0);

        assertThat(sessionTimeout()).isEqualTo(7_000);
    }

    @Test
    void loadedGroupGetsItsConfigsWithoutAHeartbeat() {
        storeSessionTimeout(7_000);

        assertThat(sessionTimeout()).isEqualTo(7_000);
        assertThat(configs.groupConfig(GROUP).orElseThrow().streamsNumStandbyReplicas())
                .as("a config that the group leaves to the server")
                .isEmpty();
    }

    @Test
    void membersKeepTheirConfigsWhileTheStoreFails() {
        storeSessionTimeout(7_000);
        configs.prepareHeartbeat(GROUP, 0);
        storeSessionTimeout(8_000);
        env.passes(GroupStore.MAX_AGE);
        calls.fail(_ -> true);

        configs.prepareHeartbeat(GROUP, 1);
        int callsUntilFailure = calls.count();
        configs.prepareHeartbeat(GROUP, 1);

        assertThat(sessionTimeout()).isEqualTo(7_000);
        assertThat(calls.count()).isEqualTo(callsUntilFailure);
        calls.heal();
        env.passes(StoredGroupConfigs.PAUSE_AFTER_FAILURE);
        configs.prepareHeartbeat(GROUP, 1);
        assertThat(sessionTimeout()).isEqualTo(8_000);
    }

    @Test
    void heartbeatFailsIfTheConfigsWereNeverRead() {
        calls.fail(_ -> true);

        assertThatThrownBy(() -> configs.prepareHeartbeat(GROUP, 1)).isInstanceOf(StoreUnavailableException.class);
    }

    @Test
    void groupWithALongIdHasTheDefaultsWithoutARead() {
        String id = "g".repeat(2_000);

        configs.prepareHeartbeat(id, 0);

        assertThat(configs.groupConfig(id)).isEmpty();
        assertThat(calls.count()).isZero();
    }

    private int sessionTimeout() {
        return configs.groupConfig(GROUP)
                .orElseThrow()
                .consumerSessionTimeoutMs()
                .orElseThrow();
    }

    private void storeSessionTimeout(int ms) {
        TopicConfigChange change = TopicConfigChange.set("consumer.session.timeout.ms", Integer.toString(ms));
        value(env.process().groups().alterConfigs(new GroupId(GROUP), List.of(change)));
    }
}

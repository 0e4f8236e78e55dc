package io.tidemark.delivery;

import static io.tidemark.delivery.DeliveryEnvironment.NAME;
import static io.tidemark.delivery.DeliveryEnvironment.TOPIC;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.PartitionHead;
import io.tidemark.maintenance.GapWriter;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.store.Item;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the lag that the check of each minute measures for the alarm. */
final class SubscriptionLagTest {
    private final DeliveryEnvironment env = new DeliveryEnvironment(2);
    private final FaultInjector faults = new FaultInjector();

    @BeforeEach
    void appendWithoutDelivery() {
        env.subscribe();
        for (int i = 0; i < 40; i++) {
            env.append(1, "old");
        }
        env.log.passes(Duration.ofMinutes(20));
        env.append(0, "new");
        env.log.passes(Duration.ofMinutes(1));
    }

    @Test
    void lagOfDeliveriesThatNeverRunIsMeasuredWithoutTheBucket() {
        assertThat(measure()).contains(Duration.ofMinutes(21));
        assertThat(faults.calls()).isNotEmpty().noneMatch(StoreCall::isForObjects);
        assertThat(env.progress(1).behind()).contains(Duration.ofMinutes(21));
    }

    @Test
    void gapOfARestoreIsNeitherLagNorSkipped() {
        PartitionId partition = env.log.topic().partition(0);
        GapWriter gaps = new GapWriter(env.log.objects(), env.log.items(), env.log.environment());
        gaps.mergeAll(env.log.topic(), List.of(partition));
        gaps.dropUpTo(partition, 1L << 40);
        assertThat(env.progress(0).lag()).isEqualTo(1);
        env.append(0, "after");
        assertThat(env.progress(0).lag()).isEqualTo(2);

        env.log.deleteBefore(new TopicPartition(TOPIC, 0), 1L << 40);
        assertThat(env.progress(0).cursor().totals().skipped()).isEqualTo(1);
        env.deliver();

        assertThat(env.calls).contains(List.of("after"));
        assertThat(env.progress(0).cursor().totals().skipped()).isEqualTo(1);
    }

    @Test
    void lagIsZeroAfterTheDelivery() {
        env.deliver();

        assertThat(measure()).contains(Duration.ZERO);
    }

    @Test
    void pausedSubscriptionHasNoLagForTheAlarm() {
        value(env.process.subscriptions().pause(TOPIC, NAME));

        assertThat(measure()).contains(Duration.ZERO);
    }

    @Test
    void lagIsUnknownIfAHeadIsDamaged() {
        env.log.items().put(PartitionHead.key(env.log.topic().partition(1)), new Item(Map.of()), List.of());

        assertThat(measure()).isEmpty();
    }

    private Optional<Duration> measure() {
        return env.log.process(faults).subscriptions().wakeDueAndMeasureLag(_ -> {});
    }
}

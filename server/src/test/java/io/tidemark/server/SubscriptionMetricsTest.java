package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.tidemark.TestProcess;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.background.DeliveryTriggerJob;
import io.tidemark.api.background.Job;
import io.tidemark.api.invocation.CallContext;
import io.tidemark.api.invocation.Caller;
import io.tidemark.delivery.SubscriptionRequest;
import io.tidemark.layout.PartitionHead;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.Item;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the lag that a server exports. {@link LocalSubscriptionDeliveryIT} tests the counters. */
class SubscriptionMetricsTest {
    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final TestProcess process = env.process();
    private final HandlerDependencies service = TestDependencies.of(process, "test", env.clock());
    private final SubscriptionMetrics metrics = new SubscriptionMetrics();
    private final PrometheusRegistry registry = new PrometheusRegistry();

    @BeforeEach
    void leaveARecordUndelivered() {
        metrics.addTo(registry);
        SubscriptionRequest request = new SubscriptionRequest(
                TopicEnvironment.TOPIC,
                "s",
                "f",
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Duration.ZERO);
        TopicEnvironment.value(
                service.services().consumers().subscriptions().put(request, 1, /* startsPaused= */ false));
        TopicEnvironment.value(TopicEnvironment.produce(
                process, 0, RawBatchBuilder.plain("v", env.clock().millis())));
        env.passes(Duration.ofMinutes(20));
    }

    @Test
    void scheduledCheckSetsTheLag() {
        assertThat(lagAfterCheck()).isEqualTo(1_200);
    }

    @Test
    void lagThatCannotBeMeasuredIsNotANumber() {
        env.items().put(PartitionHead.key(env.topic().partition(0)), new Item(Map.of()), List.of());

        assertThat(lagAfterCheck()).isNaN();
    }

    private double lagAfterCheck() {
        Job wake = metrics.measuring(new DeliveryTriggerJob(
                service.services().consumers().subscriptions(),
                service.services().consumers().queueFunctions(),
                service.delivery()));
        CallContext call = new CallContext("request", Caller.ANONYMOUS, Duration.ofMinutes(1));
        service.invocations().run(wake.name(), call, invocation -> wake.run(Map.of(), invocation));
        GaugeSnapshot lag = (GaugeSnapshot)
                registry.scrape("tidemark_subscription_lag_seconds"::equals).get(0);
        return lag.getDataPoints().get(0).getValue();
    }
}

package io.tidemark.server;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.tidemark.queue.QueueAdmin;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.group.GroupId;
import io.tidemark.server.runtime.VirtualEnvironment;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TopicEnvironment;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class QueueLagMetricTest {
    private final TopicEnvironment env = TopicEnvironment.inMemory(2);
    private final FaultInjector faults = new FaultInjector();
    private final QueueAdmin queues = env.process(faults).queues().admin();
    private final VirtualEnvironment time = new VirtualEnvironment();
    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final QueueLagMetric metric = new QueueLagMetric(queues, time, registry);

    @AfterEach
    void close() {
        metric.close();
    }

    @BeforeEach
    void createQueuesBeforeAndBehindTheRecords() {
        value(queues.create(queue("billing"), Optional.empty(), List.of()));
        for (int partition = 0; partition < 2; partition++) {
            value(TopicEnvironment.produce(env.process(), partition, RawBatchBuilder.plain("v", 1, 2, 3)));
        }
        value(queues.create(queue("shipping"), Optional.empty(), List.of()));
    }

    @Test
    void eachQueueHasTheLagOfAllItsPartitionsUntilItIsDeleted() {
        assertThat(lagsAfterAMinute()).isEqualTo(Map.of("orders/billing", 6.0, "orders/shipping", 0.0));

        value(queues.delete(queue("billing")));

        assertThat(lagsAfterAMinute()).containsOnlyKeys("orders/shipping");
    }

    @Test
    void eachQueueHasTheAgeOfItsOldestUnfinishedBatch() {
        long ageSeconds = (env.clock().millis() - 3) / 1_000;

        assertThat(afterAMinute("tidemark_queue_lag_seconds"))
                .isEqualTo(Map.of("orders/billing", (double) ageSeconds, "orders/shipping", 0.0));
    }

    @Test
    void queueThatCannotBeReadHasNoValue() {
        lagsAfterAMinute();

        faults.fail(call -> call.key().equals("G billing") && call.kind() == StoreCall.CallType.GET);

        assertThat(lagsAfterAMinute()).containsOnlyKeys("orders/shipping");
    }

    @Test
    void failedListLeavesNoOldValues() {
        lagsAfterAMinute();

        faults.fail(call -> call.kind() == StoreCall.CallType.QUERY);

        assertThat(lagsAfterAMinute()).isEmpty();
        faults.heal();
        assertThat(lagsAfterAMinute()).hasSize(2);
    }

    private static QueueName queue(String group) {
        return new QueueName(TopicEnvironment.TOPIC, new GroupId(group));
    }

    private Map<String, Double> lagsAfterAMinute() {
        return afterAMinute("tidemark_queue_lag");
    }

    private Map<String, Double> afterAMinute(String gauge) {
        time.advance(QueueLagMetric.INTERVAL);
        return ((GaugeSnapshot) registry.scrape(gauge::equals).get(0))
                .getDataPoints().stream()
                        .collect(Collectors.toMap(
                                point -> point.getLabels().get("topic") + "/"
                                        + point.getLabels().get("group"),
                                point -> point.getValue()));
    }
}

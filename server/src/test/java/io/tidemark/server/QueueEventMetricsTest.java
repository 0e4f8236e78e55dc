package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.tidemark.queue.QueueEvent;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.group.GroupId;
import io.tidemark.topic.TopicName;
import java.util.List;
import org.junit.jupiter.api.Test;

final class QueueEventMetricsTest {
    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final QueueEventMetrics metrics = new QueueEventMetrics(registry);

    @Test
    void eachEventHasItsSeries() {
        for (QueueEvent event : QueueEvent.values()) {
            metrics.count(queue("billing"), event, List.of(QueueEvent.values()).indexOf(event) + 1);
        }

        assertThat(series())
                .containsExactlyInAnyOrder(
                        "acknowledgements{group=billing,topic=orders,type=accept} 1",
                        "acknowledgements{group=billing,topic=orders,type=release} 2",
                        "acknowledgements{group=billing,topic=orders,type=reject} 3",
                        "acknowledgements{group=billing,topic=orders,type=renew} 4",
                        "expired_locks{group=billing,topic=orders} 5",
                        "skipped_offsets{group=billing,topic=orders} 6",
                        "dead_letters{group=billing,topic=orders} 7");
    }

    @Test
    void queuesAboveTheLimitAreCountedTogether() {
        for (int i = 0; i < QueueEventMetrics.MAX_QUEUES + 2; i++) {
            metrics.count(queue("g" + i), QueueEvent.EXPIRED, 1);
        }
        metrics.count(queue("g0"), QueueEvent.EXPIRED, 1);

        assertThat(series())
                .filteredOn(line -> line.startsWith("expired_locks"))
                .hasSize(QueueEventMetrics.MAX_QUEUES + 1)
                .contains("expired_locks{group=*,topic=*} 2", "expired_locks{group=g0,topic=orders} 2");
    }

    private static QueueName queue(String group) {
        return new QueueName(new TopicName("orders"), new GroupId(group));
    }

    private List<String> series() {
        return registry.scrape().stream()
                .flatMap(metric -> ((CounterSnapshot) metric)
                        .getDataPoints().stream()
                                .map(point -> metric.getMetadata().getName() + point.getLabels() + " "
                                        + (long) point.getValue()))
                .map(line -> line.replace("tidemark_queue_", "").replace("\"", ""))
                .toList();
    }
}

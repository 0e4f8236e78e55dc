package io.tidemark.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.tidemark.simulation.ManualClock;
import io.tidemark.topic.TopicName;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class TrafficMetricsTest {
    private final ManualClock clock = new ManualClock(0);
    private final TrafficMetrics traffic = new TrafficMetrics(clock);
    private final PrometheusRegistry registry = new PrometheusRegistry();

    @BeforeEach
    void fill() {
        traffic.addMetricsTo(registry);
        for (int i = 0; i < 2_000; i++) {
            traffic.addWritten("user" + i, new TopicName("topic" + i), 10);
        }
    }

    @Test
    void seriesAreLimitedAndNoByteIsLost() {
        Map<String, Long> series = scrape();

        assertThat(series).hasSize(TrafficMetrics.MAX_WITH_USER + 1).containsKeys("user0 topic0", "user550 *", "* *");
        assertThat(series.values().stream().mapToLong(Long::longValue).sum()).isEqualTo(20_000);
    }

    @Test
    void idleSeriesMakeRoomForNewOnes() {
        clock.advance(TrafficMetrics.MAX_IDLE);
        traffic.addWritten("user0", new TopicName("topic0"), 1);
        assertThat(scrape()).containsKey("user1 topic1");

        traffic.addWritten("ann", new TopicName("new"), 5);

        assertThat(scrape()).isEqualTo(Map.of("user0 topic0", 11L, "ann new", 5L));
    }

    private Map<String, Long> scrape() {
        return registry.scrape().stream()
                .flatMap(metric -> ((CounterSnapshot) metric).getDataPoints().stream())
                .collect(Collectors.toMap(
                        point -> point.getLabels().get("user") + " "
                                + point.getLabels().get("topic"),
                        point -> (long) point.getValue()));
    }
}

package io.tidemark.server;

import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.tidemark.queue.QueueAdmin;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.QueueStatus;
import io.tidemark.record.ResultOrError;
import io.tidemark.server.runtime.ServerEnvironment;
import io.tidemark.server.runtime.ServerScheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Measures the lag of all queues each minute, for {@code /metrics}. A queue that cannot be read has no value, because an
 * old one would keep an alarm quiet. Thread-safe.
 */
final class QueueLagMetric implements AutoCloseable {
    static final Duration INTERVAL = Duration.ofMinutes(1);

    private static final int MAX_QUEUES = 10_000;

    private final QueueAdmin queues;
    private final ServerScheduler timer;
    private volatile Map<QueueName, Long> lags = Map.of();

    QueueLagMetric(QueueAdmin queues, ServerEnvironment environment, PrometheusRegistry registry) {
        this.queues = queues;
        this.timer = environment.newScheduler("queue-lag", 1);
        GaugeWithCallback.builder()
                .name("tidemark_queue_lag")
                .help("Offsets that a queue has not finished")
                .labelNames("group", "topic")
                .callback(gauge -> lags.forEach((name, lag) -> gauge.call(
                        (double) lag, name.group().value(), name.topic().value())))
                .register(registry);
        timer.repeat(INTERVAL, this::measure);
    }

    private void measure() {
        Map<QueueName, Long> measured = new HashMap<>();
        try {
            queues.list(Optional.empty()).limit(MAX_QUEUES).forEach(name -> {
                if (queues.describe(name) instanceof ResultOrError.Success<QueueStatus> status) {
                    measured.put(name, status.value().lag());
                }
            });
        } finally {
            lags = measured;
        }
    }

    @Override
    public void close() {
        timer.stop();
    }
}

package io.tidemark.server;

import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.tidemark.common.ResultOrError;
import io.tidemark.queue.QueueAdmin;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.QueueStatus;
import io.tidemark.server.runtime.ServerEnvironment;
import io.tidemark.server.runtime.ServerScheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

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
    private volatile Map<QueueName, Long> seconds = Map.of();

    QueueLagMetric(QueueAdmin queues, ServerEnvironment environment, PrometheusRegistry registry) {
        this.queues = queues;
        this.timer = environment.newScheduler("queue-lag", 1);
        register(registry, "tidemark_queue_lag", "Offsets that a queue has not finished processing", () -> lags);
        register(registry, "tidemark_queue_lag_seconds", "Age of a queue's oldest unfinished record", () -> seconds);
        timer.repeat(INTERVAL, this::measure);
    }

    private static void register(
            PrometheusRegistry registry, String metric, String help, Supplier<Map<QueueName, Long>> values) {
        GaugeWithCallback.builder()
                .name(metric)
                .help(help)
                .labelNames("group", "topic")
                .callback(gauge -> values.get()
                        .forEach((name, lag) -> gauge.call(
                                (double) lag, name.group().value(), name.topic().value())))
                .register(registry);
    }

    private void measure() {
        Map<QueueName, Long> measured = new HashMap<>();
        Map<QueueName, Long> ages = new HashMap<>();
        try {
            queues.list(Optional.empty()).limit(MAX_QUEUES).forEach(name -> {
                if (queues.describe(name) instanceof ResultOrError.Success<QueueStatus> status) {
                    measured.put(name, status.value().lag());
                    queues.ages(status.value()).highest().ifPresent(age -> ages.put(name, age.toSeconds()));
                }
            });
        } finally {
            lags = measured;
            seconds = ages;
        }
    }

    @Override
    public void close() {
        timer.stop();
    }
}

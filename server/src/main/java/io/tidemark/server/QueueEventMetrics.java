package io.tidemark.server;

import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.tidemark.queue.QueueEvent;
import io.tidemark.queue.QueueName;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Counts what this server does with the records of each queue, for {@code /metrics}. Thread-safe. */
final class QueueEventMetrics implements QueueEvent.Listener {
    /** Further queues are counted together. */
    static final int MAX_QUEUES = 500;

    /** No topic has this name. */
    private static final String OTHERS = "*";

    private final Counter acknowledged;
    private final Counter expired;
    private final Counter skipped;
    private final Counter deadLetters;
    private final Map<QueueName, Map<QueueEvent, CounterDataPoint>> byQueue = new HashMap<>();

    QueueEventMetrics(PrometheusRegistry registry) {
        acknowledged = counter("tidemark_queue_acknowledgements_total", "Records that workers have acknowledged")
                .labelNames("group", "topic", "type")
                .register(registry);
        expired = counter("tidemark_queue_expired_locks_total", "Records whose lock expired without an acknowledgement")
                .register(registry);
        skipped = counter(
                        "tidemark_queue_skipped_offsets_total",
                        "Offsets that were deleted before the queue finished processing them")
                .register(registry);
        deadLetters = counter("tidemark_queue_dead_letters_total", "Records that became dead letters")
                .register(registry);
    }

    private static Counter.Builder counter(String name, String help) {
        return Counter.builder().name(name).help(help).labelNames("group", "topic");
    }

    @Override
    public synchronized void count(QueueName queue, QueueEvent event, long offsets) {
        Map<QueueEvent, CounterDataPoint> series = byQueue.size() < MAX_QUEUES || byQueue.containsKey(queue)
                ? byQueue.computeIfAbsent(
                        queue, _ -> series(queue.group().value(), queue.topic().value()))
                : series(OTHERS, OTHERS);
        Objects.requireNonNull(series.get(event)).inc(offsets);
    }

    /** All series of a queue begin together, because Prometheus sees no increase in the first value of one. */
    private Map<QueueEvent, CounterDataPoint> series(String group, String topic) {
        return Map.of(
                QueueEvent.ACCEPTED, acknowledged.labelValues(group, topic, "accept"),
                QueueEvent.RELEASED, acknowledged.labelValues(group, topic, "release"),
                QueueEvent.REJECTED, acknowledged.labelValues(group, topic, "reject"),
                QueueEvent.RENEWED, acknowledged.labelValues(group, topic, "renew"),
                QueueEvent.EXPIRED, expired.labelValues(group, topic),
                QueueEvent.SKIPPED, skipped.labelValues(group, topic),
                QueueEvent.DEAD_LETTER, deadLetters.labelValues(group, topic));
    }
}

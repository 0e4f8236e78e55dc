package io.tidemark.server.access;

import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;

/** Counts the bytes that each user writes to each topic and reads from it, on both ports. Thread-safe. */
public final class TrafficMetrics {
    /** With this many series in a metric, a user's further topics are counted together. */
    static final int MAX_WITH_TOPIC = 500;

    /** With this many, further users are counted together too. */
    static final int MAX_WITH_USER = 600;

    /** A full metric drops the series that have not grown for this time, such as those of deleted topics. */
    static final Duration MAX_IDLE = Duration.ofHours(1);

    /** No user and no topic has this name. */
    private static final String OTHERS = "*";

    private static final int MAX_USER_CHARS = 255;

    private final InstantSource clock;
    private final Series written = new Series();
    private final Series read = new Series();

    private record Labels(String user, String topic) {}

    private record Count(long bytes, long changedMs) {}

    public TrafficMetrics(InstantSource clock) {
        this.clock = clock;
    }

    public void addWritten(String user, TopicName topic, long bytes) {
        written.add(user, topic, bytes);
    }

    public void addRead(String user, TopicName topic, long bytes) {
        read.add(user, topic, bytes);
    }

    public void addMetricsTo(PrometheusRegistry registry) {
        written.register(registry, "tidemark_written_bytes_total", "Bytes that a user has written to a topic");
        read.register(registry, "tidemark_read_bytes_total", "Bytes that a user has read from a topic");
    }

    private final class Series {
        private final Map<Labels, Count> counts = new HashMap<>();

        synchronized void add(String user, TopicName topic, long bytes) {
            if (bytes > 0) {
                counts.merge(
                        labels(user.substring(0, Math.min(user.length(), MAX_USER_CHARS)), topic),
                        new Count(bytes, clock.millis()),
                        (old, added) -> new Count(old.bytes() + added.bytes(), added.changedMs()));
            }
        }

        private Labels labels(String user, TopicName topic) {
            Labels exact = new Labels(user, topic.value());
            if (counts.size() < MAX_WITH_TOPIC || counts.containsKey(exact)) {
                return exact;
            }
            Labels ofUser = new Labels(user, OTHERS);
            return counts.size() < MAX_WITH_USER || counts.containsKey(ofUser) ? ofUser : new Labels(OTHERS, OTHERS);
        }

        void register(PrometheusRegistry registry, String name, String help) {
            CounterWithCallback.builder()
                    .name(name)
                    .help(help)
                    .labelNames("user", "topic")
                    .callback(counter -> scrape().forEach((labels, count) ->
                            counter.call((double) count.bytes(), labels.user(), labels.topic())))
                    .register(registry);
        }

        /** Drops a series only after it has shown its last value. */
        private synchronized Map<Labels, Count> scrape() {
            Map<Labels, Count> all = Map.copyOf(counts);
            if (counts.size() >= MAX_WITH_TOPIC) {
                long longAgoMs = clock.millis() - MAX_IDLE.toMillis();
                counts.values().removeIf(count -> count.changedMs() <= longAgoMs);
            }
            return all;
        }
    }
}

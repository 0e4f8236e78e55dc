package io.tidemark.server;

import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.tidemark.server.cost.CauseMeter;
import io.tidemark.server.runtime.ServerEnvironment;
import io.tidemark.server.runtime.ServerScheduler;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.metered.StoreUsage;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;

/** Counts the server's requests to its stores, and shows them in {@code /metrics} with their price. Thread-safe. */
final class StoreMetrics implements AutoCloseable {
    static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(10);

    /** The oldest of these samples is between 60 and 70 seconds old. The price is that of the requests since then. */
    private static final int SAMPLES = 7;

    private final CauseMeter meter = new CauseMeter();
    private final Clock clock;
    private final Deque<Sample> samples = new ArrayDeque<>();
    private final ServerScheduler timer;

    private record Sample(Instant time, StoreUsage usage) {}

    StoreMetrics(ServerEnvironment environment) {
        this.clock = environment.clock();
        this.timer = environment.newScheduler("store-metrics", 1);
    }

    ItemStore metered(ItemStore items) {
        return meter.metered(items);
    }

    ObjectStore metered(ObjectStore objects) {
        return meter.metered(objects);
    }

    CauseMeter meter() {
        return meter;
    }

    /** Registers the metrics. The price leaves out the requests before this call, which the start has made. */
    void start(PrometheusRegistry registry) {
        sample();
        timer.repeat(SAMPLE_INTERVAL, this::sample);
        CounterWithCallback.builder()
                .name("tidemark_store_requests_total")
                .help("Requests to the DynamoDB table (item) and to the S3 bucket (object)."
                        + " A bulk delete counts once for each object")
                .labelNames("kind")
                .callback(this::reportRequests)
                .register(registry);
        CounterWithCallback.builder()
                .name("tidemark_store_units_total")
                .help("DynamoDB read and write units, computed from item sizes")
                .labelNames("kind")
                .callback(this::reportUnits)
                .register(registry);
        GaugeWithCallback.builder()
                .name("tidemark_store_cost_dollars_per_month")
                .help("Projected monthly cost of this server's store requests, based on the last minute"
                        + " and on AWS list prices")
                .callback(gauge -> gauge.call(dollarsPerMonth()))
                .register(registry);
    }

    private void reportRequests(CounterWithCallback.Callback counter) {
        StoreUsage usage = meter.reading();
        counter.call((double) usage.itemReads().gets(), "item_get");
        counter.call((double) usage.itemReads().queries(), "item_query");
        counter.call((double) usage.itemWrites().puts(), "item_put");
        counter.call((double) usage.itemWrites().updates(), "item_update");
        counter.call((double) usage.itemWrites().deletes(), "item_delete");
        counter.call((double) usage.objectReads().gets(), "object_get");
        counter.call((double) usage.objectReads().lists(), "object_list");
        counter.call((double) usage.objectWrites().puts(), "object_put");
        counter.call((double) usage.objectWrites().deletes(), "object_delete");
    }

    private void reportUnits(CounterWithCallback.Callback counter) {
        StoreUsage usage = meter.reading();
        counter.call(usage.itemReads().chargedUnits(), "read");
        counter.call((double) usage.itemWrites().writeUnits(), "write");
    }

    private synchronized void sample() {
        samples.addLast(new Sample(clock.instant(), meter.reading()));
        if (samples.size() > SAMPLES) {
            samples.removeFirst();
        }
    }

    private synchronized double dollarsPerMonth() {
        Sample oldest = samples.getFirst();
        Duration elapsed = Duration.between(oldest.time(), clock.instant());
        // In the first moments after the start, a single request would look like a high rate.
        Duration period = elapsed.compareTo(SAMPLE_INTERVAL) < 0 ? SAMPLE_INTERVAL : elapsed;
        return meter.reading().minus(oldest.usage()).dollarsPerMonth(period);
    }

    @Override
    public void close() {
        timer.stopNow();
    }
}

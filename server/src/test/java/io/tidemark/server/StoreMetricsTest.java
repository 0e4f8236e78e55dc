package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.tidemark.common.Bytes;
import io.tidemark.server.runtime.VirtualEnvironment;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.embedded.EmbeddedStore;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class StoreMetricsTest {
    private static final ItemKey KEY = new ItemKey("p", "s");

    private final VirtualEnvironment time = new VirtualEnvironment();
    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final StoreMetrics metrics = new StoreMetrics(time);
    private final ItemStore items = metrics.metered(store.items());
    private final ObjectStore objects = metrics.metered(store.objects());

    @AfterEach
    void close() {
        metrics.close();
        store.close();
    }

    @Test
    void requestsAndUnitsAreCountedByKind() {
        metrics.start(registry);

        useStores("a");

        assertThat(counts("tidemark_store_requests"))
                .containsAllEntriesOf(Map.of(
                        "item_get", 2.0, "item_put", 1.0, "object_put", 1.0, "object_get", 1.0, "object_list", 0.0));
        assertThat(counts("tidemark_store_units")).isEqualTo(Map.of("read", 1.5, "write", 1.0));
        assertThat(objects.isLocal()).isTrue();
    }

    @Test
    void priceFollowsTheRateOfTheLastMinute() {
        metrics.start(registry);
        for (int i = 0; i < 9; i++) {
            useStores("object" + i);
            tenSecondsPass();
        }
        double dollarsPerMillion = 5.00 + 0.40 + 0.625 + 1.5 * 0.125;
        assertThat(price()).isCloseTo(dollarsPerMillion / 1e6 * 730 * 360, within(0.001));

        for (int i = 0; i < 6; i++) {
            tenSecondsPass();
        }
        assertThat(price()).isZero();
    }

    private void useStores(String objectKey) {
        objects.putIfAbsent(objectKey, Bytes.utf8("x"));
        objects.get(objectKey, 0, 1);
        items.put(KEY, Item.EMPTY, List.of());
        items.get(KEY);
        items.getAllEventuallyConsistent(Set.of(KEY));
    }

    private void tenSecondsPass() {
        time.advance(StoreMetrics.SAMPLE_INTERVAL);
    }

    private Map<String, Double> counts(String name) {
        return ((CounterSnapshot) metric(name))
                .getDataPoints().stream()
                        .collect(Collectors.toMap(point -> point.getLabels().get("kind"), point -> point.getValue()));
    }

    private double price() {
        return ((GaugeSnapshot) metric("tidemark_store_cost_dollars_per_month"))
                .getDataPoints()
                .get(0)
                .getValue();
    }

    private MetricSnapshot metric(String name) {
        return registry.scrape().stream()
                .filter(metric -> metric.getMetadata().getName().equals(name))
                .findFirst()
                .orElseThrow();
    }
}

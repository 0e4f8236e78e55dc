package io.tidemark.server;

import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.tidemark.concurrent.MemoryBudget;
import java.util.List;
import java.util.function.ToLongFunction;

/** Reports how full the queues and pools of the server are. */
final class MemoryMetrics {
    private MemoryMetrics() {}

    static void register(PrometheusRegistry registry, List<MemoryBudget> budgets) {
        register(
                registry,
                budgets,
                "tidemark_memory_used_bytes",
                "Bytes in use in an internal queue or memory pool",
                MemoryBudget::usedBytes);
        register(
                registry,
                budgets,
                "tidemark_memory_limit_bytes",
                "Size limit of an internal queue or memory pool, in bytes",
                MemoryBudget::limitBytes);
    }

    private static void register(
            PrometheusRegistry registry,
            List<MemoryBudget> budgets,
            String name,
            String help,
            ToLongFunction<MemoryBudget> value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames("pool")
                .callback(gauge ->
                        budgets.forEach(budget -> gauge.call((double) value.applyAsLong(budget), budget.name())))
                .register(registry);
    }
}

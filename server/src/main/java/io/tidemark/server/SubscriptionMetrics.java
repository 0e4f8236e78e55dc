package io.tidemark.server;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.tidemark.api.background.Job;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.delivery.SubscriberInvoker;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.layout.SubscriptionCursor;
import java.util.Map;

/** The metrics of a server that delivers records. The functions on Lambda send the same to CloudWatch. Thread-safe. */
final class SubscriptionMetrics {
    private final Gauge lag = Gauge.builder()
            .name("tidemark_subscription_lag_seconds")
            .help("The highest lag among subscriptions that are not paused; NaN if it could not be measured")
            .build();
    private final Counter failedCalls = counter(
            "tidemark_subscription_failed_calls_total",
            "Subscriber invocations that failed, or whose function was not found");
    private final Counter deadLetters =
            counter("tidemark_subscription_dead_letters_total", "Records that became dead letters");
    private final Counter skipped =
            counter("tidemark_subscription_skipped_offsets_total", "Offsets that were deleted before their delivery");

    private static Counter counter(String name, String help) {
        return Counter.builder().name(name).help(help).build();
    }

    void addTo(PrometheusRegistry registry) {
        registry.register(lag);
        registry.register(failedCalls);
        registry.register(deadLetters);
        registry.register(skipped);
    }

    /** Returns a job that runs {@code wake}, and keeps the lag that it has measured. */
    Job measuring(Job wake) {
        return new Job() {
            @Override
            public String name() {
                return wake.name();
            }

            @Override
            public Map<String, Object> run(Map<String, Object> event, FunctionInvocation invocation) {
                try {
                    return wake.run(event, invocation);
                } finally {
                    InvocationMetric metric = InvocationMetric.SUBSCRIPTION_LAG;
                    lag.set(invocation.has(metric) ? (double) invocation.count(metric) : Double.NaN);
                }
            }
        };
    }

    SubscriberInvoker counting(SubscriberInvoker invoker) {
        return (function, records) -> {
            Response response = invoker.call(function, records);
            failedCalls.inc(response instanceof Response.Handled ? 0 : 1);
            return response;
        };
    }

    void add(SubscriptionCursor.Totals more) {
        deadLetters.inc(more.deadLetters());
        skipped.inc(more.skipped());
    }
}

package io.tidemark.server.http;

import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.instrumentation.jvm.JvmMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.tidemark.api.route.PathTemplate;
import io.tidemark.api.route.Route;
import io.tidemark.api.route.RouteTable;
import io.tidemark.record.Bytes;
import io.tidemark.server.lambda.HttpReply;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;

/** Counts requests, and writes the metrics of the process for Prometheus. Thread-safe. */
final class RequestMetrics {
    private static final String OTHER = "other";
    private static final double NANOS = 1e9;

    private final PrometheusTextFormatWriter format =
            PrometheusTextFormatWriter.builder().build();
    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final Histogram requests = Histogram.builder()
            .name("tidemark_http_request_duration_seconds")
            .help("Time from the first byte of a request to its answer")
            .labelNames("operation", "status")
            .classicOnly()
            .register(registry);

    RequestMetrics() {
        JvmMetrics.builder().register(registry);
    }

    void add(String method, String rawPath, int status, long elapsedNanos) {
        requests.labelValues(operation(method, rawPath), Integer.toString(status))
                .observe(elapsedNanos / NANOS);
    }

    /** Returns the route's OpenAPI {@code operationId}, or {@code "other"} if no route matches. */
    private static String operation(String method, String rawPath) {
        return PathTemplate.segmentsOf(rawPath).map(RouteTable::at).orElse(List.of()).stream()
                .filter(route -> route.method().equals(method))
                .findFirst()
                .map(Route::operationId)
                .orElse(OTHER);
    }

    PrometheusRegistry registry() {
        return registry;
    }

    HttpReply report() {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try {
            format.write(text, registry.scrape());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new HttpReply(
                200, Map.of("Content-Type", List.of(format.getContentType())), Bytes.wrap(text.toByteArray()));
    }
}

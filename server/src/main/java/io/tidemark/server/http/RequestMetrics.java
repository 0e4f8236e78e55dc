package io.tidemark.server.http;

import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.core.metrics.Info;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.instrumentation.jvm.JvmMetrics;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.route.Route;
import io.tidemark.common.Bytes;
import io.tidemark.server.runtime.Release;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/** Counts requests, and writes the metrics of the process for Prometheus. Thread-safe. */
final class RequestMetrics {
    /** JvmMetrics joins a registry once, and keeps it for ever. That of a server would keep the closed server in memory. */
    private static final PrometheusRegistry OF_JVM = new PrometheusRegistry();

    private static final String OTHER = "other";
    private static final double NANOS = 1e9;

    private final PrometheusTextFormatWriter format =
            PrometheusTextFormatWriter.builder().build();
    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final Histogram requests = Histogram.builder()
            .name("tidemark_http_request_duration_seconds")
            .help("Time from the first byte of a request to its response")
            .labelNames("operation", "status")
            .classicOnly()
            .register(registry);

    RequestMetrics() {
        JvmMetrics.builder().register(OF_JVM);
        registry.register((MultiCollector) OF_JVM::scrape);
        Info.builder()
                .name("tidemark_build_info")
                .help("The running Tidemark version")
                .labelNames("version")
                .register(registry)
                .addLabelValues(Release.VERSION);
    }

    /** Counts a request. The routes that only a server has are counted together with unknown paths. */
    void add(Optional<Route> route, int status, long elapsedNanos) {
        String operation = route.filter(found -> !found.isServerOnly())
                .map(Route::operationId)
                .orElse(OTHER);
        requests.labelValues(operation, Integer.toString(status)).observe(elapsedNanos / NANOS);
    }

    PrometheusRegistry registry() {
        return registry;
    }

    ApiReply report() {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try {
            format.write(text, registry.scrape());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ApiReply.of(200, format.getContentType(), Bytes.wrap(text.toByteArray()));
    }
}

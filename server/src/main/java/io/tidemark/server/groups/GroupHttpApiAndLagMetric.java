package io.tidemark.server.groups;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.tidemark.Log;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.server.kafka.admin.MetadataApi;
import io.tidemark.server.runtime.ServerEnvironment;
import io.tidemark.server.runtime.ServerScheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;

/** The HTTP API for consumer groups, and a metric with their lag. Thread-safe. */
public final class GroupHttpApiAndLagMetric implements AutoCloseable {
    private static final Duration MEASURE = Duration.ofMinutes(1);

    /** Timeout of admin client requests, for example while a group has no coordinator. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final Admin admin;
    private final ConsumerGroupHttpApi api;
    private final ServerScheduler timer;

    /**
     * Connects a Kafka admin client to this server, and measures consumer lag every minute.
     *
     * @param clientConfigs the address of this server for Kafka clients, and how to log in
     * @param metrics registry for the lag metric
     */
    public GroupHttpApiAndLagMetric(
            String clusterId,
            Map<String, Object> clientConfigs,
            Log log,
            ServerEnvironment environment,
            PrometheusRegistry metrics) {
        Map<String, Object> configs = new HashMap<>(clientConfigs);
        configs.putAll(Map.of(
                "client.id",
                MetadataApi.OWN_CLIENT_ID,
                "request.timeout.ms",
                (int) TIMEOUT.toMillis(),
                "default.api.timeout.ms",
                (int) TIMEOUT.toMillis()));
        this.admin = Admin.create(configs);
        this.api = new ConsumerGroupHttpApi(clusterId, admin, log);
        LagMonitor lags = new LagMonitor(admin, log, environment.clock(), metrics);
        this.timer = environment.newScheduler("group-lag", 1);
        timer.repeat(MEASURE, lags);
    }

    /** Returns the handlers of the routes for groups, by operation id. */
    public Map<String, RouteHandler> handlers() {
        return api.byId();
    }

    @Override
    public void close() {
        timer.stopNow();
        admin.close(Duration.ZERO);
    }
}

package io.tidemark.server.cost;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.json.RestResourcePathAndName;
import io.tidemark.cluster.cost.SharedUsage;
import io.tidemark.produce.AvoidableWrites;
import io.tidemark.server.runtime.ServerEnvironment;
import io.tidemark.server.runtime.ServerScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Serves the bill of all servers. For that, it samples this server's usage once a minute, and publishes it to the others.
 * Thread-safe.
 */
public final class CostRoute implements AutoCloseable {
    private static final int SAMPLES_BETWEEN_CLEANUPS = 60;

    private final Cluster cluster;
    private final Optional<SharedUsage> shared;
    private final UsageHistory history;
    private final UsageHistory avoidable;
    private final ServerScheduler timer;

    // Guarded by this.
    private long published;
    private boolean isClosed;

    /** What the Kafka port knows. */
    public interface Cluster {
        /** Returns the address of this server. */
        String bootstrapServers();

        /** Returns the addresses of the live servers. */
        List<String> addresses();

        EarlyClients earlyClients();

        AvoidableWrites.Totals avoidableWrites();
    }

    /**
     * Starts to sample.
     *
     * @param shared empty if the data is on this machine
     */
    public CostRoute(CauseMeter meter, Cluster cluster, Optional<SharedUsage> shared, ServerEnvironment environment) {
        this.cluster = cluster;
        this.shared = shared;
        this.history = new UsageHistory(meter::byCause, environment::nanoTime);
        this.avoidable = new UsageHistory(() -> RequestsByCause.of(cluster.avoidableWrites()), environment::nanoTime);
        this.timer = environment.newScheduler("cost", 1);
        timer.repeat(UsageHistory.SAMPLE_INTERVAL, () -> {
            history.sample();
            avoidable.sample();
            shared.ifPresent(this::publish);
        });
    }

    /** Returns the handler of the route, by operation id. */
    public Map<String, RouteHandler> byId(String clusterId) {
        RestResourcePathAndName resource =
                RestResourcePathAndName.cluster(clusterId).part("cost");
        return Map.of("getCost", _ -> ApiReply.json(200, report().response(resource.metadata())));
    }

    CostReport report() {
        List<ServerUsage> servers = new ArrayList<>(List.of(ownUsage()));
        shared.ifPresent(table -> table.ofOthers().forEach(usage -> servers.add(ServerUsage.decode(usage))));
        List<String> missing = new ArrayList<>(cluster.addresses());
        servers.forEach(server -> missing.remove(server.address()));
        return new CostReport(shared.isPresent(), servers, missing);
    }

    private ServerUsage ownUsage() {
        return history.usage(
                cluster.bootstrapServers(),
                cluster.earlyClients().top(),
                avoidable.mean().sum());
    }

    private synchronized void publish(SharedUsage table) {
        if (isClosed) {
            return;
        }
        boolean cleansUp = published++ % SAMPLES_BETWEEN_CLEANUPS == 0;
        table.publish(ownUsage().encode());
        if (cleansUp) {
            table.deleteOutdated();
        }
    }

    /** Stops the samples, and takes this server out of the bill of the others. */
    @Override
    public void close() {
        timer.stopNow();
        synchronized (this) {
            isClosed = true;
            if (published > 0) {
                // A failure must not end the stop of the server. The others ignore an old usage.
                shared.ifPresent(table -> timer.guard(table::withdraw).run());
            }
        }
    }
}

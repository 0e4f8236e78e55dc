package io.tidemark.server.kafka.cluster;

import io.tidemark.cluster.ServerRegistry.Server;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Judges from repeated reads of the registrations which servers are alive. It only checks whether a server's counter
 * has changed, so clocks may differ. Not thread-safe.
 */
final class HeartbeatObserver {
    /** A server without a new heartbeat for this time counts as dead, and other servers may take over its groups. */
    static final Duration DEAD = Duration.ofSeconds(15);

    /** The registration of a dead server is deleted after this time. */
    static final Duration FORGOTTEN = Duration.ofMinutes(5);

    private Map<String, Observed> byIncarnation = Map.of();
    private boolean isFirstRead = true;

    /**
     * What one read says about the servers. Each list is ordered by node id.
     *
     * @param alive the servers that have shown a recent sign of life
     * @param unknown those whose counter has not changed since the first read, which was only a short time ago
     * @param forgotten those whose registration should be deleted
     */
    record Verdict(List<Server> alive, List<Server> unknown, List<Server> forgotten) {
        static final Verdict NONE = new Verdict(List.of(), List.of(), List.of());
    }

    /** A registration, and since when it has this counter. */
    private record Observed(Server server, long sinceNanos, boolean hasShownLife) {
        boolean isSilentFor(Duration time, long nowNanos) {
            return nowNanos - sinceNanos >= time.toNanos();
        }
    }

    Verdict observe(List<Server> registered, long nowNanos) {
        Map<String, Observed> current = new HashMap<>();
        for (Server server : registered) {
            Observed last = byIncarnation.get(server.incarnationId());
            boolean isUnchanged = last != null && last.server().heartbeats() == server.heartbeats();
            current.put(
                    server.incarnationId(),
                    last != null && isUnchanged
                            ? new Observed(server, last.sinceNanos(), last.hasShownLife())
                            : new Observed(server, nowNanos, !isFirstRead));
        }
        byIncarnation = current;
        isFirstRead = false;
        return new Verdict(
                select(each -> each.hasShownLife() && !each.isSilentFor(DEAD, nowNanos)),
                select(each -> !each.hasShownLife() && !each.isSilentFor(DEAD, nowNanos)),
                select(each -> each.isSilentFor(FORGOTTEN, nowNanos)));
    }

    private List<Server> select(Predicate<Observed> condition) {
        return byIncarnation.values().stream()
                .filter(condition)
                .map(Observed::server)
                .sorted(Comparator.comparingInt(Server::nodeId))
                .toList();
    }
}

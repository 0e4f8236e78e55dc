package io.tidemark.server.kafka.cluster;

import io.tidemark.cluster.ServerRegistry.Identity;
import io.tidemark.cluster.ServerRegistry.Server;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The identities of the servers that are registered, or were a moment ago. A server that has left the list goes on for
 * some seconds, and its group pages still need the other servers. Not thread-safe.
 */
final class RecentIdentities {
    static final Duration KEPT = Duration.ofSeconds(30);

    private final Map<Identity, Long> lastSeenNanos = new HashMap<>();

    List<Identity> observe(List<Server> registered, long nowNanos) {
        registered.forEach(server -> server.identity().ifPresent(identity -> lastSeenNanos.put(identity, nowNanos)));
        lastSeenNanos.values().removeIf(seenNanos -> nowNanos - seenNanos >= KEPT.toNanos());
        return List.copyOf(lastSeenNanos.keySet());
    }
}

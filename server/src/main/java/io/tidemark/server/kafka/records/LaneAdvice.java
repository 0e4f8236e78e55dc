package io.tidemark.server.kafka.records;

import io.tidemark.server.kafka.cluster.Broker;
import io.tidemark.server.kafka.cluster.Lanes;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs once for each client id that {@link Lanes} would make faster. Thread-safe. */
final class LaneAdvice {
    /** Client ids can be random. So a server gives up after this many. */
    private static final int MAX_LINES = 100;

    private static final int MAX_LOGGED_CHARACTERS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(LaneAdvice.class);

    // Hash codes, because an id can be large.
    private final Set<Integer> advised = new HashSet<>();

    /** Notes that a client needs early flushes, because it has too few requests in flight for its partitions. */
    synchronized void needsMoreLanes(Optional<String> clientId, Broker server) {
        String id = clientId.orElse("");
        if (Lanes.of(clientId).count(server) == Lanes.MAX
                || advised.size() >= MAX_LINES
                || advised.contains(id.hashCode())) {
            return;
        }
        advised.add(id.hashCode());
        LOG.warn(
                "a client sends only one partition in each request, so its latency is high."
                        + " Add lanes=N to its client.id, where N is a quarter of its partition count and at"
                        + " most {}{}, clientId={}",
                Lanes.MAX,
                new Lanes(2).count(server) == 1 ? ". This requires a host name in the server's --advertise" : "",
                id.substring(0, Math.min(id.length(), MAX_LOGGED_CHARACTERS)).replaceAll("\\P{Print}", "?"));
    }
}

package io.tidemark.server.cost;

import io.tidemark.concurrent.LruCache;
import io.tidemark.produce.pacing.EarlyFlushCause;
import java.net.InetAddress;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/**
 * Counts the early flushes of each Kafka client. Clients choose their ids, so their number and length are limited here.
 * Thread-safe.
 */
public final class EarlyClients {
    /** A client that goes on sending stays. It is forgotten after so many others have come since its last request. */
    static final int MAX_CLIENTS = 500;

    static final int MAX_ID_CHARACTERS = 100;

    private final Clock clock;
    private final LruCache<EarlyClient.Key, EarlyClient> clients = new LruCache<>(MAX_CLIENTS);

    public EarlyClients(Clock clock) {
        this.clock = clock;
    }

    /** Counts one request. */
    public void add(String clientId, InetAddress address, EarlyFlushCause cause) {
        EarlyClient.Key key = new EarlyClient.Key(
                shortened(clientId), address.getHostAddress(), cause.name().toLowerCase(Locale.ROOT));
        clients.merge(key, new EarlyClient(key, 1, clock.instant()), EarlyClient::plus);
    }

    private static String shortened(String id) {
        if (id.length() <= MAX_ID_CHARACTERS) {
            return id;
        }
        boolean splitsPair = Character.isLowSurrogate(id.charAt(MAX_ID_CHARACTERS));
        return id.substring(0, MAX_ID_CHARACTERS - (splitsPair ? 1 : 0));
    }

    /** Returns the clients with the most requests, among those of the last week. */
    List<EarlyClient> top() {
        Instant oldest = clock.instant().minus(UsageHistory.LENGTH);
        return EarlyClient.top(clients.snapshot().values().stream()
                .filter(client -> client.last().isAfter(oldest))
                .toList());
    }
}

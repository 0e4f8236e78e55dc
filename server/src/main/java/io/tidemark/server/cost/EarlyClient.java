package io.tidemark.server.cost;

import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A Kafka client whose requests did not wait for the whole commit interval.
 *
 * @param last the time of its last such request
 */
record EarlyClient(Key key, long requests, Instant last) {
    /** So many clients are reported. */
    static final int MAX_REPORTED = 10;

    /**
     * A client and a cause. Many Java producers have the same id, so the address belongs to it.
     *
     * @param clientId any text that the client has chosen
     */
    record Key(String clientId, String address, String cause) {}

    /** Adds up the entries with the same key, and returns those with the most requests. */
    static List<EarlyClient> top(Collection<EarlyClient> clients) {
        Map<Key, EarlyClient> sums = new LinkedHashMap<>();
        clients.forEach(client -> sums.merge(client.key, client, EarlyClient::plus));
        return sums.values().stream()
                .sorted(Comparator.comparingLong(EarlyClient::requests).reversed())
                .limit(MAX_REPORTED)
                .toList();
    }

    /**
     * Returns whether a cap would slow the client. Each stream is probed now and then, and waiting does not slow it.
     */
    String slowedByCap() {
        return switch (key.cause()) {
            case "immediate" -> "no";
            case "probe" -> "maybe";
            default -> "yes";
        };
    }

    EarlyClient plus(EarlyClient other) {
        return new EarlyClient(key, requests + other.requests, last.isAfter(other.last) ? last : other.last);
    }
}

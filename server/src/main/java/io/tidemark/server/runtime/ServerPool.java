package io.tidemark.server.runtime;

import java.util.Locale;

/** The pools that a server has beside those of the log. {@link ServerHeap} gives them their sizes. */
public enum ServerPool {
    /** Requests above 8 KiB on Kafka's port, from their first byte to their response. */
    KAFKA_LARGE_REQUESTS(16),
    /** Smaller requests on Kafka's port. It also limits the connections. */
    KAFKA_SMALL_REQUESTS(32),
    /** The buffers for TLS and for logins on Kafka's port. It also limits the connections. */
    KAFKA_TLS_CONNECTIONS(6),
    /** The objects that Kafka's requests are parsed into. */
    KAFKA_PARSED_REQUESTS(32),
    /** Responses on Kafka's port that are being built or sent, except those to Fetch. */
    KAFKA_RESPONSES(20),
    /** The committed offsets of all groups, which Kafka's coordinator keeps in memory. */
    COMMITTED_OFFSETS(10),
    /** The members of all groups, with their subscriptions and assignments. */
    GROUP_MEMBERS(16),
    /** The counters of clients that have a quota. Clients choose their ids, so there could be any number. */
    QUOTA_COUNTERS(256),

    /** HTTP connections, unfinished heads, and pipelined requests. */
    HTTP_CONNECTIONS(64),
    /** The heads of open HTTP requests, small bodies, and their replies. */
    HTTP_REQUESTS(48),
    /** The first part of large HTTP bodies that wait for memory. */
    HTTP_WAITING_UPLOADS(96),
    /** Large HTTP bodies. */
    HTTP_UPLOADS(32),
    /** Replies to large HTTP requests that are not sent yet. */
    HTTP_REPLIES(16),
    /** The newest batches, for consumers at the end of a partition. Local stores need no such cache. */
    RECENT_BATCHES(16),
    /** The in-memory time index. Only a server that owns its stores has them. */
    TIME_STEPS(80);

    private final int divisor;

    ServerPool(int divisor) {
        this.divisor = divisor;
    }

    long bytesOf(long heapBytes) {
        return heapBytes / divisor;
    }

    /** Returns the name of this pool in metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}

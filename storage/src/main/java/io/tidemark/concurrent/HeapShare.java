package io.tidemark.concurrent;

/**
 * How the queues, pools and caches of a process divide its heap. Each limit is a fixed part of the heap, so that
 * {@code -Xmx} is the only setting.
 */
public enum HeapShare {
    /** Requests above 8 KiB on Kafka's port, from their first byte to their response. */
    KAFKA_LARGE_REQUESTS(12),
    /** Smaller requests on Kafka's port. It also limits the connections. */
    KAFKA_SMALL_REQUESTS(24),
    /** The buffers for TLS and for logins on Kafka's port. It also limits the connections. */
    KAFKA_TLS_CONNECTIONS(4),
    /** The objects that Kafka's requests are parsed into. */
    KAFKA_PARSED_REQUESTS(12),
    /** Responses on Kafka's port that are not sent yet, except those to Fetch. */
    KAFKA_RESPONSES(12),
    /** Records in Fetch responses that are not sent yet. Most of them are outside the heap. */
    KAFKA_FETCHED_RECORDS(8),
    /** HTTP connections, unfinished heads, and pipelined requests. */
    HTTP_CONNECTIONS(32),
    /** The heads of open HTTP requests, small bodies, and their replies. */
    HTTP_REQUESTS(32),
    /** The first part of large HTTP bodies that wait for memory. */
    HTTP_WAITING_UPLOADS(64),
    /** Large HTTP bodies. */
    HTTP_UPLOADS(24),
    /** Replies to large HTTP requests that are not sent yet. */
    HTTP_REPLIES(13),
    /** Batches that wait for the commit interval. If there are more, they are flushed early. */
    WAITING_BATCHES(32),
    /** The committed offsets of all groups, which Kafka's coordinator keeps in memory. */
    COMMITTED_OFFSETS(6),
    /** Batches that were read for a fetch that is expected. */
    PREFETCHED_BATCHES(24),
    /** The newest batches, for consumers at the end of a partition. */
    RECENT_BATCHES(12),
    /** Cached heads of partitions. */
    PARTITION_HEADS(32),
    /** The downloads and upload buffers of a merge. A local store needs only a small part of it. */
    MERGE(4),
    /** The keys of a compaction, or the object ids of a sweep. With less memory, they need more passes. */
    MAINTENANCE_TABLE(11),
    /** The index of the small objects in a local directory. Further objects get a file each. */
    PACKED_OBJECT_INDEX(8),
    /** Batches that are being delivered to subscribers. Their events need a few times as much. */
    DELIVERED_BATCHES(24),
    /** Each cache of small entries, such as topics or transactions. */
    SMALL_CACHE(128);

    private final int divisor;

    HeapShare(int divisor) {
        this.divisor = divisor;
    }

    /** Returns the limit in this process. */
    public long bytes() {
        return bytesOf(Runtime.getRuntime().maxMemory());
    }

    /** Returns the limit for a heap of this size. */
    public long bytesOf(long heapBytes) {
        return heapBytes / divisor;
    }
}

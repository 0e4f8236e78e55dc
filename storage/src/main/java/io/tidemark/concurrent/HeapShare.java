package io.tidemark.concurrent;

/**
 * The parts of the heap that the queues, pools and caches of this module may use, so that {@code -Xmx} is the only
 * setting. A host gives its own pools what these parts leave.
 */
public enum HeapShare {
    /** Batches that wait for the commit interval. If there are more, they are flushed early. */
    WAITING_BATCHES(32),
    /** What new batches grow by in their topic's codec, and the lists of their invalid records. */
    GROWN_BATCHES(64),
    /** What the records of HTTP requests grow by when they are encoded with a schema. */
    ENCODED_RECORDS(192),
    /** Batches that were read for a fetch that is expected. */
    PREFETCHED_BATCHES(27),
    /** Parts of objects that the partitions of one request share. Without room, each reads its own part. */
    SHARED_WINDOWS(192),
    /** Cached heads of partitions. */
    PARTITION_HEADS(48),
    /** What threads unpack for a moment; see {@link WorkMemory}. */
    WORK(32),
    /** Batches that queues keep for their next receives. */
    QUEUE_BATCHES(96),
    /** Batches that are being delivered to subscribers. */
    DELIVERED_BATCHES(32),
    /** The decompressed records of the calls to subscribers, and to the functions of queues. */
    DELIVERED_RECORDS(48),
    /** The keys of a compaction, or the object ids of a sweep. With less memory, they need more passes. */
    MAINTENANCE_TABLE(11),
    /** The downloads and upload buffers of a merge, unless the settings of maintenance name another amount. */
    MERGE(4),
    /** The index of the small objects in a local directory. Further objects get a file each. */
    PACKED_OBJECT_INDEX(20),
    /** The list of all topics. Further topics are refused. */
    TOPIC_LIST(24),
    /** Schemas of the registry, with their decoders. */
    SCHEMAS(96),
    /** The buffers of codecs that wait for the next stored batch. */
    IDLE_CODECS(960),
    /** Each of the {@link #SMALL_CACHES} caches of small entries, such as topics or transactions. */
    SMALL_CACHE(480);

    /** How many caches of a server have the size {@link #SMALL_CACHE}. */
    public static final int SMALL_CACHES = 25;

    /** The largest request, batch or record that this process builds in one piece. */
    public static final int LARGEST_PIECE_BYTES =
            (int) Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 16);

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

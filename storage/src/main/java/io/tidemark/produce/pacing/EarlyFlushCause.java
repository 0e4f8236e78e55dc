package io.tidemark.produce.pacing;

/** Why a Produce request does not wait for the whole commit interval. */
public enum EarlyFlushCause {
    /** The client sends each request right after the answer to the one before. */
    PROMPT,
    /** The client's batches or requests are full. */
    BULK,
    /** The client sends one partition in a request, and has many more partitions than requests in flight. */
    NARROW,
    /** The client is being probed, or a probe has shown that waiting slows it. */
    PROBE,
    /** The request writes to a topic whose config forbids waiting. */
    IMMEDIATE
}

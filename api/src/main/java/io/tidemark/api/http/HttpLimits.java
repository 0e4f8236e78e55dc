package io.tidemark.api.http;

import java.time.Duration;

/** Limits for HTTP requests and their responses. */
public final class HttpLimits {
    /**
     * Maximum size of a body inside a Lambda event or response. This is the size after encoding: binary data is sent as
     * base64, and text as an escaped JSON string. Lambda's limit for the whole event is 6 MiB.
     */
    public static final int MAX_CARRIED_BYTES = 6_000_000;

    /** Maximum size of a binary body in bytes, before it is encoded as base64. */
    public static final int MAX_BINARY_BYTES = MAX_CARRIED_BYTES / 4 * 3;

    /**
     * Maximum number of records in a produce request that is binary or a stream of JSON objects. The response can have one
     * result for each record, and must fit into Lambda's size limit.
     */
    public static final int MAX_RECORDS = 5_000;

    /** Maximum number of headers of one record in a produce request. */
    public static final int MAX_RECORD_HEADERS = 1_000;

    /** Maximum number of JSON lines, or of OTLP's log records, in one request. Each needs memory, however small it is. */
    public static final int MAX_LOG_RECORDS = 100_000;

    /** Maximum size of the records that one OTLP request becomes. Each has a copy of its resource. */
    public static final int MAX_OTLP_STORED_BYTES = 64 << 20;

    public static final int MAX_BATCH_ENTRIES = 1_000;

    /** Maximum number of partitions in one request that looks up offsets or deletes records. */
    public static final int MAX_PARTITIONS = 1_000;

    public static final Duration MAX_WAIT = Duration.ofSeconds(20);

    /**
     * Maximum number of aborted transactions in the binary response to a fetch. They are listed in a header, and API
     * Gateway limits the size of headers.
     */
    public static final int MAX_ABORTED_TRANSACTIONS = 150;

    /** Maximum depth of nested objects and arrays in a JSON body. */
    public static final int MAX_JSON_DEPTH = 100;

    /**
     * Maximum number of values in a JSON body, where the data of a record's key or value counts as one. A value of two
     * bytes, such as an empty object, can need 200 bytes of memory.
     */
    public static final int MAX_JSON_VALUES = 400_000;

    /** Maximum number of JSON tokens in the event of a function, or in the answer of a subscriber. */
    public static final int MAX_EVENT_TOKENS = 500_000;

    private HttpLimits() {}
}

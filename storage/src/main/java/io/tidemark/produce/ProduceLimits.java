package io.tidemark.produce;

/** Limits for produce requests. */
public final class ProduceLimits {
    /**
     * Maximum size of the records of a new batch after decompression. Without this limit, a small compressed batch
     * could fill the memory.
     */
    public static final int MAX_APPENDED_INFLATED_BYTES = 64 << 20;

    /**
     * Maximum total size of the key, value and headers of a single record. In base64, the record must still fit into
     * one response of AWS Lambda, which is limited to about 6 MB.
     */
    public static final int MAX_RECORD_BYTES = 4_400_000;

    private ProduceLimits() {}
}

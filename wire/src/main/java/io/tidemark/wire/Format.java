package io.tidemark.wire;

/** How keys and values are returned. */
@Schema("default: auto")
public enum Format implements LowerCase {
    /** JSON objects and arrays are returned as JSON, other text as STRING, and everything else as BINARY. */
    AUTO,
    /** Everything is returned as base64, and nothing is decoded with its schema. */
    BINARY,
    /** Text is returned as STRING, even if it is JSON. */
    STRING,
    /** Any valid JSON is returned as JSON. */
    JSON
}

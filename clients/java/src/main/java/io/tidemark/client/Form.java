package io.tidemark.client;

/**
 * The type in which values are written and read. With {@link #AUTO}, the stored bytes "42" are read as the number 42.
 */
public enum Form {
    AUTO,
    JSON,
    TEXT,
    BYTES
}

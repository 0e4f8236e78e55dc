package io.tidemark.schemas.record;

/** The limits for one key or value that has a schema. */
public final class RecordLimits {
    /** A larger key or value is not decoded. */
    public static final int MAX_DECODED_BYTES = 1 << 20;

    /** The limit for the JSON of a key or value, and for one that is encoded or validated. */
    public static final int MAX_BYTES = 4 << 20;

    /** The limit for nested records, messages, lists and maps. */
    static final int MAX_DEPTH = 64;

    /** The limit for the values in JSON that is encoded or validated. */
    static final int MAX_JSON_VALUES = 250_000;

    /** The limit for the characters of a JSON number, and for the places by which its exponent moves the point. */
    static final int MAX_DIGITS = 400;

    /** The limit for the key of a map that is decoded. */
    static final int MAX_KEY_CHARS = 8_000;

    private RecordLimits() {}
}

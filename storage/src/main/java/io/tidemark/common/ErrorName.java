package io.tidemark.common;

import java.util.Optional;
import java.util.stream.Stream;

/** Tells apart errors that share a code. Clients get it as {@code error_name}. */
public enum ErrorName {
    UNKNOWN_FIELD,
    UNKNOWN_TIME_ZONE,
    /** Smaller requests with the same records can succeed. */
    TOO_MANY_RECORDS,
    TOO_LARGE,
    /** Stats would aggregate over several elements of an array that a condition or a group also names. */
    AMBIGUOUS_ARRAY,
    /** The key was used for other records. */
    IDEMPOTENCY_KEY_REUSED,
    /** The request is invalid, but its key has stored records, which may be the same. */
    IDEMPOTENCY_KEY_HAS_RECORDS,
    /** A stored batch is damaged, or its object is missing. The other partitions can be read. */
    PARTITION_DAMAGED,
    /** A change can delete data or move keys, and the request's list {@code allow} does not agree to that. */
    CONSENT_NEEDED,
    COMPACTED_TOPIC_HAS_RECORDS,
    /** A string such as "1,200" is another number with each decimal mark, and the request names none. */
    DECIMAL_MARK_NEEDED,
    /** The parameter {@code where} cannot be read, or has two readings. */
    INVALID_CONDITION,
    /** A page token is damaged, or does not fit the topic, the query or the log. The read must begin again. */
    PAGE_TOKEN_REFUSED;

    /** Returns the message with this name before it, for an error that is stored as a single string. */
    public String before(String message) {
        return name() + ": " + message;
    }

    /** Returns the name that {@link #before} has put into a stored error. */
    public static Optional<ErrorName> atStartOf(String error) {
        return Stream.of(values())
                .filter(name -> error.startsWith(name.before("")))
                .findFirst();
    }
}

package io.tidemark.api.invocation;

/**
 * Who has sent a request.
 *
 * @param name the name of the user, as in Kafka's principal {@code User:name}
 */
public record Caller(String name) {
    /** A caller who has not logged in. */
    public static final Caller ANONYMOUS = new Caller("ANONYMOUS");
}

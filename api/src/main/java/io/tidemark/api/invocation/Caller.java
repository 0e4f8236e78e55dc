package io.tidemark.api.invocation;

/**
 * Who has sent a request.
 *
 * @param name the name of the user, as in Kafka's principal {@code User:name}. On Lambda, it is whom API Gateway
 *     has let in.
 * @param address the IP address; empty if it is not known
 * @param hasLogin whether the caller is a user of a server with logins
 */
public record Caller(String name, String address, boolean hasLogin, Permissions permissions) {
    /** A caller of whom nothing is known, where there are no logins. */
    public static final Caller ANONYMOUS = withoutLogin("ANONYMOUS", "");

    /** A caller who has not logged in to a server with logins. It may do nothing. */
    public static final Caller STRANGER = new Caller("ANONYMOUS", "", false, Permissions.NONE);

    /** Returns a caller on Lambda, or on a server without TLS. It may do everything. */
    public static Caller withoutLogin(String name, String address) {
        return new Caller(name, address, /* hasLogin= */ false, Permissions.ALL);
    }
}

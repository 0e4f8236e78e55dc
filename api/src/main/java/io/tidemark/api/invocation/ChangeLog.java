package io.tidemark.api.invocation;

/** Writes the lines that say who has changed what, for both ports of a server and for the functions. */
public final class ChangeLog {
    /** The name of the logger. Its lines have the level INFO, but a server also writes them at its default level. */
    public static final String NAME = "io.tidemark.changes";

    private static final System.Logger LOG = System.getLogger(NAME);

    private ChangeLog() {}

    /** @param operation the id of a route, or the name of a Kafka request */
    public static void write(String operation, String user, String address, Change change) {
        LOG.log(
                System.Logger.Level.INFO,
                operation + Change.of("user", user).with("address", address).with(change));
    }
}

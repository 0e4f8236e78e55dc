package io.tidemark.server.kafka.network;

import java.util.function.BooleanSupplier;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.requests.RequestContext;

/**
 * The client that has sent a request.
 *
 * @param context the header of the request, and what is known about the connection
 * @param isOpen whether the client still waits for the answer. It may change at any time.
 * @param isServerSilent whether the last heartbeat of this server is too old. It may change at any time.
 */
public record RequestSource(RequestContext context, BooleanSupplier isOpen, BooleanSupplier isServerSilent) {
    public String connectionId() {
        return context.connectionId;
    }

    /**
     * Returns true if the client is still connected and this server's heartbeat is recent. A late request of a
     * disconnected client could change that client's next transaction. A server with a stale heartbeat may have been
     * frozen, and may not have noticed the disconnect yet.
     */
    public boolean mayChangeTransaction() {
        return !isServerSilent.getAsBoolean() && isOpen.getAsBoolean();
    }

    /** Throws a retriable error unless {@link #mayChangeTransaction} is true. */
    public void checkMayChangeTransaction() {
        if (!mayChangeTransaction()) {
            throw new NotCoordinatorException("The request may be outdated. Send it again.");
        }
    }
}

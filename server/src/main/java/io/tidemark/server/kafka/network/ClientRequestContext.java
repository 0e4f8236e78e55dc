package io.tidemark.server.kafka.network;

import java.util.function.BooleanSupplier;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.requests.RequestContext;

/**
 * The client that has sent a request.
 *
 * @param context the header of the request, and what is known about the connection
 * @param isOpen whether the client still waits for the response. It may change at any time.
 * @param isHeartbeatOverdue whether this server's cluster heartbeat is overdue, for example after a pause. It may
 *     change at any time.
 */
public record ClientRequestContext(RequestContext context, BooleanSupplier isOpen, BooleanSupplier isHeartbeatOverdue) {
    public String connectionId() {
        return context.connectionId;
    }

    /**
     * Returns true only if the client is certainly still connected. A late request from a closed connection must not
     * change the client's next transaction.
     *
     * <p>Returns false while the heartbeat is overdue, because a paused server may have missed the disconnect.
     */
    public boolean mayChangeTransaction() {
        return !isHeartbeatOverdue.getAsBoolean() && isOpen.getAsBoolean();
    }

    /** Throws a retriable error unless {@link #mayChangeTransaction} is true. */
    public void checkMayChangeTransaction() {
        if (!mayChangeTransaction()) {
            throw new NotCoordinatorException(
                    "The connection is closed, or this server's heartbeat is overdue. Send the request again.");
        }
    }
}

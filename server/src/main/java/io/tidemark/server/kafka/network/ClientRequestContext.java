package io.tidemark.server.kafka.network;

import io.tidemark.admin.NewTopic;
import io.tidemark.admin.TopicAdmin;
import io.tidemark.api.invocation.Change;
import io.tidemark.api.invocation.ChangeLog;
import io.tidemark.api.invocation.Permissions;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.server.kafka.permission.EntryPermissions;
import io.tidemark.server.kafka.permission.RequestPermissions;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.Topic;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;

/**
 * The client that has sent a request. The results of {@code isOpen} and {@code isHeartbeatOverdue} can change while the
 * request runs.
 *
 * @param context the header of the request, and what is known about the connection
 * @param permissions what the client may do
 * @param entries checks the entries of this request, by the rule of its type
 * @param responseSize counts a response that can be much larger than its request
 * @param throttle what a quota has decided about this request
 * @param isOpen whether the client still waits for the response
 * @param isHeartbeatOverdue whether this server is late in telling the other servers that it is alive. If so, this
 *     process may have been paused, and may not have noticed a disconnect yet.
 */
public record ClientRequestContext(
        RequestContext context,
        Permissions permissions,
        EntryPermissions entries,
        ResponseSize responseSize,
        RequestThrottle throttle,
        BooleanSupplier isOpen,
        BooleanSupplier isHeartbeatOverdue) {
    public String connectionId() {
        return context.connectionId;
    }

    /** Returns the name of the user, which is ANONYMOUS on a server without logins. */
    public String user() {
        return context.principal().getName();
    }

    public void logChange(String operation, Change change) {
        ChangeLog.write(operation, user(), address(), change);
    }

    public String address() {
        return context.clientAddress().getHostAddress();
    }

    public Optional<String> clientId() {
        return Optional.ofNullable(context.clientId());
    }

    /** Creates a topic on the side, and logs that. The caller has checked {@link #topicCreation}. */
    public ResultOrError<Topic> createTopic(TopicAdmin topics, NewTopic wanted) {
        Change change = Change.of("topic", wanted.name()).with("during", context.header.apiKey().name);
        try {
            return topics.create(wanted).map(created -> {
                logChange(ApiKeys.CREATE_TOPICS.name, change);
                return created;
            });
        } catch (StoreUnavailableException e) {
            logChange(ApiKeys.CREATE_TOPICS.name, change.withUnknownOutcome());
            throw e;
        }
    }

    /** Returns the checks for topics that this request creates on the side. They are those of CreateTopics. */
    public EntryPermissions topicCreation() {
        return RequestPermissions.of(ApiKeys.CREATE_TOPICS).entries(permissions);
    }

    /** Returns the checks for topics to which the server will write for this client. They are those of Produce. */
    public EntryPermissions topicWrites() {
        return RequestPermissions.of(ApiKeys.PRODUCE).entries(permissions);
    }

    /**
     * Returns whether this request may change a transaction. It may only if its client is certainly still connected. A
     * disconnected client may have started its next transaction, which an old request must not change.
     *
     * <p>A server process that was paused may not have noticed a disconnect yet. The server stores a heartbeat
     * regularly, so a late heartbeat is a sign of such a pause. This method then returns false, too.
     */
    public boolean mayChangeTransaction() {
        return !isHeartbeatOverdue.getAsBoolean() && isOpen.getAsBoolean();
    }

    /**
     * Returns a check that stops the writes of this request while {@link #mayChangeTransaction} is false. The check has
     * the type of a deadline, but it has no time limit.
     */
    public RequestDeadline transactionDeadline() {
        return RequestDeadline.whileWanted(this::mayChangeTransaction);
    }

    /**
     * Throws a retriable error if the client may have disconnected. Such a client may already have reconnected and
     * begun a new transaction. A request from the old connection must not change that transaction.
     */
    public void checkMayChangeTransaction() {
        if (!mayChangeTransaction()) {
            throw new NotCoordinatorException(
                    "The connection is closed, or this server's heartbeat is overdue. Send the request again.");
        }
    }
}

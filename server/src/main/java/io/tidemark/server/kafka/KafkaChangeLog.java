package io.tidemark.server.kafka;

import io.tidemark.concurrent.LruCache;
import io.tidemark.server.access.Users;
import io.tidemark.server.kafka.admin.MetadataApi;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.network.RequestHandlerRegistry;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.OffsetCommitRequest;

/** Logs the changes of all Kafka requests, before their responses are sent. Thread-safe. */
final class KafkaChangeLog {
    /**
     * A tool that resets offsets sends the same request as a consumer that is no member of its group. Only the consumer
     * goes on and on. So a connection gets lines for this many commits to a group, and again after a pause.
     */
    static final int MAX_LOGGED_COMMITS = 10;

    private static final Duration COMMIT_PAUSE = Duration.ofMinutes(1);
    private static final int MAX_COMMITTERS = 1_000;

    private final boolean hasLogins;
    private final InstantSource clock;
    private final LruCache<Committer, Commits> commits = new LruCache<>(MAX_COMMITTERS);

    /** Has only a hash of the group's id, which can be very long. */
    private record Committer(String connection, int group) {}

    private record Commits(long count, Instant last) {}

    KafkaChangeLog(boolean hasLogins, InstantSource clock) {
        this.hasLogins = hasLogins;
        this.clock = clock;
    }

    void addTo(RequestHandlerRegistry served) {
        for (ApiKeys api : RequestChanges.apis()) {
            served.decorate(
                    api,
                    handler ->
                            (request, source) -> handler.handle(request, source).whenComplete((reply, failure) -> {
                                if (failure == null) {
                                    reply.response().ifPresent(response -> write(request, response, source));
                                } else if (!(Errors.maybeUnwrapException(failure) instanceof ApiException)) {
                                    // The handler has not refused the request, but was stopped somewhere in it.
                                    write(
                                            request,
                                            request.getErrorResponse(Errors.UNKNOWN_SERVER_ERROR.exception()),
                                            source);
                                }
                            }));
        }
    }

    private void write(AbstractRequest request, AbstractResponse response, ClientRequestContext source) {
        if (isForHttpRoute(source)) {
            return;
        }
        long count = request instanceof OffsetCommitRequest commit
                        && RequestChanges.of(request, response).findAny().isPresent()
                ? count(commit, source)
                : 1;
        if (count <= MAX_LOGGED_COMMITS) {
            RequestChanges.of(request, response)
                    .forEach(change -> source.logChange(
                            request.apiKey().name,
                            count == MAX_LOGGED_COMMITS ? change.with("further_commits", "not logged") : change));
        }
    }

    /** The routes for groups use a Kafka client. They write their own lines, with the real user. */
    private boolean isForHttpRoute(ClientRequestContext source) {
        return source.clientId().equals(Optional.of(MetadataApi.OWN_CLIENT_ID))
                && (!hasLogins || source.user().equals(Users.SUPER_USER));
    }

    private synchronized long count(OffsetCommitRequest request, ClientRequestContext source) {
        Committer committer =
                new Committer(source.connectionId(), request.data().groupId().hashCode());
        Instant now = clock.instant();
        long before = commits.get(committer)
                .filter(known -> now.isBefore(known.last().plus(COMMIT_PAUSE)))
                .map(Commits::count)
                .orElse(0L);
        commits.put(committer, new Commits(before + 1, now));
        return before + 1;
    }
}

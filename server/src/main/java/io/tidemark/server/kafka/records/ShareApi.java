package io.tidemark.server.kafka.records;

import io.tidemark.Consumers;
import io.tidemark.admin.TopicAdmin;
import io.tidemark.concurrent.MemoryBudget;
import io.tidemark.concurrent.Scheduler;
import io.tidemark.server.access.TrafficMetrics;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.network.KafkaReply;
import io.tidemark.server.kafka.records.PendingShareFetch.ShareServices;
import io.tidemark.server.runtime.ServerEnvironment;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.ShareSessionLimitReachedException;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.ShareAcknowledgeRequest;
import org.apache.kafka.common.requests.ShareFetchRequest;

/** Answers the ShareFetch and ShareAcknowledge requests of share consumers (KIP-932), from the queues of their group. */
public final class ShareApi {
    private final Executor workers;
    private final ServerEnvironment environment;
    private final ShareSessions sessions;
    private final ShareServices services;

    /**
     * Creates the handler.
     *
     * @param unsent limits the records in all responses that are not sent yet
     * @param members also limits the share sessions
     */
    public ShareApi(
            TopicAdmin topics,
            Consumers consumers,
            Executor workers,
            MemoryBudget unsent,
            MemoryBudget members,
            TrafficMetrics traffic,
            ServerEnvironment environment) {
        this.workers = workers;
        this.environment = environment;
        this.sessions = new ShareSessions(consumers.queues().batches(), members, environment::nanoTime);
        Scheduler scheduler = environment.schedulerOn(workers);
        this.services = new ShareServices(
                topics,
                consumers.groups(),
                consumers.queues(),
                new FetchMemoryLimiter(unsent),
                traffic,
                scheduler,
                environment);
    }

    public CompletableFuture<KafkaReply> fetch(ShareFetchRequest request, ClientRequestContext source) {
        return handle(() -> ShareRequest.of(request.data()), source, ShareResponse::toFetch);
    }

    public CompletableFuture<KafkaReply> acknowledge(ShareAcknowledgeRequest request, ClientRequestContext source) {
        return handle(() -> ShareRequest.of(request.data()), source, ShareResponse::toAcknowledge);
    }

    private CompletableFuture<KafkaReply> handle(
            Supplier<ShareRequest> parse, ClientRequestContext source, Function<ShareResponse, AbstractResponse> form) {
        return CompletableFuture.completedFuture(parse)
                .thenComposeAsync(unparsed -> start(unparsed, source, form), workers);
    }

    private CompletableFuture<KafkaReply> start(
            Supplier<ShareRequest> parse, ClientRequestContext source, Function<ShareResponse, AbstractResponse> form) {
        Optional<ShareRequest> parsed = Optional.empty();
        ShareSession session;
        try {
            parsed = Optional.of(parse.get());
            session = sessions.begin(source, parsed.get());
        } catch (ApiException e) {
            // Kafka's own error responses would drop the message.
            KafkaReply refusal = KafkaReply.of(form.apply(ShareResponse.refusing(ApiError.fromThrowable(e))));
            // The client asks again at once, so a full server makes it wait.
            return e instanceof ShareSessionLimitReachedException
                    ? environment.completeOnTimeout(
                            new CompletableFuture<>(),
                            refusal,
                            parsed.orElseThrow().limits().maxWait())
                    : CompletableFuture.completedFuture(refusal);
        }
        ShareRequest request = parsed.get();
        CompletableFuture<KafkaReply> reply = new PendingShareFetch(services, request, session, source, form).start();
        // A request that closes its session never waits, so this runs on the worker.
        return request.closesSession() ? reply.whenComplete((_, _) -> sessions.close(source, request, session)) : reply;
    }

    /** Ends the sessions that a closed connection has opened, once its requests have ended. Does not block. */
    public void disconnected(String connectionId) {
        List<ShareSession> ended = sessions.removeAll(connectionId);
        if (!ended.isEmpty()) {
            workers.execute(() -> ended.forEach(sessions::release));
        }
    }
}

package io.tidemark.server.kafka.network;

import io.tidemark.api.invocation.Permissions;
import io.tidemark.server.kafka.permission.PermissionRule;
import io.tidemark.server.kafka.permission.RequestPermissions;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersionCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsRequest;
import org.apache.kafka.common.requests.RequestContext;

/**
 * Maps each supported Kafka API key to its versions, its permission rule and its handler. Filled once, at startup. An
 * API key without a rule in {@link RequestPermissions} cannot be registered.
 */
public final class RequestHandlerRegistry {
    private final Executor workers;
    private final BooleanSupplier isHeartbeatOverdue;
    private final Function<RequestContext, Permissions> permissions;
    private final Map<ApiKeys, RegisteredHandler> served = new EnumMap<>(ApiKeys.class);
    private Consumer<String> onDisconnect = _ -> {};

    private record RegisteredHandler(
            ApiVersion versions, PermissionRule rule, RequestHandler<AbstractRequest> handler) {
        CompletableFuture<KafkaReply> handle(AbstractRequest request, ClientRequestContext source) {
            try {
                rule.check(request, source.permissions());
            } catch (AuthorizationException denial) {
                return CompletableFuture.completedFuture(denied(request, denial));
            }
            return handler.handle(request, source);
        }
    }

    /**
     * Creates a registry without handlers.
     *
     * @param workers runs the handlers that block, each with a budget of CPU time
     * @param isHeartbeatOverdue returns whether this server is late in telling the other servers that it is alive.
     *     Requests that change a transaction are then rejected; {@link ClientRequestContext#mayChangeTransaction}
     *     explains why.
     * @param permissions returns what the sender of a request may do. Runs on the network thread.
     */
    public RequestHandlerRegistry(
            Executor workers, BooleanSupplier isHeartbeatOverdue, Function<RequestContext, Permissions> permissions) {
        this.permissions = permissions;
        this.workers = workers;
        this.isHeartbeatOverdue = isHeartbeatOverdue;
    }

    /** Registers a non-blocking handler for all versions of an API key. */
    @SuppressWarnings("unchecked") // the API key decides the class of the request
    public <R extends AbstractRequest> void add(ApiKeys api, RequestHandler<R> handler) {
        ApiVersion versions = api.toApiVersionForApiResponse(false, ListenerType.BROKER)
                .orElseThrow(() -> new IllegalArgumentException(api + " is not a broker API"));
        served.put(api, new RegisteredHandler(versions, RequestPermissions.of(api), (RequestHandler<AbstractRequest>)
                handler));
    }

    /** Registers a blocking handler for all versions of an API key. The handler runs on a worker thread. */
    public <R extends AbstractRequest> void addBlocking(ApiKeys api, RequestHandler.Blocking<R> handler) {
        add(
                api,
                (R request, ClientRequestContext source) ->
                        CompletableFuture.supplyAsync(() -> KafkaReply.of(handler.answer(request, source)), workers));
    }

    /**
     * Registers a blocking handler for requests that change a transaction. Such a request is rejected if its client may
     * have disconnected; {@link ClientRequestContext#mayChangeTransaction} explains why.
     *
     * @param handler must check {@link ClientRequestContext#transactionDeadline} before each write
     */
    public <R extends AbstractRequest> void addTransactional(ApiKeys api, RequestHandler.Blocking<R> handler) {
        addBlocking(api, (R request, ClientRequestContext source) -> {
            source.checkMayChangeTransaction();
            return handler.answer(request, source);
        });
    }

    /** Replaces the handler of an API key, if it has one. The permissions are checked before the new handler runs. */
    public void decorate(ApiKeys api, UnaryOperator<RequestHandler<AbstractRequest>> decorator) {
        served.computeIfPresent(
                api,
                (_, registered) -> new RegisteredHandler(
                        registered.versions(), registered.rule(), decorator.apply(registered.handler())));
    }

    /** Sets what gets the id of each closed connection, after its last request has finished. It must not block. */
    public void onDisconnect(Consumer<String> listener) {
        onDisconnect = listener;
    }

    void disconnected(String connectionId) {
        onDisconnect.accept(connectionId);
    }

    /** Sets the highest supported version of an API key. The key must already have a handler. */
    public void limit(ApiKeys api, int maxVersion) {
        RegisteredHandler limited = Optional.ofNullable(served.get(api)).orElseThrow();
        limited.versions().setMaxVersion((short) maxVersion);
    }

    /** Returns the supported API keys and their versions, for the ApiVersions response. */
    public ApiVersionCollection versions() {
        ApiVersionCollection versions = new ApiVersionCollection(served.size());
        served.values().forEach(each -> versions.add(each.versions().duplicate()));
        return versions;
    }

    Executor workers() {
        return workers;
    }

    CompletableFuture<KafkaReply> handle(
            AbstractRequest request,
            RequestContext context,
            ResponseSize size,
            RequestThrottle throttle,
            BooleanSupplier isOpen) {
        RegisteredHandler found = served.get(request.apiKey());
        if (found == null || request.version() > found.versions().maxVersion()) {
            return CompletableFuture.completedFuture(notServed(request));
        }
        Permissions caller = permissions.apply(context);
        return found.handle(
                request,
                new ClientRequestContext(
                        context, caller, found.rule().entries(caller), size, throttle, isOpen, isHeartbeatOverdue));
    }

    private static KafkaReply denied(AbstractRequest request, AuthorizationException denial) {
        if (request instanceof DescribeUserScramCredentialsRequest users
                && users.data().users() == null) {
            // Both ask for all users, but Kafka's class cannot build an error response for null.
            users.data().setUsers(List.of());
        }
        // Produce with acks=0 has no response. The exception then closes the connection.
        return Optional.ofNullable(request.getErrorResponse(denial))
                .map(KafkaReply::of)
                .orElseThrow(() -> denial);
    }

    /** Some clients send a request without asking ApiVersions. A closed connection would tell them nothing. */
    private static KafkaReply notServed(AbstractRequest request) {
        return KafkaReply.of(request.getErrorResponse(new UnsupportedVersionException("Tidemark does not support "
                + request.apiKey().name + " version " + request.version() + ". See docs/internals/protocol.md.")));
    }
}

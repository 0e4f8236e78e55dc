package io.tidemark.api.http;

import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.api.route.MediaType;
import io.tidemark.api.route.Route;
import io.tidemark.api.route.RouteTable;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.concurrent.CpuLimitException;
import io.tidemark.record.UnreadableDataException;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.store.StoreUnavailableException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The one way from an HTTP request to its reply, on both hosts. Thread-safe if the handlers are thread-safe. */
public final class HttpApi {
    private static final System.Logger LOG = System.getLogger(HttpApi.class.getName());

    private final String clusterId;
    private final Map<String, RouteHandler> handlers = new ConcurrentHashMap<>();

    /** Creates an API without handlers. */
    public HttpApi(String clusterId) {
        this.clusterId = clusterId;
    }

    /**
     * Adds handlers. A route without a handler answers with 404, such as those for groups on a server without groups.
     *
     * @param byId a handler for each operation id
     * @throws IllegalArgumentException if {@link RouteTable} has no such operation
     */
    public HttpApi add(Map<String, RouteHandler> byId) {
        for (String id : byId.keySet()) {
            if (RouteTable.ALL.stream().noneMatch(route -> route.operationId().equals(id))) {
                throw new IllegalArgumentException("the route table has no operation " + id);
            }
        }
        handlers.putAll(byId);
        return this;
    }

    /** Replaces the handler of each route that passes the test. The routes must have their handlers already. */
    public void decorate(Predicate<Route> test, UnaryOperator<RouteHandler> decorator) {
        RouteTable.ALL.stream()
                .filter(test)
                .map(Route::operationId)
                .distinct()
                .forEach(id -> handlers.put(id, decorator.apply(Objects.requireNonNull(handlers.get(id), id))));
    }

    /**
     * Answers a request. Every failure becomes an error reply.
     *
     * @param body gives the body as the client has sent it. It may throw {@link HttpErrorException}.
     * @param invocation knows the caller, the deadline and the request id
     */
    public ApiReply answer(RequestHead head, Supplier<Bytes> body, FunctionInvocation invocation) {
        ApiReply reply = guarded(head, invocation, () -> dispatch(head, body, invocation));
        return reply.is(MediaType.JSON) && prefersRegistryType(head)
                ? reply.with(Map.of("content-type", MediaType.REGISTRY_JSON.value()))
                : reply;
    }

    private static boolean prefersRegistryType(RequestHead head) {
        String accept = head.headers().getOrDefault("accept", "");
        // Without the first test, a wildcard would win the tie.
        return accept.contains(MediaType.REGISTRY_JSON.value())
                && head.route().flatMap(Route::function).equals(Optional.of(HttpLambdaFunction.SCHEMAS))
                && AcceptHeader.choose(accept, List.of(MediaType.REGISTRY_JSON, MediaType.JSON))
                        .equals(Optional.of(MediaType.REGISTRY_JSON));
    }

    private ApiReply dispatch(RequestHead head, Supplier<Bytes> body, FunctionInvocation invocation) {
        RouteMatch.Found found = switch (head.match()) {
            case RouteMatch.Found match -> match;
            case RouteMatch.Missing missing -> throw new HttpErrorException(missing.error());
        };
        String operation = found.route().operationId();
        RouteHandler handler = handlers.get(operation);
        if (handler == null) {
            boolean isOfGroups = found.route().path().parts().contains("consumer-groups");
            throw new HttpErrorException(isOfGroups ? HttpError.NO_GROUPS : HttpError.NOTHING_AT_PATH);
        }
        invocation.setSubject(new FunctionInvocation.Subject(
                operation, shortened(found, "topic_name"), shortened(found, "partition_id")));
        requirePermission(found, invocation);
        ApiRequest request = ApiRequestReader.read(head, found, body, invocation);
        String cluster = found.variables().getOrDefault("cluster_id", clusterId);
        if (!cluster.equals(clusterId)) {
            throw new HttpErrorException(new HttpError(
                    40401, "There is no cluster \"" + ErrorTextShortener.text(cluster) + "\": use " + clusterId + "."));
        }
        if (invocation.isLate()) {
            throw new HttpErrorException(HttpErrorConverter.problem(new KafkaErrorDetails(
                    KafkaError.REQUEST_TIMED_OUT,
                    "There was not enough time left for the request. Nothing was changed. Send it again.")));
        }
        return checkedEachRound(RouteChangeLog.answer(found.route(), handler, request), found, invocation);
    }

    private static void requirePermission(RouteMatch.Found found, FunctionInvocation invocation) {
        new PermissionChecker(invocation.context().caller()).requireFor(found);
    }

    /** Checks the permission again before each reply that follows, because a stream can outlive its ACL. */
    private static ApiReply checkedEachRound(ApiReply reply, RouteMatch.Found found, FunctionInvocation invocation) {
        return reply.next()
                .map(next -> reply.followedBy(next.due(), () -> {
                    requirePermission(found, invocation);
                    return checkedEachRound(next.reply().get(), found, invocation);
                }))
                .orElse(reply);
    }

    private static Optional<String> shortened(RouteMatch.Found found, String variable) {
        return Optional.ofNullable(found.variables().get(variable)).map(ErrorTextShortener::text);
    }

    /** Makes a reply, or the error reply for its exception. Does the same for each reply that follows it. */
    private static ApiReply guarded(RequestHead head, FunctionInvocation invocation, Supplier<ApiReply> work) {
        ApiReply reply = replyOrError(head, invocation, work);
        invocation.add(InvocationMetric.BYTES_OUT, reply.body().size());
        return reply.next()
                .map(next -> reply.followedBy(next.due(), () -> guarded(head, invocation, next.reply())))
                .orElse(reply);
    }

    private static ApiReply replyOrError(RequestHead head, FunctionInvocation invocation, Supplier<ApiReply> work) {
        try {
            return checkSize(head, work.get());
        } catch (RuntimeException e) {
            HttpError problem = problem(head, e);
            invocation.addError(
                    problem.refusal().map(refusal -> refusal.error().name()).orElse("HTTP_" + problem.status()));
            return head.replyTo(problem);
        }
    }

    private static HttpError problem(RequestHead head, RuntimeException failure) {
        return switch (failure) {
            case HttpErrorException e -> e.problem();
            case SchemaException e -> new HttpError(e.error().code(), e.getMessage());
            case CpuLimitException e -> {
                String message = String.valueOf(e.getMessage());
                yield e.isBusy() ? HttpError.unavailable(message) : new HttpError(41300, message);
            }
            case UnreadableDataException e -> {
                LOG.log(Level.ERROR, "Stored data cannot be read, path=" + head.path(), e);
                yield HttpErrorConverter.problem(e.asStoredDataError());
            }
            case StoreUnavailableException e -> {
                LOG.log(Level.WARNING, "A store is unavailable, path=" + head.path(), e);
                yield HttpErrorConverter.problem(new KafkaErrorDetails(KafkaError.KAFKA_STORAGE_ERROR, e.advice()));
            }
            default -> {
                LOG.log(
                        Level.ERROR,
                        "Unexpected error, api_request_id=" + head.id() + ", path=" + head.path(),
                        failure);
                yield new HttpError(50000, "Unexpected error. It was logged with request id " + head.id() + ".");
            }
        };
    }

    /**
     * Returns the reply if Lambda could send it. A server has the same limit, so that a program works on both hosts.
     *
     * @throws HttpErrorException if the reply is too large; unlike Lambda's own error, the message states the limit
     */
    private static ApiReply checkSize(RequestHead head, ApiReply reply) {
        boolean isServerOnly = head.route().filter(Route::isServerOnly).isPresent() || reply.is(MediaType.EVENTS);
        if (!isServerOnly && !GatewayResponse.fits(reply)) {
            throw new HttpErrorException(new HttpError(
                    50001,
                    "The response is larger than the limit of " + HttpLimits.MAX_CARRIED_BYTES
                            + " bytes. Request less data."));
        }
        return reply;
    }
}

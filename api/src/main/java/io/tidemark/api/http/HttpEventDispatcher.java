package io.tidemark.api.http;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPEvent;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPResponse;
import io.tidemark.api.http.ApiRequestReader.RoutedRequest;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.api.invocation.InvocationRunner;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.api.route.Route;
import io.tidemark.api.route.RouteTable;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.KafkaError;
import io.tidemark.record.KafkaErrorDetails;
import io.tidemark.store.StoreUnavailableException;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Routes the HTTP events of one Lambda function to their operations, and turns exceptions into error responses.
 * Thread-safe if the operations are thread-safe.
 */
public final class HttpEventDispatcher {
    private static final System.Logger LOG = System.getLogger(HttpEventDispatcher.class.getName());

    /**
     * The event that a schedule sends once a day, only to keep the function active. Lambda deactivates a SnapStart
     * function after 14 days without an invocation.
     */
    private static final APIGatewayV2HTTPEvent EMPTY_EVENT = new APIGatewayV2HTTPEvent();

    private final HttpLambdaFunction function;
    private final String clusterId;
    private final InvocationRunner invocations;
    private final Map<String, RouteHandler> operations;

    /**
     * Creates a dispatcher.
     *
     * @param operations an operation for each route of the function, by operation id
     */
    public HttpEventDispatcher(
            HttpLambdaFunction function,
            String clusterId,
            InvocationRunner invocations,
            Map<String, RouteHandler> operations) {
        Set<String> routed = RouteTable.ALL.stream()
                .filter(route -> route.function() == function)
                .map(Route::operationId)
                .collect(Collectors.toSet());
        if (!routed.equals(operations.keySet())) {
            throw new IllegalArgumentException(
                    function + " handles " + operations.keySet() + ", but its routes are " + routed);
        }
        this.function = function;
        this.clusterId = clusterId;
        this.invocations = invocations;
        this.operations = Map.copyOf(operations);
    }

    public APIGatewayV2HTTPResponse answer(APIGatewayV2HTTPEvent event, Context context) {
        return invocations.run(function.handlerName(), context, invocation -> answer(event, invocation));
    }

    private APIGatewayV2HTTPResponse answer(APIGatewayV2HTTPEvent event, FunctionInvocation invocation) {
        if (EMPTY_EVENT.equals(event)) {
            invocation.setIdle();
            return ApiReply.noContent().toEvent();
        }
        // If a caller sends the JSON value null as event, Lambda passes a null reference.
        ApiReply reply = reply(Optional.ofNullable(event).orElseGet(APIGatewayV2HTTPEvent::new), invocation);
        invocation.add(InvocationMetric.BYTES_OUT, reply.body().size());
        return reply.toEvent();
    }

    private ApiReply reply(APIGatewayV2HTTPEvent event, FunctionInvocation invocation) {
        try {
            return checkSize(dispatch(event, invocation));
        } catch (HttpErrorException e) {
            return error(e.problem(), invocation);
        } catch (CorruptBatchException e) {
            LOG.log(Level.ERROR, "A stored batch cannot be read, path=" + event.getRawPath(), e);
            return error(
                    HttpErrorConverter.problem(
                            new KafkaErrorDetails(e.error(), "A stored batch cannot be read: " + e.getMessage())),
                    invocation);
        } catch (StoreUnavailableException e) {
            LOG.log(Level.WARNING, "A store is unavailable, path=" + event.getRawPath(), e);
            return error(
                    HttpErrorConverter.problem(new KafkaErrorDetails(
                            KafkaError.KAFKA_STORAGE_ERROR, e.kind().advice())),
                    invocation);
        } catch (RuntimeException e) {
            String id = requestId(event);
            LOG.log(Level.ERROR, "Unexpected error, api_request_id=" + id + ", path=" + event.getRawPath(), e);
            return error(
                    new HttpError(50000, "Unexpected error. It was logged with request id " + id + "."), invocation);
        }
    }

    private static ApiReply error(HttpError problem, FunctionInvocation invocation) {
        invocation.addError(
                problem.refusal().map(refusal -> refusal.error().name()).orElse("HTTP_" + problem.status()));
        return problem.toReply();
    }

    private ApiReply dispatch(APIGatewayV2HTTPEvent event, FunctionInvocation invocation) {
        RoutedRequest routed = ApiRequestReader.read(event, invocation);
        RouteHandler operation = Optional.ofNullable(
                        operations.get(routed.route().operationId()))
                .orElseThrow(() -> new HttpErrorException(new HttpError(
                        40404,
                        "The function " + function.handlerName() + " does not answer this path. Call the function "
                                + routed.route().function().handlerName() + ".")));
        String cluster = routed.request().path().getOrDefault("cluster_id", clusterId);
        if (!cluster.equals(clusterId)) {
            throw new HttpErrorException(new HttpError(
                    40401, "There is no cluster \"" + ErrorTextShortener.text(cluster) + "\": use " + clusterId + "."));
        }
        if (invocation.isLate()) {
            throw new HttpErrorException(HttpErrorConverter.problem(new KafkaErrorDetails(
                    KafkaError.REQUEST_TIMED_OUT,
                    "There was not enough time left for the request. Nothing was changed. Send it again.")));
        }
        return operation.answer(routed.request());
    }

    /**
     * Returns the response if it fits into Lambda's size limit.
     *
     * @throws HttpErrorException if the response is too large; unlike Lambda's own error, the message states the limit
     */
    private static ApiReply checkSize(ApiReply reply) {
        if (reply.carriedBytes() > HttpLimits.MAX_CARRIED_BYTES) {
            throw new HttpErrorException(new HttpError(
                    50001,
                    "The answer is larger than the limit of " + HttpLimits.MAX_CARRIED_BYTES
                            + " bytes: ask for less."));
        }
        return reply;
    }

    private static String requestId(APIGatewayV2HTTPEvent event) {
        return Optional.ofNullable(event.getRequestContext())
                .map(APIGatewayV2HTTPEvent.RequestContext::getRequestId)
                .orElse("unknown");
    }
}

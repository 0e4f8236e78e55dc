package io.tidemark.api.http;

import io.tidemark.api.invocation.Caller;
import io.tidemark.api.invocation.Change;
import io.tidemark.api.invocation.ChangeLog;
import io.tidemark.api.route.Route;
import io.tidemark.schemas.format.SchemaException;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Logs the changes of all routes. A route with another method than GET or HEAD gets a line with the names in its path,
 * unless it is listed here. Its handler can add details with {@link ApiRequest#describeChange}.
 */
final class RouteChangeLog {
    private static final Set<String> NOT_LOGGED = Set.of(
            // These only read.
            "readRecords",
            "listOffsets",
            "listTopicOffsets",
            "findSchemaInSubject",
            "checkCompatibility",
            "checkCompatibilityWithVersion",
            // These are the daily work of producers.
            "produceRecords",
            "produceRecordsBatch",
            "produceValue",
            "produceOtlpLogs",
            "produceBatch",
            "initProducer",
            "endTransaction",
            // And these of the workers of queues.
            "receiveDeliveries",
            "acknowledgeDeliveries",
            // The request in the event gets its own line.
            "invokeFunction",
            // LoggedRegistration writes the line, because produce requests also add versions.
            "registerSchema");

    /** The variables of paths that have another name in the log. Kafka's requests use the same names. */
    private static final Map<String, String> FIELDS = Map.of(
            "topic_name",
            "topic",
            "consumer_group_id",
            "group",
            "group_id",
            "group",
            "subscription_name",
            "subscription",
            "user_name",
            "name");

    private RouteChangeLog() {}

    /** Calls the handler, and logs what it has changed or may have changed. */
    static ApiReply answer(Route route, RouteHandler handler, ApiRequest request) {
        if (route.method().equals("GET") || route.method().equals("HEAD") || NOT_LOGGED.contains(route.operationId())) {
            return handler.answer(request);
        }
        request.describeChange(Change.WITHOUT_FIELDS);
        try {
            ApiReply reply = handler.answer(request);
            write(route, request, UnaryOperator.identity());
            return reply;
        } catch (RuntimeException e) {
            if (!isRefusal(e)) {
                write(route, request, Change::withUnknownOutcome);
            }
            throw e;
        }
    }

    private static boolean isRefusal(RuntimeException failure) {
        return failure instanceof SchemaException
                || (failure instanceof HttpErrorException error
                        && error.problem().status() < 500);
    }

    private static void write(Route route, ApiRequest request, UnaryOperator<Change> outcome) {
        Change resource = request.path().keySet().stream()
                .filter(variable -> !variable.equals("cluster_id"))
                .sorted(Comparator.comparingInt(variable -> route.path().text().indexOf("{" + variable)))
                .map(variable -> Change.of(FIELDS.getOrDefault(variable, variable), request.variable(variable)))
                .reduce(Change.WITHOUT_FIELDS, Change::with);
        Caller caller = request.invocation().context().caller();
        for (Change details : request.invocation().changes()) {
            ChangeLog.write(
                    route.operationId(), caller.name(), caller.address(), outcome.apply(resource.with(details)));
        }
    }
}

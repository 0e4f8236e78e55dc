package io.tidemark.functions;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPEvent;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.Tidemark;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.invocation.ChangeLog;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RejectedUpdate;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.logging.Logger;

/**
 * Preloads classes before the SnapStart snapshot by running typical requests. This speeds up the first request after a
 * restore. The warm-up changes no stored data.
 */
public final class SnapStartWarmup {
    private static final String CLUSTER = "primed";
    private static final String TOPICS = "/v3/clusters/primed/topics";
    private static final int REMAINING_TIME_MS = 25_000;
    private static final ObjectMapper MAPPER = new ObjectMapper();

    /** Handlers whose IAM role does not allow any call to the S3 bucket. */
    private static final Set<String> WITHOUT_OBJECTS =
            Set.of(HttpLambdaFunction.TRANSACTIONS.handlerName(), HttpLambdaFunction.SCHEMAS.handlerName(), "wake");

    /** Handlers whose IAM role does not allow updates of items in the DynamoDB table. */
    private static final Set<String> WITHOUT_WRITES = Set.of(
            HttpLambdaFunction.FETCH.handlerName(),
            HttpLambdaFunction.LOOKUP.handlerName(),
            HttpLambdaFunction.SCHEMAS.handlerName(),
            "wake");

    private final RuntimeEnvironment environment;

    SnapStartWarmup(RuntimeEnvironment environment) {
        this.environment = environment;
    }

    /**
     * Loads the classes of all handlers. Sends a request to each HTTP handler, appends a batch with each codec, and
     * runs maintenance. All of this uses a log in memory.
     */
    void handlers() {
        EmbeddedStore store = EmbeddedStore.inMemory();
        Tidemark tidemark = new Tidemark(store.objects(), store.items(), environment);
        HandlerDependencies service = new HandlerDependencies(tidemark, CLUSTER, environment.clock());
        ProduceHandler produce = new ProduceHandler(service);
        String partition = TOPICS + "/t/partitions/0";
        call(new AdminHandler(service), post(TOPICS, "{\"topic_name\":\"t\",\"partitions_count\":1}"));
        call(produce, post(TOPICS + "/t/records", "{\"value\":{\"type\":\"JSON\",\"data\":{\"a\":1}}}"));
        NewRecord line = new NewRecord(
                environment.clock().millis(), Optional.empty(), Optional.of(Bytes.utf8("line")), List.of());
        for (Bytes batch : BatchWriter.inEachCodec(List.of(line))) {
            call(produce, post(partition + "/records", batch));
        }
        call(new OffsetLookupHandler(service), get(partition + "/offset", "offset_type=timestamp&timestamp=0"));
        call(new FetchHandler(service), get(partition + "/records", "offset=0"));
        call(new FetchHandler(service), get(TOPICS + "/t/records", "from=2020-01-01"));
        call(new TransactionsHandler(service), post("/v3/clusters/primed/producers", "{}"));
        tidemark.maintain(MaintenanceRequest.due(Duration.ofSeconds(1)));
    }

    /** Loads the libraries of schemas. Only the function that always needs them does this. */
    void schemas() {
        EmbeddedStore store = EmbeddedStore.inMemory();
        SchemasHandler registry = new SchemasHandler(new HandlerDependencies(
                new Tidemark(store.objects(), store.items(), environment), CLUSTER, environment.clock()));
        Map.of("AVRO", "\"int\"", "JSON", "{}", "PROTOBUF", "message M { optional int32 a = 1; }")
                .forEach((type, text) -> call(
                        registry,
                        post(
                                "/subjects/" + type + "/versions",
                                StrictJsonMapper.text(Map.of("schemaType", type, "schema", text)))));
    }

    /**
     * Returns warm-up tasks that load the AWS SDK's classes by calling DynamoDB and S3. No data changes: the only
     * write is a conditional update of a missing item, which DynamoDB rejects. Omits calls that the function's IAM role
     * forbids.
     *
     * @param handler the name of the function's handler
     */
    public static List<Runnable> storeCalls(String handler, ObjectStore objects, ItemStore items) {
        ItemKey missing = new ItemKey("primed", "-");
        List<Runnable> calls = new ArrayList<>();
        calls.add(() -> items.get(missing));
        if (!WITHOUT_OBJECTS.contains(handler)) {
            calls.add(() -> objects.get("data/primed", 0, 1));
        }
        if (!WITHOUT_WRITES.contains(handler)) {
            calls.add(() -> RejectedUpdate.send(items, missing));
        }
        return calls;
    }

    private static void call(HttpEventHandler handler, APIGatewayV2HTTPEvent event) {
        // These changes are only in memory. In the log, they would look like those of a caller.
        Logger changes = Logger.getLogger(ChangeLog.NAME);
        changes.setFilter(line -> false);
        try {
            ByteArrayOutputStream output = new ByteArrayOutputStream();
            handler.handleRequest(new ByteArrayInputStream(MAPPER.writeValueAsBytes(event)), output, context());
            JsonNode response = MAPPER.readTree(output.toByteArray());
            if (response.path("statusCode").intValue() >= 300) {
                throw new IllegalStateException(event.getRawPath() + " returned " + response);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            changes.setFilter(null);
        }
    }

    /** Returns a Lambda context with only a remaining time and a request id. The handlers use no other values. */
    private static Context context() {
        return (Context) Proxy.newProxyInstance(
                Context.class.getClassLoader(),
                new Class<?>[] {Context.class},
                (proxy, method, arguments) ->
                        method.getReturnType() == int.class ? (Object) REMAINING_TIME_MS : CLUSTER);
    }

    private static APIGatewayV2HTTPEvent get(String path, String query) {
        return event("GET", path, query, Map.of());
    }

    private static APIGatewayV2HTTPEvent post(String path, String json) {
        APIGatewayV2HTTPEvent event = event("POST", path, "", Map.of("content-type", "application/json"));
        event.setBody(json);
        return event;
    }

    private static APIGatewayV2HTTPEvent post(String path, Bytes batch) {
        APIGatewayV2HTTPEvent event = event("POST", path, "", Map.of("content-type", "application/octet-stream"));
        event.setBody(Base64.getEncoder().encodeToString(batch.toByteArray()));
        event.setIsBase64Encoded(true);
        return event;
    }

    private static APIGatewayV2HTTPEvent event(String method, String path, String query, Map<String, String> headers) {
        APIGatewayV2HTTPEvent event = new APIGatewayV2HTTPEvent();
        event.setRawPath(path);
        event.setRawQueryString(query);
        event.setHeaders(headers);
        event.setRequestContext(APIGatewayV2HTTPEvent.RequestContext.builder()
                .withHttp(APIGatewayV2HTTPEvent.RequestContext.Http.builder()
                        .withMethod(method)
                        .build())
                .build());
        return event;
    }
}

package io.tidemark.functions;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestHandler;
import com.amazonaws.services.lambda.runtime.RequestStreamHandler;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.invocation.ChangeLog;
import io.tidemark.common.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.util.Base64;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Creates events as API Gateway does, and gives them to a handler as Lambda does. */
final class WarmupRequests {
    private static final int REMAINING_TIME_MS = 900_000;
    private static final ObjectMapper MAPPER = new ObjectMapper();

    /** Has each field that API Gateway sends, because Jackson sets each one by reflection. */
    private static final ObjectNode GATEWAY_EVENT = (ObjectNode) StrictJsonMapper.read("""
            {"version":"2.0","routeKey":"$default","headers":{"host":"primed"},"queryStringParameters":{},"pathParameters":{},
             "isBase64Encoded":false,"requestContext":{"accountId":"0","apiId":"a","domainName":"d","domainPrefix":"d",
              "requestId":"primed","routeKey":"$default","stage":"$default","time":"t","timeEpoch":1767225600000,
              "http":{"path":"/","protocol":"HTTP/1.1","sourceIp":"192.0.2.1","userAgent":"u"},
              "authorizer":{"iam":{"accessKey":"k","accountId":"0","callerId":"c","cognitoIdentity":null,
               "principalOrgId":null,"userArn":"primed","userId":"u"}}}}""");

    private WarmupRequests() {}

    /** @param target the path and query of the URL */
    static ObjectNode get(String target) {
        return event("GET", target);
    }

    static ObjectNode post(String target, String json) {
        return withJson(event("POST", target), json);
    }

    static ObjectNode put(String target, String json) {
        return withJson(event("PUT", target), json);
    }

    private static ObjectNode withJson(ObjectNode event, String json) {
        return withHeader(event, "content-type", "application/json").put("body", json);
    }

    static ObjectNode post(String target, Bytes batch) {
        return withHeader(event("POST", target), "content-type", "application/octet-stream")
                .put("body", Base64.getEncoder().encodeToString(batch.toByteArray()))
                .put("isBase64Encoded", true);
    }

    static ObjectNode withHeader(ObjectNode event, String name, String value) {
        event.withObjectProperty("headers").put(name, value);
        return event;
    }

    /**
     * Returns the body of the response.
     *
     * @throws IllegalStateException if the request fails
     */
    static String send(RequestStreamHandler handler, ObjectNode event) {
        // These changes are only in memory. In the log, they would look like those of a caller.
        Logger changes = Logger.getLogger(ChangeLog.NAME);
        changes.setFilter(_ -> false);
        try {
            ByteArrayOutputStream output = new ByteArrayOutputStream();
            handler.handleRequest(new ByteArrayInputStream(StrictJsonMapper.bytes(event)), output, context());
            JsonNode response =
                    StrictJsonMapper.read(Bytes.wrap(output.toByteArray()).utf8());
            if (response.path("statusCode").intValue() >= 300) {
                throw new IllegalStateException(event.path("rawPath").asText() + " returned " + response);
            }
            return response.path("body").asText();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            changes.setFilter(null);
        }
    }

    /** Calls a function that has no routes. Quarkus converts its event and its result with Jackson too. */
    static void call(RequestHandler<Map<String, Object>, Map<String, Object>> handler, String event) {
        // A report of these runs would look like that of a real one.
        Logger ours = Logger.getLogger("io.tidemark");
        Level level = ours.getLevel();
        ours.setLevel(Level.WARNING);
        try {
            MAPPER.writeValue(
                    OutputStream.nullOutputStream(),
                    handler.handleRequest(
                            MAPPER.readerForMapOf(Object.class)
                                    .readValue(Bytes.utf8(event).toByteArray()),
                            context()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            ours.setLevel(level);
        }
    }

    private static ObjectNode event(String method, String target) {
        String[] parts = target.split("\\?", 2);
        ObjectNode event = GATEWAY_EVENT
                .deepCopy()
                .put("rawPath", parts[0])
                .put("rawQueryString", parts.length > 1 ? parts[1] : "");
        event.withObject("/requestContext/http").put("method", method);
        return event;
    }

    /** Returns a Lambda context with only a remaining time and a request id. The handlers use no other values. */
    private static Context context() {
        return (Context) Proxy.newProxyInstance(
                Context.class.getClassLoader(),
                new Class<?>[] {Context.class},
                (_, method, _) -> method.getReturnType() == int.class ? (Object) REMAINING_TIME_MS : "primed");
    }
}

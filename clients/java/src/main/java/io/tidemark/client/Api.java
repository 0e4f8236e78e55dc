package io.tidemark.client;

import static io.tidemark.client.transport.HttpTransport.CLOCK_ADVICE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.tidemark.client.page.Page;
import io.tidemark.client.transport.Cluster;
import io.tidemark.client.transport.Endpoints;
import io.tidemark.client.transport.HttpTransport;
import io.tidemark.client.transport.HttpTransport.Response;
import io.tidemark.client.transport.LineWriter;
import io.tidemark.client.transport.Problem;
import io.tidemark.client.transport.Retrier;
import io.tidemark.client.transport.Retrier.Outcome;
import io.tidemark.client.transport.Retrier.Request;
import io.tidemark.wire.ClusterData;
import io.tidemark.wire.ClusterList;
import io.tidemark.wire.ProblemData;
import io.tidemark.wire.WireJson;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Calls the routes of one cluster, and explains the answers that are errors. Thread-safe. */
final class Api implements Cluster {
    static final System.Logger LOG = System.getLogger("tidemark");
    static final Duration OUTAGE_PAUSE = Duration.ofSeconds(2);

    private static final Map<String, String> JSON_BODY = Map.of("Content-Type", "application/json");

    private final Retrier retrier;
    private final String root;
    private final String loginAdvice;
    private final Duration timeout;
    private volatile String cluster;

    /** @param loginAdvice what to check after status 401, or after a 403 of a gateway */
    Api(Retrier retrier, URI url, String loginAdvice, Duration timeout) {
        this.retrier = retrier;
        this.root = Endpoints.root(url);
        this.cluster = url.toString().substring(root.length());
        this.loginAdvice = loginAdvice;
        this.timeout = timeout;
    }

    @Override
    public Api withoutRetries() {
        return new Api(retrier.once(), URI.create(root + cluster()), loginAdvice, timeout);
    }

    static String segment(String name) {
        if (List.of("", ".", "..").contains(name)) {
            throw new IllegalArgumentException('"' + name + "\" is not a valid name.");
        }
        return Endpoints.encode(name);
    }

    @Override
    public Duration timeout() {
        return timeout;
    }

    @Override
    public Duration pause(int attempt) {
        return retrier.pause(attempt);
    }

    <T extends Record> T get(String path, Class<T> response) {
        return parse(send("GET", cluster() + path, null, /* isRepeatable= */ true, timeout), response);
    }

    /** Sends a request below the cluster that may be repeated, and returns the body of its response. */
    byte[] send(String method, String path, Record body, Duration time) {
        return send(method, cluster() + path, WireJson.tree(body), /* isRepeatable= */ true, time);
    }

    JsonNode json(String method, String pathFromRoot, @Nullable Object body, boolean isRepeatable) {
        return parse(send(method, pathFromRoot, body, isRepeatable, timeout));
    }

    private byte[] send(
            String method, String pathFromRoot, @Nullable Object body, boolean isRepeatable, Duration time) {
        byte[] sent = body == null ? new byte[0] : Json.text(body).getBytes(StandardCharsets.UTF_8);
        return send(new Request(method, URI.create(root + pathFromRoot), JSON_BODY, sent, isRepeatable), time);
    }

    @Override
    public byte[] read(String path, Map<String, String> headers, JsonNode body) {
        return poll(path, headers, body, 0, () -> false);
    }

    /** Sends a request below the cluster that asks the server to wait. That wait comes on top of the timeout. */
    byte[] poll(String path, Map<String, String> headers, JsonNode body, long waitMs, BooleanSupplier isAbandoned) {
        URI uri = URI.create(root + cluster() + path);
        byte[] sent = Json.text(body).getBytes(StandardCharsets.UTF_8);
        return send(
                new Request("POST", uri, ofJson(headers), sent, true, Optional.of(isAbandoned)),
                timeout.plusMillis(waitMs));
    }

    /** Adds JSON as the content type, unless the headers have one. */
    private static Map<String, String> ofJson(Map<String, String> headers) {
        Map<String, String> all = new HashMap<>(JSON_BODY);
        all.putAll(headers);
        return all;
    }

    @Override
    public JsonNode parse(byte[] json) {
        try {
            return Json.MAPPER.readTree(json);
        } catch (IOException _) {
            throw strangeAnswer();
        }
    }

    @Override
    public TidemarkException strangeAnswer() {
        return new TidemarkException(
                root + " does not respond like Tidemark's HTTP API. Check the URL.", 0, "", false, true);
    }

    /** Returns the path of the cluster. Asks for it once, unless the URL ends with it. */
    String cluster() {
        if (cluster.isEmpty()) {
            try {
                byte[] clusters = send("GET", Endpoints.CLUSTERS, null, /* isRepeatable= */ true, timeout);
                String id = parse(clusters, ClusterList.class).data().stream()
                        .findFirst()
                        .map(ClusterData::clusterId)
                        .orElseThrow(this::strangeAnswer);
                cluster = Endpoints.CLUSTERS + "/" + segment(id);
            } catch (TidemarkException e) {
                // This is a new exception, because the caller's own request was not sent.
                String advice = " If you are not allowed to list clusters, end the URL with /v3/clusters/CLUSTER_ID.";
                throw new TidemarkException(
                        (e.status() == 404 ? strangeAnswer() : e).reason()
                                + (e.status() == 403 && !e.reason().endsWith(CLOCK_ADVICE) ? advice : ""),
                        e.status(),
                        "",
                        e.isTemporary(),
                        false);
            }
        }
        return cluster;
    }

    @Override
    public Problem problemOf(RuntimeException failure) {
        // An IllegalStateException comes from connections that are closed.
        String prefix =
                failure instanceof IllegalStateException ? "The client is closed: " : "The request has failed: ";
        return failure instanceof TidemarkException own
                ? own.problem()
                : new Problem(prefix + failure.getMessage(), 0, ProblemData.NONE, false, true);
    }

    @Override
    public byte[] write(String path, Map<String, String> headers, byte[] body, int lines, Duration time) {
        boolean isRepeatable = headers.containsKey(LineWriter.KEY_HEADER);
        Request request = new Request("POST", URI.create(root + cluster() + path), ofJson(headers), body, isRepeatable);
        return send(request, time, response -> response.isSuccess() || response.hasReports(lines));
    }

    private byte[] send(Request request, Duration time) {
        return send(request, time, Response::isSuccess);
    }

    private byte[] send(Request request, Duration time, Predicate<Response> isResult) {
        Outcome outcome = retrier.send(request, time);
        Response response = outcome.response()
                .orElseThrow(() -> failure(explain(outcome.problem().orElseThrow()), 0, ProblemData.NONE, outcome));
        if (isResult.test(response)) {
            return response.body();
        }
        JsonNode error;
        try {
            // Of the reports of a write, the first stands for all.
            JsonNode first = Page.JSON.readTree(response.body());
            error = first.has("failures") ? first.path("failures").path(0) : first;
        } catch (IOException _) {
            error = MissingNode.getInstance();
        }
        String message =
                explain(request.method() + " " + request.uri().toString().substring(root.length()), response, error);
        throw failure(message, response.status(), ProblemData.in(error), outcome);
    }

    private static TidemarkException failure(String message, int status, ProblemData body, Outcome outcome) {
        return new TidemarkException(
                message, status, body.kafkaError().orElse(""), outcome.isTemporary(), outcome.mayHaveApplied(), body);
    }

    private String explain(Exception problem) {
        if (!(problem instanceof IOException)) {
            return "The credentials are not usable: " + problem.getMessage();
        }
        if (problem instanceof HttpTransport.ProxyException) {
            return String.valueOf(problem.getMessage());
        }
        if (problem instanceof ConnectException) {
            return "No server responds at " + root + ". Start one with \"tidemark local\", or correct TIDEMARK_URL.";
        }
        if (retrier.hasAnswered()) {
            return "The connection to " + root + " was lost, or the request timed out.";
        }
        if (problem instanceof SocketTimeoutException) {
            return root + " sent " + problem.getMessage() + ". It may be starting or overloaded.";
        }
        return problem instanceof SSLException
                ? "Cannot establish a TLS connection to " + root + ": " + problem.getMessage()
                        + ". Check that the server uses TLS, and set TIDEMARK_CA to the certificate of its"
                        + " certificate authority."
                : strangeAnswer().reason();
    }

    private String explain(String call, Response response, JsonNode error) {
        int status = response.status();
        boolean isOwn = ProblemData.in(error).errorCode() != 0;
        String message = error.path("message").asText(error.path("Message").asText());
        String reason = message.isEmpty() ? "no reason given" : message.replaceFirst("(?s)\\.?(\n.*)?$", "");
        if (status == 401 || (status == 403 && !isOwn)) {
            String advice = response.blamesClock() ? CLOCK_ADVICE : loginAdvice;
            return root + " rejected " + call + " with status " + status + " (" + reason + "). " + advice;
        }
        if (status == 407) {
            return HttpTransport.PROXY_LOGIN_ADVICE;
        }
        if (status / 100 == 3) {
            return root + " returned a redirect, which the client does not follow. Use the final URL.";
        }
        if (isOwn) {
            return message;
        }
        return status == 404 || status == 405
                ? root + " does not have Tidemark's route " + call + ". Check the URL."
                : root + " responded to " + call + " with status " + status + " (" + reason + ").";
    }
}

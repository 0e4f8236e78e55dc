package io.tidemark.server.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.record.Bytes;
import io.tidemark.server.lambda.HttpReply;
import io.tidemark.server.lambda.HttpRequest;
import io.tidemark.server.lambda.PathAndQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Sends the records of a partition as server-sent events. Then waits for new records and sends them, too. Reads all
 * records with normal fetch requests, and holds a thread only during each read. Used by one thread at a time.
 */
final class ServerSentEventStream {
    private static final String TYPE = "text/event-stream";

    /**
     * Query parameters that the stream does not copy from the client's request into its fetch requests. The stream
     * decides itself where each fetch starts, how much it reads, and how long to wait.
     */
    private static final List<String> OWN_PARAMETERS = List.of("offset", "from", "limit", "max_wait_ms");

    private static final int MAX_FETCHED_RECORDS = 500;
    /** Value used for a malformed {@code limit} parameter. The first fetch rejects it, so the client gets an error. */
    private static final long INVALID = -1;

    private static final int UNAVAILABLE = 503;

    /** Shortest pause between two fetches. The pause becomes longer while there are no new records. */
    private static final Duration MIN_PAUSE = Duration.ofMillis(100);

    private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

    /** After this time without records, the stream sends an empty comment, so that the connection stays open. */
    private static final Duration MAX_SILENCE = Duration.ofSeconds(15);

    private final HttpRequest request;
    private final HttpExchange exchange;
    private final Server server;
    private String start;
    private long left;
    private boolean hasBegun;
    private Duration pause = MIN_PAUSE;
    private Duration silence = Duration.ZERO;

    /**
     * The parts of the server that a stream uses.
     *
     * @param api answers fetch requests
     * @param isStopping returns true if the server is stopping, so that the stream must end
     */
    record Server(Function<HttpRequest, HttpReply> api, Executor workers, BooleanSupplier isStopping) {}

    ServerSentEventStream(HttpRequest request, HttpExchange exchange, Server server) {
        this.request = request;
        this.exchange = exchange;
        this.server = server;
        this.left = parameter("limit")
                .map(pair -> pair.substring("limit=".length()))
                .findFirst()
                .map(text -> text.matches("[0-9]{1,9}") ? Long.parseLong(text) : INVALID)
                .orElse(Long.MAX_VALUE);
        this.start = request.header("last-event-id")
                .filter(id -> id.matches("[0-9]{1,18}"))
                .map(id -> "offset=" + (Long.parseLong(id) + 1))
                .orElseGet(() ->
                        Stream.concat(parameter("offset"), parameter("from")).collect(Collectors.joining("&")));
    }

    /**
     * Returns whether the client asks for an event stream: its Accept header must start with {@code text/event-stream}.
     * Clients generated from the OpenAPI file list this type after JSON, and expect JSON.
     */
    static boolean isAskedFor(HttpRequest request) {
        return request.method().equals("GET")
                && request.target().rawPath().endsWith("/records")
                && request.header("accept").orElse("").strip().startsWith(TYPE);
    }

    private Stream<String> parameter(String name) {
        return Stream.of(request.target().rawQuery().split("&", -1)).filter(pair -> pair.startsWith(name + "="));
    }

    /** Fetches and sends the next records, and schedules the next call of this method. */
    void run() {
        if (exchange.ended().isDone()) {
            return;
        }
        if (server.isStopping().getAsBoolean()) {
            exchange.endEvents();
            return;
        }
        HttpReply reply = server.api().apply(nextFetch());
        if (reply.status() == 200) {
            send(StrictJsonMapper.read(reply.body().utf8()));
        } else if (!hasBegun) {
            exchange.send(reply);
        } else if (reply.status() == UNAVAILABLE) {
            runAfter(MAX_PAUSE);
        } else {
            // The HTTP status is already sent, so just end the stream. The client sees the error when it reconnects.
            exchange.endEvents();
        }
    }

    private HttpRequest nextFetch() {
        List<String> query = new ArrayList<>();
        Stream.of(request.target().rawQuery().split("&", -1))
                .filter(pair -> OWN_PARAMETERS.stream().noneMatch(own -> pair.startsWith(own + "=")))
                .forEach(query::add);
        query.add(start);
        query.add("limit=" + Math.min(left, MAX_FETCHED_RECORDS));
        PathAndQuery target = new PathAndQuery(request.target().rawPath(), String.join("&", query));
        SortedMap<String, List<String>> headers = new TreeMap<>(request.headers());
        headers.remove("accept");
        return new HttpRequest("GET", target, request.protocol(), request.sourceIp(), headers, Bytes.EMPTY);
    }

    private void send(JsonNode answer) {
        StringBuilder events = new StringBuilder();
        JsonNode records = answer.path("data");
        for (JsonNode sent : records) {
            events.append("id: ").append(sent.path("offset")).append('\n');
            StrictJsonMapper.text(sent)
                    .lines()
                    .forEach(line -> events.append("data: ").append(line).append('\n'));
            events.append('\n');
        }
        start = "offset=" + answer.path("next_offset");
        left -= records.size();
        if (!records.isEmpty()) {
            pause = MIN_PAUSE;
            silence = Duration.ZERO;
        } else if (silence.compareTo(MAX_SILENCE) > 0) {
            events.append(":\n\n");
            silence = Duration.ZERO;
        }
        boolean isFirst = !hasBegun;
        hasBegun = true;
        CompletableFuture<Void> sent = isFirst || events.length() > 0
                ? exchange.sendEvents(events.toString())
                : CompletableFuture.completedFuture(null);
        CompletableFuture<?> unused = sent.thenRun(() -> goOn(!records.isEmpty()));
    }

    private void goOn(boolean hasMore) {
        if (left == 0) {
            exchange.endEvents();
        } else if (hasMore) {
            server.workers().execute(this::run);
        } else {
            runAfter(pause);
            Duration longer = pause.multipliedBy(2);
            pause = longer.compareTo(MAX_PAUSE) < 0 ? longer : MAX_PAUSE;
        }
    }

    private void runAfter(Duration time) {
        silence = silence.plus(time);
        CompletableFuture.delayedExecutor(time.toMillis(), TimeUnit.MILLISECONDS, server.workers())
                .execute(this::run);
    }
}

package io.tidemark.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.client.transport.BinaryRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/**
 * A script in place of the API. The cases in {@code clients/tests} meet a real server.
 *
 * <p>It gives its answers in turn. After them, each write succeeds, and all else hangs.
 */
final class ScriptedApi implements AutoCloseable {
    final List<Request> requests = new CopyOnWriteArrayList<>();
    final CompletableFuture<Boolean> hanging = new CompletableFuture<>();
    final Tidemark client;
    final Topic topic;

    private final ConcurrentLinkedQueue<Response> responses = new ConcurrentLinkedQueue<>();
    private final HttpServer server;

    record Request(String path, Optional<String> key, boolean isBinary, List<JsonNode> documents, int port) {}

    private record Response(int status, String body) {}

    ScriptedApi() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/", this::handle).getServer().start();
        client = Tidemark.connect(url());
        topic = client.topic("t");
    }

    /** Returns a record of a page. Each {@code '} stands for a {@code "}. */
    static String fields(int offset, String value, String others) {
        return "{'partition_id':0,'offset':%d,'timestamp':1000000000000,'lock':'l','value':{'type':'STRING','data':%s},%s}"
                .formatted(offset, value, others.isEmpty() ? "'key':{'data':null}" : others);
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/v3/clusters/c";
    }

    void answer(int status, String body) {
        responses.add(new Response(status, body.replace('\'', '"')));
    }

    void page(String token, String... records) {
        answer(
                200,
                "{'kind':'KafkaRecordPage','next_page_token':%s,'data':[%s]}"
                        .formatted(token, String.join(",", records)));
    }

    JsonNode last() {
        return requests.getLast().documents().get(0);
    }

    String lastValue() {
        return new String(Base64.getDecoder().decode(last().at("/value/data").asText()), UTF_8);
    }

    List<String> keys() {
        return requests.stream().flatMap(request -> request.key().stream()).toList();
    }

    @Override
    public void close() {
        client.close();
        server.stop(0);
    }

    /** Returns the JSON documents of a body, or the records of a binary body as JSON. */
    private static List<JsonNode> documents(byte[] body, boolean isBinary) throws IOException {
        if (!isBinary) {
            return Json.MAPPER
                    .readerFor(JsonNode.class)
                    .<JsonNode>readValues(body)
                    .readAll();
        }
        ByteBuffer buffer = ByteBuffer.wrap(body);
        return IntStream.range(0, buffer.getInt())
                .mapToObj(_ -> Json.parse(BinaryRecord.readAsJson(buffer).toString()))
                .toList();
    }

    private void handle(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        boolean isBinary =
                "application/octet-stream".equals(exchange.getRequestHeaders().getFirst("Content-Type"));
        List<JsonNode> documents = documents(exchange.getRequestBody().readAllBytes(), isBinary);
        Optional<String> key = Optional.ofNullable(exchange.getRequestHeaders().getFirst("Idempotency-Key"));
        requests.add(new Request(
                path, key, isBinary, documents, exchange.getRemoteAddress().getPort()));
        if (responses.isEmpty() && isBinary) {
            answer(
                    200,
                    "{'error_code':200,'runs':[{'partition_id':0,'offset':0,'record_count':%d}]}"
                            .formatted(documents.size()));
        }
        if (responses.isEmpty() && (path.endsWith("/records") || path.endsWith(":acknowledge"))) {
            answer(200, "{'error_code':200,'partition_id':0,'offset':0}\n".repeat(documents.size()));
        }
        Response response = responses.poll();
        if (response == null) {
            hanging.complete(true);
            return;
        }
        try (exchange) {
            byte[] body = response.body().getBytes(UTF_8);
            exchange.sendResponseHeaders(response.status(), body.length);
            exchange.getResponseBody().write(body);
        }
    }
}

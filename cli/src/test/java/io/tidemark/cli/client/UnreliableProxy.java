package io.tidemark.cli.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Forwards HTTP requests to a server. A test chooses the fate of each request by its number, from 1 on. */
public final class UnreliableProxy implements AutoCloseable {
    private final HttpServer server;
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicLong answerBytes = new AtomicLong();
    private final String target;
    private final IntFunction<Fate> fates;
    private volatile String authorization = "";
    private volatile String refusalBody = "";
    private volatile UnaryOperator<String> change = UnaryOperator.identity();
    private volatile UnaryOperator<String> changeAnswer = UnaryOperator.identity();
    private volatile Function<String, Optional<Integer>> refusal = _ -> Optional.empty();
    private volatile Function<Headers, Optional<Integer>> headerRefusal = _ -> Optional.empty();
    private final Set<String> passedHeaders = new CopyOnWriteArraySet<>(
            List.of("Content-Type", "Content-Encoding", "Accept", "Idempotency-Key", "Tidemark-Transactional-Id"));

    public enum Fate {
        FORWARD,
        /** Answers 500, which ends a command. */
        FAIL_BEFORE,
        FAIL_AFTER,
        /** Forwards the request and answers 504, like a gateway that has waited too long. */
        LOSE_ANSWER
    }

    public UnreliableProxy(String target, IntFunction<Fate> fates) throws IOException {
        this.target = target;
        this.fates = fates;
        this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Changes the URL and the body of each later request. The body has one character for each byte. */
    public void rewrite(UnaryOperator<String> change) {
        this.change = change;
    }

    /** Changes the body of each later answer, as {@link #rewrite} does for requests. */
    public void rewriteAnswers(UnaryOperator<String> change) {
        this.changeAnswer = change;
    }

    /** Answers with this status, as a gateway does, if the test accepts the text "METHOD URL BODY". */
    public void refuse(int status, Predicate<String> test) {
        this.refusal = request -> test.test(request) ? Optional.of(status) : Optional.empty();
    }

    /** Works like {@link #refuse(int, Predicate)}, with a message as API Gateway sends it. */
    public void refuse(int status, String message, Predicate<String> test) {
        this.refusalBody = "{\"message\":\"" + message + "\"}";
        refuse(status, test);
    }

    /** Works like {@link #refuse(int, String, Predicate)}, for the requests with a header that contains the text. */
    public void refuseHeader(int status, String message, String name, String text) {
        this.refusalBody = "{\"message\":\"" + message + "\"}";
        this.headerRefusal = headers -> Optional.ofNullable(headers.getFirst(name))
                .filter(value -> value.contains(text))
                .map(_ -> status);
    }

    public void dropHeader(String name) {
        passedHeaders.remove(name);
    }

    public int requests() {
        return requests.get();
    }

    public long answerBytes() {
        return answerBytes.get();
    }

    public String lastAuthorization() {
        return authorization;
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            // On a reused connection, the JDK's HTTP server would delay each body by about 40 ms.
            exchange.getResponseHeaders().set("Connection", "close");
            authorization = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
            String body = new String(exchange.getRequestBody().readAllBytes(), ISO_8859_1);
            Optional<Integer> refused = refusal.apply(
                            exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + body)
                    .or(() -> headerRefusal.apply(exchange.getRequestHeaders()));
            if (refused.isPresent()) {
                byte[] reason = refusalBody.getBytes(ISO_8859_1);
                exchange.sendResponseHeaders(refused.get(), reason.length == 0 ? -1 : reason.length);
                exchange.getResponseBody().write(reason);
                return;
            }
            HttpRequest.Builder request = HttpRequest.newBuilder(
                            URI.create(change.apply(target + exchange.getRequestURI())))
                    .method(
                            exchange.getRequestMethod(),
                            HttpRequest.BodyPublishers.ofString(change.apply(body), ISO_8859_1));
            for (String name : passedHeaders) {
                exchange.getRequestHeaders()
                        .getOrDefault(name, List.of())
                        .forEach(value -> request.header(name, value));
            }
            Fate fate = fates.apply(requests.incrementAndGet());
            if (fate == Fate.FAIL_BEFORE) {
                exchange.sendResponseHeaders(500, -1);
                return;
            }
            HttpResponse<byte[]> answer = client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
            answerBytes.addAndGet(answer.body().length);
            if (fate != Fate.FORWARD) {
                exchange.sendResponseHeaders(fate == Fate.LOSE_ANSWER ? 504 : 500, -1);
                return;
            }
            byte[] sent =
                    changeAnswer.apply(new String(answer.body(), ISO_8859_1)).getBytes(ISO_8859_1);
            exchange.sendResponseHeaders(answer.statusCode(), sent.length == 0 ? -1 : sent.length);
            exchange.getResponseBody().write(sent);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}

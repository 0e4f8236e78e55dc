package io.tidemark.api.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.common.Bytes;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.record.StoredRecord;
import io.tidemark.record.TimestampType;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how {@link HttpSubscriberInvoker} interprets the responses of a real HTTP server. */
class HttpSubscriberInvokerIT {
    private static final List<DeliveredRecord> RECORDS = List.of(new DeliveredRecord(
            new TopicPartition(new TopicName("orders"), 0),
            3,
            TimestampType.CREATE_TIME,
            new StoredRecord(3, 1, Optional.empty(), Optional.of(Bytes.utf8("tea")), List.of())));
    private static final Response STOPPING = new Response.Unavailable("the server is stopping", false);

    private final CountDownLatch stopped = new CountDownLatch(1);
    private final HttpSubscriberInvoker invoker =
            new HttpSubscriberInvoker("test", Duration.ofMinutes(1), Clock.systemUTC());
    private final List<ServerSocket> listeners = new ArrayList<>();
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(Executors.newCachedThreadPool());
        server.start();
    }

    @AfterEach
    void stop() throws IOException {
        for (ServerSocket listener : listeners) {
            listener.close();
        }
        stopped.countDown();
        server.stop(0);
        invoker.close();
    }

    private String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
    }

    private Response response(int status, String body) {
        return response(url(), status, body);
    }

    private Response response(String function, int status, String body) {
        server.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
        return invoker.call(function, RECORDS);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            200 | {}                                    | Handled
            200 | ``                                    | Handled
            200 | OK                                    | Handled
            200 | <html>                                | Handled
            200 | {"ok":true,"errorMessage":""}         | Handled
            201 | {"id":7}                              | Handled
            202 | Accepted                              | Handled
            204 | ``                                    | Handled
            200 | {"errorMessage":"no","errorType":"E"} | Failed
            200 | Task timed out after 3.00 seconds     | Failed
            200 | {'batchItemFailures': [{}]}           | Failed
            200 | {"statusCode":500,"body":"db down"}   | Failed
            302 | ``                                    | Failed
            400 | bad                                   | Failed
            409 | conflict                              | Failed
            413 | too large                             | Failed
            422 | {"detail":"no price"}                 | Failed
            500 | oh no                                 | Failed
            502 | bad gateway                           | Failed
            401 | who                                   | Unavailable
            403 | not you                               | Unavailable
            404 | not here                              | Unavailable
            405 | only GET                              | Unavailable
            429 | too many                              | Unavailable
            503 | later                                 | Unavailable
            """)
    void httpStatusAndBodyDecideWhetherTheDeliverySucceeded(int status, String body, String expected) {
        assertThat(response(status, body).getClass().getSimpleName()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            in?sig=secret | 500 | {"errorMessage":"no /in?sig=secret here"} | no /in?*** here
            in?sig=secret | 400 | got /in?sig=secret                        | HTTP status 400: got /in?***
            in            | 500 | {"errorMessage":"no /stock?item=7"}       | no /stock?item=7
            """)
    void errorThatQuotesTheUrlLosesItsSecrets(String path, int status, String body, String error) {
        assertThat(response(url() + path, status, body)).isEqualTo(new Response.Failed(Optional.empty(), error));
    }

    @Test
    void answerKeepsWhichRecordsHaveFailedAlone() {
        String body =
                "{'othersHandled':true,'batchItemFailures':[{'itemIdentifier':{'partition':'orders-0','offset':3}}]}";

        assertThat(((Response.Failed) response(200, body.replace('\'', '"'))).onlyFailed())
                .containsExactly(0);
    }

    @ParameterizedTest
    @CsvSource({"bot:p%40ss@, Basic Ym90OnBAc3M=", "key@, Basic a2V5Og==", "'',"})
    void loginInTheUrlIsSent(String login, String header) {
        CompletableFuture<String> seen = new CompletableFuture<>();
        server.createContext("/", exchange -> {
            seen.complete(exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.close();
        });

        invoker.call(url().replace("//", "//" + login), RECORDS);

        assertThat(seen).isCompletedWithValue(header);
    }

    @Test
    void answerAboveLambdasLimitIsAFailure() {
        assertThat(response(200, "{}" + " ".repeat(6 << 20))).asString().contains("larger than 6 MiB");
    }

    @Test
    void answerWithTooManyTokensIsAFailure() {
        assertThat(response(
                        200, "{\"batchItemFailures\":[],\"a\":[" + "0,".repeat(HttpLimits.MAX_EVENT_TOKENS) + "0]}"))
                .isInstanceOf(Response.Failed.class);
    }

    @Test
    void subscriberThatNeverRespondsIsReportedAsFailed() {
        server.createContext("/", exchange -> {
            awaitStop();
            exchange.close();
        });
        assertCallTimesOut();
    }

    @Test
    @Timeout(20)
    void subscriberThatStopsInTheMiddleOfItsResponseIsReportedAsFailed() {
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write('{');
            exchange.getResponseBody().flush();
            awaitStop();
            exchange.close();
        });
        assertCallTimesOut();
    }

    private void assertCallTimesOut() {
        try (HttpSubscriberInvoker impatient =
                new HttpSubscriberInvoker("test", Duration.ofMillis(500), Clock.systemUTC())) {
            assertThat(impatient.call(url(), RECORDS))
                    .isInstanceOfSatisfying(
                            Response.Failed.class,
                            failed -> assertThat(failed.error()).startsWith("no response within"));
        }
    }

    @Test
    void functionThatClosesTheConnectionIsReportedAsFailed() {
        server.createContext("/", HttpExchange::close);
        assertThat(invoker.call(url(), RECORDS))
                .isInstanceOf(Response.Failed.class)
                .matches(Response::mayRun);
    }

    /** Python's http.server speaks HTTP/1.0, and closes the connection only when its handler returns. */
    @ParameterizedTest
    @CsvSource({"HTTP/1.0", "HTTP/1.1"})
    void serverThatClosesAConnectionSomeTimeAfterItsAnswerGetsEachCall(String version) throws IOException {
        String url = serveSockets(socket -> {
            readUntil(socket, "]}}");
            write(socket, version + " 200 OK\r\nContent-Length: 2\r\n\r\n{}");
            socket.getInputStream().read();
        });

        assertThat(List.of(invoker.call(url, RECORDS), invoker.call(url, RECORDS)))
                .containsOnly(new Response.Handled());
    }

    @Test
    void connectionThatEndsBeforeTheEventIsSentIsNoCall() throws IOException {
        String url = serveSockets(socket -> readUntil(socket, "\r\n\r\n"));

        assertThat(invoker.call(url, largerThanTheBuffersOfASocket()))
                .isInstanceOf(Response.Unavailable.class)
                .matches(response -> !response.mayRun());
    }

    /** Linux does this to connections for which a server has no room, after the client has sent all. */
    @ParameterizedTest
    @CsvSource({"1, Failed", "6, Unavailable"})
    void resetAmongManyCallsMeansThatTheServerHadNoRoom(int calls, String expected) throws IOException {
        try (ServerSocket listener = new ServerSocket(0, calls, InetAddress.getLoopbackAddress())) {
            List<Socket> waiting = new ArrayList<>();
            CompletableFuture<Response> last = new CompletableFuture<>();
            for (int i = 0; i < calls; i++) {
                last = CompletableFuture.supplyAsync(
                        () -> invoker.call("http://127.0.0.1:" + listener.getLocalPort(), RECORDS),
                        task -> new Thread(task).start());
                waiting.add(0, listener.accept());
                readUntil(waiting.get(0), "]}}");
            }
            for (Socket socket : waiting) {
                socket.setSoLinger(true, 0);
                socket.close();
            }

            assertThat(last.join().getClass().getSimpleName()).isEqualTo(expected);
        }
    }

    @Test
    void answerBeforeTheEventIsSentCounts() throws IOException {
        String url = serveSockets(socket -> {
            readUntil(socket, "\r\n\r\n");
            write(socket, "HTTP/1.0 413 Too Large\r\nContent-Length: 0\r\n\r\n");
        });

        assertThat(invoker.call(url, largerThanTheBuffersOfASocket()))
                .isEqualTo(new Response.Failed(Optional.empty(), "HTTP status 413"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            429 | 120                           | 120
            503 | 7                             | 7
            429 | 1.5                           | 2
            429 | 86400                         | 900
            429 | 99999999999999999999999       | 900
            503 | Wed, 21 Oct 2015 07:30:00 GMT | 120
            503 | Wed, 21 Oct 2015 07:00:00 GMT | 0
            429 | -5                            | 0
            429 | soon                          | 0
            401 | 120                           | 0
            """)
    void retryAfterOfAnOverloadedFunctionSetsThePause(int status, String header, long seconds) throws IOException {
        String url = serveSockets(socket -> {
            readUntil(socket, "]}}");
            write(
                    socket,
                    "HTTP/1.1 " + status + " No\r\nDate: Wed, 21 Oct 2015 07:28:00 GMT\r\nretry-after: " + header
                            + "\r\nContent-Length: 0\r\n\r\n");
        });

        assertThat(((Response.Unavailable) invoker.call(url, RECORDS)).retryAfter())
                .hasSeconds(seconds);
    }

    @ParameterizedTest
    @CsvSource({"404, true", "401, false", "429, false", "503, false"})
    void onlyStatus404MayBeMeantForOneRecord(int status, boolean expected) {
        assertThat(((Response.Unavailable) response(status, "")).mayTakeOthers())
                .isEqualTo(expected);
    }

    /** In the result, @ names the second of three records, and # is the same as a string. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            429,"headers":{"Retry-After":"30"}                  | 30 []
            503,"headers":{"retry-after":9999}                  | 900 []
            429,"headers":{"Retry-After":0}                     | 0 []
            429,"multiValueHeaders":{"Retry-After":["7"]}       | 7 []
            429,"headers":{"Retry-After":"7"},@                 | 7 [0]
            429,"headers":{"Retry-After":"7"},"body":"{#}"      | 7 [0]
            429,"headers":{"Retry-After":"7"},"body":"too fast" | 7 []
            429,"headers":{"Retry-After":null}                  | Failed
            429,@                                               | Failed
            500,"headers":{"Retry-After":"7"}                   | Failed
            200,"headers":{"Retry-After":"7"}                   | Handled
            429,"headers":{"Retry-After":"echo"}                | Handled
            """)
    void resultPausesOnlyWithItsStatusCodeAndRetryAfter(String result, String expected) throws IOException {
        DeliveredRecord one = RECORDS.get(0);
        Bytes value = Bytes.utf8("{\"statusCode\":429,\"headers\":{\"Retry-After\":\"echo\"}}");
        StoredRecord stored = new StoredRecord(0, 0, Optional.empty(), Optional.of(value), List.of());
        List<DeliveredRecord> records = Stream.of(3, 4, 5)
                .map(offset -> new DeliveredRecord(one.source(), offset, one.timestampType(), stored))
                .toList();
        String list = "'batchItemFailures':[{'itemIdentifier':{'partition':'orders-0','offset':4}}]";
        String fields = result.replace("@", list.replace("'", "\"")).replace("#", list.replace("'", "\\\""));

        Response response = invoker.call(serve(200, "Server: test", "{\"statusCode\":" + fields + "}"), records);

        assertThat(
                        response instanceof Response.Unavailable pause
                                ? pause.retryAfter().toSeconds() + " " + pause.handled()
                                : response.getClass().getSimpleName())
                .isEqualTo(expected);
    }

    /** In the body, @ is the entry that names the second of three records. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            429 | {"batchItemFailures":[@]}                      | [0]
            503 | {"batchItemFailures":[@],"othersHandled":true} | [0, 2]
            429 | {"batchItemFailures":[@],"statusCode":429}     | [0]
            429 | {"batchItemFailures":[]}                       | []
            429 | {"batchItemFailures":[@,{}]}                   | []
            429 | {"BatchItemFailures":[@]}                      | []
            429 | slow down                                      | []
            404 | {"batchItemFailures":[@]}                      | []
            """)
    void overloadedFunctionCanSayWhichRecordsItHasHandled(int status, String body, String handled) throws IOException {
        DeliveredRecord one = RECORDS.get(0);
        List<DeliveredRecord> records = Stream.of(3, 4, 5)
                .map(offset -> new DeliveredRecord(one.source(), offset, one.timestampType(), one.record()))
                .toList();
        String entry = "{'itemIdentifier':{'partition':'orders-0','offset':4},'reason':'no /?sig=secret'}";
        String url = serve(status, "Retry-After: 7", body.replace("@", entry.replace('\'', '"')));

        Response.Unavailable refusal = (Response.Unavailable) invoker.call(url + "?sig=secret", records);

        assertThat(new TreeSet<>(refusal.handled())).hasToString(handled);
        assertThat(refusal.retryAfter()).hasSeconds(status == 404 ? 0 : 7);
        assertThat(refusal.error()).contains("HTTP status " + status).doesNotContain("secret");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rejectionBeforeAPauseCountsOnlyIfItsRecordWasTried(boolean tried) throws IOException {
        String body = """
                {"batchItemFailures": [{"itemIdentifier": {"partition": "orders-0", "offset": %d},
                  "reason": "no /?sig=secret", "reject": true, "tried": %b}]}""".formatted(RECORDS.get(0).sourceOffset(), tried);

        Response response = invoker.call(serve(429, "Retry-After: 7", body) + "?sig=secret", RECORDS);

        assertThat(((Response.Unavailable) response).firstLeft()).isZero();
        assertThat(response.failureOf(0).map(failed -> failed.rejected() + failed.reasonOf(0)))
                .isEqualTo(tried ? Optional.of("[0]no /?***") : Optional.empty());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            200 | Content-Encoding: gzip                 | x  | HTTP status 200 with Content-Encoding gzip; send the response uncompressed
            500 | content-encoding: br                   | x  | HTTP status 500 with Content-Encoding br; send the response uncompressed
            200 | Content-Encoding: Identity             | x  |
            200 | Content-Encoding: gzip                 | '' |
            307 | Location: https://a:pw@b.test/in/?k=v  | '' | HTTP status 307 to https://b.test/in/
            302 | Location: login#token                  | x  | HTTP status 302 to login: x
            400 | Location: /in                          | x  | HTTP status 400: x
            """)
    void errorNamesAnEncodingOrARedirect(int status, String header, String body, String error) throws IOException {
        assertThat(invoker.call(serve(status, header, body), RECORDS))
                .isEqualTo(error == null ? new Response.Handled() : new Response.Failed(Optional.empty(), error));
    }

    @Test
    void errorHasAsMuchOfTheBodyAsAReasonMayHave() {
        assertThat(((Response.Failed) response(500, "🙂".repeat(1_001))).error())
                .isEqualTo("HTTP status 500: " + "🙂".repeat(1_000) + "…");
    }

    private String serve(int status, String header, String body) throws IOException {
        return serveSockets(socket -> {
            readUntil(socket, "]}}");
            write(
                    socket,
                    "HTTP/1.1 " + status + " No\r\n" + header + "\r\nContent-Length: " + body.length() + "\r\n\r\n"
                            + body);
        });
    }

    @Test
    void reasonThatQuotesTheUrlLosesItsSecrets() {
        String body = "{'batchItemFailures':[{'itemIdentifier':{'partition':'orders-0','offset':3},"
                + "'reason':'no /in?sig=secret','reject':true}]}";

        Response.Failed failed = (Response.Failed) response(url() + "in?sig=secret", 200, body.replace('\'', '"'));

        assertThat(List.of(failed.error(), failed.reasonOf(0))).containsOnly("no /in?***");
        assertThat(failed.rejected()).containsExactly(0);
    }

    @Test
    void storedUrlWithAnImpossiblePortIsNotCalled() {
        assertThat(invoker.call("http://127.0.0.1:99999/", RECORDS)).isInstanceOf(Response.Unavailable.class);
    }

    @ParameterizedTest
    @CsvSource({"'', /", "?a=%2F, /?a=%2F", "/a%20b/ü#c, /a%20b/%C3%BC"})
    void pathAndQueryAreSentAsTheyAreWritten(String rest, String target) {
        CompletableFuture<String> seen = new CompletableFuture<>();
        server.createContext("/", exchange -> {
            seen.complete(exchange.getRequestURI().toString());
            exchange.close();
        });

        invoker.call("http://127.0.0.1:" + server.getAddress().getPort() + rest, RECORDS);

        assertThat(seen).isCompletedWithValue(target);
    }

    private interface SocketHandler {
        void handle(Socket socket) throws IOException;
    }

    /** Returns the URL of a server that closes each connection when the handler returns. */
    private String serveSockets(SocketHandler handler) throws IOException {
        ServerSocket listener = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        listeners.add(listener);
        new Thread(() -> {
                    while (!listener.isClosed()) {
                        try (Socket socket = listener.accept()) {
                            handler.handle(socket);
                        } catch (IOException _) {
                            // The client or the test has ended.
                        }
                    }
                })
                .start();
        return "http://127.0.0.1:" + listener.getLocalPort() + "/";
    }

    private static void readUntil(Socket socket, String end) throws IOException {
        StringBuilder text = new StringBuilder();
        while (!text.toString().endsWith(end)) {
            text.append((char) new DataInputStream(socket.getInputStream()).readByte());
        }
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    }

    private static List<DeliveredRecord> largerThanTheBuffersOfASocket() {
        StoredRecord record =
                new StoredRecord(3, 1, Optional.empty(), Optional.of(Bytes.wrap(new byte[12 << 20])), List.of());
        return List.of(new DeliveredRecord(RECORDS.get(0).source(), 3, TimestampType.CREATE_TIME, record));
    }

    @Test
    void callToAStoppedServerIsReportedAsUnavailable() {
        String url = url();
        server.stop(0);
        assertThat(invoker.call(url, RECORDS)).isInstanceOf(Response.Unavailable.class);
    }

    @Test
    void failedTlsHandshakeIsReportedAsUnavailable() throws IOException {
        try (ServerSocket plain = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<Response> response = CompletableFuture.supplyAsync(
                    () -> invoker.call("https://127.0.0.1:" + plain.getLocalPort() + "/", RECORDS));
            try (Socket socket = plain.accept()) {
                socket.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.UTF_8));

                assertThat(response.join()).isInstanceOf(Response.Unavailable.class);
            }
        }
    }

    @Test
    void callAfterCloseReportsTheSubscriberAsUnavailable() {
        invoker.close();
        assertThat(invoker.call(url(), RECORDS)).isEqualTo(STOPPING);
    }

    /** Repeated, because what the HTTP client throws for a cancelled call depends on timing. */
    @RepeatedTest(30)
    void closeDuringACallReportsTheSubscriberAsUnavailable() {
        server.createContext("/", exchange -> {
            invoker.close();
            awaitStop();
            exchange.close();
        });
        assertThat(invoker.call(url(), RECORDS)).isEqualTo(STOPPING);
    }

    private void awaitStop() {
        try {
            stopped.await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}

package io.tidemark.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPEvent;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPResponse;
import io.tidemark.server.lambda.LambdaTestSamples;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HttpLimitsIT {
    private static final String LONG_POLL = "/records?max_wait_ms=20000";
    private static final String HEAD = " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n";
    private static final long TIMEOUT_SECONDS = ConditionWaiter.PATIENCE.toSeconds();

    private final CountDownLatch release = new CountDownLatch(1);
    private final Semaphore entered = new Semaphore(0);
    private final Semaphore left = new Semaphore(0);
    private final ExecutorService clients = Executors.newCachedThreadPool();
    private StubHttpServer server;
    private RawHttpClient http;

    @BeforeEach
    void start() throws IOException {
        server = new StubHttpServer((event, context) -> answer(event));
        http = new RawHttpClient(server.url());
    }

    @AfterEach
    void stop() {
        release.countDown();
        server.close();
        clients.shutdown();
    }

    /**
     * Simulates a long poll: sleeps until the test counts down {@link #release} or the client disconnects. Answers the
     * path {@code /quick} at once.
     */
    private APIGatewayV2HTTPResponse answer(APIGatewayV2HTTPEvent event) {
        if (!event.getRawPath().equals("/quick")) {
            entered.release();
            while (release.getCount() > 0 && !Thread.currentThread().isInterrupted()) {
                server.releasingPermitDuringSleep(pause -> LockSupport.parkNanos(pause.toNanos()))
                        .sleep(Duration.ofMillis(50));
            }
            left.release();
        }
        return LambdaTestSamples.response(200, "done");
    }

    @Test
    void thousandParallelRequestsAreAllAnswered() throws Exception {
        List<CompletableFuture<RawHttpClient.RawResponse>> answers = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            answers.add(CompletableFuture.supplyAsync(() -> getUnchecked("/quick"), clients));
        }
        for (CompletableFuture<RawHttpClient.RawResponse> answer : answers) {
            assertThat(answer.get(TIMEOUT_SECONDS, TimeUnit.SECONDS).body()).hasValue("done");
        }
    }

    @Test
    void requestsWithUnfinishedBodiesDoNotDelayOtherRequests() throws Exception {
        byte[] part = ("POST /quick" + HEAD + "Content-Length: 5000000\r\n\r\n" + "x".repeat(1_000))
                .getBytes(StandardCharsets.ISO_8859_1);
        List<Socket> unfinished = new ArrayList<>();
        try {
            for (int i = 0; i < 600; i++) {
                Socket socket = new Socket(server.url().getHost(), server.url().getPort());
                unfinished.add(socket);
                socket.getOutputStream().write(part);
            }
            long begin = System.nanoTime();
            assertThat(get("/quick").body()).hasValue("done");
            assertThat(http.send("POST /quick" + HEAD + "Content-Length: 4000000\r\n\r\n" + "x".repeat(4_000_000))
                            .body())
                    .hasValue("done");
            assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(10));
        } finally {
            for (Socket socket : unfinished) {
                socket.close();
            }
        }
    }

    @Test
    void stalledLargeUploadsDoNotBlockANewUpload() throws Exception {
        byte[] part = ("POST /quick" + HEAD + "Content-Length: 5000000\r\n\r\n" + "x".repeat(200_000))
                .getBytes(StandardCharsets.ISO_8859_1);
        List<Socket> stopped = new ArrayList<>();
        try {
            for (int i = 0; i < 16; i++) {
                Socket socket = new Socket(server.url().getHost(), server.url().getPort());
                stopped.add(socket);
                socket.getOutputStream().write(part);
            }
            assertThat(http.send("POST /quick" + HEAD + "Content-Length: 400000\r\n\r\n" + "x".repeat(400_000))
                            .body())
                    .hasValue("done");
        } finally {
            for (Socket socket : stopped) {
                socket.close();
            }
        }
    }

    @Test
    void fetchEndsWhenItsClientDisconnects() throws Exception {
        List<Socket> readers = new ArrayList<>();
        for (int i = 0; i < HttpRequestDispatcher.MAX_LONG_POLLS; i++) {
            Socket socket = new Socket(server.url().getHost(), server.url().getPort());
            socket.getOutputStream().write(("GET " + LONG_POLL + HEAD + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
            readers.add(socket);
        }
        assertThat(entered.tryAcquire(readers.size(), TIMEOUT_SECONDS, TimeUnit.SECONDS))
                .isTrue();
        assertBusy(get(LONG_POLL));

        for (Socket reader : readers) {
            reader.close();
        }
        assertThat(left.tryAcquire(readers.size(), TIMEOUT_SECONDS, TimeUnit.SECONDS))
                .isTrue();
    }

    @Test
    void hostHeaderMustBeLocalhostOrAnIpAddress() throws Exception {
        for (String host : List.of("evil.example", "evil.example:8080", "localhost.evil.example", "127.0.0.1.nip.io")) {
            assertThat(withHost(host).status()).as(host).hasValue(421);
        }
        for (String host : List.of("localhost", "localhost:8080", "127.0.0.1:8080", "[::1]:8080")) {
            assertThat(withHost(host).status()).as(host).hasValue(200);
        }
    }

    private RawHttpClient.RawResponse withHost(String host) throws IOException {
        return http.send("GET /quick HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n");
    }

    @Test
    void waitingFetchesDoNotBlockOtherRequests() throws Exception {
        List<CompletableFuture<RawHttpClient.RawResponse>> polls =
                hold(LONG_POLL, HttpRequestDispatcher.MAX_LONG_POLLS);

        assertThat(get("/quick").body()).hasValue("done");
        assertBusy(get(LONG_POLL));

        release.countDown();
        for (CompletableFuture<RawHttpClient.RawResponse> poll : polls) {
            assertThat(poll.get(TIMEOUT_SECONDS, TimeUnit.SECONDS).body()).hasValue("done");
        }
        assertThat(get(LONG_POLL).body()).hasValue("done");
    }

    @Test
    void shutdownFinishesRunningRequestsAndRejectsNewOnes() throws Exception {
        List<CompletableFuture<RawHttpClient.RawResponse>> held = hold("/any", 1);
        CompletableFuture<Void> stopped =
                CompletableFuture.runAsync(() -> server.stop(ConditionWaiter.PATIENCE), clients);
        RawHttpClient.RawResponse refused = ConditionWaiter.until(
                () -> getUnchecked("/quick"), answer -> answer.status().orElse(0) != 200);

        assertThat(refused.text())
                .contains("503")
                .containsIgnoringCase("connection: close")
                .contains("is stopping");
        assertThat(stopped).isNotDone();
        release.countDown();
        assertThat(held.get(0).get(TIMEOUT_SECONDS, TimeUnit.SECONDS).body()).hasValue("done");
        stopped.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        assertThatThrownBy(() -> get("/quick")).isInstanceOf(ConnectException.class);
    }

    @Test
    void shutdownAbortsRunningRequestsAfterTheGracePeriod() throws Exception {
        List<CompletableFuture<RawHttpClient.RawResponse>> held = hold("/any", 1);

        server.stop(Duration.ofMillis(1));

        assertThat(held.get(0).get(TIMEOUT_SECONDS, TimeUnit.SECONDS).text()).isEmpty();
    }

    private static void assertBusy(RawHttpClient.RawResponse answer) {
        assertThat(answer.text())
                .startsWith("HTTP/1.1 503 ")
                .contains("Retry-After: 1")
                .contains("busy");
    }

    private List<CompletableFuture<RawHttpClient.RawResponse>> hold(String path, int count)
            throws InterruptedException {
        List<CompletableFuture<RawHttpClient.RawResponse>> held = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            held.add(CompletableFuture.supplyAsync(() -> getUnchecked(path), clients));
        }
        assertThat(entered.tryAcquire(count, TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
        return held;
    }

    private RawHttpClient.RawResponse getUnchecked(String path) {
        try {
            return get(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private RawHttpClient.RawResponse get(String path) throws IOException {
        return http.send("GET " + path + HEAD + "\r\n");
    }
}

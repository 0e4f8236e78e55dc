package io.tidemark.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.suite.InMemoryApiClient;
import io.tidemark.common.Bytes;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@Exhaustive
class HttpLimitsIT {
    private static final String LONG_POLL =
            "/v3/clusters/test/topics/t/partitions/0/records?offset=0&max_wait_ms=20000";
    private static final String GROUP = "/v3/clusters/test/consumer-groups/g";
    private static final String QUICK = GROUP + "/consumers/c";
    private static final String UPLOAD = "POST " + GROUP + "/offsets:reset";
    private static final String HELD = GROUP;
    private static final Map<String, String> JSON = Map.of("content-type", "application/json");
    private static final String HEAD = " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n";
    private static final long TIMEOUT_SECONDS = ConditionWaiter.PATIENCE.toSeconds();

    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private final Semaphore entered = new Semaphore(0);
    private final ExecutorService clients = Executors.newCachedThreadPool();
    private ServerApiHost server;
    private RawHttpClient http;

    @BeforeEach
    void start() {
        start(new ServerApiHost().started());
    }

    private void start(ServerApiHost host) {
        server = host;
        ApiReply done = ApiReply.binary(Bytes.utf8("done"));
        server.dispatcher()
                .add(Map.of("getConsumer", _ -> done, "resetConsumerGroupOffsets", _ -> done, "getConsumerGroup", _ -> {
                    entered.release();
                    release.join();
                    return done;
                }));
        server.send("POST", InMemoryApiClient.TOPICS, JSON, "{\"topic_name\":\"t\"}");
        http = new RawHttpClient(server.url());
    }

    /** Gives the routes a clock that runs backwards. So a long poll never reaches its end by itself. */
    private void restartWithEndlessPolls() {
        AtomicLong readings = new AtomicLong();
        InstantSource source = () -> Instant.now().minus(Duration.ofHours(readings.incrementAndGet()));
        server.close();
        start(new ServerApiHost().started(source.withZone(ZoneOffset.UTC)));
    }

    @AfterEach
    void stop() {
        release.complete(null);
        server.close();
        clients.shutdown();
    }

    @Test
    @Nightly
    void thousandParallelRequestsAreAllAnswered() throws Exception {
        List<CompletableFuture<RawHttpClient.RawResponse>> answers = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            answers.add(CompletableFuture.supplyAsync(() -> getUnchecked(QUICK), clients));
        }
        for (CompletableFuture<RawHttpClient.RawResponse> answer : answers) {
            assertThat(answer.get(TIMEOUT_SECONDS, TimeUnit.SECONDS).body()).hasValue("done");
        }
    }

    @Test
    @Nightly
    void requestsWithUnfinishedBodiesDoNotDelayOtherRequests() throws Exception {
        // Without ticks, the server closes no stalled request. A request that waits for one would never be answered.
        server.close();
        start(new ServerApiHost(ServerApiHost.capacityOf(768L << 20, Duration.ofHours(1)), List.of()).started());
        byte[] part = (UPLOAD + HEAD + "Content-Length: 5000000\r\n\r\n" + "x".repeat(1_000))
                .getBytes(StandardCharsets.ISO_8859_1);
        List<Socket> unfinished = new ArrayList<>();
        try {
            for (int i = 0; i < 600; i++) {
                Socket socket = new Socket(server.url().getHost(), server.url().getPort());
                unfinished.add(socket);
                socket.getOutputStream().write(part);
            }
            assertThat(get(QUICK).body()).hasValue("done");
            assertThat(http.send(UPLOAD + HEAD + "Content-Length: 4000000\r\n\r\n" + "x".repeat(4_000_000))
                            .body())
                    .hasValue("done");
        } finally {
            for (Socket socket : unfinished) {
                socket.close();
            }
        }
    }

    @Test
    @Nightly
    void stalledLargeUploadsDoNotBlockANewUpload() throws Exception {
        byte[] part = (UPLOAD + HEAD + "Content-Length: 5000000\r\n\r\n" + "x".repeat(200_000))
                .getBytes(StandardCharsets.ISO_8859_1);
        List<Socket> stopped = new ArrayList<>();
        try {
            for (int i = 0; i < 16; i++) {
                Socket socket = new Socket(server.url().getHost(), server.url().getPort());
                stopped.add(socket);
                socket.getOutputStream().write(part);
            }
            assertThat(http.send(UPLOAD + HEAD + "Content-Length: 400000\r\n\r\n" + "x".repeat(400_000))
                            .body())
                    .hasValue("done");
        } finally {
            for (Socket socket : stopped) {
                socket.close();
            }
        }
    }

    @Test
    @Nightly
    void fetchEndsWhenItsClientDisconnects() throws Exception {
        restartWithEndlessPolls();
        List<Socket> readers = new ArrayList<>();
        for (int i = 0; i < HttpRequestDispatcher.MAX_LONG_POLLS; i++) {
            Socket socket = new Socket(server.url().getHost(), server.url().getPort());
            socket.getOutputStream().write(("GET " + LONG_POLL + HEAD + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
            readers.add(socket);
        }
        awaitLongPolls(readers.size());
        assertBusy(get(LONG_POLL));

        for (Socket reader : readers) {
            reader.close();
        }
        awaitLongPolls(0);
        ConditionWaiter.holds(
                "all memory is free", () -> server.dispatcher().capacity().usedBytes() == 0);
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
        return http.send("GET " + QUICK + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n");
    }

    @Test
    @Nightly
    void waitingFetchesDoNotBlockOtherRequests() throws Exception {
        List<CompletableFuture<RawHttpClient.RawResponse>> polls = poll(HttpRequestDispatcher.MAX_LONG_POLLS);

        assertThat(get(QUICK).body()).hasValue("done");
        assertBusy(get(LONG_POLL));

        server.send("POST", InMemoryApiClient.TOPICS + "/t/records", JSON, "{}");
        for (CompletableFuture<RawHttpClient.RawResponse> poll : polls) {
            assertThat(poll.get(TIMEOUT_SECONDS, TimeUnit.SECONDS).text()).contains("\"next_offset\":1");
        }
    }

    @Test
    @Nightly
    void shutdownAnswersALongPollWithoutRecords() throws Exception {
        restartWithEndlessPolls();
        List<CompletableFuture<RawHttpClient.RawResponse>> polls = poll(1);

        server.stop(ConditionWaiter.PATIENCE);

        assertThat(polls.get(0).get().text()).startsWith("HTTP/1.1 200").contains("\"data\":[]");
    }

    private List<CompletableFuture<RawHttpClient.RawResponse>> poll(int count) {
        List<CompletableFuture<RawHttpClient.RawResponse>> polls = Stream.generate(
                        () -> CompletableFuture.supplyAsync(() -> getUnchecked(LONG_POLL), clients))
                .limit(count)
                .toList();
        awaitLongPolls(count);
        return polls;
    }

    private void awaitLongPolls(int count) {
        WaitingRequests polls = server.dispatcher().waiting(false);
        ConditionWaiter.holds(count + " long polls wait", () -> polls.count() == count);
    }

    @Test
    void shutdownFinishesRunningRequestsAndRejectsNewOnes() throws Exception {
        List<CompletableFuture<RawHttpClient.RawResponse>> held = hold(HELD, 1);
        CompletableFuture<Void> stopped =
                CompletableFuture.runAsync(() -> server.stop(ConditionWaiter.PATIENCE), clients);
        RawHttpClient.RawResponse refused = ConditionWaiter.until(
                () -> getUnchecked(QUICK), answer -> answer.status().orElse(0) != 200);

        assertThat(refused.text())
                .contains("503")
                .containsIgnoringCase("connection: close")
                .contains("is stopping");
        assertThat(stopped).isNotDone();
        release.complete(null);
        assertThat(held.get(0).get(TIMEOUT_SECONDS, TimeUnit.SECONDS).body()).hasValue("done");
        stopped.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        assertThatThrownBy(() -> get(QUICK)).isInstanceOf(ConnectException.class);
    }

    @Test
    @Nightly
    void shutdownAbortsRunningRequestsAfterTheGracePeriod() throws Exception {
        List<CompletableFuture<RawHttpClient.RawResponse>> held = hold(HELD, 1);

        server.stop(Duration.ofMillis(1));

        assertThat(held.get(0).get(TIMEOUT_SECONDS, TimeUnit.SECONDS).text()).isEmpty();
    }

    private static void assertBusy(RawHttpClient.RawResponse answer) {
        assertThat(answer.text())
                .startsWith("HTTP/1.1 503 ")
                .contains("retry-after: 1")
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

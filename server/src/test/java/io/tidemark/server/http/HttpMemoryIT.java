package io.tidemark.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.TestProcess;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.suite.AwkwardRecords;
import io.tidemark.api.suite.InMemoryApiClient;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.embedded.EmbeddedStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Slow, stalled and vanished clients, with the limits for a heap of 256 MiB. Time passes only when a test ticks. */
@Exhaustive
@Nightly
class HttpMemoryIT {
    private static final String TOPIC = InMemoryApiClient.TOPICS + "/t";
    private static final String HEAD = " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n";
    private static final Map<String, String> JSON = Map.of("content-type", "application/json");
    private static final int VALUE_BYTES = 5_700_000;
    private static final int UPLOAD_BYTES = 5_000_000;

    private final HttpCapacity capacity = ServerApiHost.capacityOf(256L << 20, Duration.ofDays(1));
    private final ServerApiHost server = new ServerApiHost(capacity, List.of());
    private final List<Socket> sockets = new ArrayList<>();

    @BeforeEach
    void start() {
        EmbeddedStore store = EmbeddedStore.inMemory();
        TestProcess tidemark = new TestProcess(store.objects(), store.items(), ProductionRuntimeEnvironment.create());
        server.start(TestDependencies.of(tidemark, InMemoryApiClient.CLUSTER, Clock.systemUTC()));
        AwkwardRecords.createTopic(tidemark, "t");
        AwkwardRecords.append(tidemark, "t", "x".repeat(VALUE_BYTES));
    }

    @AfterEach
    void allMemoryIsFreeWhenTheClientsHaveGone() throws IOException {
        try (server) {
            for (Socket socket : sockets) {
                socket.close();
            }
            ConditionWaiter.holds("all memory is free", () -> capacity.usedBytes() == 0);
        }
    }

    @Test
    void abandonedUploadsAreDroppedWhileReadersStall() throws IOException {
        fillMemoryForReplies();

        for (int i = 0; i < 48; i++) {
            try (Socket upload = beginUpload(UPLOAD_BYTES)) {
                ConditionWaiter.holds("the body is in memory", () -> used(capacity.uploads()) == UPLOAD_BYTES);
                assertThat(upload.getInputStream().available()).isZero();
            }
            ConditionWaiter.holds("the body is dropped", () -> used(capacity.uploads()) == 0);
        }

        assertThat(server.send("GET", TOPIC + "/partitions/0", Map.of(), "")
                        .json()
                        .path("high_watermark")
                        .asInt())
                .isEqualTo(1);
    }

    @Test
    void slowReaderGetsItsWholeAnswerWhileStalledReadersAreCutOff() throws IOException {
        List<Socket> readers = fillMemoryForReplies();
        InputStream slow = readers.get(0).getInputStream();
        ByteArrayOutputStream received = new ByteArrayOutputStream();

        byte[] piece;
        do {
            // Stalled readers take the place of those that were cut off, so the memory stays short.
            beginFetch();
            server.tick(4);
            piece = slow.readNBytes(640 * 1024);
            received.writeBytes(piece);
        } while (piece.length > 0);

        assertThat(received.size()).isGreaterThan(VALUE_BYTES);
        assertThat(received.toString(StandardCharsets.UTF_8).endsWith("}}]}\n")).isTrue();
        assertThat(readers.get(1).getInputStream().readAllBytes().length).isLessThan(VALUE_BYTES);
    }

    @Test
    void stalledReaderKeepsItsConnectionIfNobodyNeedsTheMemory() throws IOException {
        Socket reader = beginFetch();
        assertThat(reader.getInputStream().read()).isEqualTo('H');

        server.tick(50);

        assertThat(reader.getInputStream().readAllBytes().length).isGreaterThan(VALUE_BYTES);
    }

    @Test
    void recordsOfAQueueCountAsALargeReplyUntilTheWorkerHasReadThem() throws IOException {
        assertThat(server.send("PUT", TOPIC + "/queues/g", JSON, "{\"start\":\"earliest\"}")
                        .status())
                .isEqualTo(201);

        Socket worker = connect("POST " + TOPIC + "/queues/g/deliveries:receive" + HEAD
                + "Content-Type: application/json\r\nContent-Length: 2\r\n\r\n{}");

        assertThat(worker.getInputStream().read()).isEqualTo('H');
        assertThat(used(capacity.replies())).isGreaterThan(VALUE_BYTES);
        assertThat(worker.getInputStream().readAllBytes().length).isGreaterThan(VALUE_BYTES);
        ConditionWaiter.holds("the reply is dropped", () -> used(capacity.replies()) == 0);
    }

    @Test
    void uploadsAboveTheLimitOfTheQueueAreRejectedAndSmallRequestsAreServed() throws IOException {
        for (int i = 0; i < 40; i++) {
            beginUpload(70_000);
        }

        ConditionWaiter.holds("an upload is rejected", () -> sockets.stream().anyMatch(HttpMemoryIT::hasAnswer));

        Socket rejected =
                sockets.stream().filter(HttpMemoryIT::hasAnswer).findFirst().orElseThrow();
        assertThat(new String(rejected.getInputStream().readNBytes(12), StandardCharsets.UTF_8))
                .isEqualTo("HTTP/1.1 503");
        assertThat(capacity.budgets()).isNotEmpty().allMatch(budget -> budget.usedBytes() <= budget.limitBytes());
        assertThat(server.send("POST", TOPIC + "/records", JSON, "{}").status()).isEqualTo(200);
    }

    @Test
    void unfinishedHeadersCloseTheOldestIdleConnectionButNoOpenRequest() throws IOException {
        Socket reader = beginFetch();
        assertThat(reader.getInputStream().read()).isEqualTo('H');
        Socket oldest = connect("");

        for (int i = 0; i < 100; i++) {
            connect("GET /healthz" + HEAD + "Cookie: " + "x".repeat(60_000));
        }

        assertThat(oldest.getInputStream().read()).isEqualTo(-1);
        assertThat(server.send("POST", TOPIC + "/records", JSON, "{}").status()).isEqualTo(200);
        assertThat(reader.getInputStream().readAllBytes().length).isGreaterThan(VALUE_BYTES);
    }

    @Test
    void connectionAboveTheLimitTakesThePlaceOfTheOldestIdleOne() throws IOException {
        capacity.connections().add(capacity.connections().limitBytes() - 2 * HttpConnections.CONNECTION_BYTES);
        long takenBytes = capacity.connections().usedBytes();
        Socket oldest = connect("");
        Socket second = connect("");
        connect("");

        assertThat(oldest.getInputStream().read()).isEqualTo(-1);
        second.getOutputStream().write(("GET /healthz" + HEAD + "\r\n").getBytes(StandardCharsets.UTF_8));
        assertThat(new String(second.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .startsWith("HTTP/1.1 200");
        capacity.connections().release(takenBytes);
    }

    @Test
    void pipelinedRequestsAreAnsweredUntilTheyExceedTheLimit() throws IOException {
        String small = "GET /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n";
        Socket few = connect(small.repeat(99) + "GET /healthz" + HEAD + "\r\n");
        assertThat(new String(few.getInputStream().readAllBytes(), StandardCharsets.UTF_8).split("HTTP/1.1 200", -1))
                .hasSize(101);

        Socket stalled = connect("GET " + TOPIC + "/partitions/0/records?offset=0 HTTP/1.1\r\nHost: localhost\r\n\r\n");
        assertThat(stalled.getInputStream().read()).isEqualTo('H');
        byte[] many = small.repeat(1_000).getBytes(StandardCharsets.UTF_8);
        assertThatIOException().isThrownBy(() -> {
            for (int i = 0; i < 500; i++) {
                stalled.getOutputStream().write(many);
            }
        });
    }

    @Test
    void replyIsDroppedIfItsClientLeavesInTheMiddleOfAPipelinedRequest() throws IOException {
        try (Socket client =
                connect("GET " + TOPIC + "/partitions/0/records?offset=0 HTTP/1.1\r\nHost: localhost\r\n\r\n" + "POST "
                        + TOPIC + "/records" + HEAD + "Content-Length: 2\r\n\r\n{")) {
            assertThat(client.getInputStream().read()).isEqualTo('H');
        }

        ConditionWaiter.holds("the reply is dropped", () -> used(capacity.replies()) == 0);
    }

    /** Starts readers that read only their first byte, until no further large reply fits into memory. */
    private List<Socket> fillMemoryForReplies() throws IOException {
        List<Socket> readers = new ArrayList<>();
        while (capacity.replies().budget().freeBytes() >= HttpLimits.MAX_CARRIED_BYTES) {
            Socket reader = beginFetch();
            assertThat(reader.getInputStream().read()).isEqualTo('H');
            readers.add(reader);
        }
        return readers;
    }

    private Socket beginFetch() throws IOException {
        return connect("GET " + TOPIC + "/partitions/0/records?offset=0" + HEAD + "\r\n");
    }

    private Socket beginUpload(int sentBytes) throws IOException {
        return connect("POST " + TOPIC + "/records" + HEAD + "Content-Type: application/json\r\nContent-Length: "
                + UPLOAD_BYTES + "\r\n\r\n{}" + " ".repeat(sentBytes - 2));
    }

    private Socket connect(String request) throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(32 * 1024);
        socket.setSoTimeout((int) ConditionWaiter.PATIENCE.toMillis());
        socket.connect(
                new InetSocketAddress(server.url().getHost(), server.url().getPort()));
        socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    private static boolean hasAnswer(Socket socket) {
        try {
            return socket.getInputStream().available() > 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long used(MemoryQueue queue) {
        return queue.budget().usedBytes();
    }
}

package io.tidemark.server.http;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.server.access.SecureServer;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that clients who do not log in cannot crowd out those who do. */
@Exhaustive
@Nightly
class HttpStrangersIT {
    private static final String REQUEST = "HEAD / HTTP/1.1\r\nHost: localhost\r\nAuthorization: "
            + SecureHttpClient.basic(ADMIN, SecureServer.passwordOf(ADMIN)) + "\r\n\r\n";
    private static final Duration NEVER = Duration.ofHours(1);

    private static SecureServer secure;
    private final List<AutoCloseable> opened = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        secure = SecureServer.start(directory);
    }

    @AfterAll
    static void stop() {
        secure.close();
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    /** Opens a further port with the users of the server, and returns its number. */
    private int port(HttpCapacity capacity) {
        ServerApiHost host = new ServerApiHost(capacity, List.of(), Optional.of(secure.security())).started();
        opened.add(host);
        return host.url().getPort();
    }

    @Test
    void strangersAreClosedForMemoryBeforeAnIdleUser() throws IOException {
        HttpCapacity capacity = ServerApiHost.capacityOf(256L << 20, NEVER);
        int port = port(capacity);
        Socket user = tls(port);
        assertServed(user);
        // The start of a TLS record with 16 KB, whose end never comes.
        byte[] unfinished = new byte[8_000];
        System.arraycopy(new byte[] {22, 3, 3, 0x40, 0, 1}, 0, unfinished, 0, 6);
        List<Socket> strangers = new ArrayList<>();

        for (int i = 0; i < 1_900; i++) {
            strangers.add(tcp(port));
            if (i % 2 == 0) {
                strangers.get(i).getOutputStream().write(unfinished);
            }
        }

        int fitting = (int) ((256L << 20) / 32 / HttpConnections.TLS_BYTES);
        for (Socket early : strangers.subList(0, strangers.size() - fitting)) {
            assertClosed(early);
        }
        assertServed(user);
        assertServed(tls(port));
        for (Socket stranger : strangers) {
            stranger.close();
        }
        ConditionWaiter.holds(
                "only the two users hold memory",
                () -> capacity.usedBytes() <= 2L * (HttpConnections.TLS_BYTES + HttpConnections.CONNECTION_BYTES));
    }

    @Test
    void newUserGetsInWhenIdleUsersHaveAllTheMemory() throws IOException {
        long heapBytes = 32L << 20;
        int port = port(ServerApiHost.capacityOf(heapBytes, NEVER));

        for (int i = 0; i < heapBytes / 32 / HttpConnections.TLS_BYTES; i++) {
            assertServed(tls(port));
        }
    }

    @Test
    void connectionWithoutALoginIsClosedAfterTenTicks() throws IOException {
        int port = port(ServerApiHost.capacityOf(256L << 20, Duration.ofMillis(300)));
        Socket user =
                ConditionWaiter.until(() -> loggedIn(port), Optional::isPresent).orElseThrow();

        assertClosed(tcp(port));

        assertServed(user);
    }

    /** On a loaded machine, the ten ticks can end before the login does. */
    private Optional<Socket> loggedIn(int port) {
        try {
            Socket socket = tls(port);
            return answer(socket).startsWith("HTTP/1.1 200") ? Optional.of(socket) : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    @Test
    void usersAreServedDuringAStreamOfWrongPasswords() {
        SecureHttpClient stranger = SecureHttpClient.of(secure);
        assertThat(stranger.as(ADMIN).get("topics").statusCode()).isEqualTo(200);
        secure.addUser("late");
        AtomicBoolean isOver = new AtomicBoolean();
        AtomicInteger refused = new AtomicInteger();
        Runnable guess = () -> {
            while (!isOver.get()) {
                String wrong = SecureHttpClient.basic(ADMIN, "guess" + refused.incrementAndGet());
                assertThat(stranger.with("Authorization", wrong).get("topics").statusCode())
                        .isIn(401, 429);
            }
        };
        List<CompletableFuture<Void>> guessers = Stream.generate(
                        () -> CompletableFuture.runAsync(guess, task -> new Thread(task).start()))
                .limit(4)
                .toList();

        try {
            ConditionWaiter.holds("many passwords were refused", () -> {
                assertThat(stranger.as(ADMIN).get("topics").statusCode()).isEqualTo(200);
                return refused.get() > 100;
            });
            assertThat(stranger.as("late").get("topics").statusCode()).isEqualTo(200);
        } finally {
            isOver.set(true);
        }
        guessers.forEach(CompletableFuture::join);
    }

    private Socket tcp(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) ConditionWaiter.PATIENCE.toMillis());
        opened.add(socket);
        return socket;
    }

    private Socket tls(int port) throws IOException {
        return secure.certificates()
                .trustingContext()
                .getSocketFactory()
                .createSocket(tcp(port), "127.0.0.1", port, true);
    }

    private static void assertServed(Socket socket) throws IOException {
        assertThat(answer(socket)).startsWith("HTTP/1.1 200");
    }

    private static String answer(Socket socket) throws IOException {
        socket.getOutputStream().write(REQUEST.getBytes(ISO_8859_1));
        StringBuilder head = new StringBuilder();
        for (int next = 0; next >= 0 && head.indexOf("\r\n\r\n") < 0; ) {
            next = socket.getInputStream().read();
            head.append((char) next);
        }
        return head.toString();
    }

    private static void assertClosed(Socket socket) throws IOException {
        try {
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        } catch (SocketException e) {
            assertThat(e).hasMessageContaining("reset");
        }
    }
}

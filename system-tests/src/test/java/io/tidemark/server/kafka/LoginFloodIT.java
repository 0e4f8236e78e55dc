package io.tidemark.server.kafka;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static io.tidemark.server.access.SecureServer.passwordOf;
import static io.tidemark.server.kafka.LoginMessages.assertServed;
import static io.tidemark.server.kafka.LoginMessages.authenticate;
import static io.tidemark.server.kafka.LoginMessages.describeCluster;
import static io.tidemark.server.kafka.LoginMessages.handshake;
import static io.tidemark.server.kafka.LoginMessages.withPassword;
import static io.tidemark.server.kafka.LoginMessages.withToken;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.server.FreePort;
import io.tidemark.server.ServerProcess;
import io.tidemark.server.access.TestCertificates;
import io.tidemark.server.access.TestIssuer;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.system.UnderLoad;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many connections that never log in, or send wrong secrets, on a server that ends if its small heap is full. */
@UnderLoad
class LoginFloodIT {
    /** Too small for the server and 1,900 unfinished TLS handshakes. */
    private static final String HEAP = "160m";

    private static final String WRONG = "secret-guess";

    private static TestCertificates certificates;
    private static TestIssuer issuer;
    private static Path data;
    private static ServerProcess server;
    private static int port;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        certificates = new TestCertificates(directory);
        issuer = new TestIssuer(directory);
        data = directory.resolve("data");
        port = FreePort.find();
        TestCertificates.Issued files = certificates.issue("server", TestCertificates.THIS_MACHINE);
        server = ServerProcess.startWithHeap(
                HEAP,
                Map.of("TIDEMARK_ADMIN_PASSWORD", passwordOf(ADMIN)),
                "--port=0",
                "--kafka-port=" + port,
                "--data=" + data,
                "--log-level=debug",
                "--tls-cert=" + files.certificate(),
                "--tls-key=" + files.key(),
                "--oidc-issuer=" + TestIssuer.NAME,
                "--oidc-audience=" + TestIssuer.AUDIENCE,
                "--oidc-jwks=" + issuer.options().keys());
        server.url();
        // The first login loads many classes on both sides. On a busy machine, that takes longer than a login may.
        ConditionWaiter.holds("a first login succeeds", () -> {
            try (RawClient _ = loggedIn()) {
                return true;
            } catch (IOException _) {
                return false;
            }
        });
    }

    @AfterAll
    static void stop() throws IOException {
        server.close();
    }

    private static RawClient connect() throws IOException {
        return LoginMessages.connect(certificates, port);
    }

    private static RawClient loggedIn() throws IOException {
        RawClient client = connect();
        assertThat(withPassword(client, ADMIN, passwordOf(ADMIN))).isEqualTo(Errors.NONE);
        return client;
    }

    @Test
    void connectionsThatNeverLogInAreClosedWhileOthersAreServed() throws IOException {
        byte[] hello = clientHello();
        List<Socket> silent = new ArrayList<>();
        try (RawClient working = loggedIn();
                RawClient unfinished = connect();
                RawClient huge = connect()) {
            assertServed(working);
            huge.send(ByteBuffer.allocate(Integer.BYTES).putInt(512 << 10).array());
            assertThat(huge.isClosedByServer()).isTrue();
            unfinished.send(ByteBuffer.allocate(Integer.BYTES).putInt(16 << 10).array());
            for (int i = 0; i < 1_900; i++) {
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
                silent.add(socket);
                socket.getOutputStream().write(hello);
                if (i % 50 == 0) {
                    assertServed(working);
                }
            }
            ConditionWaiter.holds("a new client is served", LoginFloodIT::isNewClientServed);

            assertThat(unfinished.isClosedByServer()).isTrue();
            for (Socket socket : silent) {
                awaitClose(socket);
            }
            assertServed(working);
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
        assertThat(server.errors()).doesNotContain("OutOfMemoryError", "unexpected failure");
    }

    /** On a busy machine, a connection can wait too long for its turn. Clients then connect again. */
    private static boolean isNewClientServed() {
        try (RawClient late = loggedIn()) {
            assertServed(late);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /** Returns the first message of a TLS handshake. The server answers it, and then waits. */
    private static byte[] clientHello() throws SSLException {
        SSLEngine engine = certificates.trustingContext().createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        return Arrays.copyOf(hello.array(), hello.position());
    }

    private static void awaitClose(Socket socket) throws IOException {
        socket.setSoTimeout((int) ConditionWaiter.PATIENCE.toMillis());
        try {
            socket.getInputStream().readAllBytes();
        } catch (SocketException e) {
            assertThat(e).hasMessageContaining("reset");
        }
    }

    @Test
    void limitOfConnectionsLeavesRoomForTheirTlsBuffers() throws IOException {
        DescribeConfigsRequestData.DescribeConfigsResource limit =
                new DescribeConfigsRequestData.DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.BROKER.id())
                        .setResourceName("1")
                        .setConfigurationKeys(List.of("max.connections"));
        try (RawClient client = loggedIn()) {
            DescribeConfigsResponse response = (DescribeConfigsResponse) client.call(
                    new DescribeConfigsRequest.Builder(new DescribeConfigsRequestData().setResources(List.of(limit)))
                            .build());

            // An eighth of the heap has room for 213 times 96 KiB. Java reports a little less than the whole heap.
            assertThat(Integer.parseInt(
                            response.data().results().get(0).configs().get(0).value()))
                    .isBetween(175, 213);
        }
    }

    @Test
    void wrongSecretsAreLoggedWithoutTheSecretWhileOthersAreServed() throws Exception {
        String valid = issuer.token("app", Duration.ofHours(1));
        String expired = issuer.token("app", Duration.ofHours(-1));
        try (RawClient client = connect()) {
            assertThat(withToken(client, valid)).isEqualTo(Errors.NONE);
        }
        for (String token : List.of(expired, "x" + valid)) {
            try (RawClient client = connect()) {
                withToken(client, token);
            }
        }
        try (RawClient swapped = connect()) {
            withPassword(swapped, passwordOf(ADMIN), ADMIN);
        }
        try (RawClient wrongMechanism = connect()) {
            wrongMechanism.call(handshake("SCRAM-SHA-512"));
            authenticate(wrongMechanism, "\0" + ADMIN + "\0" + passwordOf(ADMIN));
        }
        try (RawClient working = loggedIn()) {
            ExecutorService threads = Executors.newFixedThreadPool(4);
            List<Future<Errors>> guesses = IntStream.range(0, 40)
                    .mapToObj(i -> threads.submit(() -> guess(WRONG + i)))
                    .toList();
            threads.shutdown();
            for (Future<Errors> guess : guesses) {
                assertServed(working);
                assertThat(guess.get()).isIn(Errors.SASL_AUTHENTICATION_FAILED, Errors.NETWORK_EXCEPTION);
            }
            try (RawClient late = loggedIn()) {
                assertServed(late);
            }
        }

        String[] secrets = {passwordOf(ADMIN), WRONG, valid.split("\\.", 2)[1], expired.split("\\.", 2)[1]};
        assertThat(server.errors())
                .contains(
                        "failed login of \"admin\" from 127.0.0.1 on the kafka port",
                        "the token has expired",
                        "no such user")
                .doesNotContain(secrets);
        try (Stream<Path> all = Files.walk(data)) {
            List<Path> files = all.filter(Files::isRegularFile).toList();
            assertThat(files).isNotEmpty();
            for (Path file : files) {
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .as("%s", file)
                        .doesNotContain(secrets);
            }
        }
    }

    @Test
    void logTellsWhatAClientWithoutTlsOrWithoutALoginMustChange() {
        ConditionWaiter.holds("both lines are logged", () -> {
            // The log has a limit for each second, so one try may not be enough.
            try (RawClient withoutTls = new RawClient(port);
                    RawClient withoutLogin = connect()) {
                assertThatThrownBy(() -> withoutTls.call(describeCluster())).isInstanceOf(IOException.class);
                assertThatThrownBy(() -> withoutLogin.call(describeCluster())).isInstanceOf(IOException.class);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return server.errors().contains("the TLS handshake failed: the client must use SASL_SSL")
                    && server.errors().contains("a request without authenticating: it must use SASL_SSL");
        });
    }

    private static Errors guess(String password) throws IOException {
        try (RawClient client = connect()) {
            return withPassword(client, ADMIN, password);
        } catch (EOFException notChecked) {
            return Errors.NETWORK_EXCEPTION;
        }
    }
}

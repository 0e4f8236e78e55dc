package io.tidemark.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Nightly;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.testing.TidemarkServer;
import io.tidemark.wire.TopicData;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.hc.client5.http.utils.DateUtils;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Signatures are tested by {@code system-tests/signed-commands/run}. */
class ConnectionOptionsIT {
    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    @Test
    void environmentGivesTheUrlAndTheToken() throws IOException {
        try (UnreliableProxy proxy = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD)) {
            ApiClient api = new ConnectionOptions()
                    .connect(Map.of("TIDEMARK_URL", proxy.url() + "/v3/clusters/local/", "TIDEMARK_TOKEN", "a.b.c\n"));

            assertThat(api.find("/topics/missing", TopicData.class)).isEmpty();
            assertThat(proxy.lastAuthorization()).isEqualTo("Bearer a.b.c");
            assertThat(proxy.requests())
                    .as("a URL with the cluster needs no request to find it")
                    .isEqualTo(1);
        }
    }

    @Test
    void wrongUrlIsExplained() {
        Map<String, String> problems = Map.of(
                "http://127.0.0.1:80800",
                "must look like",
                "ftp://127.0.0.1",
                "must look like",
                SERVER.url() + "/other",
                "does not respond like",
                SERVER.bootstrapServers(),
                "does not respond like");

        problems.forEach((url, message) -> assertThatThrownBy(
                        () -> new ConnectionOptions().connect(Map.of("TIDEMARK_URL", url)))
                .hasMessageContaining(message));
    }

    @Test
    void socksProxyIsRefusedWithoutItsPassword() {
        // With the cluster in the URL, nothing is sent.
        Map<String, String> variables = Map.of(
                "TIDEMARK_URL",
                "http://tidemark.test/v3/clusters/c",
                "HTTP_PROXY",
                "socks5://ann:secret@proxy.test:1080");

        assertThatThrownBy(() -> new ConnectionOptions().connect(variables))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContainingAll("HTTP_PROXY must look like", "NO_PROXY")
                .hasMessageNotContaining("secret");
    }

    @Test
    void httpsProxyGetsTheConnectionAndItsRefusalIsNamed() throws IOException {
        try (ServerSocket proxy = listen()) {
            CompletableFuture<String> request = answerOnce(proxy, "407 Login", "");

            assertThatThrownBy(() -> new ConnectionOptions()
                            .connect(Map.of("TIDEMARK_URL", "https://tidemark.test", "HTTPS_PROXY", url(proxy))))
                    .hasMessageContaining("The proxy rejected the credentials");
            assertThat(request.join()).startsWith("CONNECT tidemark.test:443");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "-10, '', Correct the system time.",
        "60, '', Correct the system time.",
        "0, '', CLUSTER_ID.",
        "60, a.b.c, CLUSTER_ID."
    })
    void forbiddenWithAFarDateNamesOnlyTheClock(int minutes, String token, String end) throws IOException {
        try (ServerSocket gateway = listen()) {
            String date = DateUtils.formatStandardDate(Instant.now().plusSeconds(60L * minutes));
            var _ = answerOnce(gateway, "403 Forbidden\r\nDate: " + date, "{\"message\":\"Forbidden\"}");

            assertThatThrownBy(() -> new ConnectionOptions()
                            .connect(Map.of("TIDEMARK_URL", url(gateway), "TIDEMARK_TOKEN", token)))
                    .hasMessageEndingWith(end);
        }
    }

    @Test
    void forbiddenByTheGatewayNamesTheMethodAndThePathWithoutTheQuery() throws IOException {
        try (UnreliableProxy proxy = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD)) {
            proxy.refuse(403, "Forbidden", _ -> true);
            ApiClient api = new ConnectionOptions().connect(Map.of("TIDEMARK_URL", proxy.url() + "/v3/clusters/local"));

            assertThatThrownBy(() -> api.json(ApiCall.get("/topics/orders/records", Map.of("key", "ann"))))
                    .hasMessageContaining(
                            "403: Forbidden. It rejected GET /v3/clusters/local/topics/orders/records. Check");
            assertThatThrownBy(() -> api.relay(ApiCall.delete("/subjects/orders")))
                    .hasMessageContaining("It rejected DELETE /subjects/orders. ");
            assertThatThrownBy(() -> new ConnectionOptions().connect(Map.of("TIDEMARK_URL", proxy.url())))
                    .hasMessageContaining("It rejected GET /v3/clusters. ");
        }
    }

    @Test
    @Nightly
    void lateFirstAnswerNamesTheTimeout() throws IOException {
        try (ServerSocket silent = listen()) {
            assertThatThrownBy(() -> new ConnectionOptions().connect(Map.of("TIDEMARK_URL", url(silent))))
                    .hasMessageContaining("timeout of 60 seconds");
        }
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
    }

    private static String url(ServerSocket socket) {
        return "http://127.0.0.1:" + socket.getLocalPort();
    }

    /** Returns the head of the request. Java's own server would replace the date. */
    private static CompletableFuture<String> answerOnce(ServerSocket server, String head, String body) {
        return CompletableFuture.supplyAsync(() -> {
            try (Socket client = server.accept()) {
                String request = new BufferedReader(
                                new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8))
                        .lines()
                        .takeWhile(line -> !line.isEmpty())
                        .collect(Collectors.joining("\n"));
                client.getOutputStream()
                        .write(("HTTP/1.1 " + head + "\r\n\r\n" + body).getBytes(StandardCharsets.UTF_8));
                return request;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}

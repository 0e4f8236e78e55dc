package io.tidemark.cli.page;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.UnreliableProxy;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.net.Socket;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class PageRelayIT {
    private static final String TOPICS = "/v3/clusters/local/topics";
    private static final String OWN = "Host: 127.0.0.1:PORT|Authorization: Bearer TOKEN";

    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    @AutoClose
    private final UnreliableProxy gateway = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD);

    @AutoClose
    private final PageRelay relay = PageRelay.start(
            CommandLine.populateCommand(new ConnectionOptions(), "--url=" + gateway.url())
                    .connect(),
            0);

    PageRelayIT() throws IOException {}

    @Test
    void callWithTheTokenIsPassedOnWithoutIt() throws IOException {
        assertThat(send("POST " + TOPICS, OWN + "|Origin: http://127.0.0.1:PORT", "{\"topic_name\":\"orders\"}"))
                .startsWith("HTTP/1.1 201");
        assertThat(send("GET " + TOPICS + "/missing", OWN, "")).contains("HTTP/1.1 404", "UNKNOWN_TOPIC_OR_PARTITION");
        assertThat(gateway.lastAuthorization()).isEqualTo("null");
    }

    @Test
    void printedAddressGivesThePageAndNoReferrer() throws IOException {
        assertThat(send("GET /?token=TOKEN", "Host: localhost:PORT", ""))
                .contains("<title>Tidemark</title>", "no-referrer", "frame-ancestors 'none'");
    }

    @Test
    void chartLibraryIsServedWithoutTheApi() throws IOException {
        int before = gateway.requests();

        assertThat(send("GET /ui/uplot.js", "Host: localhost:PORT", "")).contains("export { uPlot as default }");
        assertThat(gateway.requests()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost:9000", "127.0.0.1:9000", "[::1]:9000", "localhost"})
    void callThroughAForwardedPortIsPassedOn(String host) throws IOException {
        String headers = "Host: " + host + "|Origin: http://" + host + "|Authorization: Bearer TOKEN";

        assertThat(send("GET " + TOPICS, headers, "")).startsWith("HTTP/1.1 200");
    }

    @ParameterizedTest
    @CsvSource({
        "403, GET /, Host: 127.0.0.1:PORT",
        "403, GET /?token=1, Host: 127.0.0.1:PORT",
        "403, GET " + TOPICS + ", Host: 127.0.0.1:PORT",
        "403, GET " + TOPICS + ", Host: 127.0.0.1:PORT|Authorization: Bearer 1",
        "403, GET " + TOPICS + ", " + OWN + "|Origin: https://example.org",
        "403, GET " + TOPICS + ", " + OWN + "|Origin: http://127.0.0.1:1",
        "403, GET " + TOPICS + ", " + OWN + "|Origin: null",
        "421, GET " + TOPICS + ", Host: example.org:PORT|Authorization: Bearer TOKEN",
        "421, GET " + TOPICS + ", Host: localhost.example.org:PORT|Authorization: Bearer TOKEN",
        "421, GET " + TOPICS + ", Authorization: Bearer TOKEN",
        "404, GET /other/route, " + OWN,
        "404, GET /subjects/%2e%2e/%2e%2e/other/versions, " + OWN,
        "404, GET /ui/../META-INF/MANIFEST.MF, " + OWN
    })
    void foreignRequestIsRefusedAndNotPassedOn(int status, String line, String headers) throws IOException {
        int before = gateway.requests();

        assertThat(send(line, headers, "")).startsWith("HTTP/1.1 " + status);
        assertThat(gateway.requests()).isEqualTo(before);
    }

    @Test
    void crashBehindTheGatewayBecomesAStatusThatThePageRepeats() throws IOException {
        gateway.refuse(500, _ -> true);

        assertThat(send("GET " + TOPICS, OWN, "")).contains("HTTP/1.1 502");
    }

    @Test
    void denialOfTheGatewayGetsAdviceUnlessOnlyAServerHasTheRoute() throws IOException {
        gateway.refuse(403, _ -> true);

        assertThat(send("GET " + TOPICS, OWN, "")).contains("HTTP/1.1 403", "permissions of your AWS credentials");
        assertThat(send("GET /v3/clusters/local/rights", OWN, "")).startsWith("HTTP/1.1 404");
    }

    /** Uses a socket, because Java's HTTP clients do not send any Host header that a test wants. */
    private String send(String line, String headers, String body) throws IOException {
        int port = relay.address().getPort();
        String request = (line + " HTTP/1.1|" + headers + "|Connection: close|Content-Length: " + body.length() + "||")
                .replace("|", "\r\n")
                .replace("PORT", String.valueOf(port))
                .replace("TOKEN", relay.address().getQuery().substring("token=".length()));
        try (Socket socket = new Socket(relay.address().getHost(), port)) {
            socket.getOutputStream().write((request + body).getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}

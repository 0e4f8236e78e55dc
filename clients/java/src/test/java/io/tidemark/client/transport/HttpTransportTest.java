package io.tidemark.client.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class HttpTransportTest {
    @Test
    void timeThatEndsAtOnceGivesAnIoException() throws IOException {
        // The server never answers. Each call is cancelled at another step.
        try (ServerSocket silent = new ServerSocket(0, 500, InetAddress.getLoopbackAddress());
                HttpTransport transport = new HttpTransport(Optional.empty())) {
            URI uri = URI.create("http://127.0.0.1:" + silent.getLocalPort());
            for (int i = 0; i < 300; i++) {
                assertThatIOException()
                        .isThrownBy(() ->
                                transport.send("POST", uri, Map.of(), new byte[1], Duration.ZERO, Optional.empty()));
            }
        }
    }

    @Test
    void connectionThatThePeerHasClosedDuringAPauseIsNotUsed() throws Exception {
        HttpTransport transport = new HttpTransport(Optional.empty());
        int port = 0;
        for (int start = 0; start < 2; start++) {
            HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
            server.createContext("/", exchange -> exchange.sendResponseHeaders(204, -1));
            server.start();
            port = server.getAddress().getPort();
            try {
                Thread.sleep(2 * HttpTransport.CHECK_AFTER_IDLE_MS);
                URI uri = URI.create("http://127.0.0.1:" + port);
                assertThat(transport
                                .send("DELETE", uri, Map.of(), new byte[0], Duration.ofMinutes(1), Optional.empty())
                                .status())
                        .isEqualTo(204);
            } finally {
                server.stop(0);
            }
        }
    }
}

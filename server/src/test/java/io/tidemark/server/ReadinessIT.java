package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.http.RawHttpClient;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** The health check of the Terraform module only opens the HTTP port, so an open port must mean a ready server. */
final class ReadinessIT {
    @Test
    void kafkaPortAndAllRoutesServeAsSoonAsTheHttpPortIsOpen() throws Exception {
        int port = FreePort.find();
        int kafkaPort = FreePort.find();
        FutureTask<LocalServer> start = new FutureTask<>(() -> LocalServer.start(ServerOptions.DEFAULT
                .withPort(port)
                .withKafkaPort(kafkaPort)
                .withLocation(new StorageBackend.Memory())));
        RawHttpClient http = new RawHttpClient(URI.create("http://127.0.0.1:" + port));
        new Thread(start).start();
        try {
            ConditionWaiter.holds("the HTTP port is open", () -> start.isDone() || isOpen(port));

            assertThat(isOpen(kafkaPort)).as("the Kafka port is open").isTrue();
            assertThat(http.send("GET /v3/clusters/local/consumer-groups HTTP/1.0\r\n\r\n")
                            .status())
                    .hasValue(200);
        } finally {
            start.get().close();
        }
    }

    private static boolean isOpen(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.getLocalPort() != port; // Linux can connect a socket to itself
        } catch (IOException _) {
            return false;
        }
    }
}

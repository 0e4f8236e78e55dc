package io.tidemark.server.kafka.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.api.invocation.Permissions;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.Test;

/** A client waits for minutes on a connection that is neither served nor closed, even if a new server has the port. */
final class NetworkThreadTest {
    private final NetworkThread network = new NetworkThread(
            new RequestHandlerRegistry(Runnable::run, () -> false, context -> Permissions.ALL),
            NetworkLimits.DEFAULT,
            Optional.empty(),
            Time.SYSTEM);

    @Test
    void connectionThatArrivesJustBeforeTheStopIsClosed() throws IOException {
        try (SocketChannel connection = SocketChannel.open()) {
            network.add(connection);
            network.close();
            network.run();

            assertThat(connection.isOpen()).isFalse();
        }
    }

    @Test
    void connectionThatArrivesAfterTheStopIsClosed() throws IOException {
        try (SocketChannel connection = SocketChannel.open()) {
            network.close();
            network.run();
            network.add(connection);

            assertThat(connection.isOpen()).isFalse();
        }
    }
}

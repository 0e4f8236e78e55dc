package io.tidemark.server.kafka.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.api.invocation.Permissions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ChannelState;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.junit.jupiter.api.Test;

/** Tests the start and the end of connections, and what Kafka's selector does for a request. */
final class NetworkThreadTest {
    private final NetworkThread network = new NetworkThread(
            new RequestHandlerRegistry(Runnable::run, () -> false, _ -> Permissions.ALL),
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
    void selectorRecordsNoMetricsForARequest() throws IOException {
        try (Metrics metrics = NetworkThread.unrecordedMetrics();
                Selector selector = selector(metrics);
                SocketChannel client = connect(selector)) {
            client.write(ByteBuffer.allocate(5).putInt(0, 1));
            while (selector.completedReceives().isEmpty()) {
                selector.poll(1_000);
            }

            assertThat(List.of("select-total", "io-time-ns-total", "incoming-byte-total", "response-total"))
                    .allSatisfy(name -> assertThat(metrics.metric(metrics.metricName(name, "test-metrics"))
                                    .metricValue())
                            .isEqualTo(0.0));
        }
    }

    @Test
    void shortRequestsThatArriveTogetherLeaveTheSocketWithOneRead() throws IOException {
        try (Metrics metrics = new Metrics();
                Selector selector = selector(metrics);
                SocketChannel client = connect(selector)) {
            client.write(ByteBuffer.allocate(10).putInt(0, 1).putInt(5, 1));
            while (selector.completedReceives().isEmpty()) {
                selector.poll(1_000);
            }

            SocketChannel socket =
                    (SocketChannel) selector.channel("1").selectionKey().channel();
            assertThat(socket.read(ByteBuffer.allocate(1))).isZero();
            selector.poll(0);
            assertThat(selector.completedReceives()).hasSize(1);
        }
    }

    @Test
    void readThatFailsLeavesNoBytesToReadAgain() throws IOException {
        try (Metrics metrics = new Metrics();
                Selector selector = selector(metrics);
                SocketChannel client = connect(selector)) {
            client.write(ByteBuffer.allocate(5).putInt(0, 1));
            while (selector.completedReceives().isEmpty()) {
                selector.poll(1_000);
            }
            client.socket().setSoLinger(true, 0);
            client.socket().close();

            do {
                selector.poll(1_000);
                assertThat(selector.completedReceives()).isEmpty();
            } while (selector.disconnected().isEmpty());
        }
    }

    private static Selector selector(Metrics metrics) {
        return new Selector(
                -1, metrics, Time.SYSTEM, "test", PlaintextChannels.create(NetworkLimits.DEFAULT), new LogContext());
    }

    /** Returns the client's end of a new connection, which has the id "1" in the selector. */
    private static SocketChannel connect(Selector selector) throws IOException {
        try (ServerSocketChannel port = ServerSocketChannel.open()) {
            port.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            SocketChannel client = SocketChannel.open(port.getLocalAddress());
            SocketChannel accepted = port.accept();
            accepted.configureBlocking(false);
            selector.register("1", accepted);
            selector.channel("1").state(ChannelState.READY);
            return client;
        }
    }

    /** A client waits for minutes on a connection that is neither served nor closed, even if a new server has the port. */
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

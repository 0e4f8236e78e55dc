package io.tidemark.server.kafka;

import io.tidemark.server.kafka.network.TlsPort;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;

/** Checks whether this server answers Kafka requests. */
final class KafkaPortHealthCheck {
    /** The first TLS handshake of a process can take seconds on half a core. */
    private static final int TIMEOUT_MS = (int) Duration.ofSeconds(4).toMillis();

    private static final int REQUEST_BYTES = 10;
    private static final int CORRELATION_ID = 0x746d6b21;
    private static final int NO_CLIENT_ID = -1;

    private KafkaPortHealthCheck() {}

    /** Sends an ApiVersions request, and returns whether a response arrives in time. */
    static boolean answers(InetSocketAddress listener, Optional<TlsPort> tls) {
        InetAddress host =
                listener.getAddress().isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : listener.getAddress();
        try (Socket socket = tls.isPresent() ? tls.get().newHealthCheckSocket(host) : new Socket()) {
            socket.setSoTimeout(TIMEOUT_MS);
            socket.connect(new InetSocketAddress(host, listener.getPort()), TIMEOUT_MS);
            DataOutputStream request = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
            request.writeInt(REQUEST_BYTES);
            request.writeShort(ApiKeys.API_VERSIONS.id);
            request.writeShort(0);
            request.writeInt(CORRELATION_ID);
            request.writeShort(NO_CLIENT_ID);
            request.flush();
            DataInputStream response = new DataInputStream(socket.getInputStream());
            return response.readInt() > 0 && response.readInt() == CORRELATION_ID;
        } catch (IOException _) {
            return false;
        }
    }
}

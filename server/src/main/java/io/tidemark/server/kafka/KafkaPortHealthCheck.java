package io.tidemark.server.kafka;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import org.apache.kafka.common.protocol.ApiKeys;

/** Checks whether this server answers Kafka requests. */
final class KafkaPortHealthCheck {
    private static final int TIMEOUT_MS = (int) Duration.ofSeconds(2).toMillis();
    private static final int REQUEST_BYTES = 10;
    private static final int NO_CLIENT_ID = -1;

    private KafkaPortHealthCheck() {}

    /** Sends an ApiVersions request, and returns whether a response arrives in time. */
    static boolean answers(InetSocketAddress listener) {
        InetAddress host =
                listener.getAddress().isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : listener.getAddress();
        try (Socket socket = new Socket()) {
            socket.setSoTimeout(TIMEOUT_MS);
            socket.connect(new InetSocketAddress(host, listener.getPort()), TIMEOUT_MS);
            DataOutputStream request = new DataOutputStream(socket.getOutputStream());
            request.writeInt(REQUEST_BYTES);
            request.writeShort(ApiKeys.API_VERSIONS.id);
            request.writeShort(0);
            request.writeInt(0);
            request.writeShort(NO_CLIENT_ID);
            request.flush();
            return new DataInputStream(socket.getInputStream()).readInt() > 0;
        } catch (IOException e) {
            return false;
        }
    }
}

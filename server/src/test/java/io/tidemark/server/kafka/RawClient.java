package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.access.SecureServer;
import io.tidemark.server.access.TestCertificates;
import io.tidemark.server.kafka.group.TxnOffsetCommitApi;
import io.tidemark.server.kafka.transaction.AddPartitionsToTxnApi;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;

/** A connection that can send any bytes to the server. */
final class RawClient implements AutoCloseable {
    /** Timeout for responses. It is much longer than the server needs, and only keeps a failing test from hanging. */
    private static final int TIMEOUT_MS = 120_000;

    private final Socket socket;
    private final DataOutputStream out;
    private final DataInputStream in;
    private int lastCorrelationId;
    private String clientId = "raw";

    RawClient(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    RawClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(TIMEOUT_MS);
        out = new DataOutputStream(socket.getOutputStream());
        in = new DataInputStream(socket.getInputStream());
    }

    static RawClient overTls(SecureServer server) throws IOException {
        return overTls(server.certificates(), server.server().kafkaAddress());
    }

    static RawClient overTls(TestCertificates trusted, String address) throws IOException {
        Socket socket = trusted.trustingContext()
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), Utils.getPort(address));
        socket.setTcpNoDelay(true);
        return new RawClient(socket);
    }

    static RawClient loggedIn(SecureServer server, String user) throws IOException {
        return overTls(server).logIn(user);
    }

    void setClientId(String id) {
        clientId = id;
    }

    /** Logs in with PLAIN and the password of {@link SecureServer#passwordOf}. */
    RawClient logIn(String user) throws IOException {
        return logIn("PLAIN", String.join("\0", "", user, SecureServer.passwordOf(user)));
    }

    /** Logs in with a mechanism that needs only one message. */
    RawClient logIn(String mechanism, String message) throws IOException {
        byte[] secret = message.getBytes(StandardCharsets.UTF_8);
        for (ApiMessage step : List.of(
                new SaslHandshakeRequestData().setMechanism(mechanism),
                new SaslAuthenticateRequestData().setAuthBytes(secret))) {
            assertThat(call(request(step)).errorCounts()).containsOnlyKeys(Errors.NONE);
        }
        return this;
    }

    /** Returns the request in its latest version. */
    static AbstractRequest request(ApiMessage body) {
        return request(body, latestServedVersion(ApiKeys.forId(body.apiKey())));
    }

    static int latestServedVersion(ApiKeys api) {
        return switch (api) {
            case ADD_PARTITIONS_TO_TXN -> AddPartitionsToTxnApi.MAX_VERSION;
            case TXN_OFFSET_COMMIT -> TxnOffsetCommitApi.MAX_VERSION;
            default -> api.latestVersion(false);
        };
    }

    static AbstractRequest request(ApiMessage body, int version) {
        return AbstractRequest.parseRequest(
                        ApiKeys.forId(body.apiKey()), (short) version, MessageUtil.toByteBufferAccessor(body, (short)
                                version))
                .request;
    }

    void send(byte[] bytes) throws IOException {
        out.write(bytes);
        out.flush();
    }

    /** Sends a request, and returns its header, which is needed to read the response. */
    RequestHeader send(AbstractRequest request) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), clientId, ++lastCorrelationId);
        send(withSize(request.serializeWithHeader(header)));
        return header;
    }

    static byte[] withSize(ByteBuffer message) {
        ByteBuffer framed = ByteBuffer.allocate(Integer.BYTES + message.remaining());
        return framed.putInt(message.remaining()).put(message).array();
    }

    /** Returns how many bytes have arrived and are not read yet. */
    int unreadBytes() {
        try {
            return in.available();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reads the next response, which must belong to this request. */
    AbstractResponse receive(RequestHeader header) throws IOException {
        byte[] answer = new byte[in.readInt()];
        in.readFully(answer);
        return AbstractResponse.parseResponse(ByteBuffer.wrap(answer), header);
    }

    AbstractResponse call(AbstractRequest request) throws IOException {
        return receive(send(request));
    }

    /** Waits until the server closes the connection. Returns false if the server sends something instead. */
    boolean isClosedByServer() throws IOException {
        try {
            return in.read() < 0;
        } catch (EOFException | SocketException | SSLException _) {
            return true;
        }
    }

    /** Closes the connection like a killed process with unread responses: the server gets a TCP reset. */
    void reset() throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
    }

    static RequestHeader header(ApiKeys api, int version) {
        return new RequestHeader(api, (short) version, "raw", 1);
    }

    @Override
    public void close() throws IOException {
        if (!socket.isClosed()) {
            // With TLS, closing waits for the server, which does not read from a throttled connection.
            socket.setSoTimeout(1);
        }
        socket.close();
    }
}

package io.tidemark.oracle;

import io.tidemark.store.ConditionWaiter;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.function.BiFunction;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.requests.RequestUtils;

/**
 * Network connection to a Kafka broker. Sends one request at a time, and waits for its response. Used by one thread.
 */
final class KafkaConnection implements AutoCloseable {
    /** Timeout of each request. The client and the broker use the same value. */
    static final int PATIENCE_MS = (int) ConditionWaiter.PATIENCE.toMillis();

    private final Socket socket;
    private final OutputStream out;
    private final DataInputStream in;
    private int correlationId;

    private KafkaConnection(Socket socket) throws IOException {
        this.socket = socket;
        this.out = socket.getOutputStream();
        this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1 << 16));
    }

    /** @param address address of the broker, as {@code host:port} */
    static KafkaConnection to(String address) {
        int colon = address.lastIndexOf(':');
        try {
            Socket socket = new Socket(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(PATIENCE_MS);
            return new KafkaConnection(socket);
        } catch (IOException unreachable) {
            throw new UncheckedIOException(unreachable);
        }
    }

    /**
     * Sends a request, and waits for its response.
     *
     * @param version protocol version of the request and of the response
     * @param reader creates the response from its bytes; usually the constructor of the message class
     */
    <T> T call(ApiKeys api, int version, ApiMessage request, BiFunction<Readable, Short, T> reader) {
        short v = (short) version;
        correlationId++;
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(api.id)
                .setRequestApiVersion(v)
                .setClientId("oracle")
                .setCorrelationId(correlationId);
        try {
            send(RequestUtils.serialize(header, api.requestHeaderVersion(v), request, v));
            ByteBufferAccessor answer = new ByteBufferAccessor(receive());
            int answered = new ResponseHeaderData(answer, api.responseHeaderVersion(v)).correlationId();
            if (answered != correlationId) {
                throw new IllegalStateException("asked " + correlationId + ", answered " + answered);
            }
            return reader.apply(answer, v);
        } catch (IOException broken) {
            throw new UncheckedIOException(api + " v" + version, broken);
        }
    }

    private void send(ByteBuffer message) throws IOException {
        ByteBuffer framed = ByteBuffer.allocate(4 + message.remaining());
        framed.putInt(message.remaining()).put(message);
        out.write(framed.array());
    }

    private ByteBuffer receive() throws IOException {
        byte[] message = new byte[in.readInt()];
        in.readFully(message);
        return ByteBuffer.wrap(message);
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException alreadyGone) {
            throw new UncheckedIOException(alreadyGone);
        }
    }
}

package io.tidemark.server.kafka.network;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.util.Map;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.network.PlaintextChannelBuilder;
import org.apache.kafka.common.network.PlaintextTransportLayer;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Creates connections without encryption, which read through an {@link OversizedProduceFilter}. */
final class PlaintextChannels extends PlaintextChannelBuilder {
    static final int READ_AHEAD_BYTES = 512;

    private final int maxRequestBytes;

    private PlaintextChannels(ListenerName listener, int maxRequestBytes) {
        super(listener);
        this.maxRequestBytes = maxRequestBytes;
    }

    static ChannelBuilder create(NetworkLimits limits) {
        ListenerName listener = ListenerName.forSecurityProtocol(SecurityProtocol.PLAINTEXT);
        PlaintextChannels channels = new PlaintextChannels(listener, limits.maxRequestBytes());
        channels.configure(Map.of());
        return channels;
    }

    @Override
    protected PlaintextTransportLayer buildTransportLayer(SelectionKey key) {
        OversizedProduceFilter filter = new OversizedProduceFilter(maxRequestBytes);
        ReadAhead socket = new ReadAhead(key);
        return new PlaintextTransportLayer(key) {
            @Override
            public int read(ByteBuffer target) throws IOException {
                return filter.read(socket, target);
            }

            @Override
            public boolean hasBytesBuffered() {
                return filter.hasBytesReady() || socket.ahead.hasRemaining();
            }

            @Override
            public long write(ByteBuffer[] sources) throws IOException {
                // The call for several buffers takes more CPU time, and most responses have only one.
                return sources.length == 1 ? write(sources[0]) : super.write(sources);
            }
        };
    }

    /** Gets the size and the body of a short request with one system call. */
    private static final class ReadAhead extends PlaintextTransportLayer {
        private final ByteBuffer ahead = ByteBuffer.allocate(READ_AHEAD_BYTES).flip();

        ReadAhead(SelectionKey key) {
            super(key);
        }

        @Override
        public int read(ByteBuffer target) throws IOException {
            if (ahead.hasRemaining()) {
                return OversizedProduceFilter.move(ahead, target);
            }
            if (target.remaining() >= READ_AHEAD_BYTES) {
                return super.read(target);
            }
            // If the read throws, the buffer must stay empty: the selector reads a broken connection again.
            int count = super.read(ahead.duplicate().clear());
            return count < 0 ? count : OversizedProduceFilter.move(ahead.clear().limit(count), target);
        }
    }
}

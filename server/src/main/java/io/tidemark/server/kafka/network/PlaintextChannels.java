package io.tidemark.server.kafka.network;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.util.Map;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.network.PlaintextChannelBuilder;
import org.apache.kafka.common.network.PlaintextTransportLayer;

/** Creates connections without encryption, which read through an {@link OversizedProduceFilter}. */
public final class PlaintextChannels extends PlaintextChannelBuilder {
    private final int maxRequestBytes;

    private PlaintextChannels(ListenerName listener, int maxRequestBytes) {
        super(listener);
        this.maxRequestBytes = maxRequestBytes;
    }

    public static ChannelBuilder create(ListenerName listener, NetworkLimits limits) {
        PlaintextChannels channels = new PlaintextChannels(listener, limits.maxRequestBytes());
        channels.configure(Map.of());
        return channels;
    }

    @Override
    protected PlaintextTransportLayer buildTransportLayer(SelectionKey key) {
        OversizedProduceFilter filter = new OversizedProduceFilter(maxRequestBytes);
        return new PlaintextTransportLayer(key) {
            @Override
            public int read(ByteBuffer target) throws IOException {
                return filter.read(socketChannel(), target);
            }

            @Override
            public boolean hasBytesBuffered() {
                return filter.hasBytesReady();
            }
        };
    }
}

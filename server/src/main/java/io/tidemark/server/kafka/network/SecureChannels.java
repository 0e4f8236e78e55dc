package io.tidemark.server.kafka.network;

import io.tidemark.server.access.Scram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ChannelMetadataRegistry;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.SslTransportLayer;
import org.apache.kafka.common.network.TransportLayer;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslServerProvider;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;
import org.apache.kafka.common.security.plain.internals.PlainSaslServerProvider;
import org.apache.kafka.common.security.scram.internals.ScramSaslServerProvider;
import org.apache.kafka.common.utils.Time;

/** Creates the connections of a port with TLS and logins. Kafka's own classes speak TLS and SASL. */
public final class SecureChannels implements ChannelBuilder {
    private final TlsPort tls;
    private final Function<Short, ApiVersionsResponse> apiVersions;
    private final Time time;
    private final List<String> mechanisms =
            new ArrayList<>(List.of(Scram.MECHANISM.mechanismName(), PlainSaslServer.PLAIN_MECHANISM));

    /** @param apiVersions gives the response to an ApiVersions request of a version, which needs no login */
    public SecureChannels(TlsPort tls, Function<Short, ApiVersionsResponse> apiVersions, Time time) {
        this.tls = tls;
        this.apiVersions = apiVersions;
        this.time = time;
        ScramSaslServerProvider.initialize();
        PlainSaslServerProvider.initialize();
        if (tls.security().tokens().isPresent()) {
            OAuthBearerSaslServerProvider.initialize();
            mechanisms.add(OAuthBearerLoginModule.OAUTHBEARER_MECHANISM);
        }
    }

    @Override
    public KafkaChannel buildChannel(
            String id, SelectionKey key, int maxRequestBytes, MemoryPool memory, ChannelMetadataRegistry metadata) {
        Socket socket = ((SocketChannel) key.channel()).socket();
        TransportLayer transport;
        try {
            transport = SslTransportLayer.create(id, key, tls.newEngine(socket), metadata);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        LoginCallbacks login = new LoginCallbacks(tls.security(), socket.getInetAddress());
        return new SecureChannel(
                id,
                transport,
                () -> new SaslLogin(id, transport, login, mechanisms, metadata, apiVersions, time),
                login,
                tls.turns(),
                maxRequestBytes,
                memory,
                metadata,
                time);
    }

    void beforePoll() {
        tls.turns().beforePoll();
    }

    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public void close() {}
}

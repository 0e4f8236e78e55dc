package io.tidemark.server.kafka.network;

import io.tidemark.server.access.Certificate;
import io.tidemark.server.access.Security;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/** The TLS of Kafka's port, with the server's current certificate. Thread-safe. */
public final class TlsPort {
    private final Security security;
    private final InterServerTrust trust;
    private final LoginTurns turns = new LoginTurns();
    private volatile Presented presented;

    private record Presented(X509Certificate certificate, SslEngineFactory engines) {
        static Presented of(Certificate certificate) {
            SslEngineFactory engines = new DefaultSslEngineFactory();
            engines.configure(new ConfigDef()
                    .withClientSslSupport()
                    .parse(Map.of(
                            SslConfigs.SSL_KEYSTORE_TYPE_CONFIG, DefaultSslEngineFactory.PEM_TYPE,
                            SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG, certificate.chainPem(),
                            SslConfigs.SSL_KEYSTORE_KEY_CONFIG, certificate.keyPem())));
            return new Presented(certificate.chain().get(0), engines);
        }
    }

    public TlsPort(Security security) {
        this.security = security;
        this.presented = Presented.of(security.certificate().current());
        this.trust = new InterServerTrust(() -> presented.certificate());
        security.certificate().onChange(next -> presented = Presented.of(next));
        security.users().trustServers(trust::credential);
    }

    public InterServerTrust trust() {
        return trust;
    }

    /**
     * Returns a socket for a health check of this port, not connected yet. Its handshake does not wait for those of
     * clients. Otherwise a flood of connections would cost this server its consumer groups.
     */
    public Socket newHealthCheckSocket(InetAddress host) throws IOException {
        Socket socket = trust.context().getSocketFactory().createSocket();
        try {
            socket.bind(new InetSocketAddress(host, 0));
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        turns.exempt(socket.getLocalSocketAddress());
        return socket;
    }

    SSLEngine newEngine(Socket client) {
        return presented.engines().createServerSslEngine(client.getInetAddress().getHostAddress(), client.getPort());
    }

    Security security() {
        return security;
    }

    LoginTurns turns() {
        return turns;
    }
}

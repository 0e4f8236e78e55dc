package io.tidemark.server.kafka.network;

import java.io.IOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.network.Authenticator;
import org.apache.kafka.common.network.ChannelMetadataRegistry;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.TransportLayer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;

/** A connection with TLS, on which the client must log in before its first request. Used only by the network thread. */
final class SecureChannel extends KafkaChannel {
    /** A client that has not finished its login after this time loses the connection. */
    static final Duration MAX_LOGIN = Duration.ofSeconds(10);

    private final LoginCallbacks login;
    private final LoginTurns turns;
    private final SocketAddress client;
    private final Time time;
    private boolean hasBegun;
    private long loginStartNanos;

    /** The SaslHandshake request with which the client renews its login. It waits for the earlier responses. */
    private Optional<NetworkReceive> renewal = Optional.empty();

    SecureChannel(
            String id,
            TransportLayer transport,
            Supplier<Authenticator> logins,
            LoginCallbacks login,
            LoginTurns turns,
            int maxRequestBytes,
            MemoryPool memory,
            ChannelMetadataRegistry metadata,
            Time time) {
        super(id, new FilteredTransport(transport, maxRequestBytes), logins, maxRequestBytes, memory, metadata);
        this.login = login;
        this.turns = turns;
        this.client = transport.socketChannel().socket().getRemoteSocketAddress();
        this.time = time;
        this.loginStartNanos = time.nanoseconds();
    }

    /** Does the next step of the TLS handshake or the login. If that has to wait, the selector calls again. */
    @Override
    public void prepare() throws IOException {
        if (!turns.take(client, !hasBegun)) {
            return;
        }
        if (!hasBegun) {
            // The wait for the first turn was not the client's fault.
            hasBegun = true;
            loginStartNanos = time.nanoseconds();
        }
        try {
            super.prepare();
        } catch (SslAuthenticationException | SSLException e) {
            // A health check that gives up on a busy server is no failed login.
            if (!turns.isExempt(client)) {
                login.reportFailure(
                        "the TLS handshake failed: the client must use SASL_SSL and trust the server's certificate");
            }
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        turns.leave(client);
        super.close();
    }

    /** Returns whether the client takes too long to log in or to renew its login, or its user was removed or changed. */
    boolean mustClose() {
        long longAgo = time.nanoseconds() - MAX_LOGIN.toNanos();
        if (!ready()) {
            return loginStartNanos - longAgo < 0;
        }
        return login.hasToken() ? serverAuthenticationSessionExpired(longAgo) : !login.isValid();
    }

    /** Returns whether a request may be served now. A client whose token has expired can only renew its login. */
    boolean acceptsRequests() {
        return ready() && login.isValid();
    }

    /** If the request starts the renewal of a login that expires, keeps a copy for {@link #renewLogin}. */
    boolean keepIfRenewal(NetworkReceive receive) {
        ByteBuffer bytes = receive.payload();
        boolean isRenewal = login.hasToken()
                && bytes.limit() >= Short.BYTES
                && bytes.limit() <= SaslLogin.MAX_LOGIN_BYTES
                && bytes.getShort(0) == ApiKeys.SASL_HANDSHAKE.id;
        if (isRenewal) {
            renewal = Optional.of(new NetworkReceive(id(), ByteBuffer.wrap(Utils.toArray(bytes))));
        }
        return isRenewal;
    }

    boolean waitsForRenewal() {
        return renewal.isPresent();
    }

    /**
     * Starts the login that the client has asked for. Kafka's authenticator writes to the socket itself, so all earlier
     * responses must have been sent.
     *
     * @throws IOException if the connection must be closed
     */
    void renewLogin() throws IOException {
        NetworkReceive handshake = renewal.orElseThrow();
        renewal = Optional.empty();
        loginStartNanos = time.nanoseconds();
        if (!selectionKey().isValid()) {
            throw new IOException("the client has disconnected");
        }
        try {
            if (!maybeBeginServerReauthentication(handshake, time::nanoseconds)) {
                throw new IOException("the client reauthenticates more than once a second");
            }
        } catch (AuthenticationException e) {
            throw new IOException("the client cannot reauthenticate", e);
        }
    }
}

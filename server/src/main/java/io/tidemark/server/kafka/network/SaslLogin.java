package io.tidemark.server.kafka.network;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import javax.security.auth.Subject;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.network.ChannelMetadataRegistry;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.network.TransportLayer;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.authenticator.SaslServerAuthenticator;
import org.apache.kafka.common.utils.Time;

/** One login of a connection, by Kafka's authenticator. A failure is reported, and is final. */
final class SaslLogin extends SaslServerAuthenticator {
    /** Maximum size of a message before the login. These messages do not count in the memory for requests. */
    static final int MAX_LOGIN_BYTES = 16 << 10;

    private final TransportLayer transport;
    private final LoginCallbacks callbacks;
    private final List<String> mechanisms;
    private boolean hasFailed;

    SaslLogin(
            String id,
            TransportLayer transport,
            LoginCallbacks callbacks,
            List<String> mechanisms,
            ChannelMetadataRegistry metadata,
            Function<Short, ApiVersionsResponse> apiVersions,
            Time time) {
        super(
                Map.of(
                        BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG,
                        mechanisms,
                        BrokerSecurityConfigs.SASL_SERVER_MAX_RECEIVE_SIZE_CONFIG,
                        MAX_LOGIN_BYTES),
                forEach(mechanisms, callbacks),
                id,
                forEach(mechanisms, new Subject()),
                /* kerberosNameParser= */ null,
                ListenerName.forSecurityProtocol(SecurityProtocol.SASL_SSL),
                SecurityProtocol.SASL_SSL,
                transport,
                // Logins with a password do not expire, because old clients cannot renew them.
                /* connectionsMaxReauthMsByMechanism= */ Map.of(),
                metadata,
                time,
                apiVersions);
        this.transport = transport;
        this.callbacks = callbacks;
        this.mechanisms = mechanisms;
    }

    private static <T> Map<String, T> forEach(List<String> mechanisms, T value) {
        return mechanisms.stream().collect(Collectors.toMap(mechanism -> mechanism, _ -> value));
    }

    @Override
    public void authenticate() throws IOException {
        // The connection stays open for the delay after a failure. If a renewal has failed because it names another
        // user, Kafka's class would complete it at the next call.
        if (hasFailed) {
            return;
        }
        try {
            super.authenticate();
        } catch (UnsupportedSaslMechanismException e) {
            fail("the client's sasl.mechanism must be one of " + String.join(", ", mechanisms));
            throw e;
        } catch (AuthenticationException | SaslException e) {
            if (callbacks.isUndecided()) {
                // A client gives up after a refusal, but tries again after a closed connection.
                throw new IOException("the credentials could not be verified yet", e);
            }
            fail("the client's SASL messages are invalid, or larger than 16 KiB");
            throw e;
        } catch (RuntimeException | StackOverflowError e) {
            // Kafka's selector would log each of these with a stack trace, and with what the client has sent.
            fail("the client sent a request without authenticating: it must use SASL_SSL");
            throw new IOException("a request before authentication", e);
        }
    }

    private void fail(String reason) {
        hasFailed = true;
        callbacks.reportFailure(reason);
        transport.removeInterestOps(SelectionKey.OP_READ);
    }

    @Override
    public KafkaPrincipal principal() {
        return callbacks.principal();
    }
}

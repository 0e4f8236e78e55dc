package io.tidemark.server.kafka.network;

import io.tidemark.cluster.ServerRegistry.Identity;
import io.tidemark.common.Sha256;
import io.tidemark.server.access.Scram;
import io.tidemark.server.access.Users;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramCredentialUtils;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/**
 * Lets a server be a client of itself and of the other servers of its table. Thread-safe.
 *
 * <p>Each process has a random password. It registers the SCRAM credential of that password and the hash of its
 * certificate in the table. The servers trust exactly what is registered there. So they need no common certificate
 * authority, and no certificate has to name an address that only servers use.
 */
public final class InterServerTrust {
    private static final String CONTEXT_CONFIG = "tidemark.ssl.context";

    private final Supplier<X509Certificate> ownCertificate;
    private final String password;
    private final String login;
    private final SSLContext context;
    private volatile Supplier<List<Identity>> others = List::of;

    InterServerTrust(Supplier<X509Certificate> ownCertificate) {
        this.ownCertificate = ownCertificate;
        this.password = ScramFormatter.secureRandomString(new SecureRandom());
        this.login = ScramCredentialUtils.credentialToString(Scram.credentialOf(password));
        try {
            this.context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {new RegisteredCertificates()}, null);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime has no TLS", e);
        }
    }

    /** Returns what this server must register. It changes with the certificate. */
    public Identity identity() {
        return new Identity(login, hash(ownCertificate.get()));
    }

    /** Sets where the identities of the other servers come from. The supplier must not block. */
    public void trust(Supplier<List<Identity>> registered) {
        others = registered;
    }

    /** Returns the settings with which a Kafka client of this process logs in as the super user. */
    public Map<String, Object> clientConfigs() {
        String jaas = "%s required username=\"%s\" password=\"%s\";"
                .formatted(ScramLoginModule.class.getName(), userName(login), password);
        return Map.of(
                CommonClientConfigs.SECURITY_PROTOCOL_CONFIG,
                SecurityProtocol.SASL_SSL.name,
                SaslConfigs.SASL_MECHANISM,
                Scram.MECHANISM.mechanismName(),
                SaslConfigs.SASL_JAAS_CONFIG,
                new Password(jaas),
                SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG,
                ClientEngines.class,
                // After a failed handshake, an admin client fails until its next update of the metadata. That happens
                // if it meets a new certificate before this server has read its registration.
                CommonClientConfigs.METADATA_MAX_AGE_CONFIG,
                30_000,
                CONTEXT_CONFIG,
                context);
    }

    SSLContext context() {
        return context;
    }

    /** Returns the credential for a user name, if that is the name of a registered server. */
    Optional<ScramCredential> credential(String name) {
        return trusted()
                .map(Identity::login)
                .filter(credential -> userName(credential).equals(name))
                .findFirst()
                .map(ScramCredentialUtils::credentialFromString);
    }

    private Stream<Identity> trusted() {
        return Stream.concat(Stream.of(identity()), others.get().stream());
    }

    private static String userName(String credential) {
        return Users.SERVER_PREFIX + hash(credential.getBytes(StandardCharsets.UTF_8));
    }

    private static String hash(X509Certificate certificate) {
        try {
            return hash(certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalArgumentException("the certificate has no encoding", e);
        }
    }

    private static String hash(byte[] bytes) {
        return HexFormat.of().formatHex(Sha256.newDigest().digest(bytes));
    }

    private final class RegisteredCertificates implements X509TrustManager {
        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            if (trusted().map(Identity::certificate).noneMatch(hash(chain[0])::equals)) {
                throw new CertificateException("no server has registered this certificate");
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            throw new CertificateException("client certificate authentication is not supported");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    /** Makes a Kafka client trust the registered certificates. Public, because Kafka creates it by reflection. */
    public static final class ClientEngines extends DefaultSslEngineFactory {
        private Optional<SSLContext> context = Optional.empty();

        @Override
        public void configure(Map<String, ?> configs) {
            context = Optional.ofNullable((SSLContext) configs.get(CONTEXT_CONFIG));
        }

        @Override
        public SSLEngine createClientSslEngine(String host, int port, String endpointIdentification) {
            SSLEngine engine = context.orElseThrow().createSSLEngine(host, port);
            engine.setUseClientMode(true);
            return engine;
        }
    }
}

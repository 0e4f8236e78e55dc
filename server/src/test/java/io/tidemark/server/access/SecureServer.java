package io.tidemark.server.access;

import io.tidemark.server.LocalServer;
import io.tidemark.server.ServerOptions;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** A server with TLS, the user {@code admin}, and an issuer of tokens. By default its data is in memory. */
public record SecureServer(LocalServer server, TestCertificates certificates, TestIssuer issuer)
        implements AutoCloseable {
    public static final String ADMIN = "admin";

    /** Starts a server with options that have the certificate and the logins. */
    @FunctionalInterface
    public interface Starter {
        LocalServer start(ServerOptions options) throws StartupException;
    }

    /** @param directory gets the certificate as server.pem and server.key */
    public static SecureServer start(Path directory) throws StartupException {
        return start(directory, options -> options);
    }

    public static SecureServer start(Path directory, UnaryOperator<ServerOptions> change) throws StartupException {
        return startWith(directory, options -> LocalServer.start(change.apply(options)));
    }

    public static SecureServer startWith(Path directory, Starter starter) throws StartupException {
        TestCertificates certificates = new TestCertificates(directory);
        TestCertificates.Issued files = certificates.issue("server", TestCertificates.THIS_MACHINE);
        TestIssuer issuer = new TestIssuer(directory);
        ServerOptions options = ServerOptions.DEFAULT
                .withPort(0)
                .withKafkaPort(0)
                .withLocation(new StorageBackend.Memory())
                .withSecurity(new SecurityOptions(
                        files.certificate(),
                        files.key(),
                        Optional.of(issuer.options()),
                        Optional.of(passwordOf(ADMIN))));
        return new SecureServer(starter.start(options), certificates, issuer);
    }

    public static String passwordOf(String user) {
        return "secret-of-" + user;
    }

    public Security security() {
        return server.security().orElseThrow();
    }

    /** Adds a user without permissions, with the password of {@link #passwordOf}. */
    public void addUser(String user) {
        security().rules().change(store -> store.putUser(user, Scram.credentialOf(passwordOf(user))));
    }

    public void allow(String user, AclOperation operation, ResourceType type, String name) {
        security().rules().change(store -> store.addAcls(List.of(allowing(user, operation, type, name))));
    }

    public static AclBinding allowing(String user, AclOperation operation, ResourceType type, String name) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    /** Returns the settings with which Kafka's Java clients log in with SCRAM. The map can be changed. */
    public Map<String, Object> clientSettings(String user) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                server.kafkaAddress(),
                "security.protocol",
                "SASL_SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                certificates.ca().toString(),
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"" + user + "\" password=\""
                        + passwordOf(user) + "\";"));
    }

    @Override
    public void close() {
        server.close();
    }
}

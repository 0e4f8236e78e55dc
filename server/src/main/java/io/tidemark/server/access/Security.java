package io.tidemark.server.access;

import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.tidemark.cluster.access.AccessStore;
import io.tidemark.cluster.access.AccessValidation;
import io.tidemark.server.runtime.ServerEnvironment;
import io.tidemark.server.runtime.ServerScheduler;
import io.tidemark.store.retry.OutageRetry;
import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.UnacceptableCredentialException;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The certificate, users and ACLs of a server. They follow the files and the store until this object is closed. */
public final class Security implements AutoCloseable {
    private static final String FIRST_ADMIN = "admin";
    private static final Duration RULES_REFRESH = Duration.ofSeconds(1);
    private static final Duration KEYS_REFRESH = Duration.ofSeconds(1);
    private static final Duration CERTIFICATE_REFRESH = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(Security.class);

    private final CertificateFiles certificate;
    private final AccessLog log;
    private final AccessRules rules;
    private final Users users;
    private final Optional<TokenValidator> tokens;

    /** Has a thread for each task, so that a slow store does not hold up a new certificate. */
    private final ServerScheduler timer;

    private Security(SecurityOptions options, AccessStore store, ServerEnvironment environment)
            throws SecurityOptionException {
        InstantSource clock = environment.clock();
        this.certificate = new CertificateFiles(new CertificateReader(options.certificate(), options.key()), clock);
        if (options.adminPassword().isPresent() && !store.hasUsers()) {
            checkAdminPassword(options.adminPassword().get());
            // The user comes last: if the process stops in between, the next start does both again.
            OutageRetry.AT_START.run(environment.storage(), () -> store.addAcls(Admins.aclsOf(FIRST_ADMIN)));
            ScramCredential credential =
                    Scram.credentialOf(options.adminPassword().get());
            OutageRetry.AT_START.run(environment.storage(), () -> store.addUserIfAbsent(FIRST_ADMIN, credential));
        }
        this.log = new AccessLog(clock);
        this.rules = new AccessRules(store, clock, log, options.issuer().isPresent());
        this.users = new Users(rules::credential, clock);
        this.tokens = options.issuer().map(issuer -> new TokenValidator(issuer, clock));
        this.timer = environment.newScheduler("access-refresh", 3);
    }

    private static void checkAdminPassword(String password) throws SecurityOptionException {
        try {
            AccessValidation.checkPassword(password);
        } catch (UnacceptableCredentialException e) {
            throw new SecurityOptionException("correct TIDEMARK_ADMIN_PASSWORD: " + e.getMessage(), e);
        }
    }

    /**
     * Loads everything. Call it before a port opens.
     *
     * @throws SecurityOptionException if the certificate cannot be used
     */
    public static Security start(SecurityOptions options, AccessStore store, ServerEnvironment environment)
            throws SecurityOptionException {
        Security security = new Security(options, store, environment);
        if (security.rules.users().isEmpty()
                && security.rules.acls(AclBindingFilter.ANY).isEmpty()) {
            LOG.warn("there are no users, so nobody can use this server."
                    + " Create the first user with `tidemark users add NAME --admin`, or start with"
                    + " TIDEMARK_ADMIN_PASSWORD");
        }
        security.timer.repeat(RULES_REFRESH, security.rules::refresh);
        security.timer.repeat(CERTIFICATE_REFRESH, security.certificate::refresh);
        security.tokens.ifPresent(tokens -> security.timer.repeat(KEYS_REFRESH, tokens::refreshKeys));
        return security;
    }

    public CertificateFiles certificate() {
        return certificate;
    }

    public Users users() {
        return users;
    }

    public Optional<TokenValidator> tokens() {
        return tokens;
    }

    public AccessRules rules() {
        return rules;
    }

    public AccessLog log() {
        return log;
    }

    /**
     * Reports a refused login with a password. Only the name of an existing user is logged, because any other may be a
     * password in the wrong field.
     */
    public void passwordRefused(AccessLog.Port port, String name, InetAddress from) {
        boolean exists = users.credential(name).isPresent();
        log.loginFailed(
                port, exists ? Optional.of(name) : Optional.empty(), from, exists ? "wrong password" : "no such user");
    }

    /** Reports a login that the client must try again. */
    public void loginNotChecked(
            AccessLog.Port port, Optional<String> name, InetAddress from, LoginNotCheckedException reason) {
        log.loginFailed(
                port,
                name.filter(user -> users.credential(user).isPresent()),
                from,
                String.valueOf(reason.getMessage()));
    }

    /**
     * Returns the first of these hosts that the certificate is for. Each later certificate must be for it too.
     *
     * @throws SecurityOptionException if there is none, because then Kafka clients would refuse the server
     */
    public String hostInCertificate(List<String> hosts) throws SecurityOptionException {
        Certificate current = certificate.current();
        String host = hosts.stream()
                .filter(current::isFor)
                .findFirst()
                .orElseThrow(() -> new SecurityOptionException(
                        "the advertised host for Kafka clients is " + hosts.get(0) + ", but --tls-cert is a " + current
                                + ". Set --advertise HOST:PORT to one of the certificate's names, or use a"
                                + " certificate that also covers " + hosts.get(0)));
        certificate.needHost(host);
        return host;
    }

    public void addMetricsTo(PrometheusRegistry registry) {
        log.addMetricsTo(registry);
        GaugeWithCallback.builder()
                .name("tidemark_certificate_expiry_timestamp_seconds")
                .help("Expiry time of the server's certificate, in seconds since the Unix epoch")
                .callback(gauge ->
                        gauge.call((double) certificate.current().expiry().getEpochSecond()))
                .register(registry);
    }

    @Override
    public void close() {
        timer.stop();
    }
}

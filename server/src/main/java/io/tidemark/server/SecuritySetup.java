package io.tidemark.server;

import io.tidemark.cluster.access.AccessStore;
import io.tidemark.record.UnreadableDataException;
import io.tidemark.server.access.Security;
import io.tidemark.server.access.SecurityOptionException;
import io.tidemark.server.kafka.admin.BrokerSettings;
import io.tidemark.server.runtime.ServerEnvironment;
import io.tidemark.store.StoreUnavailableException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Optional;

/** Decides at the start whether a server has TLS and logins, and checks that its other options fit. */
final class SecuritySetup {
    private SecuritySetup() {}

    static Optional<Security> start(ServerOptions options, AccessStore store, ServerEnvironment environment)
            throws StartupException {
        try {
            if (options.security().isPresent()) {
                return Optional.of(Security.start(options.security().get(), store, environment));
            }
            if (!options.isForThisMachineOnly() && !options.isOpenToAll()) {
                throw new StartupException("without authentication, anyone who can reach "
                        + options.access().host()
                        + " could read and delete all records. Add --tls-cert and --tls-key, which enable"
                        + " authentication (see docs/security.md), or add --no-logins to allow unauthenticated access");
            }
            return Optional.empty();
        } catch (SecurityOptionException e) {
            throw new StartupException(String.valueOf(e.getMessage()), e);
        } catch (StoreUnavailableException | UnreadableDataException | ConcurrentModificationException e) {
            throw new StartupException("cannot read the users and ACLs: " + e.getMessage(), e);
        }
    }

    /** Returns the settings for Kafka clients. With TLS, they name only hosts that the certificate is for. */
    static BrokerSettings brokerSettings(ServerOptions options, Optional<Security> security) throws StartupException {
        BrokerSettings settings = options.brokerSettings();
        if (security.isEmpty()) {
            return settings;
        }
        if (settings.bootstrapAddress().isPresent()) {
            hostInCertificate(
                    security.get(), List.of(settings.bootstrapAddress().get().getHostString()));
        }
        if (settings.advertised().isPresent()) {
            hostInCertificate(
                    security.get(), List.of(settings.advertised().get().getHostString()));
            return settings;
        }
        InetAddress bound = new InetSocketAddress(options.access().host(), 0).getAddress();
        if (bound == null) {
            return settings; // opening the port reports the unknown host
        }
        InetAddress usual = bound.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : bound;
        // An advertised address would let a server on a shared table take part in groups, so only one that is alone
        // chooses another name by itself.
        List<String> hosts = settings.isAlone()
                ? List.of(
                        usual.getHostAddress(),
                        usual.isLoopbackAddress()
                                ? "localhost"
                                : options.access().host())
                : List.of(usual.getHostAddress());
        String host = hostInCertificate(security.get(), hosts);
        return host.equals(hosts.get(0))
                ? settings
                : options.withAdvertised(InetSocketAddress.createUnresolved(host, 0))
                        .brokerSettings();
    }

    private static String hostInCertificate(Security security, List<String> hosts) throws StartupException {
        try {
            return security.hostInCertificate(hosts);
        } catch (SecurityOptionException e) {
            throw new StartupException(String.valueOf(e.getMessage()), e);
        }
    }
}

package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.Exhaustive;
import io.tidemark.cluster.access.AccessStore;
import io.tidemark.server.access.Admins;
import io.tidemark.server.access.Scram;
import io.tidemark.server.access.Security;
import io.tidemark.server.access.SecurityOptions;
import io.tidemark.server.access.TestCertificates;
import io.tidemark.server.http.HttpAccessSettings;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TestEnvironment;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SecuritySetupTest {
    @TempDir
    Path directory;

    private final AccessStore store = new AccessStore(new TestEnvironment(1).items());

    @Test
    void loopbackNeedsNoLoginsAlsoIfTheDataHasUsers() throws StartupException {
        store.putUser("app", Scram.credentialOf("secret"));

        assertThat(start(on("127.0.0.1"), store)).isEmpty();
        assertThat(start(on("localhost"), store)).isEmpty();
        assertThat(start(on("::1"), store)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "0", "::", "10.0.0.5"})
    void otherAddressNeedsLoginsOrTheOptionAgainstThem(String host) throws StartupException {
        assertThatThrownBy(() -> start(on(host), store)).hasMessageContainingAll(host, "--tls-cert", "--no-logins");
        assertThat(start(on(host).withOpenToAll(true), store)).isEmpty();
    }

    private static ServerOptions on(String host) {
        return ServerOptions.DEFAULT.withAccess(new HttpAccessSettings(host, Set.of(), Set.of()));
    }

    @Test
    @Exhaustive
    void adminPasswordMakesAWholeAdminWhereverTheFirstStartStopped() throws Exception {
        ServerOptions options = withTls(TestCertificates.THIS_MACHINE);
        for (int call = 1; call <= 14; call++) {
            TestEnvironment env = new TestEnvironment(1);
            AccessStore stopping = new AccessStore(env.items(new FaultInjector().stopAfter(call)));
            assertThat(catchThrowable(() -> start(options, stopping))).isInstanceOf(StartupException.class);

            AccessStore stored = new AccessStore(env.items());
            try (Security security = start(options, stored).orElseThrow()) {
                assertThat(security.users()
                                .check("admin", "secret", InetAddress.getLoopbackAddress())
                                .isValid())
                        .isTrue();
                assertThat(stored.load().acls()).containsExactlyInAnyOrderElementsOf(Admins.aclsOf("admin"));
            }
        }
    }

    @Test
    void startThatMakesTheAdminSurvivesALostReply() throws Exception {
        FaultInjector faults = new FaultInjector().lose(StoreCall::isWrite, 1, FaultInjector.Loss.LOST_REPLY);
        AccessStore lossy = new AccessStore(new TestEnvironment(1).items(faults));

        start(withTls(TestCertificates.THIS_MACHINE), lossy).orElseThrow().close();

        assertThat(faults.triggered()).isTrue();
        assertThat(lossy.load().users()).containsOnlyKeys("admin");
    }

    @Test
    void adminPasswordChangesNothingOnceThereIsAUser() throws StartupException {
        store.putUser("app", Scram.credentialOf("other"));
        long version = store.version();

        start(withTls(TestCertificates.THIS_MACHINE), store).orElseThrow().close();

        assertThat(store.version()).isEqualTo(version);
    }

    @Test
    void adminPasswordThatNoClientCanSendEndsTheStartAndStoresNothing() {
        SecurityOptions tls = withTls(TestCertificates.THIS_MACHINE).security().orElseThrow();
        ServerOptions options = ServerOptions.DEFAULT.withSecurity(
                new SecurityOptions(tls.certificate(), tls.key(), Optional.empty(), Optional.of("two\nlines")));

        assertThatThrownBy(() -> start(options, store)).hasMessageContainingAll("TIDEMARK_ADMIN_PASSWORD", "one line");
        assertThat(store.load().acls()).isEmpty();
    }

    @Test
    void clientsAreSentOnlyToANameInTheCertificate() throws StartupException {
        ServerOptions options = withTls("DNS:localhost");
        try (Security security = start(options, store).orElseThrow()) {
            assertThat(SecuritySetup.brokerSettings(options, Optional.of(security))
                            .advertised())
                    .contains(InetSocketAddress.createUnresolved("localhost", 0));

            ServerOptions elsewhere = options.withAdvertised(InetSocketAddress.createUnresolved("example.com", 9092));
            assertThatThrownBy(() -> SecuritySetup.brokerSettings(elsewhere, Optional.of(security)))
                    .hasMessageContainingAll(
                            "Kafka clients is example.com", "certificate for localhost", "--advertise");
        }
    }

    private ServerOptions withTls(String names) {
        TestCertificates.Issued files = new TestCertificates(directory).issue("server", names);
        return ServerOptions.DEFAULT.withSecurity(
                new SecurityOptions(files.certificate(), files.key(), Optional.empty(), Optional.of("secret")));
    }

    private static Optional<Security> start(ServerOptions options, AccessStore store) throws StartupException {
        return SecuritySetup.start(options, store, SystemEnvironment.create());
    }
}

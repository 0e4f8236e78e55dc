package io.tidemark.server.kafka;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static io.tidemark.server.access.SecureServer.passwordOf;
import static io.tidemark.server.kafka.LoginMessages.assertServed;
import static io.tidemark.server.kafka.LoginMessages.handshake;
import static io.tidemark.server.kafka.LoginMessages.withPassword;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.TestProcess;
import io.tidemark.maintenance.CapturedLogMessages;
import io.tidemark.server.StartupException;
import io.tidemark.server.SystemEnvironment;
import io.tidemark.server.access.Scram;
import io.tidemark.server.access.SecureServer;
import io.tidemark.server.access.Security;
import io.tidemark.server.access.SecurityOptionException;
import io.tidemark.server.access.SecurityOptions;
import io.tidemark.server.access.TestCertificates;
import io.tidemark.server.kafka.network.NetworkLimits;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.logging.Level;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two servers with TLS on one store. Their certificates come from different authorities. */
@Exhaustive
class SecureServersIT {
    /** One large request fills the memory. */
    private static final NetworkLimits LITTLE_MEMORY = new NetworkLimits(
            1 << 20,
            10_000,
            100,
            ConditionWaiter.PATIENCE.multipliedBy(10),
            Duration.ofMinutes(10),
            NetworkLimits.DEFAULT.heap());

    private static TestServer stores;
    private static Running first;
    private static Running second;

    private record Running(KafkaServer server, Security security, TestCertificates certificates) {
        static Running start(Path directory) throws IOException, SecurityOptionException {
            TestCertificates certificates = new TestCertificates(directory);
            TestCertificates.Issued files = certificates.issue("server", TestCertificates.THIS_MACHINE);
            TestProcess process = stores.process();
            SecurityOptions options = new SecurityOptions(
                    files.certificate(), files.key(), Optional.empty(), Optional.of(passwordOf(ADMIN)));
            Security security = Security.start(options, stores.access(), SystemEnvironment.create());
            KafkaServer server = KafkaServer.start(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    process.services(),
                    TestServer.CLUSTER_ID,
                    MultiServerGroupsIT.SHARED,
                    LITTLE_MEMORY,
                    Optional.of(security),
                    SystemEnvironment.create());
            return new Running(server, security, certificates);
        }

        RawClient connect() throws IOException {
            return LoginMessages.connect(certificates, TestServer.port(server));
        }

        void stop() {
            server.close();
            security.close();
        }
    }

    @BeforeAll
    static void start(@TempDir Path one, @TempDir Path other) throws IOException, SecurityOptionException {
        stores = new TestServer();
        first = Running.start(one);
        second = Running.start(other);
    }

    @AfterAll
    static void stop() {
        Stream.of(first, second).parallel().forEach(Running::stop);
        stores.close();
    }

    @Test
    void userThatIsRemovedOnOneServerIsCutOffOnTheOther() throws IOException {
        first.security().rules().change(store -> store.putUser("leaver", Scram.credentialOf(passwordOf("leaver"))));
        ConditionWaiter.holds(
                "the user is known",
                () -> second.security().users().credential("leaver").isPresent());
        try (RawClient client = second.connect();
                RawClient again = second.connect()) {
            assertThat(withPassword(client, "leaver", passwordOf("leaver"))).isEqualTo(Errors.NONE);
            assertServed(client);

            first.security().rules().change(store -> store.removeUser("leaver"));

            assertThat(client.isClosedByServer()).isTrue();
            assertThat(withPassword(again, "leaver", passwordOf("leaver")))
                    .isEqualTo(Errors.SASL_AUTHENTICATION_FAILED);
        }
    }

    @Test
    @Nightly
    void requestsThatWaitForMemoryInATlsBufferAreAllServed() throws Exception {
        awaitOwnClientsReachBothServers();
        Map<String, Object> settings = first.server().ownClientConfigs();
        // Without retries, a connection that is never read again fails the test.
        settings.putAll(Map.of("batch.size", 0, "retries", 0, "enable.idempotence", false));
        List<KafkaProducer<byte[], byte[]>> producers = Stream.generate(
                        () -> new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer()))
                .limit(4)
                .toList();
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            sent.add(producers
                    .get(i % 4)
                    .send(new ProducerRecord<>("orders", new byte[i % 3 == 0 ? 100_000 : 12_000])));
        }
        producers.forEach(KafkaProducer::close);

        Set<Long> offsets = new HashSet<>();
        for (Future<RecordMetadata> each : sent) {
            offsets.add(each.get().offset());
        }
        assertThat(offsets).hasSize(200);
        ConditionWaiter.holds(
                "all memory is free",
                () -> Stream.of(first, second)
                        .flatMap(each -> each.server().memory().stream())
                        .allMatch(pool -> pool.usedBytes() == 0));
    }

    @Test
    @Nightly
    void withoutAnIssuerTokensAreNotOffered() throws IOException {
        try (RawClient client = first.connect()) {
            assertThat(client.call(handshake("OAUTHBEARER")).errorCounts())
                    .containsOnlyKeys(Errors.UNSUPPORTED_SASL_MECHANISM);
        }
    }

    @Test
    void newCertificateServesClientsAndServersWithoutARestart() throws IOException {
        awaitOwnClientsReachBothServers();
        try (RawClient before = second.connect()) {
            withPassword(before, ADMIN, passwordOf(ADMIN));

            second.certificates().issue("server", "DNS:renewed.example.com,IP:127.0.0.1");

            ConditionWaiter.holds(
                    "the new certificate is presented",
                    () -> presentedNames(second).contains("renewed.example.com"));
            assertServed(before);
        }
        awaitOwnClientsReachBothServers();
    }

    private static String presentedNames(Running node) {
        try (SSLSocket socket = (SSLSocket) node.certificates()
                .trustingContext()
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), TestServer.port(node.server()))) {
            return ((X509Certificate) socket.getSession().getPeerCertificates()[0])
                    .getSubjectAlternativeNames()
                    .toString();
        } catch (IOException | CertificateException e) {
            throw new AssertionError(e);
        }
    }

    private static void awaitOwnClientsReachBothServers() {
        for (Running node : List.of(first, second)) {
            try (Admin admin = Admin.create(node.server().ownClientConfigs())) {
                ConditionWaiter.holds(
                        "the server's own client is a super user on both servers",
                        () -> catchThrowable(() -> assertSuperUserOnBothServers(admin)) == null);
            }
        }
    }

    private static void assertSuperUserOnBothServers(Admin admin) throws Exception {
        List<Integer> ids =
                admin.describeCluster().nodes().get().stream().map(Node::id).toList();
        assertThat(admin.describeLogDirs(ids).allDescriptions().get()).hasSize(2);
    }

    @Test
    @Nightly
    void ownClientOfAServerThatJoinsAndLeavesIsNeverRefused(@TempDir Path directory) throws Exception {
        try (CapturedLogMessages log = new CapturedLogMessages()) {
            Running passing = Running.start(directory);
            try {
                assertOwnClientListsGroups(passing);
                passing.server().leave();
                assertOwnClientListsGroups(passing);
            } finally {
                passing.stop();
            }
            assertThat(log.lines(Level.WARNING)).noneMatch(line -> line.contains("no such user"));
        }
    }

    private static void assertOwnClientListsGroups(Running node) throws Exception {
        try (Admin admin = Admin.create(node.server().ownClientConfigs())) {
            assertThat(admin.listGroups().all().get()).isEmpty();
        }
    }

    @Test
    @Nightly
    void serverThatIsNotRegisteredLosesItsConnectionWithoutARefusal() throws IOException {
        try (RawClient client = first.connect()) {
            client.call(handshake("SCRAM-SHA-512"));

            assertThatThrownBy(() -> LoginMessages.authenticate(client, "n,,n=server:unknown,r=nonce"))
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    @Nightly
    void ownClientDoesNotTrustAServerThatIsNotRegistered(@TempDir Path directory) throws StartupException {
        try (SecureServer foreign = SecureServer.start(directory)) {
            Map<String, Object> settings = first.server().ownClientConfigs();
            settings.put("bootstrap.servers", foreign.server().kafkaAddress());
            try (Admin admin = Admin.create(settings)) {
                assertThatThrownBy(() -> admin.describeCluster().nodes().get())
                        .hasCauseInstanceOf(SslAuthenticationException.class);
            }
        }
    }

    @Test
    @Nightly
    void healthCheckPassesOnlyOverTls() {
        InetSocketAddress port =
                new InetSocketAddress(InetAddress.getLoopbackAddress(), TestServer.port(first.server()));

        assertThat(KafkaPortHealthCheck.answers(port, Optional.empty())).isFalse();
        // A server sends a heartbeat only after its own check has passed.
        ConditionWaiter.holds(
                "both servers send heartbeats",
                () -> stores.process().servers().all().stream()
                                .filter(server -> server.heartbeats() > 0)
                                .count()
                        == 2);
    }
}

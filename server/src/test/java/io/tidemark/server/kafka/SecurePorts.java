package io.tidemark.server.kafka;

import io.tidemark.TestProcess;
import io.tidemark.api.TestDependencies;
import io.tidemark.server.SystemEnvironment;
import io.tidemark.server.access.SecureServer;
import io.tidemark.server.access.Security;
import io.tidemark.server.access.SecurityOptionException;
import io.tidemark.server.access.SecurityOptions;
import io.tidemark.server.access.TestCertificates;
import io.tidemark.server.http.HttpAccessSettings;
import io.tidemark.server.http.HttpListener;
import io.tidemark.server.http.HttpRequestDispatcher;
import io.tidemark.server.http.SecureHttpClient;
import io.tidemark.server.runtime.ServerEnvironment;
import io.tidemark.server.runtime.ServerHeap;
import io.tidemark.server.runtime.VirtualEnvironment;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Both ports of a server whose certificate and logins have a clock that the test moves. All else runs in real time. */
final class SecurePorts implements AutoCloseable {
    final VirtualEnvironment time = new VirtualEnvironment();
    private final TestServer stores = new TestServer();
    final TestProcess process = stores.process();
    final TestCertificates authority;
    final KafkaServer kafka;
    final SecureHttpClient http;
    private final Security security;
    private final HttpListener listener;

    /** @param age how much time has passed for the certificate when the ports open */
    SecurePorts(Path directory, Optional<SecurityOptions.Issuer> issuer, Duration age)
            throws IOException, SecurityOptionException {
        authority = new TestCertificates(directory);
        TestCertificates.Issued files = authority.issue("server", TestCertificates.THIS_MACHINE);
        time.clock().setMillis(System.currentTimeMillis());
        security = Security.start(
                new SecurityOptions(
                        files.certificate(),
                        files.key(),
                        issuer,
                        Optional.of(SecureServer.passwordOf(SecureServer.ADMIN))),
                stores.access(),
                time);
        time.clock().advance(age);
        ServerEnvironment system = SystemEnvironment.create();
        kafka = KafkaServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                process.services(),
                TestServer.CLUSTER_ID,
                MultiServerGroupsIT.SHARED,
                Optional.of(security),
                system);
        HttpRequestDispatcher requests = new HttpRequestDispatcher(
                TestDependencies.of(process, "local", system.clock()),
                List.of(),
                ServerHeap.ofThisProcess(ServerHeap.Stores.DIRECTORY, true),
                system);
        listener = HttpListener.prepare(0, HttpAccessSettings.LOCAL, requests, Optional.of(security))
                .listen();
        http = new SecureHttpClient(
                HttpClient.newBuilder().sslContext(authority.trustingContext()).build(), listener.url(), Map.of());
    }

    RawClient connect() throws IOException {
        return LoginMessages.connect(authority, TestServer.port(kafka));
    }

    @Override
    public void close() {
        listener.stop(Duration.ZERO);
        kafka.close();
        security.close();
        stores.close();
    }
}

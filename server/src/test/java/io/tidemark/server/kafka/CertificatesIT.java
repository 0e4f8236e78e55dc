package io.tidemark.server.kafka;
import io.tidemark.server.runtime.VirtualEnvironment;
import io.tidemark.api.HandlerDependencies;
import java.nio.file.Path;
import java.net.InetAddress;
import io.tidemark.server.access.TestCertificates;
import org.junit.jupiter.params.provider.CsvSource;
import io.tidemark.server.http.HttpListener;
import io.tidemark.server.access.SecureServer;
import io.tidemark.server.http.SecureHttpClient;
import io.tidemark.server.SystemEnvironment;
import java.net.http.HttpClient;
import java.io.IOException;
import io.tidemark.server.access.SecurityOptions;
import io.tidemark.server.runtime.ServerHeap;
import io.tidemark.server.LoggedLines;
import org.junit.jupiter.api.io.TempDir;
import java.net.InetSocketAddress;
import java.util.Map;
import io.tidemark.store.ConditionWaiter;
import org.junit.jupiter.api.parallel.Isolated;
import java.util.Optional;
import io.tidemark.server.access.Security;
import io.tidemark.server.http.HttpAccessSettings;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.api.Test;
import java.time.Clock;
import java.util.List;
import io.tidemark.server.runtime.HealthLog;
import io.tidemark.server.http.HttpRequestDispatcher;
import io.tidemark.Tidemark;
import static org.assertj.core.api.Assertions.assertThat;

/** What both ports do with keys in older formats, and with a certificate that has expired. */
@Isolated // captures the log
final class CertificatesIT {
@TempDir
Path directory;

@ParameterizedTest
@CsvSource({"genrsa -traditional -out old.key 2048, RSA", "ecparam -genkey -name prime256v1 -out old.key, EC", "ecparam -genkey -name secp521r1 -noout -out old.key, EC"})
void keyInPkcs1OrSec1ServesBothPorts(String command, String kind, @TempDir Path other) throws Exception {
TestCertificates authority = new TestCertificates(other);
authority.openssl(command);
authority.openssl("req -x509 -key old.key -days 90 -subj /CN=old -CA ca.pem -CAkey ca.key -out old.pem -addext subjectAltName=" + TestCertificates.THIS_MACHINE);
assertThat(other.resolve("old.key")).content().contains("BEGIN " + kind + " PRIVATE KEY");
SecurityOptions old = options(new TestCertificates.Issued(other.resolve("old.pem"), other.resolve("old.key")));

try (SecureServer started = SecureServer.start(directory, options -> options.withSecurity(old))) {
SecureServer secure = new SecureServer(started.server(), authority, started.issuer());
assertThat(SecureHttpClient.of(secure).get("/healthz").statusCode()).isEqualTo(200);
try (RawClient client = RawClient.loggedIn(secure, SecureServer.ADMIN)) {
LoginMessages.assertServed(client);
}
}
}

/** Only the clock of the certificate moves, so the clients are like health checks that accept any certificate. */
@Test
void serverWithAnExpiredCertificateIsNotHealthyButKeepsItsHeartbeats() throws Exception {
TestCertificates authority = new TestCertificates(directory);
SecurityOptions options = options(authority.issue("server", TestCertificates.THIS_MACHINE));
VirtualEnvironment time = new VirtualEnvironment();
time.clock().setMillis(System.currentTimeMillis());
try (TestServer stores = new TestServer();
Security security = Security.start(options, stores.access(), time);
LoggedLines log = new LoggedLines(HealthLog.NAME)) {
Tidemark process = stores.process();
time.clock().advance(Duration.ofDays(91));
KafkaServer kafka = KafkaServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), process, TestServer.CLUSTER_ID, MultiServerGroupsIT.SHARED, Optional.of(security), SystemEnvironment.create());
HttpListener listener = listen(process, security);
try (kafka) {
SecureHttpClient http = new SecureHttpClient(HttpClient.newBuilder().sslContext(authority.trustingContext()).build(), listener.url(), Map.of());
ConditionWaiter.holds("two heartbeats", () -> process.servers().all().get(0).heartbeats() >= 2);

assertThat(log.take()).doesNotContain("the server is healthy");
assertThat(http.get("/healthz").statusCode()).isEqualTo(503);

time.clock().setMillis(System.currentTimeMillis());
assertThat(http.get("/healthz").statusCode()).isEqualTo(200);
ConditionWaiter.holds("it is healthy", () -> log.take().contains("the server is healthy"));
} finally {
listener.stop(Duration.ZERO);
}
}
}

private static HttpListener listen(Tidemark process, Security security) throws IOException {
HttpRequestDispatcher requests = new HttpRequestDispatcher(new HandlerDependencies(process, "local", Clock.systemUTC()), List.of(), ServerHeap.ofThisProcess(ServerHeap.Stores.DIRECTORY, true), SystemEnvironment.create());
return HttpListener.prepare(0, HttpAccessSettings.LOCAL, requests, Optional.of(security)).listen();
}

private static SecurityOptions options(TestCertificates.Issued files) {
return new SecurityOptions(files.certificate(), files.key(), Optional.empty(), Optional.of(SecureServer.passwordOf(SecureServer.ADMIN)));
}
}

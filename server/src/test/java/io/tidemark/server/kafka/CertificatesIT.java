package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.server.LoggedLines;
import io.tidemark.server.access.SecureServer;
import io.tidemark.server.access.SecurityOptions;
import io.tidemark.server.access.TestCertificates;
import io.tidemark.server.http.SecureHttpClient;
import io.tidemark.server.runtime.HealthLog;
import io.tidemark.store.ConditionWaiter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What both ports do with keys in older formats, and with a certificate that has expired. */
@Isolated // captures the log
@Exhaustive
@Nightly
final class CertificatesIT {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "genrsa -traditional -out old.key 2048, RSA",
        "ecparam -genkey -name prime256v1 -out old.key, EC",
        "ecparam -genkey -name secp521r1 -noout -out old.key, EC"
    })
    void keyInPkcs1OrSec1ServesBothPorts(String command, String kind, @TempDir Path other) throws Exception {
        TestCertificates authority = new TestCertificates(other);
        authority.openssl(command);
        authority.openssl(
                "req -x509 -key old.key -days 90 -subj /CN=old -CA ca.pem -CAkey ca.key -out old.pem -addext subjectAltName="
                        + TestCertificates.THIS_MACHINE);
        assertThat(other.resolve("old.key")).content().contains("BEGIN " + kind + " PRIVATE KEY");
        SecurityOptions old = new SecurityOptions(
                other.resolve("old.pem"),
                other.resolve("old.key"),
                Optional.empty(),
                Optional.of(SecureServer.passwordOf(SecureServer.ADMIN)));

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
        try (LoggedLines log = new LoggedLines(HealthLog.NAME);
                SecurePorts server = new SecurePorts(directory, Optional.empty(), Duration.ofDays(91))) {
            ConditionWaiter.holds(
                    "two heartbeats",
                    () -> server.process.servers().all().get(0).heartbeats() >= 2);

            assertThat(log.take()).doesNotContain("the server is healthy");
            assertThat(server.http.get("/healthz").statusCode()).isEqualTo(503);

            server.time.clock().setMillis(System.currentTimeMillis());
            assertThat(server.http.get("/healthz").statusCode()).isEqualTo(200);
            ConditionWaiter.holds("it is healthy", () -> log.take().contains("the server is healthy"));
        }
    }
}

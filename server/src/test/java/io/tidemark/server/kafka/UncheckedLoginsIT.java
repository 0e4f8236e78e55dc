package io.tidemark.server.kafka;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static io.tidemark.server.access.SecureServer.passwordOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.server.LoggedLines;
import io.tidemark.server.access.AccessLog;
import io.tidemark.server.access.TestIssuer;
import io.tidemark.server.http.SecureHttpClient;
import io.tidemark.store.ConditionWaiter;
import java.io.EOFException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A login that the server has not checked gets an answer after which the client tries again. */
@Isolated // captures the log
@Exhaustive
@Nightly
final class UncheckedLoginsIT {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {ADMIN, "nobody"})
    void passwordAfterThreeWrongOnesGets429OrAClosedConnection(String name) throws Exception {
        try (SecurePorts server = new SecurePorts(directory, Optional.empty(), Duration.ZERO);
                RawClient client = server.connect()) {
            guess(server, name);

            HttpResponse<String> answer = server.http.as(name).get("topics");

            assertThat(answer.statusCode()).isEqualTo(429);
            assertThat(answer.headers().map()).containsKey("retry-after").doesNotContainKey("www-authenticate");
            assertThatThrownBy(() -> LoginMessages.withPassword(client, name, passwordOf(name)))
                    .isInstanceOf(EOFException.class);
        }
    }

    @Test
    void javaClientWithTheRightPasswordGetsInWhenTheSecondHasPassed() throws Exception {
        try (SecurePorts server = new SecurePorts(directory, Optional.empty(), Duration.ZERO);
                LoggedLines log = new LoggedLines(AccessLog.class.getName())) {
            guess(server, ADMIN);
            try (Admin admin = Admin.create(Map.of(
                    "bootstrap.servers",
                    server.kafka.bootstrapServers(),
                    "security.protocol",
                    "SASL_SSL",
                    "ssl.truststore.type",
                    "PEM",
                    "ssl.truststore.location",
                    server.authority.ca().toString(),
                    "sasl.mechanism",
                    "PLAIN",
                    "sasl.jaas.config",
                    "%s required username=admin password=\"%s\";"
                            .formatted(PlainLoginModule.class.getName(), passwordOf(ADMIN))))) {
                Future<String> cluster = admin.describeCluster().clusterId();
                ConditionWaiter.holds(
                        "a login was put off", () -> log.take().toString().contains("was not checked"));

                server.time.clock().advance(Duration.ofSeconds(1));

                assertThat(cluster.get()).isEqualTo(TestServer.CLUSTER_ID);
            }
        }
    }

    private static void guess(SecurePorts server, String name) {
        for (int i = 0; i < 3; i++) {
            assertThat(server.http
                            .with("Authorization", SecureHttpClient.basic(name, "guess" + i))
                            .get("topics")
                            .statusCode())
                    .isEqualTo(401);
        }
    }

    @Test
    void serverWithoutTheIssuersKeysServesPasswordsAndLaterTokens() throws Exception {
        TestIssuer issuer = new TestIssuer(directory);
        Path keys = Path.of(issuer.options().keys());
        Path away = Files.move(keys, directory.resolve("away"));
        String token = issuer.token("app", Duration.ofHours(1));
        try (SecurePorts server = new SecurePorts(directory, Optional.of(issuer.options()), Duration.ZERO)) {
            SecureHttpClient app = server.http.with("Authorization", "Bearer " + token);
            assertThat(server.http.as(ADMIN).get("topics").statusCode()).isEqualTo(200);
            assertThat(app.get("topics").statusCode()).isEqualTo(503);
            try (RawClient client = server.connect()) {
                assertThatThrownBy(() -> LoginMessages.withToken(client, token)).isInstanceOf(EOFException.class);
            }

            Files.move(away, keys);
            server.time.advance(Duration.ofSeconds(1));

            assertThat(app.get("topics").statusCode()).isEqualTo(200);
        }
    }
}

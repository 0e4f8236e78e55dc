package io.tidemark.server.kafka;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static io.tidemark.server.access.SecureServer.passwordOf;
import static io.tidemark.server.kafka.LoginMessages.assertServed;
import static io.tidemark.server.kafka.LoginMessages.authenticate;
import static io.tidemark.server.kafka.LoginMessages.bearer;
import static io.tidemark.server.kafka.LoginMessages.describeCluster;
import static io.tidemark.server.kafka.LoginMessages.handshake;
import static io.tidemark.server.kafka.LoginMessages.withPassword;
import static io.tidemark.server.kafka.LoginMessages.withToken;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.tidemark.Exhaustive;
import io.tidemark.server.StartupException;
import io.tidemark.server.access.Scram;
import io.tidemark.server.access.SecureServer;
import io.tidemark.server.access.TestIssuer;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslHandshakeResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a connection can do before its login, and after that login has ended. */
class KafkaLoginIT {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration SHORT = Duration.ofSeconds(5);

    private static Path directory;
    private static SecureServer secure;

    @BeforeAll
    static void start(@TempDir Path files) throws StartupException {
        directory = files;
        secure = SecureServer.start(directory);
    }

    @AfterAll
    static void stop() {
        secure.close();
    }

    private static int port() {
        return URI.create("kafka://" + secure.server().kafkaAddress()).getPort();
    }

    private static RawClient connect() throws IOException {
        return LoginMessages.connect(secure.certificates(), port());
    }

    @Test
    @Exhaustive
    void everyServedRequestWithoutALoginClosesTheConnection() throws IOException {
        List<ApiVersionsResponseData.ApiVersion> served;
        try (RawClient client = connect()) {
            served = List.copyOf(((ApiVersionsResponse) client.call(new ApiVersionsRequest.Builder().build()))
                    .data()
                    .apiKeys());
        }
        assertThat(served).hasSizeGreaterThan(50);
        for (ApiVersionsResponseData.ApiVersion each : served) {
            ApiKeys api = ApiKeys.forId(each.apiKey());
            if (api == ApiKeys.API_VERSIONS || api == ApiKeys.SASL_HANDSHAKE) {
                continue;
            }
            try (RawClient client = connect()) {
                RequestHeader header = RawClient.header(api, each.maxVersion());
                client.send(RawClient.withSize(RequestUtils.serialize(
                        header.data(), header.headerVersion(), api.messageType.newRequest(), each.maxVersion())));

                assertThat(client.isClosedByServer()).as("%s", api).isTrue();
            }
        }
    }

    @Test
    @Exhaustive
    void requestWithoutTlsGetsNoResponse() throws IOException {
        try (RawClient client = new RawClient(port())) {
            assertThatThrownBy(() -> client.call(describeCluster())).isInstanceOf(IOException.class);
        }
    }

    @Test
    void namingAUserWithScramIsNoLogin() throws IOException {
        try (RawClient client = connect()) {
            client.call(handshake("SCRAM-SHA-512"));
            assertThat(authenticate(client, "n,,n=admin,r=nonce").error()).isEqualTo(Errors.NONE);

            assertThat(client.call(describeCluster()).errorCounts()).containsOnlyKeys(Errors.ILLEGAL_SASL_STATE);
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @Test
    void otherMechanismIsRefusedWithTheListOfThoseThatWork() throws IOException {
        try (RawClient client = connect()) {
            SaslHandshakeResponse response = (SaslHandshakeResponse) client.call(handshake("SCRAM-SHA-256"));

            assertThat(response.error()).isEqualTo(Errors.UNSUPPORTED_SASL_MECHANISM);
            assertThat(response.enabledMechanisms()).containsExactlyInAnyOrder("SCRAM-SHA-512", "PLAIN", "OAUTHBEARER");
        }
    }

    @Test
    void loginWithAPasswordCannotBeReplaced() throws IOException {
        try (RawClient client = connect()) {
            withPassword(client, ADMIN, passwordOf(ADMIN));

            assertThat(client.call(handshake("PLAIN")).errorCounts()).containsOnlyKeys(Errors.ILLEGAL_SASL_STATE);
            assertServed(client);
        }
    }

    @Test
    void changedPasswordClosesOnlyTheConnectionsOfThatUser() throws IOException {
        secure.addUser("changed");
        try (RawClient changed = connect();
                RawClient other = connect();
                RawClient again = connect()) {
            assertThat(withPassword(changed, "changed", passwordOf("changed"))).isEqualTo(Errors.NONE);
            withPassword(other, ADMIN, passwordOf(ADMIN));

            secure.security().rules().change(store -> store.putUser("changed", Scram.credentialOf("another")));

            assertThat(changed.isClosedByServer()).isTrue();
            assertServed(other);
            assertThat(withPassword(again, "changed", passwordOf("changed")))
                    .isEqualTo(Errors.SASL_AUTHENTICATION_FAILED);
        }
    }

    @Test
    @Exhaustive
    void unsignedExpiredAndForeignTokensAreRefused() throws IOException {
        TestIssuer issuer = secure.issuer();
        Map<String, String> tokens = Map.of(
                "unsigned", issuer.unsigned("app"),
                "expired", issuer.token("app", Duration.ofSeconds(-1)),
                "other issuer", issuer.token("app", claims -> claims.setIssuer("https://other.example.com")),
                "other audience", issuer.token("app", claims -> claims.setAudience("other")),
                "other key", new TestIssuer(directory).token("app", HOUR),
                "no token", "text");
        for (Map.Entry<String, String> token : tokens.entrySet()) {
            try (RawClient client = connect()) {
                assertThat(withToken(client, token.getValue()))
                        .as(token.getKey())
                        .isEqualTo(Errors.SASL_AUTHENTICATION_FAILED);
                assertThat(client.isClosedByServer()).isTrue();
            }
        }
    }

    @Test
    void connectionHasOneTryWithAToken() throws IOException {
        try (RawClient client = connect()) {
            client.call(handshake("OAUTHBEARER"));
            authenticate(client, bearer("wrong"));

            assertThat(authenticate(client, bearer(secure.issuer().token("app", HOUR)))
                            .error())
                    .isEqualTo(Errors.SASL_AUTHENTICATION_FAILED);
        }
    }

    @Test
    void tokenWithTheSubjectAdminIsNotThatUser() throws IOException {
        try (RawClient client = connect()) {
            assertThat(withToken(client, secure.issuer().token(ADMIN, HOUR))).isEqualTo(Errors.NONE);

            assertThat(client.call(new DescribeAclsRequest.Builder(AclBindingFilter.ANY).build())
                            .errorCounts())
                    .containsOnlyKeys(Errors.CLUSTER_AUTHORIZATION_FAILED);
        }
    }

    @Test
    @Exhaustive
    void onlyARenewedLoginOutlastsItsFirstToken() throws IOException {
        try (RawClient renewed = connect();
                RawClient expired = connect()) {
            renewed.call(new ApiVersionsRequest.Builder().build());
            expired.call(new ApiVersionsRequest.Builder().build());
            String token = secure.issuer().token("app", SHORT);
            Instant end = Instant.now().plus(SHORT);
            assertThat(withToken(renewed, token)).isEqualTo(Errors.NONE);
            assertThat(withToken(expired, token)).isEqualTo(Errors.NONE);
            ConditionWaiter.holds("the token has expired", () -> Instant.now().isAfter(end));

            assertThat(withToken(renewed, secure.issuer().token("app", HOUR))).isEqualTo(Errors.NONE);
            expired.send(describeCluster());

            assertServed(renewed);
            assertThat(expired.isClosedByServer()).isTrue();
        }
    }

    @Test
    @Exhaustive
    void renewalWaitsForAllEarlierResponses() throws Exception {
        secure.allow("jwt:reader", AclOperation.READ, ResourceType.TOPIC, "large");
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                secure.clientSettings(ADMIN), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < 12; i++) {
                producer.send(new ProducerRecord<>("large", new byte[1_000_000]))
                        .get();
            }
        }
        try (RawClient client = connect()) {
            withToken(client, secure.issuer().token("reader", HOUR));

            RequestHeader waiting = client.send(fetchFrom(12));
            RequestHeader large = client.send(fetchFrom(0));
            RequestHeader renewal = client.send(handshake("OAUTHBEARER"));

            assertThat(recordBytes(client.receive(waiting))).isZero();
            assertThat(recordBytes(client.receive(large))).isGreaterThan(4_000_000);
            assertThat(client.receive(renewal).errorCounts()).containsOnlyKeys(Errors.NONE);
            assertThat(authenticate(client, bearer(secure.issuer().token("reader", HOUR)))
                            .sessionLifetimeMs())
                    .isPositive();
            assertServed(client);
        }
    }

    private static AbstractRequest fetchFrom(long offset) {
        FetchRequest.PartitionData partition =
                new FetchRequest.PartitionData(Uuid.ZERO_UUID, offset, 0, 16 << 20, Optional.empty());
        return FetchRequest.Builder.forConsumer((short) 12, 300, 1, Map.of(new TopicPartition("large", 0), partition))
                .build();
    }

    private static int recordBytes(AbstractResponse response) {
        assertThat(response.errorCounts()).containsOnlyKeys(Errors.NONE);
        return FetchResponse.recordsSize(((FetchResponse) response)
                .data()
                .responses()
                .get(0)
                .partitions()
                .get(0));
    }

    @Test
    void renewalAsAnotherUserFailsEvenIfTheClientGoesOn() throws IOException {
        try (RawClient client = connect()) {
            withToken(client, secure.issuer().token("first", HOUR));
            client.call(handshake("OAUTHBEARER"));
            byte[] other = bearer(secure.issuer().token("second", HOUR)).getBytes(UTF_8);

            RequestHeader renewal = client.send(
                    new SaslAuthenticateRequest.Builder(new SaslAuthenticateRequestData().setAuthBytes(other)).build());
            client.send(describeCluster());

            assertThat(client.receive(renewal).errorCounts()).containsOnlyKeys(Errors.SASL_AUTHENTICATION_FAILED);
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    /** Uses the settings that the guide prints. */
    @Test
    @Exhaustive
    void javaClientGetsANewTokenFromTheIssuerAndOutlastsItsFirstOne() throws Exception {
        AtomicInteger issued = new AtomicInteger();
        HttpServer site = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        site.createContext("/token", exchange -> {
            Instant end = Instant.now().plus(issued.getAndIncrement() == 0 ? SHORT : HOUR);
            String token = secure.issuer().token("java", claims -> {
                claims.setIssuedAtToNow();
                claims.setClaim("exp", end.getEpochSecond());
            });
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(("{\"access_token\":\"" + token + "\"}").getBytes(UTF_8));
            exchange.close();
        });
        site.start();
        String url = "http://127.0.0.1:" + site.getAddress().getPort() + "/token";
        System.setProperty(BrokerSecurityConfigs.ALLOWED_SASL_OAUTHBEARER_URLS_CONFIG, url);
        String guide = Files.readString(Path.of("../docs/reference/server.md"));
        int start = guide.indexOf("\nsasl.mechanism=OAUTHBEARER");
        Properties settings = new Properties();
        settings.putAll(secure.clientSettings(ADMIN));
        settings.load(new StringReader(
                guide.substring(start, guide.indexOf("```", start)).replace("https://id.example.com/token", url)));

        try (Admin admin = Admin.create(settings)) {
            Instant end = Instant.now().plus(SHORT);
            ConditionWaiter.holds(
                    "the first token has ended",
                    () -> issued.get() > 1 && Instant.now().isAfter(end));

            assertThat(admin.describeCluster().nodes().get()).hasSize(1);
        } finally {
            site.stop(0);
        }
    }
}

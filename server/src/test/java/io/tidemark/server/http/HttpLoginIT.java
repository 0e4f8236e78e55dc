package io.tidemark.server.http;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static io.tidemark.server.http.SecureHttpClient.basic;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.server.access.Scram;
import io.tidemark.server.access.SecureServer;
import io.tidemark.server.access.TestCertificates;
import io.tidemark.server.access.TestIssuer;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests TLS and logins on the HTTP port. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HttpLoginIT {
    private static final String PARTNER = "https://partner.example.com";
    private static final String RECORD = "{'value':{'type':'STRING','data':'%s'}}";

    private static SecureServer secure;
    private static SecureHttpClient stranger;
    private static SecureHttpClient admin;
    private static int names;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        secure = SecureServer.start(
                directory,
                options -> options.withAccess(new HttpAccessSettings("127.0.0.1", Set.of(), Set.of(PARTNER))));
        stranger = SecureHttpClient.of(secure);
        admin = stranger.as(ADMIN);
    }

    @AfterAll
    static void stop() {
        secure.close();
    }

    @Test
    void logHasNoKeyAndNoSearchText() {
        admin.send("POST", "topics", "{'topic_name':'private'}");

        String log = logOf(() -> {
            assertThat(admin.get("topics/private/records?key=customer7&search=diagnosis")
                            .statusCode())
                    .isEqualTo(200);
            admin.send("POST", "topics/private/values?key=customer7", "{'note':'diagnosis'}");
            admin.send("POST", "topics/private/records:read", "{'key':'customer7','search':'diagnosis'}");
            admin.get("topics/private/histogram?search=diagnosis&from=customer7");
        });

        assertThat(log).contains("/topics/private/records status=200").doesNotContain("customer7", "diagnosis");
    }

    @Test
    void requestWithoutALoginIsAskedForAPassword() {
        for (String path : List.of("/", "/no/such/path", "topics")) {
            HttpResponse<String> answer = stranger.get(path);

            assertThat(answer.statusCode()).isEqualTo(401);
            assertThat(answer.headers().allValues("WWW-Authenticate"))
                    .containsExactly("Basic realm=\"Tidemark\", charset=\"UTF-8\"");
        }
    }

    @Test
    void passwordMayHaveColonsAndAnyLetters() {
        secure.security().rules().change(store -> store.putUser("zoe", Scram.credentialOf("a:b ü€")));

        HttpResponse<String> answer =
                stranger.with("Authorization", basic("zoe", "a:b ü€")).get("topics");

        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.headers().firstValue("Tidemark-User")).contains("zoe");
    }

    @Test
    void wrongCredentialsAreCountedAndNeverLogged(@TempDir Path other) {
        TestIssuer issuer = secure.issuer();
        List<String> wrong = List.of(
                basic(ADMIN, "wrong-secret"),
                basic("secret-as-name", "x"),
                basic(ADMIN, ""),
                basic("", ""),
                "Basic secret!",
                "Digest secret",
                "secret",
                "Bearer secret",
                "Bearer " + issuer.unsigned(ADMIN),
                "Bearer " + issuer.token(ADMIN, Duration.ofSeconds(-1)),
                "Bearer " + issuer.token(ADMIN, claims -> claims.setIssuer("https://other.example.com")),
                "Bearer " + issuer.token(ADMIN, claims -> claims.setAudience("other")),
                "Bearer " + new TestIssuer(other).token(ADMIN, Duration.ofHours(1)));
        double before = metric("tidemark_failed_logins_total{port=\"http\"}");

        String log = logOf(() -> {
            assertThat(admin.get("topics").statusCode()).isEqualTo(200);
            for (String credentials : wrong) {
                HttpResponse<String> answer =
                        stranger.with("Authorization", credentials).get("topics?access_token=secret");
                assertThat(answer.statusCode()).as(credentials).isEqualTo(401);
                assertThat(answer.body()).contains("Authentication failed").doesNotContain("secret");
            }
        });

        assertThat(metric("tidemark_failed_logins_total{port=\"http\"}")).isEqualTo(before + wrong.size());
        assertThat(log)
                .contains("failed login", "status=401", " user=admin")
                .doesNotContain(
                        "secret",
                        "eyJ",
                        basic(ADMIN, SecureServer.passwordOf(ADMIN)).substring(6))
                .doesNotContain(wrong);
    }

    @Test
    void tokenHasThePermissionsOfItsOwnUserAndNotOfAStoredOne() {
        String topic = newTopic();
        SecureHttpClient client =
                stranger.with("Authorization", "Bearer " + secure.issuer().token(ADMIN, Duration.ofHours(1)));
        double before = metric("tidemark_denied_requests_total{port=\"http\"}");

        assertThat(client.get("topics/" + topic).body())
                .contains("The user jwt:admin does not have the DESCRIBE permission");
        assertThat(metric("tidemark_denied_requests_total{port=\"http\"}")).isEqualTo(before + 1);
        secure.allow("jwt:admin", AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
        assertThat(client.get("topics/" + topic).statusCode()).isEqualTo(200);
    }

    @Test
    void idempotencyKeyBelongsToItsUser() {
        String topic = newTopic();
        SecureHttpClient user = newReader(topic);
        secure.allow(topic, AclOperation.WRITE, ResourceType.TOPIC, topic);

        assertThat(Stream.of(admin, user, admin, user)
                        .map(client -> client.with("Idempotency-Key", "order-1")
                                .json("POST", "topics/" + topic + "/records", RECORD.formatted("tea"))
                                .path("offset")
                                .asInt()))
                .containsExactly(1, 2, 1, 2);
    }

    @Test
    @Exhaustive
    void rememberedTokenIsRefusedWhenItHasExpired() {
        // On a slow machine, a token can expire before its first use. The server has then not remembered it.
        SecureHttpClient client = ConditionWaiter.until(
                () -> stranger.with("Authorization", "Bearer " + secure.issuer().token("brief", Duration.ofSeconds(3))),
                fresh -> fresh.get("topics").statusCode() == 200);

        // The first refusal has another text if the token expires during that request.
        ConditionWaiter.holds("the token is refused", () -> client.get("topics").statusCode() == 401);
        assertThat(client.get("topics").body()).contains("the token has expired");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/partitions/0/records?offset=0", "/records"})
    @Exhaustive
    void idleStreamOfARemovedUserEnds(String path) {
        String topic = newTopic();
        Iterator<String> lines = follow(topic, path);

        secure.security().rules().change(store -> store.removeUser(topic));

        assertThat(rest(lines)).doesNotContain("partition_id");
        assertThat(stranger.as(topic).get("topics").statusCode()).isEqualTo(401);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/partitions/0/records?offset=0", "/records"})
    @Exhaustive
    void streamSendsNothingAfterItsAclOrPasswordIsGone(String path) {
        String withoutAcl = newTopic();
        String withNewPassword = newTopic();
        Map<String, Iterator<String>> streams =
                Map.of(withoutAcl, follow(withoutAcl, path), withNewPassword, follow(withNewPassword, path));

        secure.security().rules().change(store -> {
            store.removeAcls(
                    List.of(SecureServer.allowing(withoutAcl, AclOperation.READ, ResourceType.TOPIC, withoutAcl)));
            store.putUser(withNewPassword, Scram.credentialOf("another-password"));
        });

        streams.forEach((topic, lines) -> {
            admin.json("POST", "topics/" + topic + "/records", RECORD.formatted("later"));
            assertThat(rest(lines)).doesNotContain("later", "bGF0ZXI");
        });
    }

    @Test
    void longPollOfARemovedUserIsRefused() {
        String topic = newTopic();
        SecureHttpClient user = newReader(topic);
        assertThat(user.get("topics").statusCode()).isEqualTo(200);
        CompletableFuture<HttpResponse<String>> poll = CompletableFuture.supplyAsync(
                () -> user.get("topics/" + topic + "/partitions/0/records?offset=1&max_wait_ms=20000"));
        assertThat(user.get("topics/" + topic + "/partitions/0/records?offset=1&max_wait_ms=200")
                        .statusCode())
                .isEqualTo(200);

        secure.security().rules().change(store -> store.removeUser(topic));

        assertThat(poll.join().statusCode()).isEqualTo(401);
    }

    @Test
    void loginIsCheckedBeforeTheBodyIsAskedFor() throws IOException {
        for (String path : List.of("POST /v3/clusters/local/topics", "GET /healthz")) {
            try (SSLSocket socket = connect()) {
                String head =
                        path + " HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\nContent-Length: 5000000\r\n"
                                + "Authorization: " + basic("nobody", "wrong") + "\r\n\r\n";
                socket.getOutputStream().write(head.getBytes(ISO_8859_1));

                assertThat(new String(socket.getInputStream().readNBytes(12), ISO_8859_1))
                        .isEqualTo("HTTP/1.1 401");
            }
        }
    }

    @Test
    @Exhaustive
    void largeBodyArrivesWholeBehindTheFirstCheckOfAPassword() {
        String topic = newTopic();
        SecureHttpClient user = newReader(topic);
        secure.allow(topic, AclOperation.WRITE, ResourceType.TOPIC, topic);
        String body = RECORD.formatted("x".repeat(900_000));

        assertThat(user.json("POST", "topics/" + topic + "/records", body)
                        .at("/value/size")
                        .asInt())
                .isEqualTo(900_000);
        assertThat(stranger.as("nobody")
                        .send("POST", "topics/" + topic + "/records", body)
                        .statusCode())
                .isEqualTo(401);
    }

    @Test
    void pipelinedRequestDoesNotInheritALogin() throws IOException {
        String user = newTopic();
        secure.addUser(user);
        String head = "GET /v3/clusters HTTP/1.1\r\nHost: kafka.example.com\r\n";
        try (SSLSocket socket = connect()) {
            String both =
                    head + "Authorization: " + basic(user, SecureServer.passwordOf(user)) + "\r\n\r\n" + head + "\r\n";
            socket.getOutputStream().write(both.getBytes(ISO_8859_1));

            assertThat(new String(socket.getInputStream().readAllBytes(), ISO_8859_1))
                    .containsSubsequence("HTTP/1.1 200", "HTTP/1.1 401");
        }
    }

    @Test
    void otherSitesCannotUseTheLoginThatABrowserHasStored() {
        String own = secure.server().url().toString();
        for (String origin : List.of("https://other.example.com", "null", own.replace("https:", "http:"))) {
            assertThat(admin.with("Origin", origin)
                            .send("POST", "producers", "{}")
                            .statusCode())
                    .isEqualTo(403);
        }
        assertThat(admin.with("Origin", own).send("POST", "producers", "{}").statusCode())
                .isEqualTo(200);
        HttpResponse<String> preflight = stranger.with("Origin", PARTNER)
                .with("Access-Control-Request-Method", "GET")
                .with("Access-Control-Request-Headers", "authorization")
                .send("OPTIONS", "topics", "");
        assertThat(preflight.statusCode()).isEqualTo(204);
        for (HttpResponse<String> answer :
                List.of(preflight, admin.with("Origin", PARTNER).get("topics"))) {
            assertThat(answer.headers().map())
                    .containsKey("access-control-allow-origin")
                    .doesNotContainKey("access-control-allow-credentials");
        }
    }

    @Test
    void plainHttpIsToldToUseHttpsEvenWithTheRightPassword() throws IOException {
        RawHttpClient.RawResponse answer = new RawHttpClient(secure.server().url())
                .send("GET /v3/clusters HTTP/1.1\r\nHost: localhost\r\nAuthorization: "
                        + basic(ADMIN, SecureServer.passwordOf(ADMIN)) + "\r\n\r\n");

        assertThat(answer.status()).hasValue(400);
        assertThat(StrictJsonMapper.read(answer.body().orElseThrow())
                        .path("message")
                        .asText())
                .isEqualTo("This port requires TLS. Use a URL that starts with https://");
    }

    @Test
    @Exhaustive
    void newConnectionsGetAChangedCertificateWhileStreamsGoOn() {
        String topic = newTopic();
        Iterator<String> lines = follow(topic, "/records?value_format=string");
        X509Certificate first = certificate();

        secure.certificates().issue("server", TestCertificates.THIS_MACHINE);

        ConditionWaiter.holds(
                "the port has the new certificate", () -> !certificate().equals(first));
        admin.json("POST", "topics/" + topic + "/records", RECORD.formatted("later"));
        assertThat(Stream.generate(lines::next).anyMatch(line -> line.contains("later")))
                .isTrue();
    }

    private static X509Certificate certificate() {
        try (SSLSocket socket = connect()) {
            socket.startHandshake();
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static SSLSocket connect() throws IOException {
        return (SSLSocket) secure.certificates()
                .trustingContext()
                .getSocketFactory()
                .createSocket("127.0.0.1", secure.server().url().getPort());
    }

    @Test
    @Exhaustive
    void adminGetsAStreamWhileAnotherUserHasAllOfThem() {
        String topic = newTopic();
        String path = "topics/" + topic + "/partitions/0/records?offset=0";
        SecureHttpClient reader = newReader(topic);
        List<HttpResponse<Stream<String>>> streams = new ArrayList<>();
        try {
            do {
                streams.add(reader.events(path));
            } while (streams.getLast().statusCode() == 200);
            assertThat(streams.getLast().statusCode()).isEqualTo(503);

            streams.add(admin.events(path));

            assertThat(streams.getLast().statusCode()).isEqualTo(200);
        } finally {
            streams.forEach(stream -> stream.body().close());
        }
    }

    /** Returns the name of a new topic with one record. */
    private static String newTopic() {
        String topic = "name" + names++;
        admin.json("POST", "topics", "{'topic_name':'" + topic + "'}");
        admin.json("POST", "topics/" + topic + "/records", RECORD.formatted("first"));
        return topic;
    }

    /** Adds a user who has the name of the topic, and may read it. */
    private static SecureHttpClient newReader(String topic) {
        secure.addUser(topic);
        secure.allow(topic, AclOperation.READ, ResourceType.TOPIC, topic);
        return stranger.as(topic);
    }

    /** Returns the lines of a new reader's stream that come after the first record. */
    private static Iterator<String> follow(String topic, String path) {
        HttpResponse<Stream<String>> stream = newReader(topic).events("topics/" + topic + path);
        assertThat(stream.statusCode()).isEqualTo(200);
        Iterator<String> lines = stream.body().iterator();
        assertThat(Stream.generate(lines::next).anyMatch(line -> line.startsWith("data:")))
                .isTrue();
        return lines;
    }

    /** Waits for the end of a stream. */
    private static String rest(Iterator<String> lines) {
        StringBuilder text = new StringBuilder();
        lines.forEachRemaining(text::append);
        return text.toString();
    }

    private static double metric(String name) {
        return admin.get("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }

    /** Returns what the server logs at all levels. */
    private static String logOf(Runnable work) {
        List<String> lines = new CopyOnWriteArrayList<>();
        Handler capture = new Handler() {
            @Override
            public void publish(LogRecord logged) {
                lines.add(new SimpleFormatter().format(logged));
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        Logger ours = Logger.getLogger("io.tidemark");
        Level level = ours.getLevel();
        ours.setLevel(Level.ALL);
        Logger.getLogger("").addHandler(capture);
        try {
            work.run();
        } finally {
            Logger.getLogger("").removeHandler(capture);
            ours.setLevel(level);
        }
        return String.join("", lines);
    }
}

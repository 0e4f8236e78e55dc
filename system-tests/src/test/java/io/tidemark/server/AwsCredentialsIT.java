package io.tidemark.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.Nightly;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts the server with each source of AWS credentials. One HTTP server on the loopback address stands in for STS, SSO
 * and two empty stores, and records with which access keys the stores are called.
 */
class AwsCredentialsIT {
    private static final String ROLE = "arn:aws:iam::111122223333:role/log";
    private static final String SSO_PROFILE = """
        [profile work]
        sso_session = company
        sso_account_id = 111122223333
        sso_role_name = log
        [sso-session company]
        sso_region = us-east-1
        sso_start_url = https://sso.example/start
        """;

    private final Set<String> keysOfStoreCalls = ConcurrentHashMap.newKeySet();
    private volatile boolean refusesRoles;
    private HttpServer aws;

    @TempDir
    Path home;

    @BeforeEach
    void startAws() throws IOException {
        aws = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        aws.createContext("/", this::answer);
        aws.start();
    }

    @AfterEach
    void stopAws() {
        aws.stop(0);
    }

    @Test
    void profileCanAssumeARole() throws Exception {
        config("""
            [profile work]
            role_arn = %s
            source_profile = own
            [profile own]
            aws_access_key_id = OWN
            aws_secret_access_key = secret
            """.formatted(ROLE));

        assertStartsWithKey("AssumeRole", "AWS_PROFILE=work");
    }

    @Test
    @Nightly
    void webIdentityTokenIsExchanged() throws Exception {
        assertStartsWithKey("AssumeRoleWithWebIdentity", webIdentity());
    }

    @Test
    @Nightly
    void ssoLoginIsUsed() throws Exception {
        config(SSO_PROFILE);
        byte[] hash = MessageDigest.getInstance("SHA-1").digest("company".getBytes(UTF_8));
        Files.writeString(
                Files.createDirectories(home.resolve(".aws/sso/cache"))
                        .resolve(HexFormat.of().formatHex(hash) + ".json"),
                "{\"accessToken\":\"token\",\"expiresAt\":\"2100-01-01T00:00:00Z\"}");

        assertStartsWithKey("Sso", "AWS_PROFILE=work");
    }

    @Test
    @Nightly
    void missingSsoLoginIsNamed() throws Exception {
        config(SSO_PROFILE);

        assertThat(errorOfStart("AWS_PROFILE=work"))
                .startsWith("tidemark: no AWS credentials found: set AWS_PROFILE and log in")
                .contains("profileName=work", "aws sso login");
    }

    @Test
    @Nightly
    void refusedRoleIsNamed() throws Exception {
        refusesRoles = true;

        assertThat(errorOfStart(webIdentity()))
                .startsWith("tidemark: no AWS credentials found")
                .contains("The role does not trust you");
    }

    @Test
    @Nightly
    void unknownProfileIsNamed() throws Exception {
        assertThat(errorOfStart("AWS_PROFILE=wrok"))
                .startsWith("tidemark: no AWS credentials found")
                .contains("no credentials for profile 'wrok'");
    }

    @Test
    @Nightly
    void wrongLimitForStoreCallsIsNamed() throws Exception {
        assertThat(errorOfStart("TIDEMARK_STORE_ATTEMPTS=0"))
                .contains("TIDEMARK_STORE_ATTEMPTS is \"0\": set it to a whole number from 1 to 10");
    }

    private String[] webIdentity() throws IOException {
        Path token = Files.writeString(home.resolve("token"), "token");
        return new String[] {"AWS_ROLE_ARN=" + ROLE, "AWS_WEB_IDENTITY_TOKEN_FILE=" + token};
    }

    private void config(String text) throws IOException {
        Files.writeString(Files.createDirectories(home.resolve(".aws")).resolve("config"), text);
    }

    private void assertStartsWithKey(String key, String... variables) throws IOException {
        try (ServerProcess server = start(variables)) {
            server.url();
            assertThat(keysOfStoreCalls).containsExactly(key);
        }
    }

    private String errorOfStart(String... variables) throws IOException, InterruptedException {
        try (ServerProcess server = start(variables)) {
            assertThat(server.status()).isEqualTo(1);
            assertThat(server.errors()).hasLineCount(1);
            return server.errors();
        }
    }

    private ServerProcess start(String... variables) throws IOException {
        String url = "http://127.0.0.1:" + aws.getAddress().getPort();
        List<String> environment =
                new ArrayList<>(List.of("HOME=" + home, "AWS_REGION=us-east-1", "AWS_ENDPOINT_URL=" + url));
        environment.addAll(List.of(variables));
        List<String> command = new ArrayList<>(ServerJavaCommand.of(
                "--port", "0", "--kafka-port", "0", "--table", "log", "--bucket", "log", "--endpoint", url));
        // The server can resolve no other name, so it cannot reach the real AWS by mistake.
        Path hosts = Files.writeString(home.resolve("hosts"), "127.0.0.1 localhost\n");
        command.add(1, "-Djdk.net.hosts.file=" + hosts);
        return ServerProcess.runWithOnly(environment, command);
    }

    private void answer(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        if (body.startsWith("Action=")) {
            answerAsSts(exchange, body.split("[=&]", 3)[1]);
        } else if (exchange.getRequestURI().getPath().equals("/federation/credentials")) {
            send(exchange, 200, """
                {"roleCredentials":{"accessKeyId":"Sso","secretAccessKey":"s","sessionToken":"t","expiration":4102444800000}}""");
        } else {
            keysOfStoreCalls.add(exchange.getRequestHeaders()
                    .getFirst("Authorization")
                    .replaceFirst(".*Credential=(\\w+)/.*", "$1"));
            if (exchange.getRequestHeaders().containsKey("X-Amz-Target")) {
                send(exchange, 200, "{}");
            } else if (exchange.getRequestURI().toString().contains("list-type=2")) {
                send(exchange, 200, "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>");
            } else {
                send(exchange, 404, "<Error><Code>NoSuchKey</Code></Error>");
            }
        }
    }

    /** Returns credentials whose access key is the name of the action. */
    private void answerAsSts(HttpExchange exchange, String action) throws IOException {
        if (refusesRoles) {
            send(exchange, 403, """
                <ErrorResponse><Error><Code>AccessDenied</Code><Message>The role does not trust you</Message></Error></ErrorResponse>""");
            return;
        }
        send(exchange, 200, """
            <%1$sResponse><%1$sResult><Credentials>
            <AccessKeyId>%1$s</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>
            <Expiration>2100-01-01T00:00:00Z</Expiration>
            </Credentials></%1$sResult></%1$sResponse>""".formatted(action));
    }

    private static void send(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            byte[] bytes = body.getBytes(UTF_8);
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }
}

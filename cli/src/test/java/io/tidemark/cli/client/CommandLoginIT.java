package io.tidemark.cli.client;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.Main;
import io.tidemark.server.access.SecureServer;
import io.tidemark.server.access.SecurityOptions;
import io.tidemark.server.access.TestCertificates;
import io.tidemark.testing.TidemarkServer;
import io.tidemark.wire.QuotaList;
import io.tidemark.wire.SubscriptionList;
import io.tidemark.wire.TopicData;
import io.tidemark.wire.TopicList;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how commands log in, and what they say if they cannot. */
@Exhaustive
class CommandLoginIT {
    private static SecureServer secure;
    private static String url;
    private static String ca;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        secure = SecureServer.start(directory);
        url = secure.server().url().toString();
        ca = secure.certificates().ca().toString();
        secure.addUser("alice");
        secure.allow("alice", AclOperation.WRITE, ResourceType.TOPIC, "orders");
        connect().createTopic("orders", Optional.empty(), Map.of());
        connect().createTopic("salaries", Optional.empty(), Map.of());
    }

    @AfterAll
    static void stop() {
        secure.close();
    }

    /** Connects as the admin, but with these names and values of variables. */
    private static ApiClient connect(String... changes) {
        Map<String, String> environment = new HashMap<>(Map.of(
                "TIDEMARK_URL", url,
                "TIDEMARK_CA", ca,
                "TIDEMARK_USER", ADMIN,
                "TIDEMARK_PASSWORD", SecureServer.passwordOf(ADMIN)));
        for (int i = 0; i < changes.length; i += 2) {
            environment.put(changes[i], changes[i + 1]);
        }
        return new ConnectionOptions().connect(environment);
    }

    private static void assertFails(String message, String... changes) {
        assertThatThrownBy(() -> connect(changes))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("secret");
    }

    /** Runs a command in a process of its own, and returns all that it prints. */
    private static String runAs(String user, String line) throws IOException {
        ProcessBuilder command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName());
        command.command().addAll(List.of(line.split(" ")));
        command.command().addAll(List.of("--url=" + url, "--user=" + user, "--ca=" + ca));
        command.environment().put("TIDEMARK_PASSWORD", SecureServer.passwordOf(user));
        return new String(
                command.redirectErrorStream(true).start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void userWhoMayNotListQuotasSetsAndRemovesOne() throws IOException {
        secure.addUser("ops");
        secure.allow("ops", AclOperation.ALTER_CONFIGS, ResourceType.CLUSTER, "kafka-cluster");
        ApiClient admin = connect();
        runAs(ADMIN, "acls add ops --deny describe_configs --cluster");

        assertThat(runAs("ops", "quotas set shop --producer-byte-rate 5")).isEqualTo("Set the quota.\n");
        assertThat(admin.list("/quotas", QuotaList.class)).hasSize(1);
        assertThat(runAs("ops", "quotas remove shop")).isEqualTo("Removed the quota.\n");
        assertThat(admin.list("/quotas", QuotaList.class)).isEmpty();
    }

    @Test
    void eraseNamesDeadLettersThatTheUserMayNotSeeOrRead() throws IOException {
        secure.addUser("dpo");
        secure.allow("dpo", AclOperation.ALL, ResourceType.TOPIC, "salaries");
        secure.allow("dpo", AclOperation.DESCRIBE, ResourceType.TOPIC, "dlq.seen");
        ApiClient admin = connect();
        List<String> deadLetters = List.of("dlq.seen", "dlq.secret");
        deadLetters.forEach(name -> admin.createTopic(name, Optional.empty(), Map.of()));

        String printed = runAs("dpo", "erase salaries -k ann -y");

        for (String name : deadLetters) {
            runAs(ADMIN, "topics delete --yes " + name);
        }
        assertThat(printed)
                .contains("may remain in dlq.seen", "dead letters that you cannot access")
                .doesNotContain("dlq.secret");
    }

    @Test
    void commandTakesThePasswordFromItsEnvironment() throws IOException {
        assertThat(runAs("alice", "write orders hello")).contains("Wrote 1 record to orders.");
    }

    @Test
    void statsNeedsALoginWithTheRightToRead() throws IOException {
        secure.addUser("analyst");
        secure.allow("analyst", AclOperation.READ, ResourceType.TOPIC, "orders");
        runAs(ADMIN, "write orders {\"n\":2.5}");

        assertThat(runAs("analyst", "stats orders --where n>0 --sum n")).isEqualTo("{\"sum_n\":2.5}\n");
        assertThat(runAs("alice", "stats orders")).contains("does not have the READ permission");
    }

    @Test
    void deniedTopicGetsOnlyANameThatTheUserMaySee() {
        ApiClient alice = connect("TIDEMARK_USER", "alice", "TIDEMARK_PASSWORD", SecureServer.passwordOf("alice"));

        Map.of("ordres", " Did you mean orders?", "salarys", "")
                .forEach((topic, hint) -> assertThatThrownBy(() -> alice.find("/topics/" + topic, TopicData.class))
                        .isInstanceOfSatisfying(
                                ApiRefusal.class,
                                denial -> assertThat(denial.hint()).isEqualTo(hint)));
    }

    @Test
    void aclForAMistypedTopicGetsTheNearestName() throws IOException {
        assertThat(runAs(ADMIN, "acls add alice --deny read --topic salareis --topic salaries"))
                .containsOnlyOnce("Did you mean")
                .contains("there is no topic salareis yet. Did you mean salaries?");
    }

    @Test
    void passwordFromAFileOfAWindowsEditorLogsIn() {
        String saved = "\uFEFF" + SecureServer.passwordOf(ADMIN) + "\r";

        assertThat(connect("TIDEMARK_PASSWORD", saved).list("/topics", TopicList.class))
                .hasSize(2);
    }

    @Test
    void authorityFromAFileOfAWindowsEditorIsTrusted(@TempDir Path directory) throws IOException {
        String text = "\uFEFF" + Files.readString(Path.of(ca)).replace("\n", "\r\n");
        Path saved = Files.writeString(directory.resolve("ca.pem"), text);
        assertThat(connect("TIDEMARK_CA", saved.toString()).list("/topics", TopicList.class))
                .hasSize(2);

        Files.writeString(saved, text, StandardCharsets.UTF_16LE);
        assertThatThrownBy(() -> connect("TIDEMARK_CA", saved.toString())).hasMessageContaining("UTF-16");
    }

    @Test
    void authorityThatCannotBeReadGetsItsCause(@TempDir Path directory) throws IOException {
        String certificate = Files.readString(new TestCertificates(directory).ca());
        Path file = directory.resolve("saved.pem");

        Files.writeString(file, certificate.substring(0, 200));
        assertFails("is truncated, damaged", "TIDEMARK_CA", file.toString());
    }

    @Test
    void authorityInOneFileWithAKeyIsTrusted(@TempDir Path directory) throws IOException {
        String certificate = Files.readString(Path.of(ca));
        String key = Files.readString(new TestCertificates(directory).ca().resolveSibling("ca.key"));

        for (String saved : List.of(certificate + key, key + certificate)) {
            Path file = Files.writeString(directory.resolve("saved.pem"), saved);
            assertThat(connect("TIDEMARK_CA", file.toString()).list("/topics", TopicList.class))
                    .hasSize(2);
        }
    }

    @Test
    void authorityThatIsIndentedOrOnOneLineIsTrusted(@TempDir Path directory) throws IOException {
        String certificate = Files.readString(Path.of(ca));

        for (String saved : List.of(certificate.indent(2), certificate.replace('\n', ' '))) {
            Path file = Files.writeString(directory.resolve("saved.pem"), saved);
            assertThat(connect("TIDEMARK_CA", file.toString()).list("/topics", TopicList.class))
                    .hasSize(2);
        }
    }

    @Test
    void urlWithoutASchemeGetsHttps() {
        assertThat(connect("TIDEMARK_URL", url.replace("https://", "")).list("/topics", TopicList.class))
                .hasSize(2);
    }

    @Test
    void tokenLogsIn() {
        secure.allow("jwt:job", AclOperation.DESCRIBE, ResourceType.TOPIC, "orders");
        String token = secure.issuer().token("job", Duration.ofHours(1));

        assertThat(connect("TIDEMARK_USER", "", "TIDEMARK_TOKEN", token).list("/topics", TopicList.class))
                .hasSize(1);
    }

    @Test
    void deniedRequestNamesTheMissingPermission() {
        ApiClient alice = connect("TIDEMARK_USER", "alice", "TIDEMARK_PASSWORD", SecureServer.passwordOf("alice"));

        assertThatThrownBy(() -> alice.find("/topics/salaries", TopicData.class))
                .hasMessageStartingWith(
                        "The user alice does not have the DESCRIBE permission on the topic \"salaries\".");
        assertThat(alice.listIfAllowed("/topics/orders/subscriptions", SubscriptionList.class))
                .isEmpty();
    }

    @Test
    void missingOrWrongCredentialsAreExplained() {
        assertFails("requires authentication. Specify --user NAME", "TIDEMARK_USER", "");
        assertFails("The password of admin is missing", "TIDEMARK_PASSWORD", "");
        assertFails("rejected the credentials of admin", "TIDEMARK_PASSWORD", "wrong-secret");
        assertFails("TIDEMARK_PASSWORD is not valid text", "TIDEMARK_PASSWORD", "secret-\uFFFD");
        assertFails("save that file as UTF-8", "TIDEMARK_PASSWORD", "secret-\uFFFD");
        assertFails("rejected the token", "TIDEMARK_USER", "", "TIDEMARK_TOKEN", "secret");
        assertFails("Specify only the user name", "TIDEMARK_USER", "admin:secret");
    }

    @Test
    void certificateProblemsAreExplained(@TempDir Path directory) throws IOException {
        assertFails("is not trusted. Specify its CA certificate with --ca", "TIDEMARK_CA", "");
        assertFails(
                "is not signed by a certificate in",
                "TIDEMARK_CA",
                new TestCertificates(directory).ca().toString());
        assertFails(
                "cannot be read", "TIDEMARK_CA", directory.resolve("missing").toString());
        assertFails(
                "has a private key", "TIDEMARK_CA", directory.resolve("ca.key").toString());
        assertFails(
                "has no certificate",
                "TIDEMARK_CA",
                Files.createFile(directory.resolve("empty")).toString());
    }

    @Test
    void nameThatIsNotInTheCertificateIsExplained(@TempDir Path directory) throws Exception {
        TestCertificates authority = new TestCertificates(directory);
        TestCertificates.Issued files = authority.issue("named", "DNS:localhost");
        var options = new SecurityOptions(files.certificate(), files.key(), Optional.empty(), Optional.empty());
        try (SecureServer named = SecureServer.start(
                Files.createDirectory(directory.resolve("unused")), all -> all.withSecurity(options))) {
            assertThat(named.server().url()).hasScheme("https").hasHost("localhost");
            assertFails(
                    "is not valid for the host name 127.0.0.1",
                    "TIDEMARK_URL",
                    "https://127.0.0.1:" + named.server().url().getPort(),
                    "TIDEMARK_CA",
                    authority.ca().toString());
        }
    }

    @Test
    void wrongSchemeIsExplained() {
        assertFails("Use a URL that starts with https://", "TIDEMARK_URL", url.replace("https", "http"));
        try (TidemarkServer plain = TidemarkServer.start()) {
            assertFails(
                    "does not use TLS", "TIDEMARK_URL", plain.url().toString().replace("http", "https"));
        }
    }

    @Test
    void passwordIsSentInClearOnlyToALoopbackAddress() throws IOException {
        try (UnreliableProxy proxy = new UnreliableProxy(url, _ -> UnreliableProxy.Fate.FORWARD)) {
            // This spelling reaches the proxy, but is not among those that the command takes for this machine.
            assertFails(
                    "The password was not sent",
                    "TIDEMARK_URL",
                    proxy.url().replace("127.0.0.1", "[::ffff:127.0.0.1]"));

            assertThat(proxy.requests()).isZero();
        }
    }

    @Test
    void userCannotBeCombinedWithASignature() {
        assertThat(CommandResult.of("topics", "--url", url, "--sign", "--user", "alice")
                        .err())
                .contains("An API Gateway has no users");
    }
}

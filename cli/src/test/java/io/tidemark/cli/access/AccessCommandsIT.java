package io.tidemark.cli.access;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.Main;
import io.tidemark.server.StorageBackend;
import io.tidemark.server.access.SecureServer;
import io.tidemark.server.http.SecureHttpClient;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.NeedsAws;
import io.tidemark.testing.TidemarkServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Isolated // replaces standard input
class AccessCommandsIT {
    @TempDir
    Path directory;

    private String target;

    @BeforeEach
    void chooseDirectory() {
        target = "--data " + directory.resolve("data");
    }

    @Test
    @Exhaustive
    void usersOfANewDirectoryLogInToItsServer() throws Exception {
        assertThat(run("users add boss --admin", "\uFEFFsecret-of-boss\r\n").out())
                .isEqualTo("Added the user boss, with all permissions.\n");
        run("users add app", "first");
        assertThat(run("users add app", "secret-of-app\n").out()).isEqualTo("Changed the password of app.\n");
        assertThat(rows("users")).containsExactly("app false", "boss true");

        try (SecureServer secure = SecureServer.start(
                directory, options -> options.withLocation(new StorageBackend.Directory(directory.resolve("data"))))) {
            SecureHttpClient client = SecureHttpClient.of(secure);
            assertThat(client.as("boss").get("/metrics").statusCode()).isEqualTo(200);
            assertThat(client.as("app").get("/metrics").statusCode()).isEqualTo(403);
            assertThat(client.as("admin").get("/metrics").statusCode()).isEqualTo(401);
            assertThat(outputOfProcess("users list " + target, 1)).contains("connect to that server with --url");
        }
    }

    @Test
    void newAdminIsToldWhichDenyRulesAreInTheWay() {
        run("acls add * --deny alter --cluster", "");
        run("acls add boss --deny read --topic pay-*", "");
        run("acls add app --deny write --topic orders", "");

        CommandResult added = run("users add boss --admin", "secret");

        assertThat(added.out()).isEqualTo("Added the user boss.\n");
        assertThat(added.err())
                .contains("DENY ALTER on CLUSTER kafka-cluster for User:*", "DENY READ on TOPIC pay-* for User:boss")
                .hasLineCount(2);
    }

    @Test
    void aclsAreAddedForEachFittingOperationAndRemovedByFilter() {
        assertThat(run("acls add app --allow read,write --topic orders-* --group billing", "")
                        .err())
                .contains("there is no user app yet");
        run("acls add User:app --deny all --topic orders-secret --from ::1", "");
        run("acls add jwt:job --allow describe-configs --cluster --topic *", "");

        assertThat(rows("acls list app"))
                .containsExactlyInAnyOrder(
                        "User:app ALLOW READ GROUP billing LITERAL *",
                        "User:app ALLOW READ TOPIC orders- PREFIXED *",
                        "User:app ALLOW WRITE TOPIC orders- PREFIXED *",
                        "User:app DENY ALL TOPIC orders-secret LITERAL 0:0:0:0:0:0:0:1");
        assertThat(rows("acls remove app --allow write --topic orders-*")).hasSize(1);
        assertFails("acls remove app --topic orders-", "", "No ACL matches");
        assertThat(run("users remove app", "").out()).isEqualTo("Removed the user app and 3 ACLs.\n");
        assertThat(rows("acls"))
                .containsExactly(
                        "User:jwt:job ALLOW DESCRIBE_CONFIGS CLUSTER kafka-cluster LITERAL *",
                        "User:jwt:job ALLOW DESCRIBE_CONFIGS TOPIC * LITERAL *");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            users add app hunter2                         | The password is read from a prompt
            users add jwt:app --admin                     | no spaces or colons
            users remove nobody                           | There is no user nobody
            users remove frist                            | Did you mean first?
            users list --url http://127.0.0.1:1           | Specify either the stored data
            acls add app --topic orders                   | Specify operations with --allow or --deny
            acls add app --allow reed --topic orders      | reed is not an operation
            acls add app --allow write --group billing    | A group supports none of these operations
            acls add app --allow read,write --group a     | None of these resources supports the operation write
            acls add app --allow read --topic a,b         | No topic can match a,b
            acls add app --allow all --cluster --from a.b | is not a single IP address
            """)
    @Exhaustive
    void wrongArgumentsChangeNothing(String command, String message) {
        run("users add first", "secret");

        assertFails(command, "secret", message);

        assertThat(rows("users")).containsExactly("first false");
        assertThat(rows("acls")).isEmpty();
    }

    @Test
    void unusablePasswordMakesNoUserAndNoAcl() {
        assertFails("users add app --admin", "\n", "one line of 1 to 1024 characters");
        assertFails("users add app --admin", "two\nlines", "one line of 1 to 1024 characters");
        assertThat(result("users add app", "secret".getBytes(UTF_16)).err()).contains("Save it as UTF-8");

        assertThat(rows("users")).isEmpty();
        assertThat(rows("acls")).isEmpty();
    }

    @Test
    void misspelledDirectoryIsNotCreatedByListOrRemove() {
        assertFails("users list", "", "there is no data directory");
        assertFails("acls remove app", "", "there is no data directory");
    }

    @Test
    void serverWithoutLoginsHasNoUsers() {
        try (TidemarkServer server = TidemarkServer.start()) {
            target = "--url " + server.url();

            assertFails("users add app", "secret", "Only a server with --tls-cert");
        }
    }

    @Test
    @Exhaustive
    void runningServerAppliesChangesAtOnce() throws Exception {
        try (SecureServer secure = SecureServer.start(directory)) {
            SecureHttpClient app = SecureHttpClient.of(secure).as("app");

            asAdmin(secure, "users add app");
            assertThat(app.get("/metrics").statusCode()).isEqualTo(403);
            asAdmin(secure, "acls add app --allow describe --cluster");
            assertThat(app.get("/metrics").statusCode()).isEqualTo(200);
            asAdmin(secure, "acls remove app");
            assertThat(app.get("/metrics").statusCode()).isEqualTo(403);
            asAdmin(secure, "users remove app");
            assertThat(app.get("/metrics").statusCode()).isEqualTo(401);

            SecureHttpClient admin = SecureHttpClient.of(secure).as(SecureServer.ADMIN);
            assertThat(admin.send("PUT", "users/app", "{\"password\": hunter2}").body())
                    .contains("not valid JSON")
                    .doesNotContain("hunter2");
        }
    }

    @Nested
    @NeedsAws
    class OnATable {
        @Test
        void tableNeedsNoBucket() {
            AwsSettings stores = AwsTestEndpoint.newStores();
            String endpoint = "--endpoint " + stores.endpoint().orElseThrow();
            target = endpoint + " --table " + stores.table();

            run("users add boss --admin", "secret");

            assertThat(rows("users list")).containsExactly("boss true");
            assertThat(run("users remove boss", "").out()).isEqualTo("Removed the user boss and 4 ACLs.\n");
            target = endpoint + " --table missing";
            assertFails("users list", "", "table missing cannot be used");
        }
    }

    private static void asAdmin(SecureServer secure, String command) throws IOException {
        outputOfProcess(
                command + " --user admin --url " + secure.server().url() + " --ca "
                        + secure.certificates().ca(),
                0);
    }

    /** Runs a process with the password of admin in its environment, and that of app on its standard input. */
    private static String outputOfProcess(String command, int status) throws IOException {
        List<String> words = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        words.addAll(List.of(command.split(" ")));
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.environment().put("TIDEMARK_PASSWORD", SecureServer.passwordOf(SecureServer.ADMIN));
        Process process = builder.start();
        try (OutputStream input = process.getOutputStream()) {
            input.write(SecureServer.passwordOf("app").getBytes(UTF_8));
        }
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.onExit().join().exitValue()).as(output).isEqualTo(status);
        return output;
    }

    /** Returns the values of each printed JSON line, joined with spaces. */
    private List<String> rows(String command) {
        return run(command, "")
                .out()
                .lines()
                .map(line -> StrictJsonMapper.read(line)
                        .valueStream()
                        .map(value -> value.asText())
                        .collect(Collectors.joining(" ")))
                .toList();
    }

    private CommandResult run(String command, String input) {
        CommandResult result = result(command, input.getBytes(UTF_8));
        assertThat(result.status()).as(result.err()).isZero();
        return result;
    }

    private void assertFails(String command, String input, String message) {
        CommandResult result = result(command, input.getBytes(UTF_8));
        assertThat(result.err()).contains(message).doesNotContain("hunter2");
        assertThat(result.status()).isEqualTo(1);
    }

    private CommandResult result(String command, byte[] input) {
        String[] words = (command + " " + target).split(" ", -1);
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(input));
        try {
            return CommandResult.of(words[0], Arrays.copyOfRange(words, 1, words.length));
        } finally {
            System.setIn(before);
        }
    }
}

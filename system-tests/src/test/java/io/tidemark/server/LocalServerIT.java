package io.tidemark.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.as;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.Nightly;
import io.tidemark.cli.CommandResult;
import io.tidemark.server.http.RawHttpClient;
import io.tidemark.store.ConditionWaiter;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts the server as a separate process, and checks what it prints and its exit status. */
class LocalServerIT {
    private static final int SIGTERM_STATUS = 143;

    @TempDir
    private Path data;

    @Test
    void sigtermStopsServerWithoutFurtherOutput() throws Exception {
        try (ServerProcess server =
                ServerProcess.start("--port", "0", "--kafka-port", "0", "--data", data.toString())) {
            assertThat(new RawHttpClient(server.url())
                            .send("GET /healthz HTTP/1.0\r\n\r\n")
                            .status())
                    .hasValue(200);

            server.terminate();

            assertThat(server.status()).isEqualTo(SIGTERM_STATUS);
            assertThat(server.line()).isEmpty();
            assertThat(server.errors()).isEmpty();
        }
    }

    @Test
    @Nightly
    void serverStillLogsWhileItStops() throws Exception {
        List<String> command =
                new ArrayList<>(ServerJavaCommand.of("--port=0", "--kafka-port=0", "--in-memory", "--log-level=info"));
        Collections.replaceAll(command, "local", "server");
        try (ServerProcess server = ServerProcess.run(command)) {
            server.url();

            server.terminate();

            assertThat(server.status()).isEqualTo(SIGTERM_STATUS);
            assertThat(server.errors()).endsWith("the server has stopped\n");
        }
    }

    @Test
    @Nightly
    void requestForAGroupThatBeganBeforeTheStopIsAnswered() throws Exception {
        String body = "{\"topic_name\":\"missing\",\"timestamp\":0}";
        String head = "POST /v3/clusters/local/consumer-groups/readers/offsets:reset HTTP/1.1\r\nHost: localhost\r\n"
                + "Content-Type: application/json\r\nExpect: 100-continue\r\nContent-Length: " + body.length()
                + "\r\n\r\n";
        try (ServerProcess server = ServerProcess.start("--port=0", "--kafka-port=0", "--in-memory")) {
            URI url = server.url();
            try (Socket socket = new Socket(url.getHost(), url.getPort())) {
                BufferedReader answer = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
                socket.getOutputStream().write(head.getBytes(UTF_8));
                assertThat(answer.readLine()).contains("100 Continue");
                assertThat(answer.readLine()).isEmpty();

                server.terminate();
                ConditionWaiter.holds("the server refuses new requests", () -> isStopping(url));
                socket.getOutputStream().write(body.getBytes(UTF_8));

                // Only Kafka's port can say that the topic is missing.
                assertThat(answer.readLine()).contains("404");
            }
        }
    }

    private static boolean isStopping(URI url) {
        try {
            return new RawHttpClient(url)
                    .send("GET /healthz HTTP/1.0\r\n\r\n")
                    .text()
                    .contains("is stopping");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void secondServerWithTheSameDataDirectoryDoesNotStart() throws Exception {
        try (ServerProcess first = ServerProcess.start("--port", "0", "--kafka-port", "0", "--data", data.toString())) {
            first.url();

            assertStartFails(
                    "is in use by another process", "--port", "0", "--kafka-port", "0", "--data", data.toString());

            first.terminate();
            first.status();
        }
        try (ServerProcess next = ServerProcess.start("--port", "0", "--kafka-port", "0", "--data", data.toString())) {
            assertThat(next.url()).isNotNull();
        }
    }

    @Test
    @Nightly
    void auditIsRejectedWhileServerUsesTheDataDirectory() throws Exception {
        try (ServerProcess server =
                ServerProcess.start("--port", "0", "--kafka-port", "0", "--data", data.toString())) {
            HttpApiClient api = new HttpApiClient(server.url());
            assertThat(api.post("/topics", "{\"topic_name\":\"orders\"}").status())
                    .isEqualTo(201);
            assertThat(api.post("/topics/orders/records", "{\"value\":{\"type\":\"JSON\",\"data\":1}}")
                            .status())
                    .isEqualTo(200);

            assertThat(CommandResult.of("audit", "--data", data.toString()))
                    .isEqualTo(new CommandResult(
                            2,
                            "",
                            "tidemark: not audited: data directory " + data.toRealPath()
                                    + " is in use by another process: stop it first\n"));
            assertThat(api.get("/topics").status()).isEqualTo(200);
            server.kill();
        }
        assertThat(CommandResult.of("audit", "--data", data.toString()).status())
                .isZero();
    }

    @Test
    @Nightly
    void serverReportsThatItsPortIsInUse() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String port = "" + taken.getLocalPort();

            assertStartFails("port " + port + " is in use", "--port", port, "--in-memory");
        }
    }

    @Test
    @Nightly
    void takenUsualKafkaPortGivesAWarningAndAFreePortUnlessTheUserNamedIt() throws Exception {
        try (ServerSocket usual = new ServerSocket()) {
            try {
                usual.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 9092));
            } catch (BindException _) {
                // Another process has taken the port, which serves as well.
            }
            try (ServerProcess server = ServerProcess.start("--port", "0", "--in-memory")) {
                String address = server.line().orElseThrow().replaceFirst(".* clients, at (\\S+) .*", "$1");

                assertThat(address).startsWith("127.0.0.1:").doesNotEndWith(":9092");
                assertThat(server.errors()).hasLineCount(1).contains("WARNING", "port 9092 is in use", "--kafka-port");
                try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
                    assertThat(admin.describeCluster().nodes().get())
                            .extracting(node -> node.host() + ":" + node.port())
                            .containsExactly(address);
                }
            }
            assertStartFails("port 9092 is in use", "--port", "0", "--in-memory", "--kafka-port", "9092");
            assertStartFails("port 9092 is in use", "--port", "0", "--in-memory", "--advertise", "localhost:9092");
        }
    }

    @Test
    @Nightly
    void serverReportsMissingAwsCredentialsInOneLine() throws Exception {
        String[] options = {
            "--port", "0", "--kafka-port", "0", "--endpoint", "http://127.0.0.1:1", "--table", "t", "--bucket", "b"
        };
        try (ServerProcess process = ServerProcess.startWithoutCredentials(options)) {
            assertThat(process.status()).isEqualTo(1);
            assertThat(process.errors())
                    .startsWith("tidemark: no AWS credentials found: set AWS_PROFILE")
                    .hasLineCount(1);
        }
    }

    @Test
    @Nightly
    void errorMessageExplainsWhyThePortCannotBeUsed() {
        assertThat(LocalServer.portProblem("--port", 80, new BindException("Permission denied")))
                .isEqualTo("port 80 needs root permissions: choose 1024 or higher with --port");
        assertThat(LocalServer.portProblem("--kafka-port", 80, new BindException("Address already in use")))
                .isEqualTo("port 80 is in use: choose another one with --kafka-port");
    }

    @Test
    @Nightly
    void serverReportsThatItsDataDirectoryIsAFile() throws Exception {
        Path file = Files.createFile(data.resolve("file"));

        assertStartFails(
                file + " is a file, not a directory", "--port", "0", "--kafka-port", "0", "--data", file.toString());
    }

    @Test
    @Nightly
    void serverPrintsUsageForHelpOrUnknownOption() throws Exception {
        try (ServerProcess help = ServerProcess.start("--help")) {
            List<String> usage =
                    CommandResult.of("local", "--help").out().lines().toList();
            assertThat(usage).isNotEmpty();
            for (String expected : usage) {
                assertThat(help.line()).contains(expected);
            }
            assertThat(help.line()).isEmpty();
            assertThat(help.status()).isZero();
        }
        try (ServerProcess wrong = ServerProcess.start("--nonsense")) {
            assertThat(wrong.status()).isEqualTo(2);
            assertThat(wrong.line()).isEmpty();
            assertThat(wrong.errors())
                    .startsWith("tidemark: unknown option --nonsense\nSee \"tidemark local --help\".");
        }
    }

    @Test
    @Nightly
    void changeIsTheOnlyLineAtTheDefaultLevel() throws Exception {
        try (ServerProcess server = ServerProcess.start("--port", "0", "--kafka-port", "0", "--in-memory")) {
            new RawHttpClient(server.url()).send("DELETE /config HTTP/1.0\r\n\r\n");

            assertThat(server.errors())
                    .hasLineCount(1)
                    .endsWith(" INFO io.tidemark.changes resetRegistryConfig user=ANONYMOUS address=127.0.0.1\n");
        }
    }

    @Test
    @Nightly
    void serverLogsOneLinePerRequest() throws Exception {
        try (ServerProcess server =
                ServerProcess.start("--port", "0", "--kafka-port", "0", "--in-memory", "--log-level", "info")) {
            new RawHttpClient(server.url()).send("GET /v3/clusters?a=b HTTP/1.0\r\n\r\n");

            assertThat(server.errors().lines().filter(line -> line.contains("/v3/clusters")))
                    .singleElement(as(InstanceOfAssertFactories.STRING))
                    .contains("GET /v3/clusters status=400 bytes=")
                    .contains(" ms=", " client=127.0.0.1:");
        }
    }

    @Test
    void everyLineIsJsonWithThatLogFormat() throws Exception {
        ObjectMapper json = new ObjectMapper();
        try (ServerProcess server = ServerProcess.start(
                "--port=0", "--kafka-port=0", "--in-memory", "--log-level=info", "--log-format=json")) {
            String ready =
                    json.readTree(server.line().orElseThrow()).get("message").asText();
            assertThat(ready).startsWith("Tidemark is ready at http://");
            URI url = URI.create(ready.split(" ", -1)[4]);
            new RawHttpClient(url).send("GET /v3/clusters?a=\"b\" HTTP/1.0\r\n\r\n");

            JsonNode line = json.readTree(server.errors());
            assertThat(line.fieldNames()).toIterable().containsExactly("timestamp", "level", "logger", "message");
            assertThat(line.get("level").asText()).isEqualTo("INFO");
            assertThat(line.get("message").asText()).startsWith("GET /v3/clusters status=400");

            try (ServerProcess second =
                    ServerProcess.start("--port=" + url.getPort(), "--in-memory", "--log-format=json")) {
                assertThat(second.status()).isEqualTo(1);
                assertThat(json.readTree(second.errors()).get("message").asText())
                        .startsWith("cannot start: port " + url.getPort() + " is in use");
            }
        }
    }

    private static void assertStartFails(String reason, String... options) throws IOException, InterruptedException {
        try (ServerProcess process = ServerProcess.start(options)) {
            assertThat(process.status()).isEqualTo(1);
            assertThat(process.line()).isEmpty();
            assertThat(process.errors())
                    .startsWith("tidemark: ")
                    .contains(reason)
                    .hasLineCount(1);
        }
    }
}

package io.tidemark.cli.check;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.Main;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.UnreliableProxy;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.server.LocalServer;
import io.tidemark.server.ServerOptions;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class CheckCommandIT {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final LocalServer server = start(Optional.of(Duration.ofSeconds(1)));
    private final UnreliableProxy gateway = new UnreliableProxy(server.url().toString(), _ -> Fate.FORWARD);

    private final HttpServer functions =
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final List<String> events = new CopyOnWriteArrayList<>();

    CheckCommandIT() throws IOException, StartupException {
        functions.start();
    }

    private static LocalServer start(Optional<Duration> maintenance) throws StartupException {
        return LocalServer.start(ServerOptions.DEFAULT
                .withPort(0)
                .withKafkaPort(0)
                .withLocation(new StorageBackend.Memory())
                .withMaintenanceInterval(maintenance));
    }

    @AfterEach
    void stop() {
        functions.stop(0);
        gateway.close();
        server.close();
    }

    @Test
    void soundDeploymentPassesEachLineAndKeepsNothing() {
        CommandResult result = check("--maintenance", "--function=" + function(200), "--format=table");

        assertThat(result.out())
                .containsPattern("\nlookup +ok +\\d+ ms +\\d+ ms\n")
                .containsPattern("\nmaintenance +ok +\\d+ ms\n")
                .containsPattern("\nsubscription +ok +\\d+ ms\n")
                .endsWith("""
                        Not tested: long polling, queue functions, Iceberg tables and the Kafka API.
                        19 passed, 0 failed, 0 skipped.
                        """);
        assertThat(result.status()).isZero();
        assertThat(events).singleElement().satisfies(event -> {
            JsonNode values = JSON.readTree(event).findPath("value");
            assertThat(Base64.getDecoder().decode(values.asText())).asString().isEqualTo("{\"tidemark_check\":true}");
        });
        assertNothingIsLeft();
    }

    @Exhaustive
    @Test
    @Nightly
    void lastLinesSayWhatWasNotTried() {
        CommandResult result = check();

        assertThat(result.err().lines())
                .containsExactly(
                        "Not tested: subscriptions. Add --function ARN.",
                        "Not tested: maintenance. Add --maintenance.",
                        "Not tested: long polling, queue functions, Iceberg tables and the Kafka API.",
                        "17 passed, 0 failed, 0 skipped.");
        assertThat(result.status()).isZero();
    }

    @Exhaustive
    @ParameterizedTest
    @CsvSource({"500, HTTP status 500", "404, the function was not called"})
    @Nightly
    void functionThatDoesNotTakeTheRecordFailsTheSubscription(int status, String reason) {
        assertOnlyFailure(check("--function=" + function(status)), "subscription", reason, "accept");
    }

    @Exhaustive
    @Test
    @Nightly
    void subscriptionThatNeverDeliversFailsItsLine() {
        // The subscription looks sound, but its filter lets nothing through, and its position never seems to move.
        gateway.rewrite(text -> text.replace("\"tries\"", "\"filters\":[{\"value\":{\"a\":[1]}}],\"tries\""));
        gateway.rewriteAnswers(text -> text.replaceAll("\"next_offset\":\\d+,\"lag\"", "\"next_offset\":0,\"lag\""));

        CommandResult result = check("--function=" + function(200), "--wait=1s");

        assertThat(rows(result, "failed").get(0).toString())
                .contains("subscription", "did not deliver a record within 1 seconds", "NAME-wake");
        assertThat(result.status()).isEqualTo(1);
        assertThat(events).isEmpty();
    }

    @Exhaustive
    @Test
    @Nightly
    void functionThatTheDeploymentRefusesFailsTheSubscription() {
        assertOnlyFailure(check("--function=billing"), "subscription", "must be a URL", "subscriber_functions");
    }

    @Exhaustive
    @ParameterizedTest
    @CsvSource({"--function=http://127.0.0.1/, /subscriptions/, subscription", "--maintenance, /configs/, maintenance"})
    @Nightly
    void lineThatWasAskedForButIsDeniedEndsWithStatusOne(String option, String denied, String line) {
        forbidding(".*" + denied + ".*").accept(gateway);

        CommandResult result = check(option);

        assertThat(result.err()).contains("Too many checks were skipped.", '"' + line + '"');
        assertThat(result.status()).isEqualTo(1);
    }

    @Exhaustive
    @ParameterizedTest
    @ValueSource(strings = {"Forbidden", "User: ann is not authorized to perform: execute-api:Invoke", "Blocked"})
    @Nightly
    void gatewayThatForbidsEachColonFailsAndNamesBothCauses(String message) {
        gateway.refuse(403, message, request -> request.matches("(?s)\\S+ [^ ?]*:.*"));

        CommandResult result = check();

        assertThat(rows(result, "failed").get(0).toString())
                .contains(
                        "colon in a route",
                        "your credentials do not have permission to call",
                        "blocks a \\\":\\\" in a path");
        assertThat(result.status()).isEqualTo(1);
        assertNothingIsLeft();
    }

    @Exhaustive
    @Test
    @Nightly
    void callerWhoMayNotWriteGetsStatusOne() {
        forbidding("(?s)POST \\S+/records .*").accept(gateway);

        CommandResult result = check();

        assertThat(result.err()).contains("Too many checks were skipped.", "\"small write\"");
        assertThat(result.status()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {503, 504})
    void gatewayThatStopsWaitingSaysThatTheOutcomeIsUnknown(int status) {
        gateway.refuse(status, _ -> true);
        ApiClient api = CommandLine.populateCommand(
                        new ConnectionOptions(), "--url=" + gateway.url() + "/v3/clusters/local")
                .connect();

        CommandFailure failure = catchThrowableOfType(CommandFailure.class, () -> api.relay(ApiCall.get("/")));

        assertThat(Checks.connection(() -> {}).explain(failure)).contains("too slow", "may have taken effect");
    }

    static Stream<Arguments> faults() {
        return Stream.of(
                fault("connection", "function admin did not run", refusing(500, "GET /v3/clusters/local ")),
                fault("connection", "function admin did not run", refusing(500, ".*")),
                fault(
                        "connection",
                        "api_url",
                        proxy -> proxy.rewrite(text -> text.replace("clusters/local", "clusters/x"))),
                fault("topic", "modifies or blocks", refusing(405, "DELETE .*")),
                fault(
                        "topic",
                        "your credentials",
                        proxy -> proxy.refuse(403, "The security token is expired", text -> text.startsWith("DELETE"))),
                fault("large write", "firewall", forbidding("(?s).{8000,}")),
                fault("time range", "modifies the query", forbidding(".*%2B02.*")),
                fault("encoded path", "decodes paths", forbidding(".*%2541.*")),
                fault("binary body", "as text", proxy -> proxy.rewrite(CheckCommandIT::throughUtf8)),
                fault("binary body", "as text", proxy -> proxy.rewriteAnswers(CheckCommandIT::throughUtf8)),
                fault("largest write", "below 6 MB", proxy -> proxy.refuse(500, text -> text.length() > 1_000_000)),
                fault("topic", "is missing a route for the function admin", refusing(404, "POST \\S+/topics .*")),
                fault("small write", "/aws/lambda/NAME-produce", refusing(500, ".*\"tea\".*")),
                fault(
                        "large write",
                        "cannot access the S3 bucket",
                        proxy -> proxy.rewriteAnswers(answer -> answer.contains("\"size\":100000")
                                ? "{\"error_code\":50300,\"message\":\"denied\"}"
                                : answer)),
                fault("repeated key", "drops the Idempotency-Key header", proxy -> proxy.dropHeader("Idempotency-Key")),
                fault("read", "function fetch did not run", refusing(500, "GET \\S+/partitions/1/records.*")),
                fault(
                        "lookup",
                        "modifies or blocks",
                        proxy -> proxy.rewrite(text ->
                                text.replaceAll("offset_type=timestamp&timestamp=\\d+", "offset_type=earliest"))),
                fault(
                        "time range",
                        "modifies the query",
                        proxy -> proxy.rewrite(text -> text.replace("%2B02", "%252B02"))),
                fault(
                        "colon in a route",
                        "is missing a route for the function fetch",
                        refusing(404, "POST \\S+:read .*")),
                fault(
                        "transaction",
                        "headers that begin with Tidemark-",
                        proxy -> proxy.dropHeader("Tidemark-Transactional-Id")),
                fault("encoded path", "decodes paths", proxy -> proxy.rewrite(text -> text.replace("%2541", "%41"))),
                fault(
                        "queue",
                        "modifies or blocks",
                        proxy -> proxy.rewrite(text -> text.replace("\"ACCEPT\"", "\"RENEW\""))),
                fault("largest write", "below 6 MB", proxy -> proxy.refuse(413, text -> text.length() > 1_000_000)),
                fault(
                        "largest answer",
                        "below 6 MB",
                        proxy -> proxy.rewriteAnswers(
                                answer -> answer.substring(0, Math.min(answer.length(), 1_000_000)))),
                fault("binary body", "as text", forbiddingHeader("Content-Type", "octet-stream")),
                fault("binary body", "as text", forbiddingHeader("Accept", "octet-stream")),
                fault("repeated key", "Idempotency-Key", forbiddingHeader("Idempotency-Key", "")),
                fault("transaction", "Tidemark-", forbiddingHeader("Tidemark-Transactional-Id", "")),
                fault("value", "Content-Encoding", forbiddingHeader("Content-Encoding", "gzip")),
                fault("value", "Content-Encoding", proxy -> proxy.dropHeader("Content-Encoding")),
                fault("value", "status", refusing(200, "POST \\S+/values\\?timestamp=never .*")),
                fault("value", "status", refusing(200, "(?s)POST \\S+/values\\?key=.*")),
                fault("value", "query", proxy -> proxy.rewrite(text -> text.replaceAll("/values\\?.*", "/values"))),
                fault(
                        "value",
                        "query",
                        proxy -> proxy.rewrite(text -> text.replaceAll("(key=.*)&timestamp=\\d+", "$1"))),
                fault(
                        "value",
                        "query",
                        proxy -> proxy.rewrite(text -> text.startsWith("http") ? text.replace("%2B", "+") : text)),
                fault("value", "is missing a route for the function produce", refusing(404, "(?s)POST \\S+/values.*")),
                fault("registry", "is missing a route for the function schemas", refusing(404, "GET /subjects/.*")));
    }

    private static Arguments fault(String check, String advice, Consumer<UnreliableProxy> breaking) {
        return argumentSet(check, check, advice, breaking);
    }

    private static Consumer<UnreliableProxy> refusing(int status, String requests) {
        return proxy -> proxy.refuse(status, request -> request.matches(requests));
    }

    private static Consumer<UnreliableProxy> forbidding(String requests) {
        return proxy -> proxy.refuse(403, "Forbidden", request -> request.matches(requests));
    }

    private static Consumer<UnreliableProxy> forbiddingHeader(String name, String text) {
        return proxy -> proxy.refuseHeader(403, "Forbidden", name, text);
    }

    private static String throughUtf8(String bytes) {
        return new String(new String(bytes.getBytes(ISO_8859_1), UTF_8).getBytes(UTF_8), ISO_8859_1);
    }

    @Exhaustive
    @ParameterizedTest
    @MethodSource("faults")
    @Nightly
    void faultFailsOnlyItsLineWithAdvice(String check, String advice, Consumer<UnreliableProxy> breaking) {
        breaking.accept(gateway);

        assertOnlyFailure(check(), check, "", advice);
    }

    @Exhaustive
    @Test
    @Nightly
    void maintenanceThatNeverRunsFailsItsLine() throws StartupException {
        try (LocalServer idle = start(Optional.empty())) {
            CommandResult result = CommandResult.of("check", "--url=" + idle.url(), "--wait=1s");

            assertThat(rows(result, "failed"))
                    .singleElement()
                    .satisfies(row -> assertThat(row.path("advice").asText()).contains("maintenance_enabled"));
            assertThat(result.status()).isEqualTo(1);
        }
    }

    @Test
    void callerWhoMayNotDeleteGetsNoTopicAndStatusOne() {
        forbidding("DELETE .*").accept(gateway);

        CommandResult result = check();

        assertThat(rows(result, "ok"))
                .extracting(row -> row.path("check").asText())
                .containsExactly("connection", "encoded path", "registry");
        assertThat(rows(result, "skipped").get(0).path("message").asText()).startsWith("Permission denied.");
        assertThat(result.err()).contains("Too many checks were skipped.");
        assertThat(result.status()).isEqualTo(1);
        assertNothingIsLeft();
    }

    @Exhaustive
    @ParameterizedTest
    @CsvSource({".*/queues/.*, queue", ".*/records:.*, colon in a route"})
    @Nightly
    void lineThatTheCallerMayNotRunIsSkipped(String denied, String line) {
        forbidding(denied).accept(gateway);

        CommandResult result = check();

        assertThat(rows(result, "skipped"))
                .extracting(row -> row.path("check").asText())
                .containsExactly(line);
        assertThat(result.status()).isZero();
    }

    @Exhaustive
    @Test
    @Nightly
    void callerWhoMayNotWriteBatchesSkipsThatLine() {
        forbidding("(?s)POST \\S+/partitions/.*").accept(gateway);

        CommandResult result = check();

        assertThat(rows(result, "skipped").get(0).toString()).contains("binary body", "Permission denied.");
        assertThat(result.status()).isZero();
    }

    @Exhaustive
    @Test
    @Nightly
    void callerWhosePolicyLacksOnlyValuesIsToldSo() {
        forbidding("(?s)POST \\S+/values.*").accept(gateway);

        assertOnlyValueIsSkipped("Add POST on values to your policy");
    }

    private void assertOnlyValueIsSkipped(String reason) {
        CommandResult result = check();

        assertThat(rows(result, "skipped")).singleElement().satisfies(row -> {
            assertThat(row.path("check").asText()).isEqualTo("value");
            assertThat(row.path("message").asText()).contains(reason);
        });
        assertThat(result.status()).isZero();
    }

    @Test
    void deletionThatGetsNoAnswerEndsAndNamesTheTopic() {
        ScratchTopic topic = new ScratchTopic();
        ConnectionOptions connection = CommandLine.populateCommand(new ConnectionOptions(), "--url=" + gateway.url());
        topic.create(connection.connect(), 1, Map.of());
        CompletableFuture<Boolean> isOver = new CompletableFuture<>();
        gateway.refuse(500, _ -> isOver.join());

        Optional<String> problem = topic.delete(Duration.ofMillis(10));
        isOver.complete(true);

        assertThat(problem.orElseThrow()).endsWith("tidemark topics delete " + topic.name());
    }

    @Exhaustive
    @Test
    @Nightly
    void stoppedCommandDeletesItsTopic() throws IOException, InterruptedException {
        // Retention never gets its config, so the command waits until it is stopped.
        gateway.rewrite(text -> text.replace("\"60000\"", "\"-1\""));
        Process command = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName(),
                        "check",
                        "--maintenance",
                        "--url=" + gateway.url())
                .redirectErrorStream(true)
                .start();
        try (BufferedReader out = command.inputReader()) {
            assertThat(out.lines().anyMatch(line -> line.contains("small write")))
                    .isTrue();
            assertThat(onServer("topics")).contains("tidemark-check-");

            command.toHandle().destroy();

            assertThat(out.lines()).isNotEmpty().noneMatch(line -> line.contains("\"failed\""));
            command.waitFor();
        }
        assertNothingIsLeft();
    }

    private CommandResult check(String... options) {
        return CommandResult.of(
                "check",
                Stream.concat(Stream.of("--url=" + gateway.url()), Stream.of(options))
                        .toArray(String[]::new));
    }

    /** Returns the URL of a function that answers with this status. */
    private String function(int status) {
        functions.createContext("/", exchange -> {
            try (exchange) {
                events.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                exchange.sendResponseHeaders(status, -1);
            }
        });
        return "http://127.0.0.1:" + functions.getAddress().getPort() + "/";
    }

    private void assertOnlyFailure(CommandResult result, String check, String message, String advice) {
        assertThat(rows(result, "failed")).singleElement().satisfies(row -> {
            assertThat(row.path("check").asText()).isEqualTo(check);
            assertThat(row.path("message").asText()).contains(message);
            assertThat(row.path("advice").asText()).contains(advice);
        });
        assertThat(result.status()).isEqualTo(1);
        assertNothingIsLeft();
    }

    private void assertNothingIsLeft() {
        assertThat(onServer("topics") + onServer("queues") + onServer("subscriptions"))
                .doesNotContain("tidemark-check");
    }

    private String onServer(String command) {
        return CommandResult.of(command, "--url=" + server.url()).out();
    }

    private static List<JsonNode> rows(CommandResult result, String outcome) {
        return result.out()
                .lines()
                .map(line -> {
                    try {
                        return JSON.readTree(line);
                    } catch (IOException e) {
                        throw new AssertionError(line, e);
                    }
                })
                .filter(row -> row.path("result").asText().equals(outcome))
                .toList();
    }
}

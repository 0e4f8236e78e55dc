package io.tidemark.cli.manage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.Exhaustive;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.UnreliableProxy;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests seeks, pauses and replays with a server that calls a real URL. */
final class DeliveryCommandsIT {
    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    private final List<JsonNode> received = new CopyOnWriteArrayList<>();
    private volatile CompletableFuture<Integer> status = CompletableFuture.completedFuture(204);
    private HttpServer function;
    private String option;

    @BeforeEach
    void start() throws IOException {
        function = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        function.createContext("/", exchange -> {
            StrictJsonMapper.read(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8))
                    .path("records")
                    .forEach(records -> records.forEach(received::add));
            exchange.sendResponseHeaders(status.join(), -1);
            exchange.close();
        });
        function.start();
        option = " --function http://127.0.0.1:" + function.getAddress().getPort() + "/";
    }

    @AfterEach
    void stop() {
        status.complete(204);
        function.stop(0);
    }

    @ParameterizedTest
    @CsvSource({"subscriptions,subscription,a a-mail", "queues,queue,b b-mail", "groups,group,c-mail c"})
    void seekToATimeThatSkipsWaitingRecordsNeedsConfirmation(String command, String noun, String names) {
        String topic = names.replaceAll(" ?.-mail ?", "");
        run("topics create " + topic);
        switch (noun) {
            case "subscription" -> {
                run("subscriptions create " + names + option);
                run("subscriptions pause " + names);
            }
            case "queue" -> run("queues create " + names);
            default -> run("groups seek " + names + " --to earliest");
        }
        for (String day : List.of("20", "21", "22")) {
            run("write " + topic + " tea --time 2026-05-" + day + "T12:00:00Z");
        }
        String seek = command + " seek " + names + " --zone UTC --to ";

        CommandResult refused = result(seek + "2026-05-22");
        assertThat(refused.status()).isOne();
        assertThat(refused.err()).contains("2 unprocessed records", "Nothing was changed", "--yes");
        CommandResult dry = run(seek + "2026-05-22 --dry-run");
        assertThat(dry.err()).contains("The " + noun + " would skip 2 records and read 0 records again.");
        assertThat(run(seek + "2026-05-22 --yes").out())
                .isEqualTo(dry.out())
                .isEqualTo("{\"topic_name\":\"" + topic + "\",\"partition_id\":0,\"offset\":2,\"previous_offset\":0,"
                        + "\"skipped\":2,\"read_again\":0}\n");
        assertThat(run(seek + "2026-05-21").err()).contains("skips 0 records and reads 1 record again");
        assertThat(run(seek + "latest").err()).contains("skips 2 records");
    }

    /** The proxy renames two fields, so that the API treats them like fields of a later release. */
    @Test
    void olderApiMovesNothingAndIsNamedAsTheCause() throws IOException {
        run("topics create older");
        run("subscriptions create older s" + option);
        run("queues create older older-q");
        run("groups seek older-g older --to earliest");
        try (UnreliableProxy older = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD)) {
            older.rewrite(text -> text.replaceAll("\"(validate_only|allow)\"", "\"$1_later\""));

            for (String line : List.of(
                    "subscriptions seek older s --to -1h",
                    "queues seek older older-q --to -1h",
                    "groups seek older-g older --offset 0",
                    "topics configure older segment.ms=1d")) {
                assertThat(failure(line, older)).as(line).contains("The API is older than this CLI");
            }
        }
    }

    @Test
    void confirmationThatOnlyANewerApiKnowsIsSentBack() throws IOException {
        run("write newer tea");
        try (UnreliableProxy newer = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD)) {
            newer.rewriteAnswers(text -> text.replace("lower_retention", "new_risk"));
            newer.rewrite(text -> text.replace("new_risk", "lower_retention"));

            CommandResult result = result("topics configure newer retention.ms=1d --yes", newer.url());

            assertThat(result.status()).as(result.err()).isZero();
        }
        assertThat(run("topics describe newer --format table").out()).containsPattern("retention.ms +86400000");
    }

    @Test
    void stateThatOnlyANewerApiKnowsIsPrinted() throws IOException {
        run("topics create stated");
        run("subscriptions create stated s" + option);
        try (UnreliableProxy newer = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD)) {
            newer.rewriteAnswers(text -> text.replace("ACTIVE", "DRAINING"));

            assertThat(result("subscriptions describe stated s", newer.url()).out())
                    .contains("\"state\":\"DRAINING\"")
                    .doesNotContain("\"state\":null");
        }
    }

    @Test
    void replayCountsThatAnOlderApiLacksAreNotPrintedAsZero() throws IOException {
        run("write uncounted tea");
        run("subscriptions create uncounted s" + option);
        run("subscriptions replay uncounted s --from -1h");
        try (UnreliableProxy older = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD)) {
            older.rewriteAnswers(text -> text.replace("\"uncompared\":0,\"held_back\":0,", ""));

            assertThat(result("subscriptions describe uncounted s-replay", older.url())
                            .out())
                    .contains("\"uncompared\":null,\"held_back\":null");
        }
    }

    @Test
    void createNamesTheRetentionThatTheTopicHasGot() throws IOException {
        assertThat(run("topics create lasting").out()).endsWith("Its retention is forever.\n");
        try (UnreliableProxy older = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD)) {
            older.rewrite(text -> text.replace(
                    "\"topic_name\":",
                    "\"configs\":[{\"name\":\"retention.ms\",\"value\":\"604800000\"}],\"topic_name\":"));
            assertThat(result("topics create weekly", older.url()).out()).endsWith("Its retention is 7 days.\n");

            older.refuse(403, request -> request.contains("/configs/"));
            CommandResult hidden = result("topics create hidden", older.url());
            assertThat(hidden.status()).isZero();
            assertThat(hidden.out()).contains("Created the topic hidden. Its retention is unknown");
        }
    }

    @Test
    void createWarnsIfAQueueHasNoRetryBackoff() {
        run("topics create hasty");
        assertThat(run("queues create hasty patient").err()).isEmpty();
        assertThat(run("queues create hasty hasty --retry-backoff-ms 0").err()).isEmpty();

        assertThat(run("queues create dlq.hasty hasty").err()).contains("no retry backoff");
    }

    @Test
    void createWithoutStartSaysHowManyRecordsTheQueueSkipsAndHowToGetThem() {
        run("topics create backlog -p 2");
        assertThat(run("queues create backlog early").out()).isEqualTo("Created the queue early. Its lag is 0.\n");
        List.of("a -p 0", "b -p 0", "c -p 0", "d -p 1").forEach(record -> run("write backlog " + record));
        run("topics trim backlog -p 0 --before-offset 1 --yes");

        assertThat(run("queues create backlog late").out())
                .contains("It skips up to 3 records", "tidemark queues seek backlog late --to earliest");
        assertThat(run("queues seek backlog late --to earliest").err()).contains("reads 3 records again");
        assertThat(run("queues create backlog chosen --start latest").out()).doesNotContain("skips");
        run("groups configure eager share.auto.offset.reset=earliest");
        assertThat(run("queues create backlog eager").out()).isEqualTo("Created the queue eager. Its lag is 3.\n");
    }

    @Test
    void createOfAnExistingQueueNamesTheCommandForEachOptionThatItIgnores() {
        run("topics create repeated");
        run("queues create repeated again");
        String unchanged = "The queue again already exists, and was not changed.\n";

        assertThat(run("queues create repeated again --retry-backoff-ms 10s --dead-letters true")
                        .out())
                .isEqualTo(unchanged);
        assertThat(run("queues create repeated again --retry-backoff-ms 1m").out())
                .startsWith(unchanged)
                .contains("tidemark groups configure again tidemark.retry.backoff.ms=60000")
                .doesNotContain("seek");
        assertThat(run("queues create repeated again --dead-letters false").out())
                .contains("tidemark groups configure")
                .doesNotContain("seek");
        assertThat(run("queues create repeated again --start earliest").out()).contains("tidemark queues seek");
    }

    @Test
    void helpOfCreateNamesTheDefaultStart() {
        for (String command : List.of("queues", "subscriptions")) {
            assertThat(run(command + " create --help").out()).containsIgnoringWhitespaces("(default: latest");
        }
    }

    @Test
    void replayWhoseResponseIsLostIsNotStartedAgain() throws IOException {
        run("write once tea");
        run("subscriptions create once s" + option);
        List<String> starts = new CopyOnWriteArrayList<>();
        try (UnreliableProxy proxy = new UnreliableProxy(
                SERVER.url().toString(), _ -> starts.size() == 1 ? Fate.LOSE_ANSWER : Fate.FORWARD)) {
            proxy.rewrite(text -> {
                if (text.endsWith(":replay")) {
                    starts.add(text);
                }
                return text;
            });

            assertThat(failure("subscriptions replay once s --from -1h", proxy)).contains("504");
        }

        assertThat(starts).hasSize(1);
    }

    @Test
    void waitFailsIfAnotherReplayHasTakenTheName() throws IOException {
        status = new CompletableFuture<>();
        run("write taken tea");
        run("subscriptions create taken s" + option);
        AtomicInteger marks = new AtomicInteger();
        try (UnreliableProxy proxy = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD)) {
            proxy.rewriteAnswers(text -> text.contains("\"mark\":") && marks.incrementAndGet() > 1
                    ? text.replace("\"mark\":", "\"mark\":1").replace("ACTIVE", "DONE")
                    : text);

            assertThat(failure("subscriptions replay taken s --from -1h --wait", proxy))
                    .contains("Another replay");
        }
    }

    @Test
    void newGroupHasNoWaitingRecordsAndSoNeedsNoConfirmation() {
        run("write early tea --time 2026-05-20T12:00:00Z");

        assertThat(run("groups seek newcomer early --to -1h").out()).contains("\"offset\":1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"subscriptions", "queues"})
    void startInTheFutureIsRefused(String command) {
        run("write later tea");
        String create = command + " create later s" + (command.equals("queues") ? "" : option) + " --start ";

        assertThat(result(create + "2099-01-01").err()).contains("in the future");

        assertThat(result(command + " describe later s").status()).isOne();
        run(create + "now");
    }

    @ParameterizedTest
    @ValueSource(strings = {"subscriptions", "queues"})
    void pauseReturnsWhenTheLastCallHasEnded(String command) {
        status = new CompletableFuture<>();
        String names = "slow-" + command + " " + command;
        run("write slow-" + command + " tea");
        run(command + " create " + names + " --start earliest" + (command.equals("queues") ? "" : option));
        if (command.equals("queues")) {
            run("queues set-function " + names + option);
        }
        ConditionWaiter.until(received::size, count -> count == 1);

        CompletableFuture<CommandResult> pause = CompletableFuture.supplyAsync(() -> run(command + " pause " + names));
        for (int i = 0; i < 10; i++) {
            ConditionWaiter.until(() -> run(command + " describe " + names).out(), out -> out.contains("PAUSED"));
        }

        assertThat(pause).isNotDone();
        status.complete(204);
        assertThat(pause.join().err()).contains("Waiting for");
    }

    @Test
    void growthPastTheLimitOfSubscribedPartitionsIsRefusedOnBothPorts() {
        run("topics create growing");
        run("subscriptions create growing a" + option);
        run("subscriptions create growing b" + option);

        assertThat(result("topics configure growing --partitions 501 --yes").err())
                .contains("exceeds the limit of 1000");
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", SERVER.bootstrapServers()))) {
            assertThatThrownBy(() -> admin.createPartitions(Map.of("growing", NewPartitions.increaseTo(501)))
                            .all()
                            .get())
                    .hasCauseInstanceOf(PolicyViolationException.class);
        }
        run("topics configure growing --partitions 3 --yes");
    }

    @Test
    void replaySendsWhatAReadWithTheSameOptionsPrintsAndMarksIt() {
        run("topics create cities");
        run("subscriptions create cities s" + option);
        List<String> values = List.of("{\"city\":\"Oslo\"}", "{\"city\":\"Rome\"}", "Oslo");
        for (String time : List.of("08:59:59", "09:00", "10:00", "09:59:59")) {
            values.forEach(value -> run("write cities " + value + " --time 2026-05-20T" + time + "Z"));
        }
        ConditionWaiter.until(received::size, count -> count == 12);
        received.clear();
        String selection = " --from 2026-05-20T09:00 --to 10:00 --zone UTC --where city=Oslo";

        assertThat(run("subscriptions replay cities s --wait" + selection).out())
                .contains("Replaying 2 records", "is done. The function has handled 2 records.");

        assertThat(received)
                .map(record -> record.path("offset").asText())
                .containsExactly("3", "9")
                .isEqualTo(run("read cities" + selection)
                        .out()
                        .lines()
                        .map(line -> StrictJsonMapper.read(line).path("offset").asText())
                        .toList());
        assertThat(received).allMatch(record -> record.at("/headers/0").has("tidemark-replay"));
        assertThat(run("subscriptions describe cities s-replay").out()).contains("DONE");
        assertThat(result("subscriptions replay cities s" + selection + "o").err())
                .contains("Nothing was replayed");
    }

    @Test
    void replaySelectsByKeyAndByTheFieldsOfASchemaAndIsNoLeftoverOfAnApply(@TempDir Path folder) throws IOException {
        run("schemas register ../docs/sample/order.avsc --subject sales-value");
        for (String keyAndCity : List.of("a Oslo", "a Rome", "b Rome")) {
            String[] parts = keyAndCity.split(" ", -1);
            run("write sales {\"id\":7,\"city\":\"" + parts[1] + "\"} --subject sales-value --key " + parts[0]);
        }
        run("subscriptions create sales s" + option);

        run("subscriptions replay sales s --from -1h --key a --where city=Rome --wait");

        assertThat(received).map(record -> record.path("offset").asInt()).containsExactly(1);
        assertThat(run("subscriptions describe sales s-replay --format table").out())
                .containsPattern("Replay from 2.*\"city\":\\[\"Rome\"]");
        Path declared = Files.writeString(folder.resolve("topics.json"), "{\"topics\":{\"sales\":{\"partitions\":1}}}");
        CommandResult apply = run("apply " + declared);
        assertThat(apply.out() + apply.err()).contains("subscription s").doesNotContain("s-replay");
    }

    @Test
    void pausedReplayThatIsStartedAgainFailsAndSaysHowToResumeIt() {
        run("write halted tea");
        run("subscriptions create halted s --tries 100" + option);
        status = CompletableFuture.completedFuture(500);
        String replay = "subscriptions replay halted s --from 2026-01-01";
        run(replay);
        run("subscriptions pause halted s-replay");

        CommandResult again = result(replay);

        assertThat(again.status()).isOne();
        assertThat(again.err()).contains("already exists, and is paused", "subscriptions resume halted s-replay");
    }

    @Test
    void waitForAReplayFailsIfTheFiltersLeaveNoRecord() {
        run("write carts {\"type\":\"cart\"}");
        run("subscriptions create carts s --filters [{\"value\":{\"type\":[\"paid\"]}}]" + option);

        CommandResult replay = result("subscriptions replay carts s --from -1h --where type=cart --wait");

        assertThat(replay.status()).isOne();
        assertThat(replay.err()).contains("sent no records", "filters");
        assertThat(received).isEmpty();
    }

    @Test
    void secondCreationWithAStartAdvisesASeek() {
        run("write twice tea");
        run("subscriptions create twice s" + option);

        assertThat(result("subscriptions create twice s --start earliest" + option)
                        .err())
                .contains("subscriptions seek");
    }

    @Test
    void waitForAReplayFailsIfARecordBecomesADeadLetter() {
        run("write broken tea");
        run("subscriptions create broken s --tries 1" + option);
        status = CompletableFuture.completedFuture(500);

        CommandResult replay = result("subscriptions replay broken s --from -1h --wait");

        assertThat(replay.status()).isOne();
        assertThat(replay.err()).contains("broken.s.dead: 1.");
        assertThat(run("read broken.s.dead").out()).contains("tidemark-replay");
    }

    @Test
    @Exhaustive
    void replayNeverGuessesADecimalMark() throws IOException, InterruptedException {
        run("write sums {\"sum\":\"1,200\"}");
        run("subscriptions create sums s" + option);
        String replay = "subscriptions replay sums s --from -1h --wait --where sum>100";

        assertThat(result(replay).err()).contains("--decimal-mark");
        replayOverHttp("sums", "sum>100");
        String waiting = ConditionWaiter.until(
                () -> run("subscriptions describe sums s-replay --format jsonl").out(), out -> out.contains("WAITING"));
        assertThat(waiting).contains("\"error_name\":\"DECIMAL_MARK_NEEDED\"", "start it again with decimal_mark");
        assertThat(received).isEmpty();

        run("subscriptions delete sums s-replay");
        run(replay + " --decimal-mark point");
        assertThat(received).hasSize(1);
    }

    @Test
    void replayWithTextInNoFormatIsRefusedByTheCliAndCountedOverHttp() throws IOException, InterruptedException {
        List.of("[ms:7]", "ms=5", "[ms:8]", "ms=1", "[ms:9]").forEach(line -> run("write lines " + line));
        run("subscriptions create lines s" + option);
        String replay = "subscriptions replay lines s --from -1h --wait --where ms>2";

        CommandResult unparsed = result(replay);

        assertThat(unparsed.status()).isOne();
        assertThat(unparsed.err()).contains("3 records were left out", "--parse", "Nothing was replayed");
        assertThat(result("subscriptions describe lines s-replay").status()).isOne();
        assertThat(received).isEmpty();

        replayOverHttp("lines", "ms>2");
        String done = ConditionWaiter.until(
                () -> run("subscriptions describe lines s-replay --format jsonl")
                        .out(),
                out -> out.contains("DONE"));
        assertThat(done).contains("\"handled\":1,\"uncompared\":3");
        run(replay + " --parse logfmt --parse [ms:<ms>]");
        assertThat(run("subscriptions describe lines s-replay --format jsonl").out())
                .contains("\"handled\":4,\"uncompared\":0");
    }

    private static void replayOverHttp(String topic, String where) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        SERVER.url().resolve("/v3/clusters/local/topics/" + topic + "/subscriptions/s:replay"))
                .header("content-type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"from\":0,\"where\":\"" + where + "\"}"))
                .build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            assertThat(http.send(request, HttpResponse.BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(200);
        }
    }

    private static CommandResult run(String line) {
        CommandResult result = result(line);
        assertThat(result.status()).as("%s: %s", line, result.err()).isZero();
        return result;
    }

    private static String failure(String line, UnreliableProxy proxy) {
        CommandResult result = result(line, proxy.url());
        assertThat(result.status()).as("%s: %s", line, result.out()).isOne();
        return result.err();
    }

    private static CommandResult result(String line) {
        return result(line, SERVER.url().toString());
    }

    private static CommandResult result(String line, String url) {
        String[] words = (line + " --url " + url).split(" ", -1);
        return CommandResult.of(words[0], Arrays.copyOfRange(words, 1, words.length));
    }
}

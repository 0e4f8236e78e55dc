package io.tidemark.cli.manage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Exhaustive;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.cli.CommandResult;
import io.tidemark.layout.TableItem;
import io.tidemark.server.http.ServerApiHost;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.table.TableRegistry;
import io.tidemark.testing.TidemarkServer;
import io.tidemark.topic.DeadLetterNames;
import io.tidemark.topic.StoredTable;
import io.tidemark.topic.TopicName;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In the command lines of these tests, KEY is replaced with a key that no other test uses. */
final class EraseCopiesIT {
    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final String topic = "t" + UUID.randomUUID();
    private URI url = SERVER.url();
    private final String key = "k" + UUID.randomUUID();

    @Test
    void compactedTopicWithDefaultConfigsLosesTheValuesAlsoAfterItsPolicyChanges() {
        run("topics create TOPIC cleanup.policy=compact");
        run("write TOPIC secret -k KEY");
        run("write TOPIC stays -k other");

        run("erase TOPIC -k KEY -y");
        run("topics configure TOPIC cleanup.policy=delete");
        SERVER.runMaintenance();

        assertThat(values("TOPIC")).containsExactly("stays");
    }

    @Test
    void deadDeadLettersOfADeletedQueueGoAlthoughTheTopicHasLostTheRecord() {
        createWithDeadLetters("TOPIC", "TOPIC-g");
        run("queues delete TOPIC TOPIC-g");
        run("topics trim TOPIC -p 0 -o 2 -y");

        assertThat(result("erase TOPIC -k KEY").err())
                .contains("Erase the key's dead letters in dlq." + topic + "-g?", "A script needs --yes");
        run("erase TOPIC -k KEY -y");
        assertThat(run("erase TOPIC -k KEY").err()).doesNotContain("dlq.");
        SERVER.runMaintenance();

        assertThat(values("dlq.TOPIC-g")).containsExactly("stays");
    }

    @Test
    @Exhaustive
    void queuesWithOneNameOnTwoTopicsLoseOnlyTheDeadLettersOfTheErasedTopic() {
        createWithDeadLetters("TOPIC-first", "TOPIC-g");
        createWithDeadLetters("TOPIC", "TOPIC-g");

        run("erase TOPIC -k KEY -y");
        SERVER.runMaintenance();

        assertThat(values(DeadLetterNames.forFurtherQueue("dlq." + topic + "-g", topic + "-g", topic)))
                .containsExactly("stays");
        assertThat(values("dlq.TOPIC-g")).containsExactly("secret", "stays");
    }

    @Test
    @Exhaustive
    void recordAndTombstoneThatAreRejectedAfterTheErasureBecomeNoDeadLetters() {
        run("topics create TOPIC -p 1");
        run("queues create TOPIC TOPIC-g");
        run("write TOPIC secret -k KEY");
        run("erase TOPIC -k KEY -y");
        run("write TOPIC back -k KEY");

        rejectAll("TOPIC", "TOPIC-g");

        assertThat(run("read dlq.TOPIC-g --format value").out()).isEqualTo("back\n");
    }

    @Test
    @Exhaustive
    void deadDeadLettersOfDeadLettersGoToo() {
        createWithDeadLetters("TOPIC", "TOPIC-g");
        run("queues create dlq.TOPIC-g TOPIC-a --start earliest");
        rejectAll("dlq.TOPIC-g", "TOPIC-a");
        assertThat(values("dlq.TOPIC-a")).contains("secret");

        run("erase TOPIC -k KEY -y");
        SERVER.runMaintenance();

        assertThat(values("dlq.TOPIC-a")).containsExactly("stays");
    }

    @Test
    @Exhaustive
    void sameKeyInTheDeadLettersOfAnotherTopicStays() {
        createWithDeadLetters("TOPIC", "TOPIC-g");
        createWithDeadLetters("TOPIC.eu", "TOPIC-eu");
        writeDeadLetter("TOPIC.billing.dead", "tidemark-topic", "TOPIC");
        writeDeadLetter("TOPIC.eu.billing.dead", "tidemark-topic", "TOPIC.eu");

        run("erase TOPIC -k KEY -y");
        SERVER.runMaintenance();

        assertThat(values("dlq.TOPIC-g")).containsExactly("stays");
        assertThat(values("TOPIC.billing.dead")).isEmpty();
        assertThat(values("dlq.TOPIC-eu")).containsExactly("secret", "stays");
        assertThat(values("TOPIC.eu.billing.dead")).containsExactly("secret");
    }

    @Test
    @Exhaustive
    void deadDeadLettersOfTwoTopicsWithTheKeyFailUntilThePrintedCommandHasRun() {
        createWithDeadLetters("TOPIC", "TOPIC-g");
        run("write dlq.TOPIC-g theirs -k KEY --header __dlq.errors.topic=invoices");

        CommandResult result = result("erase TOPIC -k KEY -y");
        SERVER.runMaintenance();

        assertThat(result.status()).isOne();
        assertThat(result.err())
                .contains(
                        named("may remain in dlq.TOPIC-g"),
                        "from invoices",
                        named("tidemark erase dlq.TOPIC-g --key=KEY --url="))
                .doesNotContain("gone by");
        assertThat(values("TOPIC")).containsExactly("stays");
        assertThat(values("dlq.TOPIC-g")).containsExactly("secret", "stays", "theirs");
        run("erase dlq.TOPIC-g -k KEY -y");
        run("erase TOPIC -k KEY");
    }

    @Test
    @Exhaustive
    void secondRunFollowsDeadLettersWhoseErasureAnInterruptedRunRequested() {
        createWithDeadLetters("TOPIC", "TOPIC-g");
        run("queues create dlq.TOPIC-g TOPIC-a --start earliest");
        rejectAll("dlq.TOPIC-g", "TOPIC-a");
        for (String name : List.of("TOPIC", "dlq.TOPIC-g")) {
            send(
                    "POST",
                    "/v3/clusters/local/topics/" + name + "/keys:erase",
                    named("{\"partition_id\":0,\"key\":{\"type\":\"STRING\",\"data\":\"KEY\"}}"));
        }

        run("erase TOPIC -k KEY -y");
        SERVER.runMaintenance();

        assertThat(values("dlq.TOPIC-a")).containsExactly("stays");
    }

    @Test
    @Exhaustive
    void lastSearchOfTheDeadLettersWaitsForOneThatIsBeingWritten() {
        createWithDeadLetters("TOPIC", "TOPIC-g");

        run("erase TOPIC -k KEY -y");

        assertThat(timeOfTombstone("dlq.TOPIC-g") - timeOfTombstone("TOPIC")).isGreaterThanOrEqualTo(2_000);
    }

    @Test
    void tableOfDeadLettersThatAreGoneLosesOnlyTheRowsFromTheTopic() {
        TestEnvironment log =
                logWithTables("TOPIC.mail.dead", "TOPIC.mail.dead.again.dead", "TOPIC.eu.mail.dead", "dlq.packers");

        CommandResult result = eraseIn(log);

        assertThat(result.status()).as(result.err()).isZero();
        assertThat(result.err()).doesNotContain("tidemark erase dlq.packers");
        assertThat(tablesWithARequest(log))
                .containsExactlyInAnyOrder("TOPIC.mail.dead", "TOPIC.mail.dead.again.dead", "dlq.packers");
        assertThat(originsIn(log, "TOPIC.mail.dead")).containsExactly("");
        assertThat(originsIn(log, "dlq.packers"))
                .containsExactlyInAnyOrder("TOPIC", "TOPIC.mail.dead", "TOPIC.mail.dead.again.dead");
    }

    @Test
    void tableOfAQueueWithDeadLettersLosesThemAndTheirTombstoneButNoRowOfAnotherTopic() {
        TestEnvironment log = logWithTables("dlq.packers", "dlq.others");

        CommandResult result = resultIn(
                log,
                "write dlq.packers ours -k KEY --header __dlq.errors.topic=TOPIC",
                "write dlq.others theirs -k KEY --header __dlq.errors.topic=jobs",
                "erase TOPIC -k KEY -y");

        assertThat(result.status()).as(result.err()).isZero();
        assertThat(originsIn(log, "dlq.packers")).containsExactlyInAnyOrder("TOPIC", "dlq.packers");
        assertThat(originsIn(log, "dlq.others")).containsExactlyInAnyOrder("TOPIC", "dlq.packers");
    }

    @Test
    void eraseOfTheDeadLettersThemselvesTakesTheRowsOfAllTopics() {
        TestEnvironment log = logWithTables("dlq.packers", "dlq.packers.mail.dead");

        assertThat(resultIn(log, "erase dlq.packers -k KEY -y").status()).isZero();

        assertThat(originsIn(log, "dlq.packers")).containsExactly("");
        assertThat(originsIn(log, "dlq.packers.mail.dead")).containsExactly("");
    }

    @Test
    void tableOfAQueueThatKeepsRowsFailsWithoutACommandThatErasesMore() {
        TestEnvironment log = logWithTables("dlq.packers");
        StoredTable table = log.process().tables().list().get(0);
        log.process()
                .tables()
                .report(table, table.progress().with(Optional.empty(), Optional.empty(), 0, Optional.of("The tag x")));

        CommandResult result = resultIn(log, "erase TOPIC -k KEY -y");

        assertThat(result.status()).isOne();
        assertThat(result.err())
                .contains("may remain in the table of dlq.packers", "The tag x")
                .doesNotContain("tidemark erase dlq.packers");
    }

    @Test
    void eachOriginGetsItsRequestAlthoughTheTableKeepsRowsForNow() {
        TestEnvironment log = logWithTables("dlq.packers", "TOPIC.mail.dead");
        StoredTable table =
                log.process().tables().find(new TopicName("dlq.packers")).orElseThrow();
        log.process().tables().report(table, table.progress().withError("Glue has denied it"));

        assertThat(resultIn(log, "erase TOPIC -k KEY -y").err()).containsOnlyOnce("Glue has denied it");

        assertThat(originsIn(log, "dlq.packers")).containsExactlyInAnyOrder("TOPIC", "TOPIC.mail.dead");
    }

    @Test
    void deletedTopicFailsAndSaysWhatToDo() {
        CommandResult result = result("erase TOPIC -k KEY -y");

        assertThat(result.status()).isOne();
        assertThat(result.err()).contains(named("no topic TOPIC"), "table and dead letters", "create an empty topic");
    }

    @Test
    void tableOfADeletedTopicOfDeadLettersFailsUntilThatTopicIsCreatedAgain() {
        TestEnvironment log = logWithTables("TOPIC.mail.dead", "dlq.packers");
        Stream.of("TOPIC.mail.dead", "dlq.packers")
                .forEach(name -> log.process().topics().delete(new TopicName(named(name))));

        CommandResult failed = eraseIn(log);
        log.create(named("TOPIC.mail.dead"), 1, Map.of());

        assertThat(failed.status()).isOne();
        assertThat(failed.err())
                .contains(named("may remain in the table of the deleted topic TOPIC.mail.dead"))
                .doesNotContain("tidemark erase dlq.packers");
        assertThat(originsIn(log, "dlq.packers")).containsExactly("TOPIC");
        assertThat(eraseIn(log).status()).isZero();
        assertThat(tablesWithARequest(log)).containsExactlyInAnyOrder("TOPIC.mail.dead", "dlq.packers");
    }

    @ParameterizedTest
    @Exhaustive
    @ValueSource(strings = {"TOPIC", "TOPIC.mail.dead"})
    void damagedTableFailsWithItsNameAndTheOthersGetTheirRequest(String damaged) {
        TestEnvironment log = logWithTables("TOPIC", "TOPIC.mail.dead", "other");
        for (String name : List.of(named(damaged), "other")) {
            log.items()
                    .update(
                            TableItem.key(new TopicName(name)),
                            ItemUpdate.builder()
                                    .set(AttributePath.of("next"), ItemValue.of("x"))
                                    .build());
        }

        CommandResult result = eraseIn(log);

        assertThat(result.status()).isOne();
        assertThat(result.err())
                .contains("The key may remain in", named("tidemark erase " + damaged + " --key=KEY"))
                .doesNotContain("table other");
        assertThat(tablesWithARequest(log)).hasSize(1).doesNotContain(damaged);
    }

    /**
     * Returns a log that has TOPIC and the given topics. Each of the given topics has an Iceberg table, for which a
     * table update has reported that nothing prevents an erasure.
     */
    private TestEnvironment logWithTables(String... names) {
        TestEnvironment log = new TestEnvironment(1);
        Stream.of(names).forEach(name -> log.create(named(name), 1, Map.of("tidemark.table.enable", "true")));
        if (!List.of(names).contains("TOPIC")) {
            log.create(topic, 1, Map.of());
        }
        TableRegistry tables = log.process().tables();
        tables.jobs()
                .forEach(job -> tables.report(
                        job.table(),
                        job.table().progress().with(Optional.empty(), Optional.empty(), 0, Optional.of(""))));
        return log;
    }

    private CommandResult eraseIn(TestEnvironment log) {
        return resultIn(log, "erase TOPIC -k KEY -y");
    }

    /** Returns the result of the last command. */
    private CommandResult resultIn(TestEnvironment log, String... lines) {
        try (ServerApiHost host = new ServerApiHost()) {
            host.start(TestDependencies.of(log.process(), "test", log.clock()));
            url = host.url();
            Stream.of(lines).limit(lines.length - 1L).forEach(this::run);
            return result(lines[lines.length - 1]);
        }
    }

    private List<String> originsIn(TestEnvironment log, String name) {
        TableRegistry tables = log.process().tables();
        return tables.removals(tables.find(new TopicName(named(name))).orElseThrow()).stream()
                .map(request -> request.origin().orElseThrow().replace(topic, "TOPIC"))
                .toList();
    }

    private List<String> tablesWithARequest(TestEnvironment log) {
        TableRegistry tables = log.process().tables();
        return tables.list().stream()
                .filter(table -> !tables.removals(table).isEmpty())
                .map(table -> table.topic().value().replace(topic, "TOPIC"))
                .toList();
    }

    private long timeOfTombstone(String name) {
        return StrictJsonMapper.read(
                        run("read " + name + " --key KEY --newest -n 1").out())
                .path("timestamp")
                .asLong();
    }

    private void createWithDeadLetters(String name, String group) {
        run("topics create " + name + " -p 1");
        run("queues create " + name + " " + group);
        run("write " + name + " secret -k KEY");
        run("write " + name + " stays -k other");
        rejectAll(name, group);
    }

    private void writeDeadLetter(String name, String header, String origin) {
        run("topics create " + name + " -p 1");
        run("write " + name + " secret -k KEY --header " + header + "=" + origin);
    }

    private void rejectAll(String name, String group) {
        String path = "/v3/clusters/local/topics/" + name + "/queues/" + group + "/deliveries:";
        JsonNode received = StrictJsonMapper.read(send("POST", path + "receive", "{\"limit\":10}"));
        assertThat(received.path("data")).isNotEmpty();
        send(
                "POST",
                path + "acknowledge",
                "{\"acknowledgements\":[{\"type\":\"reject\",\"lock\":" + received.at("/data/0/lock") + "}]}");
    }

    private String send(String method, String path, String body) {
        HttpResponse<String> response = HTTP.sendAsync(
                        HttpRequest.newBuilder(URI.create(url + named(path)))
                                .header("Content-Type", "application/json")
                                .method(method, HttpRequest.BodyPublishers.ofString(body))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .join();
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    /** Returns the values of the topic's records, without tombstones. */
    private List<String> values(String name) {
        return run("read " + name + " --format value")
                .out()
                .lines()
                .filter(line -> !line.isEmpty())
                .toList();
    }

    private String named(String text) {
        return text.replace("TOPIC", topic).replace("KEY", key);
    }

    private CommandResult run(String line) {
        CommandResult result = result(line);
        assertThat(result.status()).as("%s: %s", line, result.err()).isZero();
        return result;
    }

    private CommandResult result(String line) {
        String[] words = (named(line) + " --url " + url).split(" ", -1);
        return CommandResult.withInput(
                new byte[0], () -> CommandResult.of(words[0], Arrays.copyOfRange(words, 1, words.length)));
    }
}

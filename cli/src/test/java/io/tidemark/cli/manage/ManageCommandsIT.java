package io.tidemark.cli.manage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.Exhaustive;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.UnreliableProxy;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.server.FreePort;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ManageCommandsIT {
    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    @Test
    void timeWithoutUnitIsExplained() {
        assertThat(result("topics create bare segment.ms=3660000").err()).contains("means 1 hour 1 minute.");
        assertThat(result("topics configure bare retention.ms=30 --yes"))
                .isEqualTo(
                        new CommandResult(
                                0,
                                "Changed the configs of bare.\n",
                                "tidemark: retention.ms=30 means 30 milliseconds. A time can have a unit, as in 90s or 30d.\n"));
        assertThat(result(
                                "topics configure bare --yes retention.ms=-1 segment.ms=30d retention.bytes=30 delete.retention.ms=604800000")
                        .err())
                .isEmpty();
        run("topics delete bare --yes");
    }

    @Test
    void scriptNeedsYesForAChangeThatCanDelete() {
        run("topics create shrinking retention.ms=30d");
        run("write shrinking v");

        CommandResult refused = result("topics configure shrinking retention.ms=1d");

        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.err())
                .contains("retention.ms from 30 days to 1 day can delete records. Nothing was changed.", "--yes");
        assertThat(result("topics configure shrinking retention.ms=31d").err()).isEmpty();
        run("topics configure shrinking retention.ms=1d --yes");
        assertThat(run("topics describe shrinking --format table")).containsPattern("retention.ms +86400000");
    }

    @Test
    void morePartitionsNeedConfirmationBeforeAnyChange() {
        run("topics create growing --partitions 1");
        run("write growing v");

        CommandResult refused = result("topics configure growing segment.ms=1d --partitions 10");

        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.err()).contains("moves keys to other partitions", "--yes");
        assertThat(run("topics describe growing")).doesNotContain("segment.ms");
        assertThat(result("topics configure growing --partitions 10 --yes"))
                .isEqualTo(new CommandResult(0, "The topic growing has 10 partitions.\n", ""));
    }

    @Test
    void switchToCompactionNamesTheRecordsWithoutAKey() {
        run("write keyless v");

        assertThat(result("topics configure keyless cleanup.policy=compact").err())
                .contains("can delete all records without a key", "--yes");
    }

    @Test
    void emptyTopicIsChangedWithoutConfirmation() {
        run("topics create unused");

        assertThat(result("topics configure unused retention.ms=1d cleanup.policy=compact,delete -p 4"))
                .isEqualTo(new CommandResult(
                        0, "Changed the configs of unused.\nThe topic unused has 4 partitions.\n", ""));
    }

    @Test
    void topicWithRecordsIsNotBothCompactedAndGrown() {
        run("topics create states");
        run("write states v -k k");

        assertThat(result("topics configure states cleanup.policy=compact -p 2 --yes")
                        .err())
                .contains("in a separate apply");
        run("topics configure states cleanup.policy=compact --yes");
        assertThat(result("topics configure states -p 2 --yes").err()).contains("is compacted and has records");
        assertThat(run("topics --format table")).containsPattern("states +1\n");
    }

    @Test
    void recordsThatATableLacksAreGivenUpOnlyWithConfirmation() {
        run("topics create lagging tidemark.table.enable=true retention.ms=1d");
        run("write lagging v");

        assertThat(result("topics trim lagging -o end").err())
                .contains("Not all of these records have been copied", "--yes");
        assertThat(result("tables pause lagging").err()).contains("records that are not in the table yet", "--yes");
        assertThat(run("read lagging --format value")).isEqualTo("v\n");

        run("topics trim lagging -o end --yes");
        run("tables pause lagging --yes");
        assertThat(run("read lagging")).isEmpty();
    }

    @Test
    void topicIsCreatedConfiguredAndDeleted() {
        run("topics create orders --partitions 2 retention.ms=-1 segment.ms=60000");
        assertThat(result("topics create orders").err()).contains("exists");
        run("topics configure orders max.message.bytes=5000 --reset segment.ms --partitions 3 --yes");

        assertThat(run("topics --format table"))
                .containsPattern("TOPIC +PARTITIONS\n")
                .containsPattern("orders +3\n");
        assertThat(run("topics list")).contains("\"topic_name\":\"orders\"");
        assertThat(run("topics describe orders --format table"))
                .containsPattern("SIZE BYTES +STORED BYTES\n")
                .containsPattern("\n2 +0 +0 +0 +0 +0\n")
                .containsPattern("retention.ms +-1")
                .containsPattern("max.message.bytes +5000")
                .doesNotContain("segment.ms");
        assertThat(result("topics configure orders retention.ms=soon").err()).contains("retention.ms");

        run("topics delete orders");
        assertThat(run("topics")).doesNotContain("orders");
    }

    @Test
    void groupIsConfiguredBeforeItExists() {
        run("groups configure new/one consumer.session.timeout.ms=20000 share.delivery.count.limit=3");
        run("groups configure new/one --reset share.delivery.count.limit");

        assertThat(run("groups configure new/one --format table"))
                .containsPattern("consumer.session.timeout.ms +20000 +false")
                .containsPattern("share.delivery.count.limit +5 +true");
        assertThat(result("groups configure new/one share.delivery.count.limit=1")
                        .err())
                .contains("from 2 to 10");
    }

    @Test
    void trimLooksUpAllPartitionsAtOnceAndSinglyAfterARefusal() throws IOException {
        run("topics create wide --partitions 6");
        for (int partition = 0; partition < 6; partition++) {
            run("write wide tea --partition " + partition);
        }
        try (UnreliableProxy proxy = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD)) {
            Function<String, CommandResult> trim = time ->
                    CommandResult.of("topics", "trim", "wide", "--dry-run", "--before=" + time, "--url=" + proxy.url());
            CommandResult together = trim.apply("now");
            int requests = proxy.requests();
            assertThat(together.out() + together.err()).contains("6 records");
            assertThat(trim.apply("1971-01-01T00:00:00Z").err()).contains(" 0 records");
            assertThat(trim.apply("1969-12-31T23:59:59.999Z").status()).isNotZero();

            for (int status : List.of(403, 404)) {
                proxy.refuse(status, request -> request.contains("offsets:list"));
                int before = proxy.requests();

                assertThat(trim.apply("now")).isEqualTo(together);
                assertThat(proxy.requests() - before).as("forwarded requests").isEqualTo(requests - 1 + 6);
            }
        }
        run("topics delete wide --yes");
    }

    @Test
    void groupIsMovedToATimeAndDeleted() {
        writeThreeDays("sales");

        assertThat(run("groups seek a/b sales --to 2026-05-21 --zone UTC")).contains("\"offset\":1");
        assertThat(run("groups lag a/b --format table")).containsPattern("sales +0 +1 +3 +2");
        assertThat(run("groups seek a/b sales --to latest")).contains("\"offset\":3");
        assertThat(run("groups seek a/b sales --to earliest")).contains("\"offset\":0");
        assertThat(run("groups --format table")).containsPattern("STATE +CONSUMERS\n");
        assertThat(run("groups describe a/b --format table")).containsPattern("a/b +EMPTY");
        assertThat(run("groups")).contains("a/b");

        run("groups delete a/b");
        assertThat(run("groups list")).doesNotContain("a/b");
        assertThat(result("groups delete a/b").status()).isEqualTo(1);
    }

    @Test
    @Exhaustive
    void groupIsMovedByOffsetsAndSaysHowFar() {
        writeThreeDaysToTwoPartitions("moves");

        assertThat(result("groups seek mover moves --by 1").err()).contains("There is no group");
        assertThat(result("groups seek mover moves --offset 1").err()).contains("--partition");
        assertThat(result("groups seek mover moves --offset 4 --partition 0").err())
                .contains("ends at 3");
        assertThat(run("groups seek mover moves --offset 2 --partition 1"))
                .isEqualTo("{\"topic_name\":\"moves\",\"partition_id\":1,\"offset\":2,\"previous_offset\":null,"
                        + "\"skipped\":2,\"read_again\":0}\n");
        assertThat(result("groups seek mover moves --to 2026-05-21 --zone UTC --dry-run")
                        .err())
                .contains("would skip 1 record and read 1 record again");
        assertThat(run("groups seek mover moves --by 2 --format table"))
                .containsPattern("moves +0 +2 +2 +0\n")
                .containsPattern("moves +1 +3 +2 +1 +0\n")
                .contains("skips 3 records");
        assertThat(result("groups seek mover moves --by -9").err()).contains("reads 5 records again");
        assertThat(result("groups seek mover moves --by 1 --to latest").status())
                .isEqualTo(2);
    }

    @Test
    @Exhaustive
    void groupMovesOnceIfAnyAnswerIsLost() throws IOException {
        writeThreeDays("lost");
        for (int lost = 1; lost <= 4; lost++) {
            run("groups seek loser lost --to earliest");
            int chosen = lost;
            try (UnreliableProxy proxy =
                    new UnreliableProxy(SERVER.url().toString(), n -> n == chosen ? Fate.LOSE_ANSWER : Fate.FORWARD)) {
                CommandResult.of("groups", "seek", "loser", "lost", "--by=1", "--url=" + proxy.url());
                assertThat(proxy.requests()).isEqualTo(5);
            }
            assertThat(run("groups lag loser")).contains("\"current_offset\":1");
        }
    }

    /** {@code tidemark repair} advises this command when it moves a log start. */
    @Test
    void seekByZeroMovesAGroupOnlyWhereItStandsBelowTheLogStart() {
        writeThreeDaysToTwoPartitions("cut");
        run("groups seek behind cut --offset 0 --partition 0");
        run("groups seek behind cut --offset 2 --partition 1");
        run("topics trim cut --before-offset 1 --partition 0");

        run("groups seek --by 0 behind cut");

        assertThat(run("groups lag behind --format table")).containsPattern("cut +0 +1 +3 +2\ncut +1 +2 +3 +1\n");
    }

    @Test
    void lagCountsPartitionsWithoutACommit() {
        writeThreeDaysToTwoPartitions("partly");
        run("groups seek slow partly --offset 1 --partition 1");

        assertThat(run("groups lag slow --format table"))
                .containsPattern("partly +0 +3 +3\npartly +1 +1 +3 +2\n")
                .contains("5 records behind", "without a commit");
    }

    @Test
    void topicIsTrimmedBeforeATimeOrAnOffset() {
        writeThreeDaysToTwoPartitions("old");

        assertThat(result("topics trim old --before now --dry-run").err()).contains("Would delete up to 6 records");
        assertThat(run("topics trim old --before 2026-05-21 --zone UTC --format table"))
                .containsPattern("\n1 +1 +1 +2\n")
                .contains("Deleted up to 2 records");
        assertThat(result("topics trim old --before-offset 2").err()).contains("--partition");
        assertThat(result("topics trim old --before-offset 9 --partition 0").err())
                .contains("ends at 3");
        assertThat(run("topics trim old --before-offset 0 --partition 0")).contains("\"deleted\":0");
        run("topics trim old --before-offset 3 --partition 0");
        assertThat(run("read old").lines()).hasSize(2).allMatch(line -> line.contains("\"partition_id\":1"));
    }

    @Test
    void trimGoesPastTheMarkersOfOldRecordsUnlessItMayNotRead() throws IOException {
        run("topics create backfill --partitions 1");
        ApiClient api = CommandLine.populateCommand(new ConnectionOptions(), "--url=" + SERVER.url())
                .connect();
        for (int day = 1; day <= 4; day++) {
            ObjectNode id = JsonNodeFactory.instance.objectNode().put("transactional_id", "backfill");
            JsonNode answer = api.json(ApiCall.json("POST", "/producers", id));
            ObjectNode producer = ((ObjectNode) answer).retain("producer_id", "producer_epoch");
            ObjectNode record =
                    id.put("partition_id", 0).put("base_sequence", 0).setAll(producer);
            record.put("timestamp", "2026-05-0" + day + "T00:00:00Z");
            api.json(ApiCall.json("POST", "/topics/backfill/records", record));
            api.json(ApiCall.json("POST", "/transactions/backfill:end", producer.put("committed", true)));
        }

        try (UnreliableProxy proxy = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD)) {
            proxy.refuse(403, request -> request.contains("records:read"));
            CommandResult refused = CommandResult.of(
                    "topics", "trim", "backfill", "--before=2026-05-03T00:00Z", "--url=" + proxy.url());
            assertThat(refused.out()).contains("\"log_start_offset\":1,");
        }
        assertThat(run("topics trim backfill --before 2026-05-03T00:00Z")).contains("\"log_start_offset\":4,");
        assertThat(run("read backfill").lines()).hasSize(2);
        assertThat(run("topics trim backfill --before 2026-06-01T00:00Z")).contains("\"log_start_offset\":8,");
    }

    @Test
    void trimFailsAndCountsTheOlderRecordsThatRemainBehindANewerOne() {
        run("topics create late");
        for (String day : List.of("2019-01-01", "2026-03-01", "2020-01-01", "2020-01-02")) {
            run("write late v --time " + day + "T00:00Z");
        }

        CommandResult dry = result("topics trim late --before 2026-01 --dry-run");
        CommandResult trimmed = result("topics trim late --before 2026-01");

        assertThat(dry.status()).isEqualTo(1);
        assertThat(dry.err()).contains("would keep at least 2 records from before 2026-01");
        assertThat(trimmed.status()).isEqualTo(1);
        assertThat(trimmed.err())
                .contains(
                        "Deleted up to 1 record", "still has 2 records from before 2026-01", "written after that one");
        assertThat(result("topics trim late --before 2020-01").status()).isZero();
    }

    @Test
    void trimThatMayNotCountTheOlderRecordsDeletesAndThenFails() throws IOException {
        run("topics create unreadable");
        run("write unreadable v --time 2019-01-01T00:00Z");
        run("write unreadable v --time 2026-03-01T00:00Z");
        try (UnreliableProxy proxy = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD)) {
            proxy.refuse(403, request -> request.contains("records:read") || request.contains("histogram"));

            CommandResult trimmed = CommandResult.of(
                    "topics", "trim", "unreadable", "--before=2026-01-01T00:00Z", "--url=" + proxy.url());

            assertThat(trimmed.status()).isEqualTo(1);
            assertThat(trimmed.err()).contains("Deleted up to 1 record", "needs permission to read unreadable");
        }
    }

    @Test
    void trimBeforeAFutureTimeNeedsConfirmation() {
        writeThreeDays("ahead");

        assertThat(result("topics trim ahead --before 2962-06-01").err()).contains("in the future", "needs --yes");
        assertThat(result("topics trim ahead --before 2962-06-01 --dry-run").err())
                .contains("Would delete up to 3");
        assertThat(result("topics trim ahead --before 2962-06-01 --yes").err()).contains("Deleted up to 3");
        run("write ahead x");
        assertThat(result("topics trim ahead --before now").err()).contains("Deleted up to 1");
    }

    @Test
    void terminalIsAskedAlsoIfTheOutputIsPiped() {
        writeThreeDays("piped");

        assertThat(onTerminal("inerr", "n\n", "topics delete piped").err()).contains("[y/N]", "Nothing was deleted");
    }

    @Test
    void refusedTrimFails() {
        run("topics create table cleanup.policy=compact");
        run("write table x --key k");

        assertThat(result("topics trim table --before-offset 1").err()).contains("was not trimmed");
    }

    @Test
    void terminalIsAskedBeforeRecordsAreDeleted() {
        writeThreeDays("precious");

        assertThat(onTerminal("\n", "topics delete precious").err())
                .startsWith("Delete the topic precious with 3 records? [y/N] ")
                .contains("Nothing was deleted");
        assertThat(onTerminal("", "topics trim precious --before-offset 2").status())
                .isEqualTo(1);
        assertThat(onTerminal("y\n", "topics trim precious --before-offset 1").out())
                .contains("Deleted up to 1 record");
        assertThat(run("read precious").lines()).hasSize(2);
        assertThat(onTerminal("", "topics delete precious --yes"))
                .isEqualTo(new CommandResult(0, "Deleted the topic precious.\n", ""));
    }

    @Test
    void queueShowsWhatItsWorkersHaveDone() {
        writeThreeDays("parcels");
        assertThat(run("queues create parcels packers --start earliest --retry-backoff-ms 0"))
                .contains("Its lag is 3.");
        assertThat(run("queues create parcels packers")).contains("exists");

        assertThat(run("queues receive parcels packers --limit 1 --then accept"))
                .contains("\"offset\":0");
        assertThat(run("queues receive parcels packers --limit 1 --then reject"))
                .contains("\"offset\":1");
        run("queues receive parcels packers --then release");
        assertThat(run("queues receive parcels packers --format table")).containsPattern("\n0 +2 +2 +\\S");

        assertThat(run("queues --format table")).containsPattern("parcels +packers +1 +1 +1 +dlq.packers");
        assertThat(run("queues describe parcels packers --format table")).containsPattern("\n0 +2 +1 +1 +0");
        assertThat(run("queues seek parcels packers --to earliest"))
                .contains("\"offset\":0", "\"skipped\":0,\"read_again\":2}");
        assertThat(run("queues --format table")).containsPattern("parcels +packers +3 +0 ");
        run("queues delete parcels packers");
        assertThat(run("queues list parcels")).isEmpty();
        assertThat(result("queues receive parcels packers").err()).contains("has no queue packers");
    }

    @Test
    @Exhaustive
    void queueTakesAWaitAndAReason() {
        writeThreeDays("boxes");
        run("queues create boxes weigher --start earliest --retry-backoff-ms 10m");

        run("queues receive boxes weigher --limit 2 --then release");
        run("queues receive boxes weigher --then reject --reason torn");

        assertThat(run("queues describe boxes weigher --format table"))
                .containsPattern("dlq.weigher +2 +\\d{6,} +600000");
        assertThat(run("read dlq.weigher")).contains("torn");
        assertThat(run("queues create dlq.weigher weigher --retry-backoff-ms 1s"))
                .contains("keeps its retry backoff of 600000 ms");
    }

    @Test
    @Exhaustive
    void functionOfAQueueKeepsTheSettingsThatAChangeDoesNotName() throws IOException {
        writeThreeDays("letters");
        run("queues create letters sorters --start earliest");
        String url = "http://127.0.0.1:" + FreePort.find() + "/";
        assertThat(result("queues set-function letters sorters").err()).contains("Specify the function");

        run("queues set-function letters sorters --function " + url + " --batch-size 2");
        run("queues set-function letters sorters --concurrency 7");

        assertThat(ConditionWaiter.until(
                        () -> run("queues describe letters sorters --format table"),
                        text -> text.contains("cannot connect")))
                .containsPattern("WAITING +" + url + " +7 +2 +false +0");
        assertThat(run("queues pause letters sorters")).contains("Paused");
        assertThat(run("queues set-function letters sorters --concurrency 3")).contains("stays paused");
        assertThat(run("queues describe letters sorters")).contains("\"state\":\"PAUSED\"");
        assertThat(run("queues resume letters sorters")).contains("Resumed");
        assertThat(run("queues describe letters sorters")).doesNotContain("PAUSED");
        assertThat(run("queues redrive letters sorters")).startsWith("Nothing to send");
        run("queues remove-function letters sorters");
        assertThat(run("queues describe letters sorters")).contains("\"function\":null");
        run("queues delete letters sorters");
    }

    @Test
    void newQueueWaitsTenSecondsUnlessItOrItsGroupSaysOtherwise() {
        run("topics create waits");
        run("groups configure hasty tidemark.retry.backoff.ms=0");

        List.of("careless", "hasty", "quick --retry-backoff-ms 0")
                .forEach(group -> run("queues create waits " + group));

        assertThat(run("queues describe waits careless")).contains("\"retry_backoff_ms\":10000");
        assertThat(run("queues describe waits hasty")).contains("\"retry_backoff_ms\":0");
        assertThat(run("queues describe waits quick")).contains("\"retry_backoff_ms\":0");
        List.of("careless", "hasty", "quick").forEach(group -> run("queues delete waits " + group));
    }

    @Test
    void queueShowsRecordsThatItsDeadLetterTopicRefuses() {
        writeThreeDays("crates");
        run("topics create dlq.lifters max.message.bytes=100");
        run("queues create crates lifters --start earliest");

        run("queues receive crates lifters --limit 2 --then reject");

        assertThat(run("queues describe crates lifters --format table"))
                .contains("waiting to be written to the dead-letter topic: 2.");
    }

    @Test
    void topicIsCreatedWithTheConfigOptionsOfRpk() {
        run("topics create -c retention.ms=30d habit -p 2 --topic-config cleanup.policy=compact,delete segment.ms=1h");

        assertThat(run("topics describe habit --format table"))
                .containsPattern("retention.ms +2592000000 ")
                .containsPattern("cleanup.policy +compact,delete ")
                .containsPattern("segment.ms +3600000 ");
    }

    @Test
    @Exhaustive
    void subscriptionKeepsItsOtherSettingsAndIsMovedToATime() {
        writeThreeDays("bills");
        run("subscriptions create bills mail --function " + SERVER.url() + "/nothing --start latest --tries 7");
        run("subscriptions pause bills mail");

        run("subscriptions configure bills mail --batch-size 5");
        run("subscriptions seek bills mail --to 2026-05-22 --zone UTC");

        assertThat(run("subscriptions describe bills mail"))
                .contains("\"batch_size\":5", "\"tries\":7", "\"next_offset\":2");
        assertThat(run("subscriptions --format table")).containsPattern("bills +mail +PAUSED +1 ");
        run("subscriptions seek bills mail --to latest");
        run("subscriptions resume bills mail");
        assertThat(run("subscriptions lag bills mail")).contains("\"lag\":0").doesNotContain("PAUSED");
        run("subscriptions delete bills mail");
        assertThat(run("subscriptions list bills")).isEmpty();
    }

    @Test
    void subscriptionWhoseFunctionIsMissingSaysWhyItWaits() {
        writeThreeDays("stuck");
        run("subscriptions create stuck mail --start earliest --function " + SERVER.url() + "/nothing");

        String reason = "Partition 0 is blocked at offset 0: the function was not called: HTTP status 404";
        ConditionWaiter.until(() -> run("subscriptions describe stuck mail"), json -> json.contains(reason));
        assertThat(run("subscriptions list stuck --format table")).contains("WAITING", "stuck mail: " + reason);
        assertThat(run("subscriptions describe stuck mail --format table"))
                .contains("stuck mail: " + reason)
                .containsPattern("0 +WAITING +0 +3 +\\d+ +\\d{4}-\\S+Z ");
        run("subscriptions delete stuck mail");
    }

    @Test
    void subscriptionKeepsItsFiltersUntilTheyAreReplaced() {
        run("topics create mixed");
        run("subscriptions create mixed mail --function " + SERVER.url()
                + "/nothing --filters [{\"key\":[0.10000000000000001]}] --batch-window-ms 250");

        run("subscriptions configure mixed mail --tries 2");

        assertThat(run("subscriptions describe mixed mail --format table"))
                .contains("Filter: {\"key\":[0.10000000000000001]}", " 250 ");
        assertThat(result("subscriptions configure mixed mail --filters paid").err())
                .contains("must be a JSON list");
        assertThat(result("subscriptions configure mixed mail --filters [{\"type\":[1]}]")
                        .err())
                .contains("Filter 1 is not valid");
        run("subscriptions configure mixed mail --filters []");
        assertThat(run("subscriptions describe mixed mail")).contains("\"filters\":[]", "\"batch_window_ms\":250");
    }

    @Test
    void deletionOfATopicNamesWhatStays() {
        writeThreeDays("rich");
        run("subscriptions create rich mail --function " + SERVER.url() + "/nothing");
        run("queues create rich rich-packers");
        run("queues create rich rich-counters --dead-letters false");
        writeThreeDays("poor");
        run("queues create poor poor-packers");
        run("tables enable rich");
        run("schemas register ../docs/sample/order.avsc --subject rich-value");

        assertThat(result("topics trim rich -y --offset 1").err()).contains("Its Iceberg table is kept");
        assertThat(result("topics delete rich").err().lines())
                .containsExactly(
                        "Its Iceberg table is kept, with all rows. `tidemark tables drop rich` deletes it.",
                        "The dead-letter topic rich.mail.dead is kept.",
                        "The dead-letter topic dlq.rich-packers is kept.",
                        "The subject rich-value is kept, with its schemas.");
    }

    private static void writeThreeDays(String topic) {
        run("topics create " + topic + " retention.ms=-1");
        IntStream.range(20, 23).forEach(day -> run("write " + topic + " x --zone UTC --time 2026-05-" + day));
    }

    private static void writeThreeDaysToTwoPartitions(String topic) {
        run("topics create " + topic + " retention.ms=-1 --partitions 2");
        IntStream.range(0, 6)
                .forEach(i ->
                        run("write %s x --zone UTC --time 2026-05-2%d --partition %d".formatted(topic, i / 2, i % 2)));
    }

    private static CommandResult onTerminal(String typed, String line) {
        return onTerminal("inouterr", typed, line);
    }

    private static CommandResult onTerminal(String streams, String typed, String line) {
        System.setProperty("tidemark.terminal", streams);
        try {
            return CommandResult.withInput(typed.getBytes(UTF_8), () -> result(line));
        } finally {
            System.clearProperty("tidemark.terminal");
        }
    }

    private static String run(String line) {
        CommandResult result = result(line);
        assertThat(result.status()).as("%s: %s", line, result.err()).isZero();
        return result.out();
    }

    private static CommandResult result(String line) {
        String[] words = (line + " --url " + SERVER.url()).split(" ", -1);
        return CommandResult.of(words[0], Arrays.copyOfRange(words, 1, words.length));
    }
}

package io.tidemark.server.page;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.Nightly;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that the web UI shows the true state of replays, redrives and consumers. Each test has a topic, and a function
 * that fails for the value "bad" until the test fixes it.
 */
class DeliveryPageIT extends PageWithLogins {
    private static final String DAY = "2026-05-20";

    private final List<String> handled = new CopyOnWriteArrayList<>();
    private volatile boolean isFixed;
    private HttpServer function;
    private String url;
    private String topic;
    private String path;
    private String view;
    private String deadLetters;

    @BeforeEach
    void startFunction() throws IOException {
        handled.clear();
        isFixed = false;
        function = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        function.createContext("/works", this::handle);
        function.start();
        url = "http://127.0.0.1:" + function.getAddress().getPort();
        topic = newTopic("sales", 1);
        path = "topics/" + topic + "/subscriptions/mailer";
        view = "subscriptions/" + topic + "/mailer";
        deadLetters = topic + ".mailer.dead";
        deleteAfterwards(path);
    }

    private void handle(HttpExchange call) throws IOException {
        List<String> values = new ObjectMapper()
                .readTree(call.getRequestBody()).findValuesAsText("value").stream()
                        .map(value -> new String(Base64.getDecoder().decode(value), UTF_8))
                        .toList();
        boolean works = isFixed || !values.contains("bad");
        if (works) {
            handled.addAll(values);
        }
        call.sendResponseHeaders(works ? 204 : 500, -1);
        call.close();
    }

    @AfterEach
    void stopFunction() {
        function.stop(0);
    }

    @Test
    void deadLetterOfAnEarlierReplayIsCountedUntilItIsRedriven() throws IOException {
        writeAt("09:00", "bad");
        writeAt("10:00", "tea");
        subscribe();
        replayFrom("09:00");
        open(ADMIN, view);
        user.sees("main", "Replay ended incomplete, 1 record handled, 1 dead letter");
        replayFrom("10:00");

        user.clickForNewView("Refresh");

        user.sees("main", "Dead letters 1 to redrive");
        user.looksAt("dead-letters");
        user.click("Subscriptions");
        user.sees("main", "mailer " + topic + " active 0 records 1");
        isFixed = true;
        user.click("mailer");
        user.click("Redrive");
        user.confirm("Redrive");
        awaitPending(0);
        user.clickForNewView("Refresh");
        assertThat(user.sees("main", "Dead letters 0 to redrive")).contains("Redrive finished");
    }

    @Test
    void redriveIsShownOnlyInsideItsSubscriptionAndSendsADeadLetterOnce() {
        subscribe();
        write(topic, "bad");
        awaitPending(1);
        isFixed = true;
        admin.json("POST", path + ":redrive", "{}");
        awaitPending(0);

        open(ADMIN, "subscriptions");
        assertThat(user.sees("main", "mailer " + topic + " active")).doesNotContain("redrive");
        browser.run("location.hash = '/subscriptions/" + deadLetters + "/redrive'");

        user.sees("main", "Redrive finished");
        assertThat(browser.text("h1")).endsWith("mailer");
        assertThat(admin.send("DELETE", "topics/" + deadLetters + "/subscriptions/redrive", "")
                        .statusCode())
                .isEqualTo(400);
        assertThat(admin.json("POST", path + ":redrive", "{}").path("warning").asText())
                .startsWith("Nothing to send");
        assertThat(handled).containsExactly("bad");
    }

    @Test
    @Nightly
    void redriveOfAPausedSubscriptionCanBePaused() {
        subscribe();
        write(topic, "bad");
        awaitPending(1);
        admin.json("POST", path + ":pause", "{}");
        subscribeTo("/missing", 100);
        open(ADMIN, view);
        user.click("Redrive");
        user.confirm("Redrive");

        user.click("Pause redrive");

        user.sees("main", "Redrive paused, 1 dead letter left");
    }

    @Test
    void replayTakesTheSelectionCountsFirstAndReportsWhatWasHandled() throws IOException {
        writeAt("08:00", "city=Oslo op=replay n=1");
        writeAt("09:10", "city=Oslo op=replay n=2");
        writeAt("09:20", "city=Oslo op=other n=3");
        writeAt("09:30", "city=Rome op=replay n=4");
        writeAt("11:00", "city=Oslo op=replay n=5");
        subscribe();
        // The header that a replay adds also has this word.
        open(ADMIN, "topics/" + topic + "?tab=consumers&from=" + DAY + "T09:00Z&to=" + DAY + "T10:00Z&search=replay");

        user.click("Replay");
        user.sees("dialog", "This selects 2 records.");
        user.fill("Search", "replay city=Oslo");
        user.sees("dialog", "This selects 1 record.");
        user.looksAt("replay-count");
        assertThat(admin.get(path + "-replay").statusCode()).isEqualTo(404);
        user.confirm("Replay");

        awaitEndOfReplay();
        passes(Duration.ofSeconds(10));
        user.sees("#panel-3", "mailer-replay replay done, 1 record handled");
        assertThat(handled).containsExactly("city=Oslo op=replay n=2");
        user.looksAt("replay-in-topic");
    }

    @Test
    void replayOfASearchWithoutATimeRangeCoversAllTimes() {
        writeAt("09:00", "city=Oslo n=1");
        write(topic, "city=Oslo n=2");
        subscribe();
        open(ADMIN, "topics/" + topic + "?tab=consumers&search=city%3DOslo");

        user.click("Replay");

        user.sees("dialog", "This selects 2 records.");
    }

    @Test
    @Nightly
    void countOfAReplayIsAnUpperBoundIfTheSubscriptionHasFilters() {
        write(topic, "tea");
        admin.json("PUT", path, "{'function':'" + url + "/works','filters':[{'value':{'id':[1]}}]}");
        open(ADMIN, view);

        user.click("Replay");

        user.sees("dialog", "This selects at most 1 record.");
    }

    @Test
    @Nightly
    void countOfDeadLettersLinksToThoseThatNoRedriveHasSent() {
        subscribe();
        write(topic, "bad");
        awaitPending(1);
        admin.json("POST", path + ":redrive", "{}");
        ConditionWaiter.until(
                () -> admin.json("GET", path, "").at("/redrive/failed_again").asInt(), failed -> failed == 1);
        open(ADMIN, view);

        user.click("1 to redrive");

        user.sees("#panel-0 [role=status]", "1 record");
        assertThat(user.texts(".records .offset")).containsExactly("1");
    }

    @Test
    void wrongSearchOfAReplayIsExplainedInTheWordsOfTheForm() throws IOException {
        subscribe();
        open(ADMIN, view);
        user.click("Replay");

        user.fill("Search", "city=Oslo or Rome");
        user.sees("dialog", "is ambiguous");
        user.click("More search options");
        user.click("Regular expression");
        user.fill("Search", "(");

        assertThat(user.sees("dialog", "The regular expression is not valid")).doesNotContain("parameter");
        assertThat(user.buttons()).doesNotContain("Replay");
        user.looksAt("replay-error");
    }

    @Test
    void replayBehindAnOpenTransactionIsNotDoneBeforeThatHasEnded() {
        subscribe();
        admin.json("POST", path + ":pause", "{}");
        write(topic, "before");
        JsonNode producer = admin.json("POST", "producers", "{'transactional_id':'" + topic + "'}");
        String ids = "'producer_id':" + producer.path("producer_id") + ",'producer_epoch':"
                + producer.path("producer_epoch");
        admin.json(
                "POST",
                "topics/" + topic + "/records",
                "{" + ids + ",'transactional_id':'" + topic + "','base_sequence':0,'partition_id':0,"
                        + "'value':{'type':'STRING','data':'inside'}}");
        write(topic, "behind");
        open(ADMIN, view);

        user.click("Replay");
        assertThat(user.sees("dialog", "This selects 1 record.")).contains("An open transaction holds back");
        user.confirm("Replay");
        ConditionWaiter.until(
                () -> admin.json("GET", path + "-replay", "")
                        .at("/replay/handled")
                        .asInt(),
                n -> n == 1);
        user.clickForNewView("Refresh");
        user.sees("main", "Replay active, 1 record handled, 2 offsets held back by an open transaction");
        admin.send("POST", "transactions/" + topic + ":end", "{" + ids + ",'committed':true}");

        awaitEndOfReplay();
        user.clickForNewView("Refresh");
        user.sees("main", "Replay done, 3 records handled");
        assertThat(handled).containsExactly("before", "inside", "behind");
    }

    @ParameterizedTest
    @CsvSource({"Resume it, true", "Restart, false"})
    void pausedReplayThatIsStartedAgainCanBeResumedOrRestarted(String choice, boolean keepsMark) throws IOException {
        writeAt("09:00", "tea");
        subscribeTo("/missing", 100);
        JsonNode first = admin.json("POST", path + ":replay", "{'from':'" + DAY + "T09:00:00Z'}");
        admin.json("POST", path + "-replay:pause", "{}");
        // An invocation that has begun before the pause could get the working function, and finish the replay.
        ConditionWaiter.until(
                () -> admin.json("GET", path + "-replay", ""),
                replay -> !replay.path("is_calling").asBoolean());
        subscribe();
        open(userWho(ResourceType.TOPIC, topic, AclOperation.READ, AclOperation.ALTER), view);
        user.click("Replay");
        user.sees("dialog", "has not finished");

        user.fill("From", DAY + " 09:00");

        assertThat(user.sees("dialog", "This replay already exists.")).contains("It is paused, 0 records handled");
        user.looksAt("replay-exists");
        user.confirm(choice);
        JsonNode mark = awaitEndOfReplay().at("/replay/mark");
        assertThat(mark.equals(first.at("/replay/mark"))).isEqualTo(keepsMark);
        assertThat(handled).containsExactly("tea");
    }

    @Test
    void wrongFunctionIsChangedAndThePositionAndTheSettingsStay() throws IOException {
        String filters = "[{'value':{'id':[1766000000123456789]}}]";
        admin.json(
                "PUT", path, "{'function':'" + url + "/missing','tries':100,'batch_size':7,'filters':" + filters + "}");
        admin.json(
                "POST", "topics/" + topic + "/records", "{'value':{'type':'JSON','data':{'id':1766000000123456789}}}");
        ConditionWaiter.until(
                () -> admin.json("GET", path, "").at("/partitions/0/last_error").asText(), error -> !error.isEmpty());
        open(ADMIN, view);

        user.click("Change function");
        user.fill("Function", url + "/works");
        user.looksAt("change-function");
        user.confirm("Save");

        assertThat(ConditionWaiter.until(() -> handled, values -> !values.isEmpty()))
                .hasSize(1);
        assertThat(user.sees("main", url + "/works"))
                .contains("Batch size 7", "Maximum attempts 100", "[1766000000123456789]");
    }

    @Test
    void deletionOfADeadLetterTopicNamesItsSubscriptionAndNoTopicThatIsMissing() throws IOException {
        subscribe();
        admin.json("POST", path + ":redrive", "{}");

        String question = askToDelete(deadLetters);

        assertThat(question)
                .contains("dead-letter topic of: the subscription mailer of the topic " + topic)
                .doesNotContain("subscription redrive", "redrive.dead");
        user.looksAt("delete-dead-letters");
        user.fill("Type its name", deadLetters);
        user.confirm("Delete");
        assertThat(askToDelete(topic)).contains("the subscription mailer").doesNotContain(deadLetters);
    }

    @Test
    void deletionOfADeadLetterTopicNamesItsQueue() {
        String queueDeadLetters = "dlq." + topic;
        admin.json("POST", "topics", "{'topic_name':'" + queueDeadLetters + "'}");
        admin.json("PUT", "topics/" + topic + "/queues/" + topic, "{}");

        assertThat(askToDelete(queueDeadLetters))
                .contains("dead-letter topic of: the queue " + topic + " of the topic " + topic);
    }

    @Test
    void lagRefreshesOnlyWhileThePageIsVisibleAndSomebodyIsThere() throws IOException {
        subscribe();
        admin.json("POST", path + ":pause", "{}");
        open(ADMIN, view);
        write(topic, "tea");
        passes(Duration.ofSeconds(10));
        user.sees(".subtitle", "paused · 1 record");

        write(topic, "milk");
        passes(Duration.ofMinutes(10));
        user.sees(".freshness", "Updates stopped after 10 idle minutes");
        assertThat(browser.text(".subtitle")).contains("paused · 1 record");
        user.looksAt("idle");
        user.hover("Refresh");
        user.sees(".subtitle", "paused · 2 records");

        write(topic, "rice");
        // The page reads this property at each check that finds an update due.
        browser.run(
                "window.checks = 0; void Object.defineProperty(document, 'hidden', {configurable: true, get: () => ++checks})");
        passes(Duration.ofSeconds(10));
        browser.await("checks >= 2");
        assertThat(browser.text(".subtitle")).contains("paused · 2 records");
        browser.run("delete document.hidden");
        user.sees(".subtitle", "paused · 3 records");
    }

    @ParameterizedTest
    @CsvSource({
        "groups, TOPIC empty 0 %d record",
        "groups/TOPIC, %d record",
        "queues, TOPIC TOPIC %d",
        "queues/TOPIC/TOPIC, %d record",
        "subscriptions, mailer TOPIC paused %d record",
        "topics/TOPIC?tab=consumers, queue 0 in flight %d record"
    })
    @Nightly
    void eachViewOfConsumersRefreshesItsLag(String address, String lag) {
        subscribe();
        admin.json("POST", path + ":pause", "{}");
        admin.json("PUT", "topics/" + topic + "/queues/" + topic, "{}");
        write(topic, "tea");
        commit(topic, topic, 0, 0);
        open(ADMIN, address.replace("TOPIC", topic));
        user.sees("main", lag.replace("TOPIC", topic).replace("%d", "1"));

        write(topic, "milk");
        passes(Duration.ofSeconds(10));

        user.sees("main", lag.replace("TOPIC", topic).replace("%d", "2"));
    }

    @Test
    @Nightly
    void failedRefreshIsMarkedAndKeepsTheLastState() {
        subscribe();
        open(ADMIN, view);
        admin.send("DELETE", path, "");

        passes(Duration.ofSeconds(10));

        assertThat(user.sees(".freshness", "The last update failed")).contains("has no subscription mailer");
        assertThat(browser.text("h1")).endsWith("mailer");
    }

    /** Moves the clock of the page. */
    private void passes(Duration time) {
        browser.run("(now => { Date.now = () => now() + " + time.toMillis() + "; })(Date.now)");
    }

    private String askToDelete(String name) {
        open(ADMIN, "topics/" + name + "?tab=settings");
        user.click("Delete topic");
        return user.sees("dialog", "This permanently deletes");
    }

    private void subscribe() {
        subscribeTo("/works", 1);
    }

    private void subscribeTo(String functionPath, int tries) {
        admin.json("PUT", path, "{'function':'" + url + functionPath + "','tries':" + tries + "}");
    }

    private void writeAt(String time, String value) {
        admin.json(
                "POST",
                "topics/" + topic + "/records",
                "{'timestamp':'" + DAY + "T" + time + ":00Z','value':{'type':'STRING','data':'" + value + "'}}");
    }

    private void replayFrom(String time) {
        admin.json("POST", path + ":replay", "{'from':'" + DAY + "T" + time + ":00Z'}");
        awaitEndOfReplay();
    }

    private JsonNode awaitEndOfReplay() {
        return ConditionWaiter.until(
                () -> admin.json("GET", path + "-replay", ""),
                replay -> replay.path("state").asText().equals("DONE"));
    }

    private void awaitPending(int expected) {
        ConditionWaiter.until(
                () -> admin.json("GET", path, "").path("pending_dead_letters").asInt(-1),
                pending -> pending == expected);
    }
}

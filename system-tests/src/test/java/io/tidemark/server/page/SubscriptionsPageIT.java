package io.tidemark.server.page;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.Nightly;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test has a topic, and a function that fails until the test repairs it. */
@Nightly
class SubscriptionsPageIT extends PageWithLogins {
    private static final String ERROR = "no price in <u>x</u>&lt;";

    private final AtomicBoolean isRepaired = new AtomicBoolean();
    private final AtomicInteger handledCalls = new AtomicInteger();
    private HttpServer function;
    private String topic;
    private String path;
    private String view;

    @BeforeEach
    void startFunction() throws IOException {
        isRepaired.set(false);
        handledCalls.set(0);
        function = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        function.createContext("/", exchange -> {
            boolean works = isRepaired.get();
            String answer = works ? "null" : "{\"errorType\":\"KeyError\",\"errorMessage\":\"" + ERROR + "\"}";
            handledCalls.addAndGet(works ? 1 : 0);
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(answer.getBytes(UTF_8));
            exchange.close();
        });
        function.start();
        topic = newTopic("sales", 2);
        path = "topics/" + topic + "/subscriptions/mailer";
        view = "subscriptions/" + topic + "/mailer";
        deleteAfterwards(path);
    }

    @AfterEach
    void stopFunction() {
        function.stop(0);
    }

    @Test
    void errorIsShownUntilARetrySucceeds() throws IOException {
        blockOnOneRecord();
        open(operator(), "subscriptions");
        assertThat(user.sees("main", "mailer " + topic + " waiting 1 record")).contains(ERROR);
        user.looksAt("subscriptions");
        user.click("mailer");
        assertThat(user.sees("main", "Failed attempts"))
                .containsPattern("Reason for waiting Partition \\d is blocked at offset 0")
                .contains(ERROR, "Next attempt not before");
        user.looksAt("subscription");
        isRepaired.set(true);

        user.clickForNewView("Retry");

        awaitSum("lag", 0);
        user.clickForNewView("Refresh");
        assertThat(user.sees("main", "active · 0 records behind")).doesNotContain(ERROR);
    }

    @Test
    void pausedSubscriptionSkipsWhatTheResetShowsAndIsResumed() {
        subscribe(true);
        open(operator(), view);
        user.click("Pause");
        user.sees(".subtitle", "paused");
        assertThat(user.focused()).isEqualTo("Resume");
        for (int partition : List.of(0, 1, 1)) {
            admin.json("POST", "topics/" + topic + "/records", "{'partition_id':" + partition + "}");
        }

        user.click("Reset");
        user.choose("Move to", "latest");
        user.sees("dialog", "It skips 3 records.");
        user.confirm("Reset");
        user.sees("main", "1 paused 2 0");
        user.click("Resume");

        user.sees(".subtitle", "active");
        assertThat(admin.json("GET", path, "").findValuesAsText("next_offset")).containsExactly("1", "2");
        assertThat(user.buttons()).doesNotContain("Delete…");
    }

    @Test
    void redriveSendsTheDeadLetterAgain() {
        subscribe(true);
        write(topic, "tea");
        awaitSum("dead_letters", 1);
        isRepaired.set(true);
        open(operator(), view);
        user.sees("main", "Dead letters 1 to redrive");

        user.click("Redrive");
        user.confirm("Redrive");

        assertThat(ConditionWaiter.until(handledCalls::get, calls -> calls > 0)).isOne();
        open(ADMIN, view);
        user.click(topic + ".mailer.dead");
        user.sees(".records", ERROR);
    }

    @Test
    void replaySendsTheSelectedRecordAgainAndCannotBeReset() throws IOException {
        isRepaired.set(true);
        for (String city : List.of("Oslo", "Rome")) {
            admin.json(
                    "POST", "topics/" + topic + "/records", "{'value':{'type':'JSON','data':{'city':'" + city + "'}}}");
        }
        subscribe(true);
        open(operator(), view);

        user.click("Replay");
        user.fill("Search", "city=Olso");
        user.sees("dialog", "This selects no record.");
        user.fill("Search", "city=Oslo");
        user.sees("dialog", "This selects 1 record.");
        user.looksAt("replay-form");
        user.confirm("Replay");

        ConditionWaiter.until(
                () -> admin.json("GET", path + "-replay", "").path("state").asText(), "DONE"::equals);
        assertThat(handledCalls).hasValue(1);
        user.clickForNewView("Refresh");
        user.sees("main", "Replay done, 1 record handled; from");
        user.looksAt("replay-owner");
        open(operator(), view + "-replay");
        assertThat(user.sees("main", "Replay of mailer")).contains("city=Oslo", topic + ".mailer.dead");
        assertThat(user.buttons()).doesNotContain("Reset…", "Replay…", "Pause");
        user.looksAt("replay");
    }

    @Test
    void stuckRedriveIsShownWithItsError() throws IOException {
        subscribe(true);
        write(topic, "tea");
        awaitSum("dead_letters", 1);
        function.stop(0);
        admin.json("POST", path + ":redrive", "{}");
        ConditionWaiter.until(
                () -> admin.get("topics/" + topic + ".mailer.dead/subscriptions/redrive")
                        .body(),
                redrive -> redrive.contains("cannot connect"));

        open(ADMIN, view);

        assertThat(user.sees("main", "its redrive is stuck")).contains("1 dead letter left", "cannot connect");
        assertThat(user.buttons()).contains("Retry");
        user.looksAt("stuck-redrive");
    }

    /** @param isLate whether the records come after the page's last look at the position */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void latestLeavesASubscriptionThatHasPassedItMeanwhile(boolean isLate) {
        isRepaired.set(true);
        subscribe(true);
        open(ADMIN, view);
        user.click("Reset");
        user.choose("Move to", "latest");
        user.sees("dialog", "neither skips nor rereads");
        browser.run("""
            (send => { const held = new Promise((go) => (window.release = go)); window.fetch = async (url, options) => {
              if (url.endsWith(':seek')) { window.isHeld = true; await held; }
              return send(url, options);
            }; })(window.fetch)""");
        if (isLate) {
            user.click("Reset");
            browser.await("window.isHeld");
        }
        for (int i = 0; i < 5; i++) {
            admin.json("POST", "topics/" + topic + "/records", "{'partition_id':0}");
        }
        awaitSum("next_offset", 5);
        admin.json("POST", path + ":pause", "{}");

        browser.run("release()");
        if (!isLate) {
            user.click("Reset");
        }

        assertThat(user.sees("#done", "mailer"))
                .contains(isLate ? "neither skips nor rereads" : "had already passed that offset");
        assertThat(admin.json("GET", path, "").findValuesAsText("next_offset")).containsExactly("5", "0");
    }

    @Test
    void readerSeesTheErrorButCannotChangeAnything() throws IOException {
        blockOnOneRecord();

        open(userWho(ResourceType.TOPIC, topic, AclOperation.READ), view);

        assertThat(user.sees("main", ERROR)).contains("requires the ALTER permission on the topic");
        assertThat(user.buttons()).containsExactly("Refresh");
        user.click(topic);
        user.click("Consumers");
        user.sees("#panel-3", ERROR);
        assertThat(user.texts("#panel-3 button")).isEmpty();
        user.looksAt("consumers");
    }

    @Test
    void writerSeesNoSubscription() {
        subscribe(true);

        open(userWho(ResourceType.TOPIC, topic, AclOperation.WRITE), "subscriptions");

        assertThat(browser.text("main"))
                .contains("no subscriptions that you have permission to see")
                .doesNotContain("mailer");
    }

    @Test
    void adminDeletesASubscription() {
        subscribe(true);
        open(ADMIN, view);

        user.click("Delete");
        user.confirm("Delete");

        assertThat(admin.get(path).statusCode()).isEqualTo(404);
    }

    private String operator() {
        return userWho(ResourceType.TOPIC, topic, AclOperation.READ, AclOperation.ALTER);
    }

    @Test
    void filtersAreShownAsTextWithTheBatchWindow() throws IOException {
        String filters = "[{'value':{'type':['<b>paid</b>']}},{'headers':{'source':[{'prefix':'shop'}]}},"
                + "{'value':{'id':[1766000000123456789]}}]";
        admin.json(
                "PUT",
                path,
                "{'function':'http://127.0.0.1:%d/','batch_window_ms':500,'filters':%s}"
                        .formatted(function.getAddress().getPort(), filters));

        open(operator(), view);

        assertThat(user.sees("main", "Filters"))
                .contains("{\"value\":{\"type\":[\"<b>paid</b>\"]}}", "500 ms", "[1766000000123456789]");
        user.looksAt("subscription-filters");
    }

    private void subscribe(boolean keepsDeadLetters) {
        admin.json(
                "PUT",
                path,
                "{'function':'http://127.0.0.1:%d/','tries':1,'dead_letters':%b}"
                        .formatted(function.getAddress().getPort(), keepsDeadLetters));
    }

    private void blockOnOneRecord() {
        subscribe(false);
        write(topic, "tea");
        ConditionWaiter.until(() -> admin.json("GET", path, "").path("state").asText(), "WAITING"::equals);
    }

    private void awaitSum(String field, int expected) {
        ConditionWaiter.until(
                () -> admin.json("GET", path, "").path("partitions").findValues(field).stream()
                        .mapToInt(JsonNode::asInt)
                        .sum(),
                sum -> sum == expected);
    }
}

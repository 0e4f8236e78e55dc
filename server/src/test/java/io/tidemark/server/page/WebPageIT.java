package io.tidemark.server.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.server.DocumentationCommands;
import io.tidemark.server.ServerProcess;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Browser tests of the web page. The test data comes from the commands in docs/tour.md. Needs Chromium. */
class WebPageIT {
    private static final String CONSUMER = "#panel-3 tbody tr";
    private static final String ROWS = "[...document.querySelectorAll('.records tbody tr')]";

    /** JavaScript that finds the timeline bar that the test clicks: the bar that covers 20 May 2026, 16:27. */
    private static final String BAR_OF_20_MAY = """
        (() => {
          const [from, to] = [...document.querySelectorAll('.range input')].map((field) => Date.parse(field.value));
          const bars = document.querySelector('.bars').children;
          return bars[Math.floor(((Date.parse('2026-05-20T16:27') - from) / (to - from)) * bars.length)];
        })()""";

    private static ServerProcess server;
    private static HeadlessBrowser browser;
    private static URI url;

    @BeforeAll
    static void start(@TempDir Path profile) throws Exception {
        Optional<Path> program = HeadlessBrowser.find();
        if (program.isEmpty()) {
            System.err.println("NOT TESTED: the web page. Install the Debian package chromium, or set CHROMIUM.");
        }
        assumeTrue(program.isPresent(), "there is no Chromium");
        server = ServerProcess.start("--port", "0", "--kafka-port", "0", "--in-memory");
        url = server.url();
        DocumentationCommands.SessionResult tour = DocumentationCommands.run("docs/tour.md", url);
        assertThat(tour.status()).as(tour.output()).isZero();
        browser = HeadlessBrowser.start(program.get(), profile);
    }

    @AfterAll
    static void stop() throws IOException {
        if (browser != null) {
            browser.close();
            server.close();
        }
    }

    @AfterEach
    void pageHasNoErrorsAndSendsNoRequestsToOtherSites() {
        assertThat(browser.exceptions()).isEmpty();
        assertThat(browser.run("performance.getEntriesByType('resource').map(e => new URL(e.name).origin)"
                                + ".filter(origin => origin !== location.origin).length")
                        .intValue())
                .isZero();
    }

    @Test
    void topicListShowsRecordCounts() {
        open("/");
        String row = ".topics tr:has(a[href='#/topics/packages'])";
        browser.await("document.querySelector(`" + row + " .newest`).textContent !== '…'");

        assertThat(browser.text(row)).containsPattern("packages\\s+[5-9],\\d{3}");
        assertThat(browser.text("nav")).contains("Consumer groups");
    }

    @Test
    void textSearchFindsMatchingRecordsOfTheSelectedDay() {
        open("/");
        browser.click("a[href='#/topics/packages']");
        browser.await("document.querySelector('.bars button')");

        browser.run(BAR_OF_20_MAY + ".id = 'may'");
        browser.click("#may");
        browser.click(".timeline .toolbar button");
        browser.await("!document.getElementById('may')");
        browser.run(BAR_OF_20_MAY + ".id = 'may'");
        browser.click("#may");
        assertThat(browser.text(".timeline .caption")).startsWith("20 May 2026");
        browser.press("/");
        browser.type("upgrade");

        browser.await(ROWS + ".length === 8");
        assertThat(browser.text(".records tbody"))
                .contains("upgrade libc6:amd64")
                .doesNotContain("half-configured");
    }

    @Test
    void searchByDayFindsRecordsWithOutOfOrderTimestamps() {
        open("/#/topics/packages");
        browser.await("document.querySelector('.bars button')");
        browser.run("(field => { field.value = '2026-05-20'; field.dispatchEvent(new Event('change')); })"
                + "(document.querySelector('input[type=date]'))");
        browser.click(".toolbar input[type=search]");
        browser.type("alternatives upgrade");

        browser.await(ROWS + ".length === 1");
        assertThat(browser.text("[role=tabpanel] [role=status]")).isEqualTo("1 matching, oldest first");
    }

    @Test
    void timeLineCanBeUsedWithTheKeyboard() {
        open("/#/topics/packages");
        browser.run("document.querySelector('.bars button[tabindex=\"0\"]').focus()");
        browser.press("ArrowRight");
        browser.press("ArrowLeft");
        browser.press("Enter");

        browser.await("document.querySelector('.bars button').getAttribute('aria-pressed') === 'true'");
        browser.await("document.querySelector('.records time')?.dateTime.startsWith('2025-06-24')");
        browser.press("Escape");
        browser.await("!document.querySelector('.bars.has-selection')");
    }

    @Test
    void writtenRecordAppearsInTheTable() {
        open("/#/topics/packages");
        browser.click("#tab-1");
        browser.click(".write textarea");
        browser.type("{\"written\":\"here\"}");
        browser.click(".write button");

        browser.await("document.querySelector('.write [role=status]').textContent.startsWith('Stored in partition 0')");
        browser.await(ROWS + "[0]?.textContent.includes('\"written\"')");
    }

    @Test
    void liveViewShowsNewRecords() {
        open("/#/topics/packages");
        browser.click("button[aria-pressed='false'].quiet-button");
        browser.await("document.querySelector('[role=tabpanel] [role=status]').textContent.startsWith('Waiting')");
        // The live view misses records that are written before its stream has begun. So the test writes records until
        // one appears.
        browser.await("fetch('/v3/clusters/local/topics/packages/records', {method: 'POST', headers:"
                + " {'Content-Type': 'application/json'}, body: JSON.stringify({value: {type: 'STRING', data: 'live'}})})"
                + " && " + ROWS + ".some(row => row.textContent.endsWith('live'))");
    }

    @Test
    void displayedLagChangesAfterConsumerGroupIsReset() {
        createTopic("returns");
        writeThreeDays("returns");
        send("POST", "/consumer-groups/shop/offsets:reset", "{topic_name: 'returns', partition_id: 0, offset: 3}");

        moveConsumerToLastRecord("returns", "0 records");

        assertThat(browser.text(CONSUMER)).contains("shop", "consumer group");
        browser.click("#groups-link");
        browser.await("document.querySelector('h1').textContent === 'Consumer groups'");
        assertThat(browser.text("main tbody")).contains("shop", "empty", "1 record", "returns");
        browser.click("a[href='#/groups/shop']");
        browser.await("document.querySelector('h1').textContent.endsWith('shop')");
        assertThat(browser.text("main tbody")).isEqualToNormalizingWhitespace("returns 0 2 3 1 –");
    }

    @Test
    void displayedLagChangesAfterSubscriptionIsReset() {
        String subscription = "/topics/sales/subscriptions/billing";
        createTopic("sales");
        send("PUT", subscription, "{function: 'http://127.0.0.1:1/', start: 'earliest'}");
        send("POST", subscription + ":pause", "{}");
        writeThreeDays("sales");

        moveConsumerToLastRecord("sales", "3 records");

        assertThat(browser.text(CONSUMER)).contains("billing", "subscription", "paused", "Resume");
    }

    private static void createTopic(String topic) {
        open("/");
        send("POST", "/topics", "{topic_name: '" + topic + "', configs: [{name: 'retention.ms', value: '-1'}]}");
    }

    private static void writeThreeDays(String topic) {
        for (int day = 1; day <= 3; day++) {
            String record = "{timestamp: '2026-05-0" + day + "T12:00:00Z', value: {type: 'STRING', data: 'tea'}}";
            send("POST", "/topics/" + topic + "/records", record);
        }
    }

    /** Selects the last record on the time line, and resets the offset of the topic's only consumer to that record. */
    private static void moveConsumerToLastRecord(String topic, String lagBefore) {
        String row = "document.querySelector('" + CONSUMER + "').textContent";
        open("/#/topics/" + topic);
        browser.click("#tab-3");
        assertThat(browser.text(CONSUMER)).contains(lagBefore);
        browser.click(".bars button:last-child");
        browser.await(row + ".includes('Move to the selected time')");

        browser.click(CONSUMER + " button");
        assertThat(browser.text(CONSUMER)).contains("Read again from 3 May 2026", lagBefore);
        browser.click(CONSUMER + " button");

        browser.await(row + ".includes('1 record')");
    }

    @Test
    void copiedCurlCommandReadsTheSelectedRecords() throws Exception {
        open("/#/topics/packages?from=2025-06-24T00:00:00Z&to=2025-06-25T00:00:00Z");
        browser.run("navigator.clipboard.writeText = async (text) => { window.copied = text; }");

        browser.click("#panel-0 .toolbar button:last-child");

        browser.await("window.copied");
        String command = browser.run("window.copied").textValue();
        assertThat(command).startsWith("curl ").contains("from=2025-06-24");
        Process curl = new ProcessBuilder("sh", "-c", command).start();
        assertThat(curl.getInputStream()).asString(StandardCharsets.UTF_8).contains("KafkaRecordList", "2025-06-24");
        assertThat(curl.waitFor()).isZero();
    }

    @Test
    void colorsFollowTheDarkModeOfTheSystem() {
        String paper = "parseInt(getComputedStyle(document.body).backgroundColor.slice('rgb('.length))";
        String ink = "parseInt(getComputedStyle(document.body).color.slice('rgb('.length))";
        open("/");

        browser.setDark(false);
        browser.await(paper + " > 200 && " + ink + " < 50");
        browser.setDark(true);
        browser.await(paper + " < 50 && " + ink + " > 200");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/#/topics/packages", "/#/topics/none"})
    void webPageFitsTheWidthOfAPhoneScreen(String view) {
        browser.open(URI.create(url + view), 375, 700);

        assertThat(browser.run("document.documentElement.scrollWidth").intValue())
                .isLessThanOrEqualTo(375);
    }

    private static void open(String view) {
        browser.open(URI.create(url + view), 1200, 900);
    }

    /**
     * Calls the HTTP API from the page in the browser, and retries after status 503.
     *
     * @param body the request body as JavaScript source code, such as an object literal
     */
    private static void send(String method, String path, String body) {
        String script = "fetch('/v3/clusters/local" + path + "', {method: '" + method + "', body: JSON.stringify("
                + body + "), headers: {'Content-Type': 'application/json'}}).then(answer => answer.status)";
        int status = ConditionWaiter.until(() -> browser.run(script).intValue(), answer -> answer != 503);
        assertThat(status).as(path).isBetween(200, 201);
    }
}

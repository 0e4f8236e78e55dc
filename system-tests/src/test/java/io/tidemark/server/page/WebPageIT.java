package io.tidemark.server.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.Nightly;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.cli.CommandResult;
import io.tidemark.lake.DirectoryCatalog;
import io.tidemark.server.DocumentationCommands;
import io.tidemark.server.ServerProcess;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Browser tests of the web page. The test data comes from the commands in installs.md. Needs Chromium. */
class WebPageIT {
    private static final String CONSUMER = "#panel-3 tbody tr";
    private static final String STATUS = "#panel-0 [role=status]";
    private static final String CAPTION = ".timeline .caption";
    private static final String MAY = "?from=2026-05-01T00:00:00Z&to=2026-06-01T00:00:00Z";
    private static final String ROWS = "[...document.querySelectorAll('.records tbody tr')]";

    /** JavaScript that finds the timeline bar that the test clicks: the bar that covers 20 May 2026, 16:27. */
    private static final String BAR_OF_20_MAY = """
        [...document.querySelector('.bars').children].findLast((bar) => bar.dataset.from <= Date.parse('2026-05-20T16:27'))""";

    private static ServerProcess server;
    private static HeadlessBrowser browser;
    private static URI url;
    private static Instant started;

    @BeforeAll
    static void start(@TempDir Path profile) throws Exception {
        Optional<Path> program = HeadlessBrowser.find();
        if (program.isEmpty()) {
            System.err.println("NOT TESTED: the web page. Install the Debian package chromium, or set CHROMIUM.");
        }
        assumeTrue(program.isPresent(), "there is no Chromium");
        started = Instant.now();
        server = ServerProcess.start("--port", "0", "--kafka-port", "0", "--in-memory", "--maintenance-interval", "3");
        url = server.url();
        DocumentationCommands.SessionResult guide =
                DocumentationCommands.run("system-tests/src/test/resources/installs.md", url);
        assertThat(guide.status()).as(guide.output()).isZero();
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
        String row = ".listing tr:has(a[href='#/topics/installs'])";

        assertThat(browser.text(row)).containsPattern("installs\\s+[5-9],\\d{3}");
        assertThat(browser.text("nav")).contains("Consumer groups");
    }

    @Test
    @Nightly
    void subjectShowsItsVersionsAndWhatHasChanged() {
        open("/");
        String first = "{name: 'id', type: 'long', doc: '<b>its</b> number'}";
        for (String fields : List.of(first, first + ", {name: 'note', type: 'string', default: ''}")) {
            browser.run("fetch('/subjects/shop%2Forder/versions', {method: 'POST', body: JSON.stringify({schema: "
                    + "JSON.stringify({type: 'record', name: 'Order', fields: [" + fields
                    + "]})})}).then(answer => answer.status)");
        }

        browser.click("nav a[href='#/schemas']");
        String row = ".subjects tr:has(a[href*=shop])";
        awaitText(row, "Avro");
        assertThat(browser.text(".subjects tbody")).containsPattern("shop/order\\s+Avro\\s+2");
        browser.click(row + " a");
        awaitText(".schema pre", "<b>its</b> number");
        browser.click(".schema .toolbar button");

        awaitText(".schema [role=status]", "From version 1 to 2: 1 line added, 0 lines removed");
        assertThat(browser.text(".changes ins")).contains("\"note\"");
        choose(".schema select", "1");
        browser.await("document.querySelector('.schema pre:not(.changes)')");
        assertThat(browser.text(".schema pre")).doesNotContain("note");
    }

    @Test
    void textSearchFindsMatchingRecordsOfTheSelectedDay() {
        open("/");
        browser.click("a[href='#/topics/installs']");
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
    @Nightly
    void searchByDayFindsRecordsWithOutOfOrderTimestamps() {
        open("/#/topics/installs");
        browser.await("document.querySelector('.bars button')");
        choose("input[type=date]", "2026-05-20");
        awaitText(CAPTION, "20 May 2026: 422 records");
        browser.click(".toolbar input[type=search]");
        browser.type("update-alternatives");

        awaitText(STATUS, "6 matching records, newest first");
        awaitText(CAPTION, "20 May 2026: 6 matching records");
    }

    @Test
    @Nightly
    void eachBarCountsTheLinesOfTheSampleInItsTime() throws IOException {
        List<Instant> times = Files.readAllLines(Path.of("../docs/sample/debian-packages.log")).stream()
                .map(line -> Instant.parse(line.replaceFirst("^\\D*(\\S+) (\\S{8}).*", "$1T$2Z")))
                .toList();
        open("/#/topics/installs");
        long start = browser.run("Number(document.querySelector('.bars button').dataset.from)")
                .longValue();
        List<String> bars = barCounts();
        ZonedDateTime first = Instant.ofEpochMilli(start).atZone(ZoneOffset.UTC);
        // The sample begins in June, and the time line ends today.
        ChronoUnit unit = first.getDayOfYear() == 1 ? ChronoUnit.YEARS : ChronoUnit.MONTHS;

        for (int i = 0; i < bars.size(); i++) {
            Instant from = first.plus(i, unit).toInstant();
            Instant to = first.plus(i + 1L, unit).toInstant();
            if (from.isBefore(Instant.now()) && to.isAfter(started)) {
                continue; // the guide and other tests add records here
            }
            long lines = times.stream()
                    .filter(time -> !time.isBefore(from) && time.isBefore(to))
                    .count();
            assertThat(bars.get(i).replace(",", "")).as("from %s", from).startsWith(lines + " record");
        }
        assertThat(bars).hasSizeGreaterThan(3);
        assertThat(browser.run("document.querySelectorAll('.bars .possible').length")
                        .intValue())
                .isZero();
    }

    @Test
    @Nightly
    void newestFirstRecordsFillTheirOwnDaysWhenClocksChangeAndTheAxisFitsThem() {
        createTopic("reversed");
        for (String time :
                List.of("05-20T12:00", "03-29T22:30", "03-29T21:30", "03-29T21:30", "03-29T21:30", "03-20T12:00")) {
            write("reversed", "{timestamp: '2026-" + time + ":00Z'}");
        }

        browser.open(URI.create(url + "/#/topics/reversed"), 1200, 900, "Europe/Berlin");

        assertThat(browser.run("[...document.querySelectorAll('.bars button:has(i)')].map(bar => bar.title).join('; ')")
                        .textValue())
                .isEqualTo(
                        "20 Mar 2026: 1 record; 29 Mar 2026: 3 records; 30 Mar 2026: 1 record; 20 May 2026: 1 record");
        assertThat(browser.text(".scale")).isEqualToNormalizingWhitespace("4 2 0");
        assertThat(browser.run("Math.max(...[...document.querySelectorAll('.bars i')].map(bar => bar.offsetHeight))"
                                + " / document.querySelector('.bars').clientHeight")
                        .doubleValue())
                .isBetween(0.74, 0.76);
    }

    @Test
    @Nightly
    void tableClaimsAnOrderOfTimesOnlyIfItHasIt() {
        createTopic("unsorted");
        writeThreeDays("unsorted");
        open("/#/topics/unsorted");
        awaitText(STATUS, "3 records, newest first");

        writeThreeDays("unsorted");
        open("/#/topics/unsorted?from=2026-05-01T00:00:00Z&to=2026-05-04T00:00:00Z");
        awaitText(STATUS, "6 records, as written, not sorted by time");
        open("/#/topics/unsorted");
        awaitText(STATUS, "6 records, last written first, not sorted by time");
    }

    @Test
    @Nightly
    void sortedBeginningOfALongerTableIsNotCalledNewestFirst() {
        createTopic("late");
        send(
                "POST",
                "/topics/late/records:batch",
                "{entries: [...Array(150).keys()].map(i => ({id: `${i}`, timestamp: Date.UTC(2026, 4, i ? 1 : 25) + i}))}");

        open("/#/topics/late");

        assertThat(browser.text(STATUS)).isEqualTo("100 records so far, last written first");
    }

    @ParameterizedTest
    @CsvSource({"1366, 860, 10", "390, 844, 5", "375, 667, 3"})
    @Nightly
    void firstScreenShowsRecordsBelowTheTimeLine(int width, int height, int records) {
        browser.open(URI.create(url + "/#/topics/installs"), width, height);

        assertThat(browser.run(ROWS + ".filter(row => row.getBoundingClientRect().bottom <= " + height + ").length")
                        .intValue())
                .isGreaterThanOrEqualTo(records);
    }

    @Test
    @Nightly
    void serverWithoutLoginsHasAnOverviewButNoUsers() {
        open("/#/overview");

        assertThat(browser.text("main")).contains("1 server", "TLS and authentication are off", "you pay nothing");
        assertThat(browser.text("nav")).contains("Overview").doesNotContain("Users");
    }

    @Test
    @Nightly
    void topicBeyondTheLimitsHasHatchedBarsAndAnExportThatNamesTheCommand(@TempDir Path downloads) throws IOException {
        createTopic("large");
        // 80 MB in batches that each reach over the whole time line. A histogram reads only 64 MiB of them.
        for (int i = 0; i < 80; i++) {
            send(
                    "POST",
                    "/topics/large/records:batch",
                    "{entries: ['01', '30'].map(day => ({id: day, timestamp: `2026-05-${day}T12:00:00Z`,"
                            + " value: {type: 'STRING', data: day === '01' ? 'x'.repeat(1e6) : 'tea'}}))}");
        }

        open("/#/topics/large?from=2026-07-01T00:00:00Z&to=2026-07-02T00:00:00Z");

        assertThat(barCounts()).isNotEmpty().allMatch(bar -> bar.matches("\\d+ to \\d+ records"));
        assertThat(browser.run("getComputedStyle(document.querySelector('.bars .possible')).backgroundImage")
                        .textValue())
                .startsWith("repeating-linear-gradient");
        assertThat(browser.text(".legend")).startsWith("Hatched");

        choose("input[type=date]", "2026-05-01");
        export("jsonl", downloads);

        assertThat(Files.size(downloaded(downloads, "large-incomplete.jsonl"))).isBetween(49_000_000L, 50_000_000L);
        assertThat(browser.text(".export"))
                .contains(
                        "49 committed records",
                        "is limited to 50 MB",
                        "tidemark read --url='" + url
                                + "' --from='2026-05-01T00:00:00.000Z' --to='2026-05-02T00:00:00.000Z' --format='jsonl' -- 'large'");
        send("DELETE", "/topics/large", "undefined");
    }

    @Test
    void exportHasTheSelectedRecordsWithoutFormulas(@TempDir Path downloads) throws IOException {
        createTopic("cells", 6);
        writeThreeDays("cells");
        write(
                "cells",
                "{timestamp: '2026-05-02T13:00:00Z', partition_id: 5, key: {type: 'STRING', data: '@me'},"
                        + " value: {type: 'STRING', data: '=1+1,\"é\"\\n'}}");
        write("cells", "{timestamp: '2026-05-02T14:00:00Z', partition_id: 5, value: {type: 'STRING', data: ''}}");
        open("/#/topics/cells?from=2026-05-02T00:00:00Z&to=2026-05-03T00:00:00Z");

        export("csv", downloads);
        export("jsonl", downloads);

        assertThat(Files.readString(downloaded(downloads, "cells.csv"))).isEqualTo("""
                    time,partition,offset,key,value
                    2026-05-02 12:00:00.000+00:00,0,1,,tea
                    2026-05-02 13:00:00.000+00:00,5,0,'@me,"'=1+1,""é""
                    "
                    2026-05-02 14:00:00.000+00:00,5,1,,""
                    """);
        assertThat(Files.readAllLines(downloaded(downloads, "cells.jsonl")))
                .map(line -> StrictJsonMapper.read(line).at("/value/data").textValue())
                .containsExactly("tea", "=1+1,\"é\"\n", "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"order=time", "partition=0&offset=0"})
    @Nightly
    void csvHasTheChosenColumnsWithTheBytesOfTheCommand(String selection, @TempDir Path downloads) throws IOException {
        String topic = "chosen-" + selection.length();
        open("/#/groups");
        send("POST", "/topics", "{topic_name: '" + topic + "'}");
        write(
                topic,
                "{key: {type: 'STRING', data: 'k'}, value: {type: 'JSON',"
                        + " data: {time: 5, route: '=1+1', user: {id: 7, city: 'Oslo, NO'}, tags: ['a', 'b']}}}");
        write(topic, "{value: {type: 'STRING', data: 'route=/pay time=6'}}");
        write(topic, "{value: {type: 'STRING', data: 'no fields'}}");
        open("/#/topics/" + topic + "?" + selection + "&fields=route,time,user.city,tags");

        export("csv", downloads);

        assertThat(Files.readString(downloaded(downloads, topic + ".csv")))
                .startsWith("time,partition,offset,key,route,value.time,user.city,tags\n")
                .hasLineCount(4)
                .isEqualTo(CommandResult.of(
                                "read",
                                topic,
                                "--format=csv",
                                "--fields=key,route,time,user.city,tags",
                                "--zone=UTC",
                                "--url=" + url)
                        .out());
    }

    @Test
    @Nightly
    void csvHasTheBytesOfTheCommand(@TempDir Path downloads) throws IOException {
        open("/#/groups");
        send(
                "POST",
                "/topics",
                "{topic_name: 'same', configs: [{name: 'retention.ms', value: '-1'},"
                        + " {name: 'message.timestamp.after.max.ms', value: '" + Long.MAX_VALUE + "'}]}");
        String texts = """
            ['-5', '-1.200,50', '+1.5e-3', '-.5', '-5+1', '-5\\n', '-', '', '\\ufeffé', '\\u00a0=1', '😀', ...[...Array(96).keys()]
              .map(i => String.fromCharCode(i)).flatMap(c => [c + 'a', 'a' + c + 'a', 'a' + c, c + '=1'])]""";
        send(
                "POST",
                "/topics/same/records:batch",
                "{entries: " + texts + ".map((data, i) =>"
                        + " ({id: `${i}`, timestamp: 1e12 + i * 9e9, key: {type: 'STRING', data}, value: {type: 'STRING', data}}))}");
        write("same", "{timestamp: 290000000000000, value: {type: 'BINARY', data: '+/8='}}");
        write(
                "same",
                "{key: {type: 'JSONSCHEMA', schema: '{}', data: -7}, value: {type: 'JSONSCHEMA', schema: '{}',"
                        + " data: {decoded_key: {data: '}\\x1f\"\\\\'}, price: JSON.rawJSON('1.50')}}}");
        write(
                "same",
                "{value: {type: 'AVRO', subject: 'stock', schema: JSON.stringify({type: 'map', values: 'int'}), data: {}}}");
        String stock = "{\"value\":{\"subject\":\"stock\",\"data\":{\"20\":1,\"3\":2}}}";
        browser.run("fetch('/v3/clusters/local/topics/same/records', {method: 'POST', body: '" + stock
                + "', headers: {'Content-Type': 'application/json'}}).then(answer => answer.text())");
        browser.open(URI.create(url + "/#/topics/same"), 1200, 900, "America/St_Johns");

        export("csv", downloads);

        assertThat(Files.readString(downloaded(downloads, "same.csv")))
                .isEqualTo(CommandResult.of("read", "same", "--format=csv", "--zone=America/St_Johns", "--url=" + url)
                        .out())
                .contains(",-5,-5\n", ",+1.5e-3,", ",'-5+1,", ",base64:+/8=\n", ",-7,", "{\"\"20\"\":1,\"\"3\"\":2}");
    }

    @Test
    @Nightly
    void focusStaysWhenItsControlIsRedrawnOrDisabled(@TempDir Path downloads) {
        PageUser user = new PageUser(browser);
        open("/#/topics/installs");
        browser.run("(window.bar = document.querySelector('.bars button')).focus()");
        browser.press("Enter");
        browser.press("+");
        browser.await("!window.bar.isConnected");
        assertThat(browser.run("document.activeElement.matches('.bars button')").booleanValue())
                .isTrue();

        user.click("All times");
        user.sees(CAPTION, "Select a time");
        browser.await("document.querySelector('.heading button:disabled')");
        assertThat(browser.run("document.activeElement.matches('.heading')").booleanValue())
                .isTrue();

        user.sees(STATUS, "100 records so far");
        user.click("Show more");
        user.sees(STATUS, "200 records so far");
        assertThat(user.focused()).isEqualTo("Show more");

        export("csv", downloads);
        assertThat(user.focused()).startsWith("Export");
    }

    @Test
    @Nightly
    void lastShowMoreGivesTheFocusToTheFirstNewRow() {
        createTopic("more");
        send("POST", "/topics/more/records:batch", "{entries: [...Array(150).keys()].map(i => ({id: `${i}`}))}");
        open("/#/topics/more");

        new PageUser(browser).click("Show more");

        awaitText(STATUS, "150 records");
        assertThat(browser.run(ROWS + ".indexOf(document.activeElement)").intValue())
                .isEqualTo(100);
    }

    @ParameterizedTest
    @ValueSource(ints = {1200, 375})
    void keyStaysOnOneLineBesideLongValuesAndMarkupStaysText(int width) {
        String topic = "keys-" + width;
        createTopic(topic, 6);
        write(
                topic,
                "{key: {type: 'STRING', data: 'customer-41'}, value: {type: 'STRING', data: '<b>x</b>'.repeat(999)},"
                        + " headers: [{name: 'h'.repeat(200), text: '<b>web</b>'}]}");

        browser.open(URI.create(url + "/#/topics/" + topic), width, 900);

        assertThat(browser.run("document.querySelector('.key .text').getClientRects().length")
                        .intValue())
                .isOne();
        assertThat(browser.run("document.documentElement.scrollWidth").intValue())
                .isLessThanOrEqualTo(width);
        assertThat(browser.text(".records tbody")).contains("customer-41", "<b>x</b>", "<b>web</b>");
    }

    @Test
    @Nightly
    void abortedRecordsAreMarkedInEveryViewAndNotExported(@TempDir Path downloads) {
        createTopic("undone");
        writeThreeDays("undone");
        JsonNode producer = browser.run(
                request("POST", "/producers", "{transactional_id: 'undo'}") + ".then(answer => answer.json())");
        write(
                "undone",
                "{..." + producer + ", transactional_id: 'undo', base_sequence: 0, partition_id: 0,"
                        + " timestamp: '2026-05-04T12:00:00Z', value: {type: 'STRING', data: 'coffee'}}");
        open("/#/topics/undone");
        assertThat(browser.text(".records tbody"))
                .contains("coffee", "held back")
                .doesNotContain("aborted");
        export("jsonl", downloads);
        assertThat(browser.text(".export")).contains("holds back 1 offset of partition 0", "may still be aborted");
        assertThat(downloaded(downloads, "undone-incomplete.jsonl"))
                .content(StandardCharsets.UTF_8)
                .doesNotContain("coffee");
        send("POST", "/transactions/undo:end", "{..." + producer + ", committed: false}");
        String partition =
                request("GET", "/topics/undone/partitions/0", "undefined") + ".then(answer => answer.json())";
        ConditionWaiter.until(
                () -> browser.run(partition).path("last_stable_offset").intValue(), offset -> offset == 5);

        for (String view : List.of("", MAY)) {
            open("/#/topics/undone" + view);
            assertThat(browser.run(ROWS + ".map(row => row.lastChild.textContent).sort().join()")
                            .textValue())
                    .isEqualTo("abortedcoffee,tea,tea,tea");
        }
        export("csv", downloads);
        assertThat(browser.text(".export")).doesNotContain("holds back");
        assertThat(downloaded(downloads, "undone.csv"))
                .content(StandardCharsets.UTF_8)
                .contains("tea")
                .doesNotContain("coffee");
    }

    @Test
    @Nightly
    void lastFifteenMinutesSelectsOnlyRecentRecords() {
        createTopic("recent");
        for (int minutes : List.of(5, 16, 600)) {
            write(
                    "recent",
                    "{timestamp: '"
                            + Instant.now()
                                    .minus(Duration.ofMinutes(minutes))
                                    .toString()
                                    .substring(0, 19) + "Z', value: {type: 'STRING', data: 'ago " + minutes + "'}}");
        }
        open("/#/topics/recent");

        browser.click("button[title='Select the last 15 minutes']");

        awaitText(STATUS, "1 record, oldest first");
        awaitText(CAPTION, ": 1 record");
        assertThat(browser.text(".records tbody")).contains("ago 5");
    }

    @Test
    @Nightly
    void settingsShowRetentionAndDeleteATopicOnlyAfterItsNameIsTyped() {
        open("/");
        send("POST", "/topics", "{topic_name: 'doomed', configs: [{name: 'retention.ms', value: '129600000'}]}");
        open("/#/topics/doomed");
        browser.click("#tab-4");
        assertThat(browser.text(".subtitle")).endsWith("records kept for 36 hours");
        assertThat(browser.text(".configs"))
                .containsPattern("retention.ms\\s+36 hours\\s+set")
                .containsPattern("cleanup.policy\\s+delete\\s+default");

        browser.click(".deletion > button");
        awaitText("dialog", "Type its name");
        browser.type("doom");
        browser.press("Enter");
        assertThat(browser.run("document.querySelector('.danger').disabled").booleanValue())
                .isTrue();
        assertThat(status("GET", "/topics/doomed", "undefined")).isEqualTo(200);
        browser.type("ed");
        browser.click(".danger");

        browser.await("document.querySelector('h1').textContent === 'Topics'");
        assertThat(status("GET", "/topics/doomed", "undefined")).isEqualTo(404);
    }

    @Test
    @Nightly
    void timeLineCanBeUsedWithTheKeyboard() {
        open("/#/topics/installs");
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
        createTopic("written");
        open("/#/topics/written");
        browser.click("#tab-1");
        // The subjects arrive later, and then move the button.
        browser.await("document.querySelector('.write .pair option')");
        browser.click(".write textarea");
        browser.type("{\"written\":\"here\"}");
        browser.click(".write button");

        browser.await("document.querySelector('.write [role=status]').textContent.startsWith('Stored in partition 0')");
        browser.await(ROWS + "[0]?.textContent.endsWith('here')");
    }

    @Test
    void liveViewShowsOnlyNewRecordsOfSixPartitionsWhateverTheirTimes() {
        createTopic("live", 6);
        writeThreeDays("live");
        open("/#/topics/live");
        browser.click("button[aria-pressed='false'].quiet-button");
        awaitText(STATUS, "Waiting");

        for (int partition = 0; partition < 6; partition++) {
            write(
                    "live",
                    "{partition_id: " + partition
                            + ", timestamp: '2020-01-01T00:00:00Z', value: {type: 'STRING', data: 'new'}}");
        }

        awaitText(STATUS, "6 new records");
        assertThat(browser.run(ROWS + ".map(row => row.cells[1].textContent).sort().join('; ')")
                        .textValue())
                .isEqualTo("0, 3; 1, 0; 2, 0; 3, 0; 4, 0; 5, 0");
        assertThat(copiedCommand()).contains("text/event-stream", "page_token=latest");
        browser.click("button[aria-pressed='true'].quiet-button");
        awaitText(STATUS, "9 records");
    }

    @Test
    void displayedLagChangesAfterConsumerGroupIsReset() {
        createTopic("returns");
        writeThreeDays("returns");
        send("POST", "/consumer-groups/shop/offsets:reset", "{topic_name: 'returns', partition_id: 0, offset: 3}");

        moveConsumerToLastRecord("returns", "0 records", "It reads 1 record again.");

        assertThat(browser.text(CONSUMER)).contains("shop", "consumer group");
        browser.click("#groups-link");
        browser.await("document.querySelector('h1').textContent === 'Consumer groups'");
        awaitText("main tbody", "1 record");
        assertThat(browser.text("main tbody")).contains("shop", "empty", "1 record", "returns");
        browser.click("a[href='#/groups/shop']");
        browser.await("document.querySelector('h1').textContent.endsWith('shop')");
        assertThat(browser.text("main tbody")).isEqualToNormalizingWhitespace("0 2 3 1 –");
    }

    @Test
    void displayedLagChangesAfterSubscriptionIsReset() {
        String subscription = "/topics/sales/subscriptions/billing";
        createTopic("sales");
        send("PUT", subscription, "{function: 'http://127.0.0.1:1/', start: 'earliest'}");
        send("POST", subscription + ":pause", "{}");
        writeThreeDays("sales");

        moveConsumerToLastRecord("sales", "3 records", "It skips 2 records.");

        assertThat(browser.text(CONSUMER)).contains("billing", "subscription", "paused", "Resume");
    }

    private static void createTopic(String topic) {
        createTopic(topic, 1);
    }

    private static void createTopic(String topic, int partitions) {
        open("/#/groups");
        send(
                "POST",
                "/topics",
                "{topic_name: '" + topic + "', partitions_count: " + partitions
                        + ", configs: [{name: 'retention.ms', value: '-1'}]}");
    }

    private static void write(String topic, String record) {
        send("POST", "/topics/" + topic + "/records", record);
    }

    private static void writeThreeDays(String topic) {
        for (int day = 1; day <= 3; day++) {
            String record = "{partition_id: 0, timestamp: '2026-05-0" + day
                    + "T12:00:00Z', value: {type: 'STRING', data: 'tea'}}";
            write(topic, record);
        }
    }

    /** Selects the last record on the time line, and resets the offset of the topic's only consumer to that record. */
    private static void moveConsumerToLastRecord(String topic, String lagBefore, String effect) {
        String row = "document.querySelector('" + CONSUMER + "').textContent";
        open("/#/topics/" + topic);
        browser.click("#tab-3");
        awaitText(CONSUMER, lagBefore);
        browser.click(".bars button:last-child");

        new PageUser(browser).click("Reset");
        awaitText("dialog .effect", effect);
        browser.click("dialog button:last-child");

        browser.await(row + ".includes('1 record')");
    }

    @Test
    @Nightly
    void copiedCurlCommandReadsTheRecordsOfTheTable() throws Exception {
        String text = "it's $(echo a) & [b] 1+1";
        createTopic("copied", 6);
        send(
                "POST",
                "/topics/copied/records:batch",
                "{entries: [...Array(240).keys()].map(i => ({id: `${i}`, partition_id: i % 6,"
                        + " timestamp: Date.UTC(2026, 4, 1 + i), value: {type: 'STRING', data: i % 5 ? 'tea' : \""
                        + text + "\"}}))}");

        open("/#/topics/copied");
        assertThatCopiedCommandReadsTheTable(100);
        open("/#/topics/copied" + MAY);
        assertThatCopiedCommandReadsTheTable(31);
        browser.press("/");
        browser.type(text);
        awaitText(STATUS, "7 matching");
        assertThatCopiedCommandReadsTheTable(7);
        choose("select[aria-label=Partition]", "0");
        awaitText(STATUS, "2 matching");
        assertThatCopiedCommandReadsTheTable(2);
        choose("#panel-0 input[type=number]", "35");
        awaitText(STATUS, "5 records");
        assertThatCopiedCommandReadsTheTable(5);
    }

    private static void assertThatCopiedCommandReadsTheTable(int rows) throws Exception {
        Process curl = new ProcessBuilder("sh", "-c", copiedCommand()).start();
        List<JsonNode> pages = new ObjectMapper()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(curl.getInputStream())
                .readAll();
        assertThat(curl.waitFor()).isZero();
        assertThat(pages.stream()
                        .flatMap(page -> page.path("data").valueStream())
                        .map(record -> record.path("partition_id") + ", " + record.path("offset")))
                .hasSize(rows)
                .containsExactlyInAnyOrderElementsOf(texts(ROWS + ".map(row => row.cells[1].textContent)"));
    }

    private static String copiedCommand() {
        browser.run("window.copied = ''; navigator.clipboard.writeText = async (text) => { window.copied = text; }");
        browser.click(".above-records .extra button:last-child");
        browser.await("window.copied");
        return browser.run("window.copied").textValue();
    }

    @Test
    void tableIsCreatedShownAndDroppedAndItsPathsStayText() {
        createTopic("sql");
        write("sql", "{value: {type: 'JSON', data: {id: 1}}}");
        open("/#/topics/sql");
        browser.click("#tab-5");
        browser.await("document.querySelector('.iceberg .field input')");
        browser.click(".iceberg .field input");
        browser.type("id long, note string /<img>, price");
        browser.click(".iceberg button");
        awaitText(".iceberg .problem", "'price' is not a valid column declaration");
        browser.run("document.querySelector('.iceberg .field input').value += ' decimal(9,2)'");
        browser.click(".iceberg button");
        awaitText(".iceberg dl", "Active");

        assertThat(CommandResult.of("tables", "wait", "sql", "--timeout", "120", "--url", url.toString())
                        .status())
                .isZero();
        open("/#/tables");
        browser.await("document.querySelector('.tables tbody')");
        assertThat(browser.run("""
                        (() => {
                          const [, state, lag, , error] = document.querySelector('.tables tbody tr').cells;
                          error.textContent = 'x'.repeat(1000);
                          return [state, lag].map((cell) => {
                            const text = document.createRange();
                            text.selectNodeContents(cell);
                            return text.getClientRects().length;
                          }).join();
                        })()""").textValue())
                .as("lines of the state and the lag beside a long error")
                .isEqualTo("1,1");
        browser.click("a[href='#/tables/sql']");
        awaitText(".iceberg dl", "0 records");
        assertThat(browser.text(".iceberg table")).contains("/<img>", "decimal(9,2)");
        browser.run("window.copied = ''; navigator.clipboard.writeText = async (text) => { window.copied = text; }");
        browser.click(".iceberg .command button");
        browser.await("window.copied");
        Path view = Path.of(browser.run("window.copied").textValue().replace("duckdb -init ", ""));
        assertThat(view).isRegularFile();

        new BaseTable(new DirectoryCatalog(view.resolveSibling("..")).open("sql"), "sql")
                .updateSchema()
                .addColumn("<img>", Types.TimeType.get())
                .commit();
        ConditionWaiter.holds(
                "a run has reported the column",
                () -> CommandResult.of("tables", "describe", "sql", "--format", "table", "--url", url.toString())
                        .out()
                        .contains("<img> (type time). To replace them: tidemark tables repair sql"));
        browser.click(".iceberg .toolbar button:first-child");
        awaitText(".iceberg dl", "<img> (type time)");
        browser.click(".iceberg .toolbar button:nth-last-child(2)");
        browser.click("dialog button:not([type=button])");
        ConditionWaiter.holds(
                "the column is a string",
                () -> CommandResult.of("tables", "describe", "sql", "--url", url.toString())
                        .out()
                        .contains("\"refused_columns\":[]"));
        awaitText("#done", "repair the table of sql");
        open("/#/tables");
        open("/#/tables/sql");
        awaitText(".iceberg dl", "Active");

        browser.click(".iceberg .toolbar button:last-child");
        browser.click("dialog .danger");
        browser.await("/Dropped|has no table/.test(document.querySelector('.iceberg').textContent)");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Nightly
    void tableOfAnAvroTopicHasItsValuesAndCountsRowsWithErrors(boolean takesSchema) throws IOException {
        String topic = "avro-" + takesSchema;
        PageUser user = new PageUser(browser);
        createTopic(topic);
        write(topic, """
            {value: {type: 'AVRO', data: {id: 7, name: 'tea', price: 2}, schema: JSON.stringify({type: 'record', name: 'Item',
              fields: [{name: 'id', type: 'long'}, {name: 'name', type: 'string'}, {name: 'price', type: 'int'}]})}}""");
        write(topic, "{value: {type: 'STRING', data: 'no Avro'}}");
        open("/#/topics/" + topic + "?tab=table");
        user.fill("Typed columns", "id long, name string");
        if (!takesSchema) {
            user.click("A column for each field");
        }
        user.looksAt("new-table");
        user.click("Create table");
        awaitText(".iceberg dl", "Active");

        assertThat(CommandResult.of("tables", "wait", topic, "--timeout", "120", "--url", url.toString())
                        .out())
                .contains("Rows with a value that does not match its column's type: 1.");

        user.click("Refresh");
        String shown = user.sees(".iceberg", "Rows with errors 1 row with");
        assertThat(shown).contains(takesSchema ? "price long from the schema" : "Add the columns of the schema");
        user.looksAt("table-" + takesSchema);
        send("DELETE", "/topics/" + topic + "/table", "undefined");
    }

    @Test
    @Nightly
    void recordsWithASchemaShowAndExportTheirJsonWithAllDigits(@TempDir Path downloads) throws IOException {
        String json = "{\"id\":9007199254740993,\"price\":12.50}";
        open("/");
        send("POST", "/topics", "{topic_name: 'digits'}");
        send("POST", "/topics/digits/records", """
            {value: {type: 'JSONSCHEMA', schema: '{}', data: {id: JSON.rawJSON('9007199254740993'), price: JSON.rawJSON('12.50')}}}""");
        String id = "(await (await fetch('/subjects/digits-value/versions/1')).json()).id";
        String broken = browser.run("(async () => btoa('\\0\\0\\0\\0' + String.fromCharCode(" + id + ") + '{'))()")
                .textValue();
        send("POST", "/topics/digits/records", "{value: {type: 'BINARY', data: '" + broken + "'}}");

        open("/#/topics/digits");

        assertThat(new PageUser(browser).texts(".records .cell:not(:empty)"))
                .containsExactly("9007199254740993", "12.50");
        assertThat(browser.text(".records .binary"))
                .isEqualToIgnoringWhitespace(
                        HexFormat.of().formatHex(Base64.getDecoder().decode(broken)));
        assertThat(browser.text(".records .undecoded")).contains("Not decoded with JSONSCHEMA schema", "is not JSON");
        export("jsonl", downloads);
        assertThat(Files.readString(downloaded(downloads, "digits.jsonl"))).contains("\"data\":" + json);
        export("csv", downloads);
        assertThat(Files.readString(downloaded(downloads, "digits.csv"))).contains(json.replace("\"", "\"\""));
    }

    @Test
    @Nightly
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
    @ValueSource(strings = {"/", "/#/topics/installs", "/#/topics/none"})
    @Nightly
    void webPageFitsTheWidthOfAPhoneScreen(String view) {
        browser.open(URI.create(url + view), 375, 700);

        assertThat(browser.run("document.documentElement.scrollWidth").intValue())
                .isLessThanOrEqualTo(375);
    }

    private static List<String> barCounts() {
        return texts("[...document.querySelectorAll('.bars button')].map(bar => bar.title.split(': ').at(-1))");
    }

    private static List<String> texts(String array) {
        return browser.run(array).valueStream().map(JsonNode::textValue).toList();
    }

    private static void awaitText(String selector, String text) {
        ConditionWaiter.until(() -> browser.text(selector), shown -> shown.contains(text));
    }

    private static void choose(String selector, String value) {
        browser.run("(field => { field.value = '" + value + "'; field.dispatchEvent(new Event('change')); })"
                + "(document.querySelector('" + selector + "'))");
    }

    private static void export(String format, Path downloads) {
        browser.saveDownloadsIn(downloads);
        new PageUser(browser).click(format.equals("csv") ? "Export CSV" : "Export JSON Lines");
        awaitText(".export", "Exported");
    }

    private static Path downloaded(Path downloads, String name) {
        return ConditionWaiter.until(
                () -> downloads.resolve(name), file -> file.toFile().length() > 0);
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
        assertThat(status(method, path, body)).as(path).isBetween(200, 207);
    }

    private static int status(String method, String path, String body) {
        String script = request(method, path, body) + ".then(answer => answer.status)";
        return ConditionWaiter.until(() -> browser.run(script).intValue(), answer -> answer != 503);
    }

    private static String request(String method, String path, String body) {
        return "fetch('/v3/clusters/local" + path + "', {method: '" + method + "', body: JSON.stringify(" + body
                + "), headers: {'Content-Type': 'application/json'}})";
    }
}

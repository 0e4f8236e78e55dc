package io.tidemark.server.page;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Nightly;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the address is the view of a topic, and that all parts agree. Record N is written N minutes after midnight,
 * and has "tea" if N is even.
 */
class ViewPageIT extends PageWithLogins {
    private static final String STATUS = "#panel-0 [role=status]";
    private static final String CAPTION = ".timeline [role=status]";
    private static final String FILTERS = ".above-records .caption";
    private static final Instant DAY = Instant.parse("2026-05-20T00:00:00Z");
    private static final String FIRST_HOUR = "?from=2026-05-20T00:00:00.000Z&to=2026-05-20T01:00:00.000Z";

    /** All that the user can see of a view, without the subtitle, which has the age of the newest record. */
    private static final String SHOWN = """
        [...document.querySelectorAll('main > .card')].map((card) => card.innerText).join()
          + [...document.querySelectorAll('main :is(input, select)')].map((field) => field.type === 'checkbox' ? field.checked : field.value)
          + [...document.querySelectorAll('.bars button')].map((bar) => bar.title + bar.ariaPressed)""";

    private String topic;
    private Path downloads;

    @BeforeEach
    void createTopic(@TempDir Path directory) {
        topic = newTopic("view", 3);
        downloads = directory;
    }

    @Test
    void reloadAndBackGiveTheViewOfEachStep() throws IOException {
        writeMinutes(0, 180);
        open(ADMIN, "topics/" + topic + FIRST_HOUR);
        String hour = shown();
        user.fill("Search", "tea");
        agreeOn("30 matching records");
        String search = shown();
        select("Partition", "2");
        agreeOn("10 matching records");
        user.click("Zoom in");
        browser.await("document.querySelectorAll('.bars button').length === 60");
        user.click("Full record");
        user.sees(".opened", "\"n\": 56");
        user.looksAt("view");
        String last = shown();

        browser.reload();

        assertThat(shown()).isEqualTo(last);
        browser.run("history.go(-3)");
        ConditionWaiter.until(this::shown, search::equals);
        browser.run("history.back()");
        ConditionWaiter.until(this::shown, hour::equals);
        browser.run("history.go(4)");
        ConditionWaiter.until(this::shown, last::equals);
    }

    @Test
    @Nightly
    void backAfterABarAndASearchGoesToTheBar() {
        writeMinutes(0, 180);
        open(ADMIN, "");
        user.click(topic);
        agreeOn("records");
        user.sees(CAPTION, "180 records");
        browser.click(".bars button");
        agreeOn("5 records");
        user.fill("Search", "tea");
        agreeOn("3 matching records");

        browser.run("history.back()");

        agreeOn("5 records");
        assertThat(valueOf("input[type=search]")).isEmpty();
    }

    @Test
    @Nightly
    void tabAndOffsetSurviveAReloadAndARecordHasItsOwnLink() throws IOException {
        writeMinutes(0, 600);
        open(ADMIN, "topics/" + topic + "?partition=1&offset=50");
        user.click("Show more");
        user.sees(STATUS, "150 records");
        browser.click(".records tr:last-child .opener");
        user.click("Partitions");

        browser.reload();

        assertThat(user.texts("[aria-selected=true]")).containsExactly("Partitions");
        user.click("Records");
        assertThat(valueOf("input[type=number]")).isEqualTo("50");
        assertThat(user.sees(".records-above", "\"n\": 598")).contains("Partition 1, offset 199");
        user.looksAt("record-without-row");
        user.click("Link to this record");
        user.sees(STATUS, "1 record");
        browser.reload();
        user.sees(".opened", "\"n\": 598");
        assertThat(browser.text(".records-above")).isEmpty();
    }

    @Test
    void partitionOfALinkEndsWithTheNextSearchButAChosenOneStaysAndIsNamed() throws IOException {
        writeMinutes(0, 9);
        open(ADMIN, "topics/" + topic);
        user.click("Full record");
        user.click("Link to this record");
        user.sees(FILTERS, "Partition 2 from offset 2");

        user.fill("Search", "n=4");

        agreeOn("1 matching record");
        assertThat(address()).doesNotContain("partition");

        select("Partition", "2");
        browser.resize(375, 860);
        user.sees(STATUS, "No records found.");
        user.sees(CAPTION, "0 matching records in partition 2");
        user.looksAt("filters");
        user.click("Remove the filter: Partition 2");
        agreeOn("1 matching record");
    }

    @ParameterizedTest
    @ValueSource(ints = {1366, 375})
    void sharedLinkToThe61stRowScrollsItIntoView(int width) {
        writeMinutes(0, 100);
        open(ADMIN, "topics/" + topic);
        browser.resize(width, 800);

        browser.run("location.hash += '?open=0:13'");

        user.sees(".opened", "\"n\": 39");
        assertThat(user.isOnScreen(".opened pre")).isTrue();

        browser.run("scrollTo(0, 0)");
        browser.reload();

        assertThat(user.texts(".records .offset").indexOf("0, 13")).isEqualTo(60);
        assertThat(user.isOnScreen(".opened pre")).isTrue();
    }

    @Test
    void surroundingRecordsAreThoseOfThePartitionWithoutTheSearch() throws IOException {
        writeMinutes(0, 300);
        deleteBefore(10);
        open(ADMIN, "topics/" + topic + "?search=n%3D120");
        user.click("Full record");

        user.click("Show surrounding records");

        assertThat(user.sees(STATUS, "90 records")).doesNotContain("Deleted");
        assertThat(user.texts(".records .offset")).containsSequence("0, 39", "0, 40", "0, 41");
        user.sees(".opened", "\"n\": 120");
        assertThat(user.isOnScreen(".opened pre")).isTrue();
        user.looksAt("surrounding");
        browser.run("history.back()");
        agreeOn("1 matching record");
    }

    @Test
    void recordsFillMostOfTheWindowAndTheirHeaderStaysVisible() {
        writeMinutes(0, 100);
        open(ADMIN, "topics/" + topic);
        browser.resize(1280, 800);

        assertThat(browser.run("document.querySelector('.records').getBoundingClientRect().top")
                        .intValue())
                .isLessThan(340);
        browser.run("document.querySelector('.records tbody tr:last-child').scrollIntoView(); scrollBy(0, 1000)");
        assertThat(user.isOnScreen(".records tbody tr:last-child")).isTrue();
        assertThat(user.isOnScreen(".records th")).isTrue();
    }

    @Test
    void searchAndExportIncludeWhatAnotherProcessHasWritten() throws IOException {
        writeMinutes(0, 10);
        open(ADMIN, "topics/" + topic);
        agreeOn("10 records");
        writeMinutes(10, 30);

        user.fill("Search", "tea");

        agreeOn("15 matching records");
        user.fill("From", "2026-05-20 00:02");
        browser.press("Enter");
        agreeOn("14 matching records");
        writeMinutes(30, 34);
        assertThat(exported()).hasSize(16);
        agreeOn("16 matching records");
        assertThat(address()).doesNotContain("to=");
    }

    @ParameterizedTest
    @CsvSource({
        "to=2026-05-20T00:04:00Z, 4 records",
        "from=2026-05-21T00:00:00Z&search=tea, 0 matching records",
        "to=2026-05-19T00:00:00Z, 0 records",
        "zoom=2026-05-20T00:00:00Z/2026-05-20T00:03:00Z, 10 records",
        "from=2026-05-20&to=2026-05-21&search=tea&fields=n&order=time, 5 matching records"
    })
    @Nightly
    void captionCountsTheRecordsOfTheTable(String query, String records) {
        writeMinutes(0, 10);

        open(ADMIN, "topics/" + topic + "?" + query);

        user.sees(CAPTION, ": " + records);
        assertThat(user.texts(".records .offset")).hasSize(Integer.parseInt(records.split(" ", -1)[0]));
    }

    @Test
    @Nightly
    void writtenRecordCountsInPartitionsAndTheTimeStaysSelected() {
        writeMinutes(0, 3);
        open(ADMIN, "topics/" + topic + FIRST_HOUR + "&tab=write");
        user.fill("Value", "milk");
        user.sees(".write", "Partition");
        browser.run("[...document.querySelectorAll('.write select')].at(-1).value = '2'");
        user.click("Write record");
        user.sees(".write [role=status]", "Stored in partition 2 at offset 1");

        user.click("Partitions");

        user.sees(".partitions", " 2 0 2 2 2 ");
        assertThat(address()).endsWith(FIRST_HOUR.substring(1));
        user.sees(CAPTION, "01:00:00: 3 records");
    }

    @Test
    @Nightly
    void offsetReplacesTheSelectedTimeInCaptionRowsAndExport() throws IOException {
        writeMinutes(0, 180);
        open(ADMIN, "topics/" + topic + FIRST_HOUR);

        user.fill("Start at offset", "57");
        browser.press("Enter");

        user.sees(STATUS, "3 records");
        user.sees(CAPTION, "Partition 0 from offset 57 on");
        assertThat(address()).endsWith("?partition=0&offset=57");
        assertThat(exported()).containsExactly("0, 57", "0, 58", "0, 59").isEqualTo(user.texts(".records .offset"));
    }

    @Test
    @Nightly
    void stoppedLiveViewShowsTheRecordsThatItExports() throws IOException {
        writeMinutes(0, 4);
        open(ADMIN, "topics/" + topic + FIRST_HOUR);
        user.click("Follow live");
        browser.reload();
        user.sees(STATUS, "Waiting");
        writeMinutes(100, 102);
        user.sees(STATUS, "2 new records");
        user.sees(CAPTION, "records as they arrive");
        assertThat(user.buttons()).noneMatch(button -> button.startsWith("Export"));

        user.click("Stop");

        agreeOn("6 records");
        assertThat(exported()).containsExactlyInAnyOrderElementsOf(user.texts(".records .offset"));
    }

    @ParameterizedTest
    @CsvSource({"(n=1 or n=2) and n=3, do not support parentheses", "n>2026-13-01, needs a number or a time"})
    @Nightly
    void refusedSearchClaimsNoResult(String typed, String reason) throws IOException {
        writeMinutes(0, 4);
        open(ADMIN, "topics/" + topic + FIRST_HOUR);
        browser.saveDownloadsIn(downloads);

        user.fill("Search", typed);

        user.sees(STATUS, reason);
        ConditionWaiter.until(() -> user.texts(".bars button"), List::isEmpty);
        assertThat(browser.text(CAPTION)).doesNotContainPattern("\\d");
        user.looksAt("refused");
        if (user.buttons().contains("Export CSV")) {
            user.click("Export CSV");
            assertThat(user.sees(".export", "The export failed")).contains(reason);
        }
        assertThat(downloads).isEmptyDirectory();
    }

    @Test
    @Nightly
    void dayIsReadWhenItsYearIsComplete() {
        writeMinutes(1430, 1450);
        open(ADMIN, "topics/" + topic);
        browser.run("document.querySelector('input[type=date]').focus()");

        "0520202".chars().mapToObj(Character::toString).forEach(browser::press);
        assertThat(address()).doesNotContain("from");
        browser.press("6");

        agreeOn("10 records");
        assertThat(browser.text(CAPTION)).startsWith("20 May 2026:");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        2026-05-20 02:00      | 02:07                     | 7 records
        1779242400000         | 1779242700                | 5 records
        20 May 2026, 02:00:00 | 2026-05-20 04:03+02:00    | 3 records
        2026-05-20 02:00 UTC  | 20 May 2026, 02:04:00     | 4 records
        """)
    @Nightly
    void timeFieldsTakeTheFormsOfTheCliAndOfTheTable(String from, String to, String records) throws IOException {
        writeMinutes(0, 180);
        open(ADMIN, "topics/" + topic);

        user.fill("From", from);
        browser.press("Tab");
        browser.type(to);
        browser.press("Enter");

        agreeOn(records);
    }

    @ParameterizedTest
    @CsvSource({"-90m, 2026-05-20 01:30:00", "2 days ago, 2026-05-18 03:00:00", "yesterday 09:30, 2026-05-19 09:30:00"})
    @Nightly
    void relativeTimeBecomesAnAbsoluteOne(String typed, String shown) throws IOException {
        writeMinutes(0, 180);
        open(ADMIN, "topics/" + topic);
        browser.run("void (Date.now = () => Date.parse('2026-05-20T03:00Z'))");

        user.fill("From", typed);
        browser.press("Enter");

        ConditionWaiter.until(() -> valueOf("[aria-label=From]"), shown::equals);
    }

    @Test
    @Nightly
    void laterFromLeavesToAloneUntilThatIsTyped() throws IOException {
        writeMinutes(0, 180);
        open(ADMIN, "topics/" + topic + FIRST_HOUR);

        user.fill("From", "2026-05-20 02:00");
        browser.press("Tab");

        user.sees(CAPTION, "To is invalid, so the last change was not applied");
        assertThat(address()).endsWith(FIRST_HOUR);
        browser.type("2026-05-20 02:07");
        browser.press("Enter");
        agreeOn("7 records");
        assertThat(valueOf("[aria-label=To]")).isEqualTo("2026-05-20 02:07:00");
    }

    @Test
    @Nightly
    void arrowDownExportsNothing() throws IOException {
        writeMinutes(0, 2);
        open(ADMIN, "topics/" + topic);
        user.tabTo("Export CSV");

        browser.press("ArrowDown");

        assertThat(browser.text(".export")).isEmpty();
        assertThat(exported()).hasSize(2);
    }

    @Test
    @Nightly
    void plainTextHasItsOwnColumnAndOpens() throws IOException {
        writeMinutes(0, 2);
        String text = "no JSON " + "at all ".repeat(40) + "end";
        write(topic, text);
        open(ADMIN, "topics/" + topic);

        browser.click(".records .time");

        user.sees(".opened", text);
        assertThat(browser.run(
                                "document.querySelectorAll('.records th')[document.querySelector('.value').cellIndex].textContent")
                        .asText())
                .isEqualTo("Plain value");
        assertThat(user.texts(".records tr:first-child .cell")).containsExactly("", "");
        user.looksAt("plain-text");
    }

    @Test
    @Nightly
    void addressWithAnUnreadableTimeSaysSo() {
        open(ADMIN, "topics/" + topic + "?from=yesterday&partition=7");

        user.sees("#notice", "invalid value for from");
        user.sees(STATUS, "The topic has no partition 7");
        browser.reload();
        assertThat(address()).endsWith("?partition=7");
    }

    @Test
    @Nightly
    void warningAboutAnAddressGoesWithThatAddress() {
        open(ADMIN, "topics/" + topic + "?from=yesterday");
        user.sees("#notice", "invalid value for from");

        browser.run("location.hash += '?partition=9'");

        user.sees(STATUS, "The topic has no partition 9");
        assertThat(browser.text("#notice")).isEmpty();
    }

    @Test
    @Nightly
    void plusInATypedLinkBeginsTheZone() {
        open(ADMIN, "topics/" + topic + "?from=2026-05-20T01:00+01:00&to=2026-05-20T03:00:00.000+0200");

        assertThat(address()).endsWith(FIRST_HOUR);
    }

    /** A table from an offset has read its second page already. */
    @ParameterizedTest
    @CsvSource({"order=time, 100, 150", "offset=0, 200, 50", "order=newest, 150, 250"})
    void showMoreNamesTheOffsetsThatWereDeletedMeanwhile(String query, int row, int deleted) {
        writeMinutes(0, 600);
        writeMinutes(600, 1200);
        open(ADMIN, "topics/" + topic + "?partition=0&" + query);
        user.sees(STATUS, "100 records so far");
        deleteBefore(250);

        while (user.buttons().contains("Show more")) {
            String before = browser.text(STATUS);
            user.click("Show more");
            ConditionWaiter.until(() -> browser.text(STATUS), now -> !now.equals(before) && !now.endsWith("…"));
        }

        String gap = "Deleted before they were read: " + deleted + " offsets";
        assertThat(browser.text(STATUS))
                .startsWith((400 - deleted) + " records")
                .endsWith(gap);
        assertThat(user.texts(".records tbody tr").get(row)).startsWith(gap);
    }

    @Test
    void offsetThatIsGoneIsNamedAndItsExportIsIncomplete() throws IOException {
        writeMinutes(0, 60);
        deleteBefore(17);

        open(ADMIN, "topics/" + topic + "?partition=0&offset=5");

        assertThat(browser.text(STATUS)).startsWith("3 records").endsWith("Deleted before they were read: 12 offsets");
        assertThat(user.texts(".records tbody tr").get(0)).endsWith("12 offsets of partition 0, from 5 to 16.");
        user.looksAt("gap");
        assertThat(exported(topic + "-incomplete")).containsExactly("0, 17", "0, 18", "0, 19");
        user.sees(".export", "Deleted before they were read: 12 offsets");
    }

    @Test
    void countsAgreeWithTheExportAndNameWhatIsNotCommitted() throws IOException {
        writeMinutes(0, 10);
        JsonNode producer = admin.json("POST", "producers", "{'transactional_id':'" + topic + "'}");
        String ids = "'producer_id':%s,'producer_epoch':%s"
                .formatted(producer.path("producer_id"), producer.path("producer_epoch"));
        admin.json(
                "POST",
                "topics/" + topic + "/records",
                "{" + ids + ",'transactional_id':'" + topic + "','base_sequence':0,'partition_id':0}");
        writeMinutes(10, 15);

        open(ADMIN, "topics/" + topic);

        assertThat(browser.text(STATUS)).startsWith("14 records (and 2 that an open transaction holds back)");
        user.sees(CAPTION, "14 records (excluding records that an open transaction holds back)");
        assertThat(user.texts(".records .badge")).containsExactly("held back", "held back");
        user.looksAt("held-back");
        assertThat(exported(topic + "-incomplete")).hasSize(14);

        admin.send("POST", "transactions/" + topic + ":end", "{" + ids + ",'committed':false}");
        ConditionWaiter.until(
                () -> admin.json("GET", "topics/" + topic + "/partitions/0", "")
                        .path("last_stable_offset")
                        .intValue(),
                offset -> offset == 7);
        browser.reload();

        assertThat(browser.text(STATUS)).startsWith("15 records (and 1 aborted)");
        user.sees(CAPTION, "15 records, ");
        assertThat(exported()).hasSize(15);
    }

    @Test
    @Nightly
    void filterOfAListIsThereAfterBack() {
        newTopic("other", 1);
        open(ADMIN, "");
        user.fill("Filter topics", topic);
        user.click(topic);
        user.sees("h1", topic);

        browser.run("history.back()");

        user.sees("main", "1 matching topic");
    }

    private void writeMinutes(int from, int to) {
        String entry =
                "{'id':'%d','partition_id':%d,'timestamp':'%s','value':{'type':'JSON','data':{'n':%1$d,'item':'%s'}}}";
        String entries = IntStream.range(from, to)
                .mapToObj(n -> entry.formatted(n, n % 3, DAY.plusSeconds(60L * n), n % 2 == 0 ? "tea" : "rice"))
                .collect(Collectors.joining(",", "{'entries':[", "]}"));
        assertThat(admin.send("POST", "topics/" + topic + "/records:batch", entries)
                        .statusCode())
                .isBetween(200, 207);
    }

    private void deleteBefore(int offset) {
        admin.json(
                "POST",
                "topics/" + topic + "/records:delete",
                "{'partitions':[{'partition_id':0,'before_offset':" + offset + "}]}");
    }

    /** Waits until the time line and the table both have this count. */
    private void agreeOn(String records) {
        for (String part : List.of(CAPTION, STATUS)) {
            ConditionWaiter.until(() -> browser.text(part), text -> text.matches("(.* )?" + records + "\\b.*"));
        }
    }

    /** Returns the partition and the offset of each exported record, as the table shows them. */
    private List<String> exported() throws IOException {
        return exported(topic);
    }

    private List<String> exported(String name) throws IOException {
        browser.saveDownloadsIn(downloads);
        user.click("Export JSON Lines");
        Path file = ConditionWaiter.until(
                () -> downloads.resolve(name + ".jsonl"),
                saved -> saved.toFile().length() > 0);
        return Files.readAllLines(file).stream()
                .map(StrictJsonMapper::read)
                .map(record -> record.path("partition_id") + ", " + record.path("offset"))
                .toList();
    }

    private void select(String label, String value) {
        browser.run("(e => { e.value = '" + value + "'; e.dispatchEvent(new Event('change')); })"
                + "(document.querySelector('select[aria-label=" + label + "]'))");
    }

    private String shown() {
        return browser.run(SHOWN).asText();
    }

    private String address() {
        return browser.run("location.hash").asText();
    }

    private String valueOf(String selector) {
        return browser.run("document.querySelector('" + selector + "').value").asText();
    }
}

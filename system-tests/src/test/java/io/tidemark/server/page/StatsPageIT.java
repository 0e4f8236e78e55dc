package io.tidemark.server.page;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Nightly;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the aggregation panel. Record N is written 5 times N minutes after midnight. */
class StatsPageIT extends PageWithLogins {
    private static final String STATUS = ".stats .state .caption";
    private static final String CAPTION = ".timeline [role=status]";
    private static final String CELLS = ".stats tbody :is(th, td)";
    private static final Instant DAY = Instant.parse("2026-05-20T00:00:00Z");

    /**
     * Makes each page of an aggregation end after one record if {@code tiny} is set. The requests for which {@code holds}
     * is true wait until {@code release()}.
     */
    private static final String GATEWAY = """
        (send => {
          Object.assign(window, { tiny: false, holds: () => false, held: [] });
          window.release = () => { holds = () => false; held.splice(0).forEach((go) => go()); };
          window.fetch = async (url, request) => {
            if (holds(url + request.body)) await new Promise((go) => held.push(go));
            return send(url, tiny ? { ...request, body: request.body?.replace('"stats":', '"max_bytes":1,"stats":') } : request);
          };
        })(window.fetch)""";

    /** Collects the labels of the last chart, which are only pixels of a canvas. */
    private static final String LABELS = """
        void (({ fillText, clearRect }) => Object.assign(CanvasRenderingContext2D.prototype, {
          clearRect(...box) { window.labels = []; clearRect.apply(this, box); },
          fillText(text, ...place) { labels.push(text); fillText.call(this, text, ...place); },
        }))(CanvasRenderingContext2D.prototype)""";

    private String topic;

    @BeforeEach
    void createTopic() {
        topic = newTopic("stats", 3);
    }

    @Test
    void userPicksAFieldAndAGroupForTheSearchAndTheAddressKeepsThem() throws IOException {
        writeValues(
                288,
                n -> "{'site':'%s','device':'%s','temp':%d.5}"
                        .formatted(
                                n < 280 ? "oslo" : "rome",
                                n % 12 < 6 ? "d" + n % 12 : n % 12 < 11 ? "d" + (n % 12 - 6) : "<b>x</b>",
                                n % 12 + Math.abs(n / 12 - 14)));
        open(ADMIN, "topics/" + topic + "?search=site%3Drome");
        user.click("Aggregate");
        user.sees(STATUS, "8 committed records in 1 group.");
        select("Result", "avg");
        user.sees(STATUS, "Choose a field.");
        enter("Field", "temp");
        enter("Group by", "device");
        List<String> rows = List.of(
                "<b>x</b>",
                "20.5",
                "1",
                "d3",
                "18.5",
                "1",
                "d2",
                "17.5",
                "1",
                "d1",
                "16.5",
                "1",
                "d4",
                "16.5",
                "2",
                "d0",
                "15.5",
                "1",
                "d5",
                "14.5",
                "1");
        ConditionWaiter.until(() -> user.texts(CELLS), rows::equals);
        assertThat(browser.run(
                                "[...document.querySelectorAll('#stats-fields option')].map((each) => each.value).join()")
                        .asText())
                .contains("site,device,temp");

        browser.reload();

        ConditionWaiter.until(() -> user.texts(CELLS), rows::equals);
        user.fill("Search", "site=oslo");
        user.sees(STATUS, "280 committed records in 7 groups.");
        enter("Bucket width", "hour");
        user.sees(STATUS, "280 committed records in 165 groups.");
        assertThat(user.texts(".lines .names > span")).containsExactly("<b>x</b>", "d0", "d1", "d2", "d3", "d4", "d5");
        user.looksAt("stats");
        browser.run("history.back()");
        browser.await("!document.querySelector('.lines') && document.querySelector('.stats tbody')");
    }

    @Test
    void chartHasDistinctLabelsValuesOnHoverAndColorsThatStay() throws IOException {
        writeValues(
                48,
                n -> "{'device':'%s','hpa':1013.%d,'rpm':%d}"
                        .formatted(n % 2 == 0 ? "a" : "b", n % 4, n % 2 == 0 ? 900 : 5));
        open(ADMIN, "topics/" + topic + "?stats=max&of=hpa&group_by=device");
        browser.run(LABELS);

        enter("Bucket width", "10m");

        browser.await("window.labels?.includes('01:00')");
        assertThat(browser.run("labels").valueStream().map(JsonNode::asText))
                .doesNotHaveDuplicates()
                .contains("20 May", "02:00", "03:00", "1,013.1", "1,013.2");
        browser.drag(".u-over", 12 / 23.0, 12 / 23.0);
        user.sees(".tooltip", "20 May 2026, 02:00:00 b 1013.1 a 1013");
        user.looksAt("chart");
        String colorOfB = colorOf("b");
        assertThat(colorOf("a")).isNotEqualTo(colorOfB);

        enter("Field", "rpm");
        user.sees(".stats thead", "Maximum of rpm");
        assertThat(colorOf("b")).isEqualTo(colorOfB);
        user.fill("Search", "device=b");
        user.sees(STATUS, "24 committed records");
        assertThat(colorOf("b")).isEqualTo(colorOfB);
    }

    @ParameterizedTest
    @ValueSource(ints = {1366, 375})
    void draggingOverTheChartSelectsItsBuckets(int width) {
        writeValues(132, _ -> "{}");
        open(ADMIN, "topics/" + topic + "?stats=count&by=1h");
        user.sees(STATUS, "132 committed records in 11 groups.");
        browser.resize(width, 860);
        browser.await("document.querySelector('.uplot').clientWidth === document.querySelector('.plot').clientWidth");

        browser.drag(".u-over", 0.7, 0.2);

        user.sees(STATUS, "72 committed records in 6 groups.");
        user.sees(CAPTION, "20 May 2026, 02:00:00 – 20 May 2026, 08:00:00: 72 records");
    }

    @Test
    void percentilesDigitsWidthAndParsePatternArePartOfTheAddress() throws IOException {
        for (int n = 1; n <= 4; n++) {
            write(topic, "job took " + 1111 * n + " ms");
        }
        open(ADMIN, "topics/" + topic + "?stats=max&of=ms");
        user.sees(STATUS, "4 records could not be parsed");

        enter("Parse pattern", "<_> took <ms> ms");
        select("Result", "percentiles");
        enter("Percentiles", "25, 99.9");
        enter("Significant digits", "2");
        enter("Bucket width", "2 fortnights");
        user.sees(STATUS, "\"2 fortnights\" is not a valid bucket width");
        enter("Bucket width", "year");
        user.sees(STATUS, "4 committed records in 1 group.");
        browser.reload();

        user.sees(".stats table", "p25 of ms (2 digits) p99.9 of ms (2 digits)");
        assertThat(user.texts(CELLS)).endsWith("1100", "4400", "4");
        assertThat(user.texts(".lines .names > span")).containsExactly("p25", "p99.9");
        user.looksAt("percentiles");
        select("Result", "distinct");
        user.sees(".stats table", "Distinct count of ms");
        assertThat(user.texts(CELLS)).endsWith("4", "4");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"stats\":", "/histogram", "\"order\":"})
    void panelTimeLineAndTableAgreeIfRecordsArriveBeforeOneOfTheirRequests(String lateRequest) {
        writeValues(10, _ -> "{}");
        open(ADMIN, "topics/" + topic);
        user.sees(CAPTION, "10 records");
        browser.run(GATEWAY);
        browser.run("holds = (request) => request.includes('" + lateRequest + "')");
        writeValues(5, _ -> "{}");
        user.click("Aggregate");
        browser.await("held.length");

        writeValues(2, _ -> "{}");
        browser.run("release()");

        user.sees(STATUS, "15 committed records");
        user.sees(CAPTION, "15 records");
        user.sees(".above-records", "15 records");
        assertThat(browser.run("[...document.querySelectorAll('.bars button')]"
                                + ".reduce((sum, bar) => sum + parseInt(bar.ariaLabel.split(': ').at(-1)), 0)")
                        .asInt())
                .isEqualTo(15);
    }

    @Test
    void oldResultIsMarkedAsStaleDuringASlowResponse() throws IOException {
        writeValues(10, n -> "{'n':" + n + "}");
        open(ADMIN, "topics/" + topic + "?stats=sum&of=n&by=5m");
        user.sees(STATUS, "10 committed records");
        browser.run(GATEWAY);
        browser.run("holds = () => true");

        user.fill("Search", "n<3");

        assertThat(user.sees(STATUS, "Aggregating…")).doesNotContain("10");
        assertThat(browser.text(CAPTION)).isEqualTo("Counting…");
        assertThat(user.texts(".result.stale, .chart.stale, .records .stale")).hasSize(3);
        user.looksAt("stale");
        browser.run("release()");
        user.sees(STATUS, "3 committed records");
        ConditionWaiter.until(() -> user.texts(".stale"), List::isEmpty);
    }

    @Test
    void aggregationLoadsAllPagesAndContinuesExactlyAfterStop() throws IOException {
        writeValues(12, n -> "{'n':" + (n == 0 ? "10000000000000000" : n == 1 ? "'n/a'" : "0.1") + "}");
        open(ADMIN, "topics/" + topic + "?stats=count&of=n");
        user.sees(STATUS, "12 committed records");
        browser.run(GATEWAY);
        browser.run(
                "tiny = true; pages = 0; holds = (request) => /\"stats\":(?!.*split_bytes)/.test(request) && ++pages > 3");

        select("Result", "sum");

        user.sees(STATUS, "Aggregating: 3 committed records in 1 group so far…");
        assertThat(user.texts(".stats progress")).hasSize(1);
        user.looksAt("progress");
        user.click("Stop the aggregation");
        user.sees(STATUS, "Stopped. Incomplete: 3 committed records in 1 group so far.");
        browser.run("release()");
        user.click("Continue");
        assertThat(user.sees(STATUS, "12 committed records in 1 group."))
                .contains("1 record with a value that could not be summed or compared, such as \"n/a\" in n.")
                .doesNotContain("Incomplete");
        assertThat(user.texts(CELLS)).containsExactly("10000000000000001", "12");
    }

    @Test
    @Nightly
    void amountWithACommaGivesNoSumUntilItsMarkIsChosen() {
        writeValues(2, n -> n == 0 ? "{'n':'1,200'}" : "{'n':5}");
        open(ADMIN, "topics/" + topic + "?stats=sum&of=n");
        user.sees(STATUS, "The meaning of \"1,200\" in n depends on the decimal separator.");
        assertThat(user.texts(CELLS)).isEmpty();

        select("Decimal separator of the aggregation", "point");

        user.sees(".stats tbody", "1205");
        user.click("Follow live");
        user.sees(STATUS, "stop the live view");
        assertThat(user.texts(CELLS)).isEmpty();
    }

    @Test
    @Nightly
    void severalFieldsMakeTheGroupsAndAllRowsAreExported(@TempDir Path downloads) throws IOException {
        writeValues(24, n -> "{'city':'%s','a,b':%d,'n':%d}".formatted(n < 23 ? "Oslo" : "=Oslo ", n, 1000 + n));
        open(ADMIN, "topics/" + topic + "?stats=sum&of=n");

        enter("Group by", "city, \"a,b\"");

        user.sees(STATUS, "24 committed records in 24 groups.");
        assertThat(user.texts(CELLS)).startsWith("\"=Oslo \"", "23", "1023", "1", "Oslo", "22");
        browser.saveDownloadsIn(downloads);
        user.click("Export these rows as CSV");
        Path file = ConditionWaiter.until(
                () -> downloads.resolve(topic + "-stats.csv"),
                saved -> saved.toFile().length() > 0);
        assertThat(Files.readAllLines(file))
                .hasSize(25)
                .startsWith("city,\"a,b\",Sum of n,Records", "\"'=Oslo \",23,1023,1", "Oslo,22,1022,1");
    }

    @Test
    @Nightly
    void exportTellsAnEmptyNameFromAMissingOne(@TempDir Path downloads) throws IOException {
        writeValues(3, n -> n == 0 ? "{'city':''}" : "{'city':null}");
        open(ADMIN, "topics/" + topic + "?stats=count&group_by=city");
        user.sees(STATUS, "3 committed records in 2 groups.");
        browser.saveDownloadsIn(downloads);

        user.click("Export these rows as CSV");

        Path file = ConditionWaiter.until(
                () -> downloads.resolve(topic + "-stats.csv"),
                saved -> saved.toFile().length() > 0);
        assertThat(Files.readAllLines(file)).containsExactly("city,Records", ",2", "\"\",1");
    }

    @Test
    @Nightly
    void missingFieldsAreNamedAndASumOverANamedArrayIsRefused() throws IOException {
        writeValues(3, n -> n == 0 ? "{'qty':1}" : "{'items':[{'sku':'tea','price':3},{'sku':'pot','price':50}]}");
        open(ADMIN, "topics/" + topic + "?stats=sum&of=Qty");
        user.sees(".stats", "No group has a value for the field Qty. Did you mean qty?");

        enter("Field", "items.price");
        assertThat(user.sees(".stats", "1 of 3 records has no number in items.price."))
                .doesNotContain("elements");
        enter("Group by", "qyt");
        user.sees(".stats", "field qyt. Did you mean qty?");
        user.looksAt("stats-hints");
        open(ADMIN, "topics/" + topic + "?stats=sum&of=items.price&search=items.sku%3Dtea");
        user.sees(STATUS, "items has several elements");
        assertThat(user.texts(CELLS)).isEmpty();
    }

    @Test
    @Nightly
    void chartOfManyGroupsShowsARareGroupWithTheHighestPeak() {
        writeValues(28, n -> n == 27 ? "{'route':'rare','ms':30000}" : "{'route':'r%d','ms':%d}".formatted(n % 9, n));

        open(ADMIN, "topics/" + topic + "?stats=p99&of=ms&group_by=route&by=1h");

        user.sees(".lines", "8 of 10 values of route that have the highest peaks");
        assertThat(user.texts(".names > span")).hasSize(8).contains("rare");
    }

    private void writeValues(int count, IntFunction<String> value) {
        String entry = "{'id':'%d','partition_id':%d,'timestamp':'%s','value':{'type':'JSON','data':%s}}";
        String entries = IntStream.range(0, count)
                .mapToObj(n -> entry.formatted(n, n % 3, DAY.plusSeconds(300L * n), value.apply(n)))
                .collect(Collectors.joining(",", "{'entries':[", "]}"));
        assertThat(admin.send("POST", "topics/" + topic + "/records:batch", entries)
                        .statusCode())
                .isBetween(200, 207);
    }

    private String colorOf(String name) {
        return browser.run("[...document.querySelectorAll('.names > span')].find((each) => each.textContent === '"
                        + name + "').firstChild.style.color")
                .asText();
    }

    private void enter(String label, String text) {
        user.fill(label, text);
        browser.press("Tab");
    }

    private void select(String label, String value) {
        browser.run("(e => { e.value = '" + value + "'; e.dispatchEvent(new Event('change')); })"
                + "(document.querySelector('select[aria-label=\"" + label + "\"]'))");
    }
}

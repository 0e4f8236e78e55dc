package io.tidemark.server.page;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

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

/** Tests the panel "Add up". Record N is written 5 times N minutes after midnight. */
class StatsPageIT extends PageWithLogins {
    private static final String STATUS = ".stats > .caption";
    private static final String CELLS = ".stats tbody :is(th, td)";
    private static final Instant DAY = Instant.parse("2026-05-20T00:00:00Z");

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
        user.click("Add up");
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
        select("Unit of time", "hour");
        user.sees(".stats", "The lines show the 6 of 7 values of device");
        assertThat(user.texts(".lines .names > span")).hasSize(6).contains("d0", "d4");
        assertThat(browser.run("document.querySelector('.lines path').getAttribute('d')")
                        .asText())
                .matches("M[^LM]+(L[^LM]+){23}");
        user.looksAt("stats");
        browser.run("history.back()");
        browser.await("!document.querySelector('.lines') && document.querySelector('.stats tbody')");
    }

    @Test
    @Nightly
    void percentileAndDistinctCountGoByFifteenMinutes() {
        writeValues(6, n -> "{'ms':%d,'user':%d}".formatted(n * n, n / 2));
        open(ADMIN, "topics/" + topic + "?stats=p50&of=ms&by=15m");
        user.sees(STATUS, "6 committed records in 2 groups.");
        assertThat(user.texts(CELLS)).containsSubsequence("1", "3", "16", "3");

        open(ADMIN, "topics/" + topic + "?stats=distinct&of=user");

        ConditionWaiter.until(() -> user.texts(CELLS), List.of("3", "6")::equals);
    }

    @Test
    @Nightly
    void answerIsIncompleteUntilTheLastPageAndThenExact() {
        writeValues(12, n -> "{'n':" + (n == 0 ? "10000000000000000" : n == 1 ? "'n/a'" : "0.1") + "}");
        open(ADMIN, "topics/" + topic + "?stats=count&of=n");
        user.sees(STATUS, "12 committed records");
        browser.run("""
            ((send) => { window.fetch = (url, request) => send(url,
              {...request, body: request.body?.replace('"stats":', '"max_bytes":1,"stats":')}); })(window.fetch)""");

        select("Result", "sum");

        user.sees(STATUS, "Incomplete: 5 committed records in 1 group so far.");
        user.click("Add up further");
        user.sees(STATUS, "Incomplete: 10 committed records");
        user.click("Add up further");
        assertThat(user.sees(STATUS, "12 committed records in 1 group."))
                .contains("1 record with a value that could not be added or compared, such as \"n/a\" in n.")
                .doesNotContain("Incomplete");
        assertThat(user.texts(CELLS)).containsExactly("10000000000000001", "12");
    }

    @Test
    @Nightly
    void amountWithACommaGivesNoSumUntilItsMarkIsChosen() {
        writeValues(2, n -> n == 0 ? "{'n':'1,200'}" : "{'n':5}");
        open(ADMIN, "topics/" + topic + "?stats=sum&of=n");
        user.sees(STATUS, "What \"1,200\" in n means depends on the decimal mark.");
        assertThat(user.texts(CELLS)).isEmpty();

        select("Decimal mark of the sums", "point");

        user.sees(".stats tbody", "1205");
        user.click("Follow live");
        user.sees(STATUS, "leave the live view");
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

    private void writeValues(int count, IntFunction<String> value) {
        String entry = "{'id':'%d','partition_id':%d,'timestamp':'%s','value':{'type':'JSON','data':%s}}";
        String entries = IntStream.range(0, count)
                .mapToObj(n -> entry.formatted(n, n % 3, DAY.plusSeconds(300L * n), value.apply(n)))
                .collect(Collectors.joining(",", "{'entries':[", "]}"));
        assertThat(admin.send("POST", "topics/" + topic + "/records:batch", entries)
                        .statusCode())
                .isBetween(200, 207);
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

package io.tidemark.server.page;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.Nightly;
import io.tidemark.cli.records.SearchCases;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests how a user finds records on the page. In JSON, ' stands for ". */
class FindPageIT extends PageWithLogins {
    private static final String STATUS = "#panel-0 [role=status]";
    private static final String HINTS = ".hints";
    private static final String CAPTION = ".timeline [role=status]";
    private static final Instant DAY = Instant.parse("2026-05-20T00:00:00Z");

    @BeforeAll
    void createTopics() {
        SearchCases.createTopics((path, body) ->
                assertThat(admin.send("POST", path, body).statusCode()).isBetween(200, 207));
    }

    @ParameterizedTest
    @MethodSource("io.tidemark.cli.records.SearchCases#all")
    @Nightly
    void searchBoxGivesTheAnswerOfTheCommands(SearchCases.Case search) {
        open(ADMIN, "topics/" + search.topic() + "?order=time");

        user.fill("Search", search.typed());

        if (!search.refusal().isEmpty()) {
            user.sees(STATUS, search.refusal());
            seesOffsets("");
            return;
        }
        if (!search.isEmpty()) {
            int matches = search.answer().split(" ", -1).length;
            user.sees(STATUS, matches + " matching record");
            seesOffsets(search.answer());
            user.sees(CAPTION, matches + " matching record");
        } else {
            ConditionWaiter.until(
                    () -> browser.text(STATUS), status -> status.matches("No records found.|0 matching records \\(.*"));
        }
        if (search.hint().isEmpty()) {
            assertThat(reasonFor(search)).isEmpty();
        } else {
            user.sees(HINTS, search.hint());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        city=Oslo 20        | city=Oslo "20"        | 2
        key=k0 20 sum>5     | key=k0 sum>5 "20"     | 2
        """)
    @Nightly
    void wordsBesideAConditionBecomeATextWithAClick(String typed, String other, String offsets) {
        open(ADMIN, "topics/shop");
        user.fill("Search", typed);
        user.sees(STATUS, "No records found.");
        user.sees(".conditions button", other);

        browser.click(".conditions button");

        seesOffsets(offsets);
    }

    @Test
    @Nightly
    void ignoreCaseIsOfferedAppliesToConditionsAndRefusesWhatItCannotDo() throws IOException {
        open(ADMIN, "topics/cases?order=time&search=borough%3DCroydon");
        user.sees(HINTS, "\"Ignore case\" finds it too");
        user.looksAt("other-case");

        user.click("Ignore case");
        seesOffsets("0 1");
        assertThat(browser.text(HINTS)).isEmpty();

        for (String typed : List.of("borough!=Brent", "key=K0")) {
            user.fill("Search", typed);
            user.sees(STATUS, "Ignore case cannot be combined with != or key=");
            user.looksAt("refused-case");
            user.fill("Search", "borough=brent and n>1");
            seesOffsets("2");
        }
    }

    @Test
    void noControlOfTheRecordsHasARowOfItsOwnOnALaptopAndAPhoneShowsCurlAmongTheOptions() throws IOException {
        String topic = newTopic("wide", 12);
        write(topic, 0, 0, text("k"), "{'city':'Oslo'}");
        open(ADMIN, "topics/" + topic);
        user.sees(".records", "Oslo");
        user.looksAt("controls");

        for (int width : List.of(1360, 1280)) {
            browser.resize(width, 860);

            assertThat(controlsBelow("input[type=search]"))
                    .as("at %d pixels", width)
                    .isEmpty();
            assertThat(controlsBelow(".above-records .caption"))
                    .as("at %d pixels", width)
                    .isEmpty();
            assertThat(user.buttons()).contains("Copy query as curl");
        }
        browser.resize(375, 860);
        assertThat(user.buttons()).doesNotContain("Copy query as curl");
        user.click("Options");
        assertThat(user.buttons()).contains("Copy query as curl");
        user.looksAt("controls-with-options");
    }

    /** Returns the controls that belong beside an element, and have wrapped below it. */
    private JsonNode controlsBelow(String selector) {
        return browser.run("""
            (first => [...first.parentElement.querySelectorAll('button, select, input')]
              .filter(each => each.getBoundingClientRect().top >= first.getBoundingClientRect().bottom).map(each => each.innerText)
            )(document.querySelector('#panel-0 %s'))""".formatted(selector));
    }

    /** The page shows a reason later than the empty table, so a test cannot wait for none. */
    private String reasonFor(SearchCases.Case search) {
        return browser.run("""
            (async (topic, typed, hasRecords) => {
              const [{ hintsFor }, { readSearch }] = await Promise.all(['hints', 'conditions'].map((name) => import(`/ui/${name}.js`)));
              return (await hintsFor(topic, {}, readSearch(typed), hasRecords, undefined, { search: typed })).join();
            })(%s, %s, %s)""".formatted(
                                TextNode.valueOf(search.topic()), TextNode.valueOf(search.typed()), !search.isEmpty()))
                .asText();
    }

    @Test
    void recordWithoutItsSchemaIsCountedAndNoHintSaysThatItIsFound() {
        String topic = newTopic("undecoded", 1);
        write(topic, 0, 0, text("k"), "{'id':'7'}");
        admin.send("POST", "topics/" + topic + "/records", "{'value':{'type':'BINARY','data':'AAAAEmcC'}}");
        open(ADMIN, "topics/" + topic);

        user.fill("Search", "id!=5");

        user.sees(STATUS, "1 more could not be compared");
        user.sees(".uncompared", "the registry has no schema with the id 4711");
        assertThat(reasonFor(new SearchCases.Case(topic, "id!=5", "0", "", "", List.of())))
                .isEmpty();
    }

    @Test
    void addressMeansTheSameSearchAfterOtherRecords() {
        String topic = newTopic("jobs", 1);
        write(topic, 0, 0, text("k"), "{'level':'error','message':'timeout'}");
        write(topic, 0, 1, text("k"), "{'level':'error','message':'full'}");
        open(ADMIN, "topics/" + topic + "?search=timeout+level%3Derror");
        seesOffsets("0");
        String heartbeats = IntStream.range(0, 100)
                .mapToObj(i -> "{'id':'%d','value':{'type':'JSON','data':{'kind':'heartbeat'}}}".formatted(i))
                .collect(Collectors.joining(",", "{'entries':[", "]}"));
        admin.send("POST", "topics/" + topic + "/records:batch", heartbeats);

        browser.reload();

        assertThat(user.texts(".conditions span > code")).containsExactly("level=error", "timeout");
        seesOffsets("0");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        timeout or reset      ; and enter timeout|reset
        timeout exhausted     ; and enter timeout.*exhausted
        level:error           ; write level=error
        level in (warn,error) ; write level=warn or level=error
        level=warn,error      ; write level=warn or level=error
        level=warn|error      ; write level=warn or level=error
        -health               ; omit records with "health", enter that text in "Exclude"
        not level=error       ; Search for level!=error instead
        """)
    @Nightly
    void searchInTheSyntaxOfAnotherToolGetsAHint(String typed, String hint) {
        String topic = newTopic("service", 1);
        write(topic, 0, 0, text("k"), "{'level':'error','status':503,'msg':'timeout, pool exhausted'}");

        open(ADMIN, "topics/" + topic + "?search=" + encode(typed));

        user.sees("#panel-0", hint);
    }

    @Test
    @Nightly
    void nameWithASpaceGetsItsQuotesWithAClick() throws IOException {
        open(ADMIN, "topics/rows?search=Origin+State%3DNew+York");
        user.sees(HINTS, "Put its name in double quotes: \"Origin State\"");
        user.looksAt("name-with-space");

        user.click("Search for \"Origin State\"=New York");

        seesOffsets("1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        rows | Cost ($)>=7 | Put its name in double quotes: "Cost ($)"
        odd  | speed=      | Write speed="" for the empty value
        shop | city>Oslo   | compare only with a number or a time
        """)
    @Nightly
    void textThatNamesAFieldGetsAHint(String topic, String typed, String hint) {
        open(ADMIN, "topics/" + topic + "?search=" + encode(typed));

        assertThat(user.texts(".records .offset")).isEmpty();
        user.sees(HINTS, hint);
    }

    @ParameterizedTest
    @CsvSource({
        "b=1 or key=k0, key= cannot be combined with",
        "(b=1 or b=2) and zip=1234, do not support parentheses",
        "(b>1 or b<0), do not support parentheses"
    })
    @Nightly
    void alternativeThatCannotBeSearchedIsRefused(String typed, String reason) {
        open(ADMIN, "topics/rows");

        user.fill("Search", typed);

        user.sees(STATUS, reason);
        seesOffsets("");
    }

    @Test
    @Nightly
    void searchWithAnAnswerGetsNoOtherReading() {
        open(ADMIN, "topics/shop?search=city%3DNew+York");

        seesOffsets("1");
        assertThat(user.texts(".conditions button")).isEmpty();
    }

    @Test
    void searchedFieldsAreTheFirstColumns() throws IOException {
        open(ADMIN, "topics/shop?order=time");
        assertThat(user.texts(".records th"))
                .endsWith("Key", "Plain value", "city", "sum", "paid", "user.id", "value.key");
        assertThat(user.texts(".records .value")).containsExactly("in:town=Oslo");
        user.looksAt("columns");

        user.fill("Search", "sum>5 \"456789\"");

        seesOffsets("2");
        assertThat(user.texts(".records .cell")).containsExactly("20", "1234567890123456789", "Oslo", "null");
    }

    @Test
    @Nightly
    void chosenColumnsStayInTheAddressWhateverTheirNamesAndAnOpenedRecordWraps() throws IOException {
        String topic = newTopic("names", 1);
        write(
                topic,
                0,
                0,
                text("k"),
                "{'<u>a</u>, \\'b?':1,'__proto__':2,'20':[{'a':3}],'':4,'long':'" + "x".repeat(900) + "'}");
        open(ADMIN, "topics/" + topic);
        user.click("Columns");
        user.click("long");

        open(ADMIN, browser.run("location.hash.slice(2)").textValue());

        assertThat(user.texts(".records th")).endsWith("Key", "<u>a</u>, \"b?", "__proto__", "20", "");
        assertThat(user.texts(".records .cell")).containsExactly("1", "2", "[{\"a\":3}]", "4");
        user.click("Columns: 4 of 5");
        user.click("Full record");
        user.sees(".records pre", "x".repeat(900));
        assertThat(browser.run(
                        "[...document.querySelectorAll('.scroller, pre')].filter(e => e.scrollWidth > e.clientWidth)"))
                .isEmpty();
        user.looksAt("opened");
        user.click("Whole values");
        assertThat(user.texts(".records th")).endsWith("Key", "Value");
    }

    @Test
    @Nightly
    void barsFollowTheCalendarOfTheBrowserFromYearsToARepeatedHour() throws IOException {
        String topic = newTopic("years", 1);
        for (String time : List.of("2017-06-01T00", "2021-12-31T23", "2022-10-30T00", "2022-10-30T01")) {
            admin.json("POST", "topics/" + topic + "/records", "{'timestamp':'" + time + ":00:00Z'}");
        }
        open(ADMIN, "topics/" + topic);
        browser.open(URI.create(secure.server().url() + "/#/topics/" + topic), 1366, 860, "Europe/Berlin");
        seesBars("2017: 1 record; 2022: 3 records");
        assertThat(user.texts(".axis span")).containsExactly("2017", "2018", "2019", "2020", "2021", "2022");

        // The API may not know the zone of the browser.
        browser.run(
                "(send => { window.fetch = (url, options) => send(url.replace('zone=', 'zone=x'), options); })(window.fetch)");
        zoomTo("2022", "2022-11");
        seesBars("Jan 2022: 1 record; Oct 2022: 2 records");
        user.sees(CAPTION, "Jan 2022 – Oct 2022: 3 records");

        zoomTo("2022-10-29", "2022-10-31");
        seesBars("30 Oct 2022, 02:00:00 UTC+2 – 30 Oct 2022, 02:00:00 UTC+1: 1 record; "
                + "30 Oct 2022, 02:00:00 UTC+1 – 30 Oct 2022, 03:00:00 UTC+1: 1 record");
        user.looksAt("repeated-hour");

        zoomTo("2022-10-30 02:10", "02:40");
        browser.await("document.querySelector('[aria-label=From]').value === '2022-10-30 02:10:00+02:00'");
        assertThat(browser.run("(e => e.scrollWidth <= e.clientWidth)(document.querySelector('[aria-label=From]'))")
                        .booleanValue())
                .as("the offset is visible")
                .isTrue();
    }

    private void zoomTo(String from, String to) {
        user.fill("From", from);
        browser.press("Tab");
        browser.type(to);
        user.click("Zoom in");
    }

    private void seesBars(String titles) {
        ConditionWaiter.until(
                () -> browser.run(
                                "[...document.querySelectorAll('.bars button:has(i)')].map(bar => bar.title).join('; ')")
                        .asText(),
                titles::equals);
    }

    @Test
    @Nightly
    void emptyAnswerNamesTheFieldBeforeTheRange() throws IOException {
        open(ADMIN, "topics/rows?from=2027-01-01T00:00:00Z&to=2027-01-02T00:00:00Z&search=prize%3E1");
        user.sees(HINTS, "Did you mean price?");
        user.looksAt("no-such-field");

        user.fill("Search", "price>1");
        user.sees(HINTS, "The range has no records.");
    }

    @Test
    @Nightly
    void longKeysAreShownWithoutTheSchemaOfAnotherTopic() throws IOException {
        open(ADMIN, "topics/longs");
        seesOffsets("1 0");
        assertThat(browser.text(".records")).doesNotContain("schema");

        user.fill("Search", "key=42");
        user.sees(HINTS, "use key=base64:AAAAAAAAACo=");
        user.looksAt("long-key");
    }

    @Test
    @Nightly
    void captionEndsWithTheDayOfARecordFromMidnight() {
        String topic = newTopic("days", 1);
        write(topic, 0, 0, text("k"), "'a'");
        write(topic, 0, 48, text("k"), "'b'");
        open(ADMIN, "topics/" + topic);

        browser.open(URI.create(secure.server().url() + "/#/topics/" + topic), 1366, 860, "UTC");

        assertThat(user.sees(CAPTION, "2 records")).contains("20 May 2026 – 22 May 2026");
    }

    @Test
    @Nightly
    void switchesForOrderAndPlainTextStayInTheAddress() {
        open(ADMIN, "topics/shop?search=city%3DOslo");
        user.sees(STATUS, "2 matching records, newest first");
        assertThat(browser.text(".conditions")).contains("Records with city=Oslo");

        browser.run("(e => { e.value = 'time'; e.dispatchEvent(new Event('change')); })"
                + "(document.querySelector('select[aria-label=Order]'))");
        seesOffsets("0 2");
        user.fill("Search", "town=Oslo");
        user.sees(".conditions", "Records with town=Oslo");
        user.click("Search for this as text");
        seesOffsets("3");

        open(ADMIN, browser.run("location.hash.slice(2)").textValue());
        user.sees(STATUS, "1 matching record, oldest first");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'type':'STRING','data':'o-17'}
        {'type':'STRING','data':'a \\'b\\' &<u>c</u> d=e+%2B\\n'}
        {'type':'STRING','data':''}
        {'type':'BINARY','data':'AAAAKg=='}
        {'type':'BINARY','data':'+/8='}
        {'type':'JSON','data':{'id':'a b'}}
        {'type':'AVRO','schema':'\\'string\\'','data':'o 17'}
        {'type':'AVRO','schema':'\\'long\\'','data':9007199254740993}
        """)
    @Nightly
    void clickOnAKeyShowsItsHistoryInAllTimesAndPartitions(String key) {
        String topic = newTopic("history", 2);
        write(topic, 0, 0, key, "'placed'");
        write(topic, 0, 1, text("other"), "'o-17'");
        write(topic, 1, 30, key, "'paid'");
        open(ADMIN, "topics/" + topic + "?from=2026-05-20T00:00:00Z&to=2026-05-21T00:00:00Z");

        browser.click(".records .key a");

        user.sees(STATUS, "2 matching records, newest first");
        assertThat(user.texts(".records .value")).containsExactly("paid", "placed");
    }

    @Test
    void timeLineShowsTheMatches() throws IOException {
        String topic = newTopic("shop", 3);
        String entries = IntStream.range(0, 600)
                .mapToObj(i ->
                        "{'id':'%d','timestamp':'%s','key':%s,'value':{'type':'JSON','data':{'level':'%s','sum':%d}}}"
                                .formatted(
                                        i,
                                        DAY.plusSeconds(140L * i),
                                        text("o-" + i % 50),
                                        i % 40 == 0 || (i > 400 && i < 440) ? "error" : "info",
                                        i))
                .collect(Collectors.joining(",", "{'entries':[", "]}"));
        admin.send("POST", "topics/" + topic + "/records:batch", entries);
        open(ADMIN, "topics/" + topic);
        user.sees(CAPTION, "600 records");

        user.fill("Search", "level=error sum>=100");

        user.sees(CAPTION, "51 matching records");
        user.sees(STATUS, "51 matching records, newest first");
        user.looksAt("matches");
        browser.click(".bars button:has(i)");
        user.sees(CAPTION, ": 1 matching record");
        user.sees(STATUS, "1 matching record");

        user.fill("Search", "sum>2026-13-01");

        user.sees(STATUS, "needs a number or a time");
        seesOffsets("");
        ConditionWaiter.until(() -> user.texts(".bars button"), List::isEmpty);
    }

    @Test
    @Nightly
    void timeLineFillsInAsTheMatchesAreCounted() throws IOException {
        String topic = newTopic("large", 1);
        for (int hour = 0; hour < 90; hour++) {
            write(topic, 0, hour, text("k" + hour % 3), "'" + "x".repeat(900_000) + "'");
        }
        open(ADMIN, "topics/" + topic + "?from=2027-01-01T00:00:00Z&to=2027-01-02T00:00:00Z");
        browser.run("""
            (send => { window.held = []; window.fetch = async (url, options) => {
              if (/histogram.*page_token/.test(url)) await new Promise((go) => held.push(go));
              return send(url, options);
            }; })(window.fetch)""");

        user.fill("Search", "key=k1");

        user.sees(".legend", "Counting…");
        assertThat(user.texts(".bars .possible")).isNotEmpty();
        assertThat(user.texts(".bars .certain")).hasSizeBetween(20, 29);
        user.looksAt("counting");
        browser.run("held.forEach((go) => go())");
        ConditionWaiter.until(() -> user.texts(".bars .certain").size(), bars -> bars == 30);
        assertThat(user.texts(".bars .possible, .legend")).isEmpty();
        deleteAfterwards("topics/" + topic);
    }

    @Test
    void searchAsksForTheDecimalMarkAndThenCountsUncomparedRecords() throws IOException {
        open(ADMIN, "topics/paid?search=amount%3E750");
        user.sees(STATUS, "in amount depends on the decimal separator");
        user.sees(".uncompared:not([hidden]) label:not([hidden])", "Decimal separator");
        user.looksAt("decimal-mark");

        browser.run(
                "(e => { e.value = 'point'; e.dispatchEvent(new Event('change')); })(document.querySelector('.uncompared select'))");

        user.sees(CAPTION, "2 matching records (2 more");
        open(ADMIN, browser.run("location.hash.slice(2)").textValue());
        user.sees(STATUS, "2 matching records (2 more");
        open(ADMIN, "topics/paid?search=amount%3E1.200&decimal_mark=comma");
        user.sees(STATUS, "a point is always the decimal separator");
    }

    @Test
    void moreOptionsParseLinesAndSelectByRegexAndExclusion() throws IOException {
        open(ADMIN, "topics/banners?search=ms%3E1");
        user.sees(".uncompared", "could not be parsed, such as \"12:00 took 5 ms\"");

        open(ADMIN, "topics/banners?search=ms%3E1&parse=%3C_%3E+took+%3Cms%3E+ms");
        seesOffsets("1");
        user.looksAt("parse");

        open(ADMIN, "topics/lines?order=time&search=error%7Cshop&exclude=html");
        user.sees(HINTS, "choose \"Regular expression\"");
        user.click("More search options");
        user.click("Regular expression");
        seesOffsets("0 2");
        user.sees(CAPTION, "2 matching records");
        assertThat(user.texts(".chip")).containsExactly("Regular expression: error|shop", "Exclude: html");
        user.looksAt("regex");
    }

    @Test
    void logLinesShowTheirFieldsAsColumnsAndTakeSeveralFormatsAndExclusions() throws IOException {
        String topic = newTopic("formats", 1);
        List<String> lines = List.of(
                "2026-05-20T10:00:00.000Z\\t6f1c2a9e-0b7d-4c55-9a41-3e2f8d7c1b00\\tERROR\\tpayment failed",
                "level=info job=mail",
                "10.0.0.7 - - [20/May/2026:10:00:00 +0000] \\'GET /health HTTP/1.1\\' 200 17");
        lines.forEach(line -> write(topic, 0, 0, text("k"), "'" + line + "'"));
        open(ADMIN, "topics/" + topic + "?order=time&fields=lambda.level,message,job,path");

        assertThat(user.texts(".records .cell:not(:empty)"))
                .containsExactly("ERROR", "payment failed", "mail", "/health");

        user.click("More search options");
        for (Map.Entry<String, String> field : List.of(
                Map.entry("Exclude", "/health"),
                Map.entry("Exclude 2", "payment"),
                Map.entry("Parse pattern", "lambda"),
                Map.entry("Parse pattern 2", "<message> job=m<job>"))) {
            user.fill(field.getKey(), field.getValue());
            browser.press("Tab");
        }
        browser.reload();

        assertThat(user.texts(".records .cell:not(:empty)")).containsExactly("level=info", "ail");
        user.looksAt("formats");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        regex=true&search=(tea        | The regular expression is not valid:
        parse=took&search=ms>1        | The parse pattern is not valid:
        search=sum>2026-13-01         | The condition is not valid:
        from=2026-05-21&to=2026-05-20 | The time range ends before it starts.
        """)
    void errorNamesTheControlAndNotTheParameter(String query, String message) {
        open(ADMIN, "topics/shop?" + query.replace(">", "%3E"));

        assertThat(user.sees(STATUS, message)).startsWith(message);
        assertThat(browser.text("main")).doesNotContain("parameter", "The field");
    }

    @Test
    @Nightly
    void pointThatMaySeparateThousandsOffersTheMark() throws IOException {
        open(ADMIN, "topics/counts?search=n%3E500");

        user.sees(HINTS, "If it separates thousands");
        user.sees(".uncompared:not([hidden]) label:not([hidden])", "Decimal separator");
        user.looksAt("thousands");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"amount>99,50|amount", "sent >= 01.01.2022|sent", "city=Oslo and amount>£1|amount", "old>1,5|old"})
    @Nightly
    void boundInAnotherFormIsRefused(String search, String field) throws IOException {
        open(ADMIN, "topics/paid");

        user.fill("Search", search);

        user.sees(STATUS, "cannot compare " + field + " with that");
        user.looksAt("bound-" + field);
    }

    @Test
    @Nightly
    void liveViewCountsUncomparedRecords() {
        String topic = newTopic("live", 1);
        open(ADMIN, "topics/" + topic + "?search=sum%3E1");
        user.click("Follow live");
        user.sees(STATUS, "Waiting for new records");

        for (int i = 1; i <= 3; i++) {
            write(topic, 0, i, text("k"), "{'sum':'<u>1</u>'}");
            user.sees(STATUS, "0 new records (" + i + " more");
        }
        user.sees(".uncompared", "<u>1</u>");
    }

    @Test
    void equalAndEmptyColumnsGoLast() {
        open(ADMIN, "topics/paid");

        assertThat(user.texts(".records th"))
                .endsWith("Key", "amount", "city", "sent", "value.value", "in or out", "office", "remark");
    }

    @ParameterizedTest
    @CsvSource({"1366, paid", "700, paid?search=amount%3E1500", "375, paid?search=amount%3E1500", "375, nothing"})
    void tabsStayInPlaceWhileThePageLoads(int width, String view) {
        open(ADMIN, "schemas");
        browser.resize(width, 860);

        browser.run("""
            window.places = new Set();
            new MutationObserver(() => document.querySelectorAll('#tab-5').forEach((tab) => places.add(JSON.stringify(tab.getBoundingClientRect()))))
              .observe(document.body, { subtree: true, childList: true, attributes: true });
            location.hash = '#/topics/%s'""".formatted(view));

        browser.await("document.querySelector('" + CAPTION + "')?.textContent");
        user.sees(".subtitle", "partition");
        user.sees(STATUS, "record");
        assertThat(browser.run("[...places]")).hasSize(1);
    }

    private void seesOffsets(String offsets) {
        ConditionWaiter.until(() -> String.join(" ", user.texts(".records .offset")), offsets::equals);
    }

    private void write(String topic, int partition, int hour, String key, String data) {
        admin.json(
                "POST",
                "topics/" + topic + "/records",
                "{'partition_id':%d,'timestamp':'%s','key':%s,'value':{'type':'%s','data':%s}}"
                        .formatted(
                                partition,
                                DAY.plusSeconds(3_600L * hour),
                                key,
                                data.startsWith("{") ? "JSON" : "STRING",
                                data));
    }

    private static String text(String data) {
        return "{'type':'STRING','data':'" + data + "'}";
    }
}

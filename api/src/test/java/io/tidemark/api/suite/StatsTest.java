package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.common.Bytes;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the parameter {@code stats} of a read. In JSON, ' stands for ". */
abstract class StatsTest {
    private static final String TOPIC = TOPICS + "/wide";

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    @BeforeEach
    void createTopic() {
        AwkwardRecords.createTopic(api.tidemark(), "wide");
    }

    @Test
    void pageHasTheGroupsOfTheMatchesAndNoRecord() {
        append("{'site':'oslo','d':'a','t':0.1}", "{'site':'oslo','d':'a','t':0.2}", "{'site':'rome','d':'a','t':9}");
        String stats = """
            {'by':'hour','group_by':['d'],'results':[{'numbers':'t'},{'sum':'t'},{'min':'t'},{'max':'t'},{'last':'t'},\
            {'numbers':'none'},{'sum':'none'},{'tally':'none'},{'distinct':'none'},{'distinct':'site'}]}\
            """;

        JsonNode page = ask("'where':'site=oslo','stats':" + stats);

        assertThat(page.path("data")).isEmpty();
        assertThat(page.path("rows"))
                .hasToString(json("[[0,'a',2,2,'0.3','0.1','0.2',[1000,0,1,'0.2'],0,null,[],[],['oslo']]]"));
        assertThat(api.get(TOPIC + "/records?where=site=oslo&stats=" + URLEncoder.encode(json(stats), UTF_8))
                        .json())
                .isEqualTo(page);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'a':{'n':7.50}}                    | 7.5       | 7.5   | 0
        {'a.n':1e3}                         | 1000      | 1000  | 0
        {'a':{'n':-0.0}}                    | 0         | 0     | 0
        {'\\u0061':{'n':'1.10'}}            | 1.10      | 1.1   | 0
        {'a':{'n':'1,200.00'}}              | 1,200.00  | 1200  | 0
        {'a':{'n':[1,[2],'3',null]}}        | [1,[2],'3',null] | 6 | 0
        {'a':[{'n':1},{'m':5},{'n':2}]}     | [1,2]     | 3     | 0
        {'a':{'n':1,'n':2}}                 | [1,2]     | 3     | 0
        {'a':{'n':[4,'n/a']}}               | [4,'n/a'] | 4     | 1
        {'a':{'n':{'x':1}}}                 | {'x':1}   | ``    | 1
        {'a':{'n':true}}                    | true      | ``    | 1
        {'a':{'n':'0E8'}}                   | 0E8       | ``    | 1
        {'a':{'n':NaN}}                     | NaN       | ``    | 1
        {'a':{'n':1e401}}                   | 1e401     | ``    | 1
        {'a':{'n':1e99999999999}}           | 1e99999999999 | `` | 1
        {'a':{'n':''}}                      | ``        | ``    | 0
        {'a':{'n':null}}                    |           | ``    | 0
        {'n':1,'b':{'a':{'n':1}}}           |           | ``    | 0
        {'a':{'n':1}} and more              |           | ``    | 1
        {'a':{'n':1},'b':                   |           | ``    | 1
        a.n:1                               |           | ``    | 1
        '{\\'a\\':{\\'n\\':1}}'             |           | ``    | 1
        null                                |           | ``    | 0
        ` `                                 |           | ``    | 0
        """)
    void fieldGivesANameAndNumbers(String value, String name, String sum, int uncompared) {
        append(value);

        JsonNode names = ask("'stats':{'group_by':['a.n'],'results':[]}");
        JsonNode page = ask("'stats':{'results':[{'sum':'a.n'}]}");

        assertThat(names.at("/rows/0/0").textValue()).isEqualTo(name == null ? null : json(name));
        assertThat(page.at("/rows/0/0").asInt()).isOne();
        assertThat(page.at("/rows/0/1").asText("")).isEqualTo(sum);
        assertThat(page.at("/uncompared/count").asInt()).isEqualTo(uncompared);
    }

    @Test
    void spellingsOfANumberAreOneGroupAndRepeatedFieldsAreEachAnswered() {
        append("{'id':7}", "{'id':7.0}", "{'id':'7'}");

        assertThat(ask("'stats':{'group_by':['id','value.id'],'results':[{'sum':'id'},{'sum':'id'}]}")
                        .path("rows"))
                .hasToString(json("[['7','7',3,'21','21']]"));
    }

    @Test
    void valueWithoutFieldsIsCountedAndNamedOnlyIfTheQueryLooksIntoIt() {
        Bytes latin1 = Bytes.wrap(json("{'n':7,'city':'Zürich'}").getBytes(ISO_8859_1));
        Bytes unknownSchema = Bytes.wrap(new byte[] {0, 0, 0, 0, 9, 14});
        append("{'n':7,", "{'n':5}");
        append(Stream.of(latin1, unknownSchema)
                .map(value -> new NewRecord(1, Optional.empty(), Optional.of(value), List.of())));

        JsonNode page = ask("'stats':{'results':[{'sum':'n'}]}");

        assertThat(page.at("/rows/0/1").asText()).isEqualTo("5");
        assertThat(page.at("/uncompared/count").asInt()).isEqualTo(3);
        assertThat(page.at("/uncompared/example/value").asText()).isEqualTo(json("{'n':7,"));
        assertThat(ask("'stats':{'group_by':['n'],'results':[]}")
                        .at("/uncompared/count")
                        .asInt())
                .isEqualTo(3);
        assertThat(ask("'stats':{'group_by':['value'],'results':[]}").has("uncompared"))
                .isFalse();
    }

    @Test
    void recordThatItsSchemaCannotDecodeIsInNoGroupAndNamed() {
        String schema = json("{'type':'record','name':'A','fields':[{'name':'n','type':'long'}]}");
        api.post(
                TOPIC + "/records",
                json("{'partition_id':0,'value':{'type':'AVRO','data':{'n':5},'schema':") + TextNode.valueOf(schema)
                        + "}}");
        Bytes cutOff = Bytes.wrap(new byte[] {0, 0, 0, 0, 1, -1});
        append(Stream.of(new NewRecord(1, Optional.of(cutOff), Optional.of(cutOff), List.of())));

        JsonNode page = ask("'stats':{'results':[{'sum':'n'}]}");

        assertThat(page.path("rows")).hasToString(json("[[1,'5']]"));
        assertThat(page.path("too_large").findValuesAsText("from_offset")).containsExactly("1");
        assertThat(page.at("/uncompared/example/value").asText()).startsWith("(cannot be decoded: ");
        assertThat(ask("'stats':{'group_by':['key'],'results':[]}").toString()).contains("base64:AAAAAAH/");
    }

    @Test
    void spellingsOfAnArrayOrObjectAreOneGroup() {
        append(
                "{'g':['ü',7,{'a':null,'b':NaN}]}",
                "{'g': ['\\u00fc', 7.0, {'b': NaN, 'a': null}]}",
                "{'g':[\n" + " ".repeat(1_000) + "'ü',70e-1,{'a':null,'b':NaN}]}",
                "{'g':'ü','g':7.00,'g':{'a':null, 'b':NaN}}");

        assertThat(ask("'stats':{'group_by':['g'],'results':[]}").path("rows").valueStream())
                .map(group -> group.path(0).asText() + " " + group.path(1))
                .containsExactly(json("['ü',7,{'a':null,'b':'NaN'}] 4"));
    }

    @Test
    void headerInQuotesMeansWhatItMeansInACondition() {
        append(Stream.of(new NewRecord(1, Optional.empty(), Optional.empty(), List.of(header("n", json("'12'"))))));

        JsonNode page =
                ask("'where':'headers.n=12','stats':{'group_by':['headers.n'],'results':[{'sum':'headers.n'}]}");

        assertThat(page.path("rows")).hasToString(json("[['12',1,'12']]"));
    }

    @Test
    void recordWhoseNumbersNeedTooMuchTimeIsTooLarge() {
        append("{'a':[" + "1e400,1e-400,".repeat(30_000) + "1]}", "{'a':[" + "1,".repeat(99_999) + "1]}");

        JsonNode page = ask("'stats':{'results':[{'sum':'a'}]}");

        assertThat(page.path("too_large").findValuesAsText("from_offset")).containsExactly("0");
        assertThat(page.at("/rows/0/1").asText()).isEqualTo("100000");
    }

    @Test
    void lastValuesOfPlainTextFillTheirPage() {
        append(IntStream.range(0, 3_000).mapToObj(i -> record(i, "k" + i, "{'t':'" + "x".repeat(300) + "'}")));

        assertThat(pages("'stats':{'group_by':['key'],'results':[{'last':'value'}]}"))
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "\\u0001", "\\'", "\\\\", "€", "😀", "\\ud83d"})
    void groupsStayWithinMaxBytesAlsoIfAFunctionEscapesThem(String character) {
        append(IntStream.range(0, 400).mapToObj(i -> record(i, "k", "{'g':'" + i + character.repeat(200) + "'}")));

        String page = send("'max_bytes':100000,'stats':{'group_by':['g'],'results':[{'last':'g'}]}")
                .text();

        assertThat(TextNode.valueOf(page).toString().getBytes(UTF_8).length).isBetween(45_000, 101_000);
    }

    @Test
    void keysHeadersAndWholeValuesAreFields() {
        List<RecordHeader> headers = List.of(header("a.b", "web"), header("n", "1"), header("n", "2"));
        append(Stream.of(Bytes.utf8("1.10"), Bytes.utf8("\"tea\""), Bytes.wrap(new byte[] {0, 42}))
                .map(key -> new NewRecord(1, Optional.of(key), Optional.of(Bytes.utf8("21.5")), headers)));

        JsonNode groups =
                ask("'stats':{'group_by':['key','headers.a.b'],'results':[{'sum':'value'},{'sum':'headers.n'}]}")
                        .path("rows");

        assertThat(groups.valueStream().map(JsonNode::toString))
                .containsExactlyInAnyOrder(
                        json("['1.10','web',1,'21.5','3']"),
                        json("['tea','web',1,'21.5','3']"),
                        json("['base64:ACo=','web',1,'21.5','3']"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        'point' | 1205
        'comma' | 6.2
        """)
    void numberWithACommaIsReadByItsMark(String mark, String sum) {
        append("{'n':'n/a'}", "{'n':['£1','1,200','£2']}", "{'n':5}");

        JsonNode page = ask("'decimal_mark':" + mark + ",'stats':{'results':[{'sum':'n'},{'sum':'other'}]}");

        assertThat(page.at("/rows/0/1").asText()).isEqualTo(sum);
        assertThat(page.at("/uncompared/count").asInt()).isEqualTo(2);
        assertThat(page.at("/uncompared/example/value").asText()).isEqualTo("n/a");
    }

    @Test
    void recordThatAConditionCannotCompareIsInNoGroup() {
        append("{'n':'n/a'}", "{'n':5}");

        JsonNode page = ask("'where':'n>1','stats':{'results':[]}");

        assertThat(page.at("/rows/0/0").asInt()).isOne();
        assertThat(page.at("/uncompared/example/value").asText()).isEqualTo("n/a");
    }

    @Test
    void lastGoesByTimestampAndThenByOffsetAndATombstoneHasNull() {
        append(Stream.of(
                record(9, "a", "{'t':1}"),
                record(9, "a", "{'t':[2.50,'x']}"),
                record(3, "a", "{'t':3}"),
                record(1, "b", "{'t':4}"),
                new NewRecord(2, Optional.of(Bytes.utf8("b")), Optional.empty(), List.of())));

        JsonNode groups =
                ask("'stats':{'group_by':['key'],'results':[{'last':'t'}]}").path("rows");

        assertThat(groups.valueStream()
                        .map(group -> group.path(0).asText() + group.at("/2/3").asText()))
                .containsExactlyInAnyOrder(json("a[2.50,'x']"), "bnull");
    }

    @Test
    void dayThatTheClocksReturnToHasTheSameGroupInAnyOrderOfRecords() {
        // At 00:01 of 7 November 2010, the clocks of St. John's went back to 23:01.
        append(Stream.of("2010-11-07T03:00:00Z", "2010-11-07T02:00:00Z", "2010-11-07T03:00:00Z", "2010-11-07T09:00:00Z")
                .map(time -> record(Instant.parse(time).toEpochMilli(), "k", "{}")));

        JsonNode groups = ask("'stats':{'by':'day','zone':'America/St_Johns','results':[]}")
                .path("rows");

        assertThat(groups.valueStream()
                        .map(group -> Instant.ofEpochMilli(group.path(0).asLong()) + " " + group.path(1)))
                .containsExactlyInAnyOrder("2010-11-06T02:30:00Z 1", "2010-11-07T02:30:00Z 3");
    }

    @Test
    void recordThatIsTooLargeIsNamedAndCountsOnlyWithoutFields() {
        append("{'g':'" + "x".repeat(7_000_000) + "'}", "{'g':'" + "x".repeat(1_001) + "'}", "{'g':'a'}");

        JsonNode page = ask("'stats':{'group_by':['g'],'results':[]}");

        assertThat(page.path("rows")).hasToString(json("[['a',1]]"));
        assertThat(page.path("too_large").findValuesAsText("from_offset")).containsExactly("0", "1");
        assertThat(page.at("/uncompared/count").asInt()).isEqualTo(2);
        assertThat(ask("'stats':{'results':[]}").at("/rows/0/0").asInt()).isEqualTo(3);
        assertThat(ask("'contains':'a','stats':{'results':[]}").path("too_large"))
                .hasSize(1);
    }

    @Test
    void pagesThatEndInsideABatchAddEachRecordOnce() {
        append(IntStream.range(0, 40).mapToObj(i -> record(i, "k" + i % 7, "{'n':" + i + "}")));

        List<JsonNode> pages = pages("'max_bytes':120,'stats':{'group_by':['key'],'results':[{'sum':'n'}]}");

        assertThat(pages).hasSizeGreaterThan(3);
        assertThat(pages.stream()
                        .flatMap(page -> page.path("rows").valueStream())
                        .mapToInt(row -> row.path(2).asInt())
                        .sum())
                .isEqualTo(40 * 39 / 2);
    }

    @Test
    void groupsEndTheirPageWithinTheLimitOfAFunctionAndGiveTheirMemoryBack() {
        String controls = "\\u0001".repeat(990);
        append(IntStream.range(0, 800).mapToObj(i -> record(i, "k", "{'g':'" + i + controls + "'}")));
        long usedBytes = WorkMemory.PROCESS.budget().usedBytes();

        List<JsonNode> pages = pages("'stats':{'group_by':['g'],'results':[{'last':'g'}]}");

        assertThat(pages).hasSizeGreaterThan(2).allMatch(page -> carriedBytes(page) < HttpLimits.MAX_CARRIED_BYTES);
        assertThat(pages.stream().mapToInt(page -> page.path("rows").size()).sum())
                .isEqualTo(800);
        assertThat(WorkMemory.PROCESS.budget().usedBytes()).isEqualTo(usedBytes);
    }

    @Test
    void pageEndsEarlyIfNoMemoryIsSpare() {
        append(IntStream.range(0, 30_000).mapToObj(i -> record(i, "k" + i, "{}")));
        String query = "'stats':{'group_by':['key'],'results':[]}";
        assertThat(pages(query)).hasSize(1);
        long spare = WorkMemory.PROCESS.spareBytes();
        assertThat(WorkMemory.PROCESS.tryTakeSpare(spare)).isTrue();
        try {
            assertThat(pages(query).stream().map(page -> page.path("rows").size()))
                    .hasSize(3)
                    .allMatch(size -> size < 12_000);
        } finally {
            WorkMemory.PROCESS.releaseSpare(spare);
        }
    }

    @Test
    void recordsThatAreDeletedBetweenPagesAreLost() {
        append("{}", "{}", "{}", "{}");
        JsonNode token = ask("'max_bytes':1,'stats':{'results':[]}").path("next_page_token");
        api.post(TOPIC + "/records:delete", json("{'partitions':[{'partition_id':0,'before_offset':3}]}"));

        JsonNode page = ask("'stats':{'results':[]},'page_token':" + token);

        assertThat(page.path("lost")).hasToString(json("[{'partition_id':0,'from_offset':1,'to_offset':3}]"));
        assertThat(page.at("/rows/0/0").asInt()).isOne();
    }

    @Test
    void tokenFitsOnlyItsQuery() {
        append("{}", "{}");
        JsonNode token = ask("'max_bytes':1,'stats':{'results':[{'sum':'a'}]}").path("next_page_token");

        for (String other : List.of(
                "'stats':{'results':[{'sum':'b'}]}", "'stats':{'results':[{'last':'a'}]}", "'order':'partition'")) {
            assertThat(send(other + ",'page_token':" + token).text()).contains("is for another query");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        'stats':{'numbers':['a']}               | A client or CLI before 0.13.0 must be upgraded
        'stats':{'numbers':['a'],'results':[]}  | group_by, results, digits
        'stats':{'group_by':['a']}              | results is missing
        'stats':{'results':[{'avg':'a'}]}       | allowed fields are numbers, sum, min, max, last, tally, distinct
        'stats':{'results':['sum']}             | is not a JSON object
        'stats':{'results':[{'min':'a','max':'a'}]} | one kind in each object
        'stats':{'results':[{'sum':null}]}      | needs names of 1 to 200 characters
        'stats':{'results':[{'sum':'a'}],'digits':3} | applies only to percentiles
        'stats':{'results':[{'tally':'a'}],'digits':0} | from 1 to 17
        'stats':{'by':'999ms','results':[]}     | at least one second and less than a day
        'stats':{'by':'2d','results':[]}        | at least one second and less than a day
        'stats':{'by':'5M','results':[]}        | such as 10s, 5m
        'stats':[]                              | stats is not a JSON object
        'stats':'count'                         | stats is not JSON. Specify an object such as
        'stats':{'by':'day','results':[]},'to':'2026-10-25 12:00' | to is not a time
        'stats':{'zone':'Europe/Oslo','results':[]},'to':'2026-10-25 02:30' | In the time zone Europe/Oslo, the time
        'stats':{'zone':'Europe/Oslo','results':[]},'to':'2026-03-29 02:30' | In the time zone Europe/Oslo, the time
        'stats':{'by':'decade','results':[]}                 | must be minute, hour, day
        'stats':{'by':'day','zone':'Mars','results':[]}      | zone is not a known time zone
        'stats':{'group_by':'a','results':[]}                | group_by is not an array
        'stats':{'results':[{'sum':''}]}                | needs names of 1 to 200 characters
        'stats':{'results':[{'last':'a.....................z'}]} | at most 20 dots
        'stats':{'group_by':[1,2,3,4,5,6,7,8,9,10,11],'results':[]} | the limit is 10
        'stats':{'results':[]},'limit':5                    | cannot be combined with follow, max_wait_ms or limit
        'stats':{'results':[]},'follow':true                | cannot be combined with follow
        'stats':{'results':[]},'max_wait_ms':5              | cannot be combined with follow
        """)
    void badQueryIsRefusedWithAHint(String fields, String hint) {
        ApiResponse response = send(fields);

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.text()).contains(hint);
    }

    @ParameterizedTest
    @CsvSource({
        "2020-10-25, 2020-10-26, 25",
        "2020-10-25 01:00, 2020-10-25T03:00:00, 3",
        "2020-10-25 02:00+01:00, 2020-10-25T03:00Z, 2",
        "1970-01-01, 2020-10-25, 2"
    })
    void rangeWithoutAZoneIsInThatOfTheQuery(String from, String to, int hours) {
        long firstMs = Instant.parse("2020-10-24T20:00:00Z").toEpochMilli();
        append(IntStream.range(0, 30).mapToObj(hour -> record(firstMs + hour * 3_600_000L, "k", "{}")));

        JsonNode page = ask("'from':'%s','to':'%s','stats':{'zone':'Europe/Oslo','results':[]}".formatted(from, to));

        assertThat(page.at("/rows/0/0").asInt()).isEqualTo(hours);
    }

    @Test
    void recordsWithoutANumberAreCountedAlsoBesideArrays() {
        append("{'a':[1,2,3],'b':1}", "{'a':'n/a','b':2}", "{'b':3}");

        assertThat(ask("'stats':{'results':[{'sum':'a'},{'sum':'b'},{'sum':'c'}]}")
                        .path("without_number"))
                .hasToString(json("{'a':2,'b':0,'c':3}"));
    }

    @Test
    void tallyCountsEachNumberThatASumTakesInOneSpelling() {
        append("{'n':7}", "{'n':7.0}", "{'n':'7'}", "{'n':[1e2,100,-0.0]}", "{'n':'n/a'}", "{}");

        JsonNode page = ask("'stats':{'results':[{'tally':'n'}]}");

        assertThat(entries(page.at("/rows/0/1"))).containsExactly("0x1", "100x2", "7x3");
        assertThat(page.at("/uncompared/count").asInt()).isOne();
        assertThat(page.at("/without_number/n").asInt()).isEqualTo(2);
        assertThat(page.has("digits")).isFalse();
    }

    @Test
    void digitsRoundATallyToTheEvenDigitAndLeaveTheSumExact() {
        append("{'n':1250}", "{'n':1150.5}", "{'n':1350}", "{'n':-0.001251}", "{'n':99.9}");

        JsonNode page = ask("'stats':{'results':[{'tally':'n'},{'sum':'n'}],'digits':2}");

        assertThat(entries(page.at("/rows/0/1"))).containsExactly("-0.0013x1", "100x1", "1200x2", "1400x1");
        assertThat(page.at("/rows/0/2").asText()).isEqualTo("3850.398749");
        assertThat(page.path("digits").asInt()).isEqualTo(2);
    }

    @Test
    void distinctHasTheNamesOfGroupsWithoutNull() {
        append("{'u':7}", "{'u':7.0}", "{'u':'7.0'}", "{'u':''}", "{'u':null}", "{}", "{'u':['a']}");

        assertThat(ask("'stats':{'results':[{'distinct':'u'}]}").at("/rows/0/1").valueStream())
                .map(JsonNode::asText)
                .containsExactlyInAnyOrder("7", "7.0", "", json("['a']"));
    }

    @Test
    void recordWithTooManyNumbersForATallyOrTooLongADistinctValueIsNamed() {
        append("{'n':[" + "1,".repeat(30_000) + "1]}", "{'u':'" + "x".repeat(1_001) + "'}", "{'n':2,'u':'a'}");

        JsonNode page = ask("'stats':{'results':[{'tally':'n'},{'distinct':'u'}]}");

        assertThat(page.path("too_large").findValuesAsText("from_offset")).containsExactly("0", "1");
        assertThat(page.path("rows")).hasToString(json("[[1,['2',1],['a']]]"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"numbers", "sum", "min", "max", "last", "tally", "distinct"})
    void pagesOfEachKindAreNearlyFullAndHaveEachRecordOnce(String kind) {
        append(IntStream.range(0, 5_000).mapToObj(i -> record(i * 1_000L, "k" + i % 2, "{'n':-" + i + ".25}")));

        List<JsonNode> pages =
                pages("'max_bytes':5000,'stats':{'by':'10s','group_by':['key'],'results':[{'" + kind + "':'n'}]}");

        assertThat(pages.subList(0, pages.size() - 1))
                .hasSizeGreaterThan(2)
                .map(page -> carriedBytes(page.path("rows")))
                .allSatisfy(bytes -> assertThat(bytes).isBetween(3_800, 5_000));
        assertThat(pages.stream()
                        .flatMap(page -> page.path("rows").valueStream())
                        .mapToInt(row -> row.path(2).asInt())
                        .sum())
                .isEqualTo(5_000);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        5m    | UTC           | 2020-05-20T10:04:59.999Z | 2020-05-20T10:00:00Z
        1h30m | Asia/Kolkata  | 2020-05-20T10:00:00Z     | 2020-05-20T09:30:00Z
        1500ms | UTC          | 2020-05-20T10:00:02Z     | 2020-05-20T10:00:01.500Z
        6h    | Europe/Berlin | 2020-10-25T00:30:00Z     | 2020-10-24T22:00:00Z
        6h    | Europe/Berlin | 2020-10-25T04:59:00Z     | 2020-10-25T01:00:00Z
        1d    | Europe/Berlin | 2020-10-25T22:30:00Z     | 2020-10-24T22:00:00Z
        24h   | Europe/Berlin | 2020-10-25T22:30:00Z     | 2020-10-24T22:00:00Z
        1w    | UTC           | 2020-05-20T10:00:00Z     | 2020-05-18T00:00:00Z
        """)
    void recordIsInTheSameBucketOfStatsAndOfAHistogram(String by, String zone, Instant time, Instant start) {
        append(Stream.of(record(time.toEpochMilli(), "k", "{}")));

        JsonNode page = ask("'stats':{'by':'%s','zone':'%s','results':[]}".formatted(by, zone));
        JsonNode histogram =
                api.get(TOPIC + "/histogram?by=" + by + "&zone=" + zone).json();

        assertThat(page.at("/rows/0/0").asLong()).isEqualTo(start.toEpochMilli());
        assertThat(histogram.path("data").findValuesAsText("from"))
                .containsExactly(Long.toString(start.toEpochMilli()));
    }

    @Test
    void histogramReadsDatesInItsTimeZoneAsStatsDoes() {
        append(Stream.of("2020-05-19T22:00:00Z", "2020-05-19T23:00:00Z", "2020-05-20T22:00:00Z")
                .map(time -> record(Instant.parse(time).toEpochMilli(), "k", "{}")));
        String day = "/histogram?zone=Europe/Berlin&from=2020-05-20&to=2020-05-21";

        for (String buckets : List.of("&by=day", "&buckets=1")) {
            assertThat(api.get(TOPIC + day + buckets).json().path("data"))
                    .hasToString(json("[{'from':1589925600000,'to':1590012000000,'at_least':2,'at_most':2}]"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        'where':'o.items.sku=tea'                            | []              | sum      | 400
        'where':'city=Rome or o.items.price>9'               | []              | max      | 400
        'filters':[{'value':{'o':{'items':{'sku':['tea']}}}}] | []             | tally    | 400
        'where':'city=Oslo'                                  | ['o.items.sku'] | distinct | 400
        'where':'city=Oslo'                                  | ['o.items']     | numbers  | 400
        'where':'o.items.sku=tea'                            | []              | last     | 200
        'where':'o.items.sku=cup'                            | []              | sum      | 200
        'where':'o.id=1 and o.items_sold=2 and tags=a'       | ['tags']        | sum      | 200
        """)
    void severalElementsOfAnArrayAreRefusedOnlyIfAConditionOrAGroupNamesIt(
            String conditions, String groupBy, String kind, int status) {
        append(
                "{'city':'Oslo','tags':['a','b'],'o':{'id':1,'items_sold':2,'items':[{'sku':'tea'},{'sku':'pot','price':100}]}}",
                "{'o':{'items':[{'sku':'cup','price':[3,4]}]}}");

        ApiResponse response = send(
                "%s,'stats':{'group_by':%s,'results':[{'%s':'o.items.price'}]}".formatted(conditions, groupBy, kind));

        assertThat(response.status()).as(response::text).isEqualTo(status);
        if (status == 400) {
            assertThat(response.json().path("error_name").asText()).isEqualTo("AMBIGUOUS_ARRAY");
            assertThat(response.text()).contains("o.items has several elements in the record at offset 0");
        } else {
            assertThat(response.json().path("rows")).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"'where':'value>6','stats':{", "'stats':{'group_by':['value'],"})
    void arrayInAFieldNamedValueIsRefusedToo(String start) {
        append("{'value':[5,7]}");

        assertThat(send(start + "'results':[{'sum':'value'}]}").text()).contains("AMBIGUOUS_ARRAY");
    }

    @Test
    void binaryPageIsRefused() {
        Map<String, String> headers = Map.of("content-type", "application/json", "accept", "application/octet-stream");

        assertThat(api.send("POST", TOPIC + "/records:read", headers, json("{'stats':{'results':[]}}"))
                        .text())
                .contains("requires a JSON response");
    }

    private static int carriedBytes(JsonNode page) {
        return TextNode.valueOf(page.toString()).toString().getBytes(UTF_8).length;
    }

    /** Returns the entries of a tally, sorted as strings. */
    private static List<String> entries(JsonNode tally) {
        return IntStream.range(0, tally.size() / 2)
                .mapToObj(i -> tally.get(2 * i).asText() + "x" + tally.get(2 * i + 1))
                .sorted()
                .toList();
    }

    private List<JsonNode> pages(String fields) {
        List<JsonNode> pages = new ArrayList<>(List.of(ask(fields)));
        while (pages.getLast().has("next_page_token")) {
            pages.add(ask(fields + ",'page_token':" + pages.getLast().path("next_page_token")));
        }
        return pages;
    }

    private JsonNode ask(String fields) {
        ApiResponse response = send(fields);
        assertThat(response.status()).as(response::text).isEqualTo(200);
        return response.json();
    }

    private ApiResponse send(String fields) {
        return api.post(TOPIC + "/records:read", json("{" + fields + "}"));
    }

    private void append(String... values) {
        append(Stream.of(values).map(value -> record(1_000, "k", value)));
    }

    private void append(Stream<NewRecord> records) {
        TestEnvironment.value(TestEnvironment.produce(
                api.tidemark(),
                new TopicPartition(new TopicName("wide"), 0),
                BatchWriter.write(records.toList(), CompressionCodec.UNCOMPRESSED, Optional.empty(), false)));
    }

    private static NewRecord record(long timeMs, String key, String value) {
        return new NewRecord(timeMs, Optional.of(Bytes.utf8(key)), Optional.of(Bytes.utf8(json(value))), List.of());
    }

    private static RecordHeader header(String name, String value) {
        return new RecordHeader(name, Optional.of(Bytes.utf8(value)));
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }
}

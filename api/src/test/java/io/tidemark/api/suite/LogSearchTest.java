package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests searches in the lines that services log. In JSON, ' stands for ". */
abstract class LogSearchTest {
    private static final String TOPIC = TOPICS + "/logs";
    private static final String NODE = "2026-05-20T10:00:00.000Z\tr1\t";
    private static final String ACCESS = "10.0.0.1 - - [20/May/2026:10:00:00 +0000] ";

    private static final List<String> LINES = List.of(
            /* 0 */ "{'level':'error','status':500,'url':'/api/a'}",
            /* 1 */ NODE + "INFO\t{'level':'error','user':{'id':7},'url':'/health'}\n",
            /* 2 */ "[ERROR]\t2026-05-20T10:00:00.000Z\tr2\tpayment failed\n",
            /* 3 */ "REPORT RequestId: r1\tDuration: 102.25 ms\tBilled Duration: 103 ms\t\n",
            /* 4 */ "level=error msg='disk full' status=503 url=/api/b",
            /* 5 */ ACCESS + "'GET /api/c HTTP/1.1' 502 12 '-' 'curl/8'",
            /* 6 */ ACCESS + "'GET /health HTTP/1.1' 200 - '-' 'probe'",
            /* 7 */ "java.lang.IllegalStateException: error\n\tat Items.load(Items.java:7)",
            /* 8 */ "10:00 FATAL job backup took 30 ms",
            /* 9 */ "{'level':'info','status':200,'url':null}");

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    @BeforeEach
    void createTopic() {
        AwkwardRecords.createTopic(api.tidemark(), "logs");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', quoteCharacter = '`', textBlock = """
        'where':'level=error'                                      ~ 0 1 2 4
        'where':'level=Error','where_ignore_case':true             ~ 0 1 2 4
        'where':'level=info'                                       ~ 9
        'filters':[{'value':{'level':[{'prefix':'err'}]}}]         ~ 0 1 2 4
        'filters':[{'value':{'lambda':{'level':['ERROR']}}}]       ~ 2
        'filters':[{'value':{'lambda':{'level':['INFO']},'user':{'id':[7]}}}] ~ 1
        'filters':[{'value':{'a':{'b':{'c':[30]}}}}],'parse':'<_> took <a.b.c> ms' ~ 8
        'where':'level!=error'                                     ~ 9
        'where':'lambda.level=ERROR'                               ~ 2
        'where':'lambda.level=INFO and user.id=7'                  ~ 1
        'where':'message=payment failed'                           ~ 2
        'where':'lambda.duration_ms>100'                           ~ 3
        'where':'status>=500'                                      ~ 0 4 5
        'where':'status=502 or msg=disk full'                      ~ 4 5
        'where':'value=*payment*'                                  ~ 2
        'where':'level=error','parse':'none'                       ~ 0
        'where':'level=error','parse':['json','none']              ~ 0 1
        'where':'ms>5','parse':['<_> took <ms> ms','lambda']       ~ 8
        'where':'url=/api/*'                                       ~ 0 4
        'where':'url=/api/* or path=/api/*'                        ~ 0 4 5
        'where':'url!=/api/*'                                      ~ 1
        'where':'url=\\'/api/*\\''                                 ~ ``
        'where':'url=/API/*','where_ignore_case':true              ~ 0 4
        'where':'url=*'                                            ~ 0 1 4
        'where':'url=/*a*h'                                        ~ 1
        'where':'url=/api/a*a'                                     ~ ``
        'where':'status=5*'                                        ~ 0 4 5
        'regex':'FATAL|failed'                                     ~ 2 8
        'regex':'fatal|FAILED','ignore_case':true                  ~ 2 8
        'regex':'(fatal|ᲀ|ü) JOB','ignore_case':true               ~ 8
        'regex':'^\\\\tat .*\\\\d\\\\)$'                           ~ 7
        'regex':'failed$'                                          ~ 2
        'exclude':'r'                                              ~ 8
        'search':'error','exclude':['/health','Exception']         ~ 0 4
        'regex':'HTTP/1.[01]','exclude':'PROBE','ignore_case':true ~ 5
        """)
    void readSplitsAndHistogramSelectTheSameLines(String fields, String offsets) {
        append(LINES);

        assertSelects(fields, offsets, 0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', quoteCharacter = '`', textBlock = """
        level=error  ~ {'level':'error','msg':'cut of               ~ 1
        level=error  ~ {'level':'error','msg':oops}                 ~ 1
        level=error  ~ 10:00 INFO {'level':'error'}                 ~ 1
        level=error  ~ 10:00 level=error                            ~ 1
        level=error  ~ #{ level: "error" }                          ~ 1
        level=error  ~ #{'level':'error','msg':'cut of              ~ 1
        level=error  ~ \u001b[36mlevel\u001b[0m=error               ~ 1
        level=error  ~ 10:00 level=info                             ~ 0
        level=error  ~ multilevel error                             ~ 0
        level=error  ~ #{'level':'info','msg':'level error'}        ~ 0
        level!=error ~ 10:00 level=info                             ~ 1
        status>=500  ~ { status: 503 }                              ~ 1
        status>=500  ~ {'status':503,oops}                          ~ 1
        status>=500  ~ {'status':200,oops}                          ~ 0
        status=500   ~ 10:00 status 200                             ~ 0
        status=1200  ~ 10:00 status 1,200                           ~ 1
        url=/api/*   ~ 10:00 url /api/a                             ~ 1
        url=/api/*   ~ 10:00 url /health                            ~ 0
        user.id=7    ~ 10:00 id 7                                   ~ 0
        a=x and b=y  ~ 10:00 a=x                                    ~ 0
        level=error  ~ #level=error msg=failed                      ~ 1
        status>=500  ~ #checking the status of 503 orders           ~ 0
        status>=500  ~ shop:443 @'GET /a HTTP/1.1' 502 12           ~ 1
        status>=500  ~ May 20 10:00:00 web nginx: @'GET /a HTTP/1.1' 502 12 ~ 1
        status>=500  ~ #@'GET /a HTTP/1.1' 502 12                   ~ 1
        path=/b      ~ shop:443 @'GET /a HTTP/1.1' 502 12           ~ 0
        ms>1         ~ shop:443 @'GET /a HTTP/1.1' 502 12           ~ 0
        lambda.duration_ms>1 ~ 10:00 a/b REPORT RequestId: r1 Duration: 2 ms ~ 1
        lambda.type=REPORT ~ 10:00 a/b REPORT RequestId: r1 Duration: 2 ms ~ 1
        level=error  ~ a/b [ERROR]\t2026-05-20T10:00:00.000Z\tr1\tfailed ~ 1
        level=error  ~ a/b [INFO]\t2026-05-20T10:00:00.000Z\tr1\tpaid ~ 0
        """)
    void textInNoFormatIsCountedIfItMightMatch(String where, String line, int count) {
        append(List.of(line.replace("#", NODE + "INFO\t").replace("@", ACCESS)));

        assertSelects("'where':'" + where + "'", "", count);
        assertSelects("'where':'" + where + "','parse':['lambda','none']", "", 0);
    }

    @Test
    void lambdaLineWithoutALevelOfItsOwnHasThatOfItsPrefix() {
        append(List.of(
                NODE + "ERROR\tInvoke Error \t{'errorType':'Error'}\n",
                NODE + "ERROR\t{'msg':'failed'}\n",
                NODE + "ERROR\t{'level':'warn'}\n",
                NODE + "ERROR\tdisk level: 99\n",
                NODE + "INFO\tpaid\n",
                "[ERROR] KeyError: 7\rTraceback (most recent call last):\r  File a.py\n",
                "'2026-05-20T10:00:00.000Z\\tr1\\tERROR\\tstored as a JSON string'"));

        assertSelects("'where':'level=error'", "0 1 3 5 6", 0);
        assertSelects("'where':'lambda.level=ERROR'", "0 1 2 3 5 6", 0);
        assertThat(page("'stats':{'group_by':['level'],'results':[]}")
                        .path("rows")
                        .valueStream())
                .map(JsonNode::toString)
                .containsExactlyInAnyOrder(json("['error',5]"), json("['warn',1]"), json("['info',1]"));
        assertThat(page("'fields':'level'").at("/data/0/fields/level").asText()).isEqualTo(json("'error'"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"2026-05-20T10:00:01.000Z ", "2026-05-20T10:00:01.000000+00:00 2026/05/20/[7]0a1b "})
    void lambdaLinesHaveTheirFieldsAfterAPrefixOfCloudWatch(String prefix) {
        append(List.of(
                prefix + NODE + "ERROR\tInvoke Error \t{'errorType':'TypeError'}\n",
                prefix + "[ERROR]\t" + NODE + "db down\n",
                prefix + "{'level':'error','ms':7}\n",
                prefix + "REPORT RequestId: r1\tDuration: 3000.00 ms\tStatus: timeout\n"));

        assertSelects("'where':'level=error'", "0 1 2", 0);
        assertSelects("'where':'errorType=TypeError and message=Invoke Error'", "0", 0);
        assertSelects("'where':'ms>5 or lambda.status=timeout'", "2 3", 0);
    }

    @Test
    void stackTraceIsTheMessageOfALineThatHasNone() {
        append(List.of(
                "level=error message=failed\npanic: no user=ann",
                "level=warn\npanic: no",
                ACCESS + "'GET /a HTTP/1.1' 500 7\nError: no"));

        assertSelects("'where':'level=error or status=500'", "0 2", 0);
        assertSelects("'where':'message=panic*'", "1", 0);
        assertSelects("'where':'user=ann'", "", 1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
        <_> job <name> took <ms> ms ~ 10:00 job backup  took  30 ms (retry) ~ 1
        <_> job <name> took <ms> ms ~ 10:00 job backup took 30 ms (retry)   ~ 1
        <_> job <name> took <ms> ms ~ 10:00 job backup took 30 ms¶  at Jobs ~ 1
        <_> job <name> took <ms> ms ~ 10:00 backup took 30 ms, said the job ~ 0
        <_> <name> <ms>             ~ ¶  at backup of Jobs                  ~ 0
        """)
    void lineThatResemblesAPatternIsCountedForItsFields(String pattern, String line, int count) {
        append(List.of(line.replace('¶', '\n')));
        String parse = "'parse':'" + pattern + "',";

        assertSelects(parse + "'where':'name=backup'", "", count);
        assertSelects(parse + "'where':'name=export'", "", 0);
        assertSelects(parse + "'where':'host=backup'", "", 0);
        assertThat(uncomparedOfStats(parse + "'stats':{'group_by':['name'],'results':[]}"))
                .isEqualTo(count);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', quoteCharacter = '`', textBlock = """
        user  ~ user logged in                ~ 0
        user  ~ unknown user                  ~ 0
        user  ~ user=ann logged in            ~ 1
        user  ~ a user came: { user: "ann" }  ~ 1
        user  ~ {'user' : 'ann','msg':'cut of ~ 1
        level ~ the level is low              ~ 0
        level ~ { level: "error" }            ~ 1
        """)
    void messageMayHideAFieldOfStatsOnlyIfItGivesTheNameAValue(String field, String message, int count) {
        append(List.of(NODE + "INFO\t" + message));

        assertThat(uncomparedOfStats("'stats':{'results':[{'distinct':'" + field + "'}]}"))
                .isEqualTo(count);
    }

    private int uncomparedOfStats(String fields) {
        return page(fields).at("/uncompared/count").asInt();
    }

    @Test
    void unparsedTextIsTheExampleAlsoAfterAValueThatIsNoNumber() {
        append(List.of("{'ms':'n/a'}", "took 5 ms\n"));

        assertThat(read("'where':'ms>1'").json().path("uncompared"))
                .hasToString(json("{'count':2,'example':{'field':'value','value':'took 5 ms','expected':'fields'}}"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        sent=2026-05-20                      | 1 2 3
        sent!=2026-05-20                     | 0 4 5
        sent<=2026-05-20                     | 0 1 2 3
        sent>2026-05-20                      | 4 5
        sent<2026-05-20                      | 0
        sent>=2026-05-20                     | 1 2 3 4 5
        sent>=2026-05-20 and sent<=2026-05   | 1 2 3 4
        sent=2026-05                         | 0 1 2 3 4
        sent!=2026-05                        | 5
        sent>2026-05                         | 5
        sent=2026                            | 0 1 2 3 4
        sent<=2026                           | 0 1 2 3 4
        sent=2026-05-20T00:00Z               | 1
        """)
    void dateMonthAndYearStandForTheirWholeSpan(String where, String offsets) {
        append(List.of(
                        "2026-05-19T23:59:59.999Z",
                        "2026-05-20",
                        "2026-05-20 23:59:59.999",
                        "2026-05-21T01:00+02:00",
                        "2026-05-21T00:00:00Z",
                        "2027-01-01")
                .stream()
                .map(time -> "{'sent':'" + time + "'}")
                .toList());

        assertSelects("'where':'" + where + "'", offsets, 0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/a?ids=1,2&sort=asc",
                "https://example.com/a?b=1;c=2|d=3",
                "text/html; charset=utf-8",
                "text/html,application/xml;q=0.9,image/png;q=0.8",
                "multipart/form-data; boundary=----x1"
            })
    void valueWithOneReadingNeedsNoQuotes(String value) {
        append(List.of("{'v':'" + value + "','n':1}", "{'v':'" + value + "','n':2}", "{'v':'text/html','n':1}"));

        assertSelects("'where':'v=" + value + " and n=1'", "0", 0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', quoteCharacter = '`', textBlock = """
        city=Oslo or Bergen        ~ write city=Oslo or city=Bergen. For one value, write city='Oslo or Bergen'
        city!=Oslo OR Bergen       ~ write city!=Oslo and city!=Bergen
        tags=a and b and n=1       ~ write tags=a and tags=b
        key=a or b                 ~ read once for each key
        url=/a?b=1, status=500     ~ is ambiguous
        url=/a?b=1&&status=500     ~ is ambiguous
        type=text/html; status=500 ~ is ambiguous
        a=1; charset=utf-8         ~ is ambiguous
        """)
    void valueWithTwoReadingsIsRefusedByName(String where, String advice) {
        JsonNode error = read("'where':'" + where + "'").json();

        assertThat(error.path("error_name").asText()).isEqualTo("INVALID_CONDITION");
        assertThat(error.path("message").asText()).contains(json(advice));
    }

    @Test
    void decimalMarkThatWouldDecideIsRefusedByName() {
        append(List.of("amount=1,200"));

        for (ApiResponse response : List.of(
                read("'where':'amount>100'"),
                read("'stats':{'results':[{'sum':'amount'}]}"),
                api.get(TOPIC + "/histogram?where=amount%3E100"))) {
            assertThat(response.status()).isEqualTo(400);
            assertThat(response.text())
                    .contains(json("'error_name':'DECIMAL_MARK_NEEDED','field':'amount','value':'1,200'"));
        }
        assertSelects("'where':'amount>100','decimal_mark':'point'", "0", 0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', quoteCharacter = '`', textBlock = """
        'parse':'nginx'           ~ parse is not valid
        'regex':'(a'              ~ regex is not valid: missing closing )
        'regex':'(?=a)'           ~ RE2 has no lookahead
        'regex':'(a{900}){900}'   ~ too large
        'regex':''                ~ regex is empty
        'exclude':['a','']        ~ none may be empty
        """)
    void wrongParameterIsRefusedWithAdvice(String fields, String advice) {
        ApiResponse response = read(fields);

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.json().path("message").asText()).contains(advice);
    }

    @ParameterizedTest
    @ValueSource(strings = {"'regex':'e.r'", "'exclude':'x'"})
    void tokenFitsOnlyItsTexts(String other) {
        append(LINES);
        String query = "'where':'level=error','search':'e','limit':1";
        JsonNode token = read(query).json().path("next_page_token");

        assertThat(read(query + ",'page_token':" + token + "," + other).text()).contains("PAGE_TOKEN_REFUSED");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'limit':1", "'max_bytes':1,'stats':{'group_by':['n'],'results':[]}"})
    void tokenContinuesWithOtherFormats(String fields) {
        append(List.of("{'level':'error','n':1}", "{'level':'error','n':2}", "10:00 {'level':'error','n':3}"));
        String query = "'where':'level=error'," + fields;

        JsonNode page = page(query);
        for (int i = 0; i < 2; i++) {
            page = page(query + ",'parse':'json','page_token':" + page.path("next_page_token"));
        }

        assertThat(page.path("data").size() + page.path("rows").size()).isOne();
        assertThat(page.has("uncompared")).isFalse();
    }

    @Test
    void routeOfAPartitionTakesRegexAndExclude() {
        append(LINES);

        assertThat(offsets(api.get(TOPIC + "/partitions/0/records?offset=0&regex=HTTP.1&exclude=probe")
                        .json()))
                .containsExactly("5");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        'where':'value>6'                          | 0 2 3
        'where':'value=7'                          | 0
        'where':'value.value>6'                    | 0 3
        'where':'value=*7*'                        | 0 4
        'where':'value!=null'                      | 0 1 2 3 4
        'filters':[{'value':[{'wildcard':'*7*'}]}] | 0 1 4
        """)
    void valueMeansTheFieldOfThatNameIfARecordHasOne(String fields, String offsets) {
        append(List.of("{'value':7}", "{'value':5,'n':7}", "8", "unit=kg value=9", "{'n':7}", "{'value':null}"));

        assertThat(String.join(" ", offsets(page(fields)))).isEqualTo(offsets);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', quoteCharacter = '`', textBlock = """
        {'n':1.10,'u':{'id':'a'}}           ~ n, u.id,none ~ n=1.10;u.id='a'
        {'n':1.10,'u':{'id':'a'},'e':{}}    ~ *            ~ n=1.10;u.id='a';e={}
        {'n':1,'u':{'id':'a'}}              ~ *,u          ~ n=1;u.id='a';u={'id':'a'}
        {'l':[{'k':1},{'k':2}]}             ~ *            ~ l=[{'k':1},{'k':2}];l.k=[1,2]
        {'a,b':12345678901234567890}        ~ ['a,b']      ~ a,b=12345678901234567890
        {'value':7}                         ~ value        ~ value=7
        level=error n=5                     ~ value,n      ~ value='level=error n=5';n='5'
        END RequestId: r1                   ~ *            ~ lambda.type='END';lambda.request_id='r1'
        {'n':1}                             ~ none         ~ ``
        {'n':                               ~ n            ~ null
        """)
    void fieldsComeAsJsonInStrings(String value, String names, String expected) {
        append(List.of(value));
        String query = "fields=" + URLEncoder.encode(json(names), UTF_8);

        for (String route : List.of("/records?", "/partitions/0/records?offset=0&")) {
            JsonNode fields = api.get(TOPIC + route + query).json().at("/data/0/fields");
            String found = fields.propertyStream()
                    .map(field -> field.getKey() + "=" + field.getValue().textValue())
                    .collect(Collectors.joining(";"));

            assertThat(fields.isNull() ? "null" : found).isEqualTo(json(expected));
        }
    }

    @Test
    void starGivesTheFirst200Leaves() {
        append(List.of(IntStream.range(0, 300).mapToObj(i -> "f" + i + "=1").collect(Collectors.joining(" "))));
        append(List.of("{'a':'" + "x".repeat(200_000) + "'}"));

        assertThat(page("'fields':'*'").findValues("fields"))
                .extracting(JsonNode::size)
                .containsExactly(200, 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/records?", "/partitions/0/records?offset=0&"})
    void recordWithoutRoomForItsFieldsComesWholeWithoutThem(String route) {
        append(List.of("{'a':'" + "x".repeat(2_500_000) + "'}"));

        JsonNode record = api.get(TOPIC + route + "fields=a,value.a").json().at("/data/0");

        assertThat(record.at("/value/data/a").asText().length()).isEqualTo(2_500_000);
        assertThat(record.has("too_large") || record.has("fields")).isFalse();
    }

    @Test
    void regexOnALargeRecordGivesTheRightResult() {
        append(List.of("x".repeat(400_000) + "id=42", "x".repeat(400_000)));

        assertThat(offsets(page("'regex':'id=(a{30}|[0-9]+)$'"))).containsExactly("0");
    }

    private void assertSelects(String fields, String offsets, int uncompared) {
        List<String> found = new ArrayList<>();
        int counted = 0;
        String token = "";
        do {
            JsonNode page = page(fields + ",'limit':2,'page_token':'" + token + "'");
            found.addAll(offsets(page));
            counted += page.at("/uncompared/count").asInt();
            token = page.path("next_page_token").asText();
        } while (!token.isEmpty());
        List<String> inSplits = page(fields + ",'split_bytes':1")
                .path("splits")
                .valueStream()
                .flatMap(split -> offsets(page(fields + ",'page_token':" + split.path("page_token"))).stream())
                .toList();
        JsonNode histogram =
                api.get(TOPIC + "/histogram?buckets=1&" + asQuery(fields)).json();

        assertThat(String.join(" ", found)).isEqualTo(offsets);
        assertThat(inSplits).isEqualTo(found);
        assertThat(histogram.at("/data/0/at_least").asInt()).isEqualTo(found.size());
        assertThat(List.of(counted, histogram.at("/uncompared/count").asInt())).containsOnly(uncompared);
    }

    private static String asQuery(String fields) {
        return ((ObjectNode) StrictJsonMapper.read(json("{" + fields + "}")))
                .propertyStream()
                .map(field -> field.getKey() + "="
                        + URLEncoder.encode(
                                field.getValue().isTextual()
                                        ? field.getValue().asText()
                                        : field.getValue().toString(),
                                UTF_8))
                .collect(Collectors.joining("&"));
    }

    private static List<String> offsets(JsonNode page) {
        return page.path("data").findValuesAsText("offset");
    }

    private JsonNode page(String fields) {
        ApiResponse response = read(fields);
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        return response.json();
    }

    private ApiResponse read(String fields) {
        return api.post(TOPIC + "/records:read", json("{" + fields + "}"));
    }

    private void append(List<String> lines) {
        lines.forEach(line -> AwkwardRecords.append(api.tidemark(), "logs", json(line)));
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }
}

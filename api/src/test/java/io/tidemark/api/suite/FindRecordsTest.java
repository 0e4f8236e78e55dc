package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.Exhaustive;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.common.Bytes;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.net.URLEncoder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the parameters that find records in a time range. In JSON, ' stands for ". */
abstract class FindRecordsTest {
    private static final String TOPIC = TOPICS + "/orders";

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    @BeforeEach
    void produceRecords() {
        api.post(TOPICS, json("{'topic_name':'orders','partitions_count':2}"));
        produce(0, 10, text("o 1"), "{'type':'JSON','data':{'city':'Oslo','sum':5,'note':'order paid'}}");
        produce(1, 20, text("o+1"), "{'type':'JSON','data':{'city':'Bergen','sum':7,'note':'order+paid'}}");
        produce(1, 40, text("o 1"), "{'type':'JSON','data':{'city':'Oslo','sum':9}}");
        produce(1, 30, text("o 1"), text("Oslo"));
        produce(0, 50, text("o 10"), "null");
        produce(0, 60, text(""), text("{\\'city\\':\\'Oslo\\'} and more"));
        produce(0, 70, "{'type':'BINARY','data':'/wA='}", "{'type':'BINARY','data':'/w=='}");
        produce(0, 80, "null", text("a b+c"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        search=order+paid                   | 10 20
        search=order%20paid                 | 10
        search=order%2Bpaid                 | 20
        search=ORDER+PAID&ignore_case=true  | 10 20
        search=a+b%2Bc                      | 80
        contains=order+paid                 | 10 20
        contains=order%2Bpaid               | 20
        key=o+1                             | 10 40 30
        key=o%2B1                           | 20
        key=o                               | ``
        key=O+1&ignore_case=true            | ``
        key=                                | 60
        key=base64:/wA=                     | 70
        exact_key=byAx                      | 10 40 30
        exact_key=byAx&search=sum           | 10 40
        exact_key=/wA=                      | 70
        exact_key=                          | 60
        key=o+1&partition=0                 | 10
        key=o+1&search=sum&from=11          | 40
        where=city=Oslo                     | 10 40
        where=city=Oslo+and+sum%3E5         | 40
        where=city=Bergen+or+sum=5          | 10 20
        where=note=order%2Bpaid             | 20
        where=key=o+1+and+sum=9             | 40
        where=key=o+1&key=o%2B1             | ``
        where=city=OSLO&where_ignore_case=true | 10 40
        where=city=Oslo&filters=%5B%7B%22value%22:%7B%22sum%22:%5B5,7%5D%7D%7D%5D | 10
        filters=%5B%5D&to=30                | 10 20
        to=1970-01-01T01:00:00.020+01:00    | 10
        """)
    void readAndHistogramSelectTheSameRecords(String query, String timestamps) {
        assertSelects(query, timestamps);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {"city": "Z\\u00fcrich"}        | search=Zürich                     | 90
        {"city": "Z\\u00FCrich"}        | search=ZÜRICH&ignore_case=true    | 90
        {"city":"Z\\u00fcrich"}         | search="city": "Zürich"           | 90
        {"city": "Z\\u00fcrich"}        | search=Z\\u00fcrich               | 90
        {"city": "Z\\u00fcrich"}        | contains=Zürich                   | ``
        {"url": "a\\/b\\u0026c"}        | search=a/b&c                      | 90
        ["\\ud83d\\ude00\\n\\""]        | search=😀                         | 90
        INFO {"city": "Z\\u00fcrich"}   | search=Zürich                     | 90
        Z\\u00fcrich                    | search=Zürich                     | ``
        ["Z\\\\u00fcrich"]              | search=Zürich                     | ``
        ["\\u00f \\x \\ud83d \\         | search=Zürich                     | ``
        "Z\\u00fcrich"                  | key=Zürich                        | 90
        {"c":"Z\\u00fcrich"}            | key={"c":"Zürich"}                | 90
        """)
    void textIsFoundHoweverJsonEscapesIt(String stored, String query, String timestamps) {
        String part = "{\"type\":\"STRING\",\"data\":" + TextNode.valueOf(stored) + "}";
        api.post(TOPIC + "/records", "{\"timestamp\":90,\"key\":" + part + ",\"value\":" + part + "}");
        String[] nameAndText = query.replace("&ignore_case=true", "").split("=", 2);

        assertSelects(
                nameAndText[0] + "=" + URLEncoder.encode(nameAndText[1], UTF_8) + "&ignore_case="
                        + query.contains("ignore_case"),
                timestamps);
    }

    @Test
    void exactKeyFindsNoOtherSpelling() {
        produce(0, 90, text("tea"), "null");
        produce(0, 91, "{'type':'JSON','data':'tea'}", "null");
        produce(0, 92, "{'type':'BINARY','data':'++++'}", "null");

        assertSelects("key=tea", "90 91");
        assertSelects("exact_key=dGVh", "90");
        assertSelects("exact_key=++++", "92");
        assertThat(timestamps(read("{'exact_key':'InRlYSI='}"))).isEqualTo("91");
    }

    @Test
    void exactKeyRefusesTextAndALongKeyAndTheTokenOfAnotherKey() {
        String token = read("{'exact_key':'byAx','limit':1}")
                .json()
                .path("next_page_token")
                .asText();

        assertThat(read("{'exact_key':'o-17'}").text()).contains("exact_key is not valid base64");
        assertThat(read("{'exact_key':'" + "A".repeat(24_000) + "'}").text()).contains("can have at most 16384 bytes");
        assertThat(read("{'exact_key':'dGVh','page_token':'" + token + "'}").status())
                .isEqualTo(400);
    }

    @Test
    void routeOfAPartitionReadsABarePlusInBothWays() {
        assertThat(timestamps(api.get(TOPIC + "/partitions/0/records?offset=0&search=order+paid")))
                .isEqualTo("10");
        assertThat(timestamps(api.get(TOPIC + "/partitions/1/records?offset=0&search=order+paid")))
                .isEqualTo("20");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        [{'value':{'city':['Oslo']}}]                                 | 10 40
        [{'value':{'note':['order paid']}}]                           | 10
        [{'value':{'sum':[{'numeric':['>',5]}]}}, {'key':['o 10']}]   | 20 40 50
        [{'value':{'note':[{'exists':false}]}}]                       | 40
        [{'value':['Oslo']}]                                          | 30
        [{'value':[{'wildcard':'*Berg*'}]}]                           | 20
        [{'value':[{'exists':false}]}]                                | 50
        [{'key':[{'exists':true}],'value':[{'exists':true}]}]         | 10 20 40 30 60 70
        [{'key':['o 1'],'$or':[{'value':{'sum':[9]}}]}]               | 40
        """)
    void filtersSelectOnlyRecordsOfTheirFormat(String filters, String timestamps) {
        assertSelects("filters=" + URLEncoder.encode(json(filters), UTF_8), timestamps);
        assertThat(timestamps(read("{'filters':" + filters + "}"))).isEqualTo(timestamps);
    }

    @ParameterizedTest
    @CsvSource({"time, 1", "time, 4", "newest, 1", "newest, 4", "partition, 3"})
    void pagesAndHistogramCountEachUncomparedRecordOnce(String order, int limit) {
        for (int i = 0; i < 30; i++) {
            String sum = List.of("1,200", "1,200.00", "", "n/a", "800").get(i % 5);
            produce(i % 2, 100 + i, text(i < 25 ? "a" : "b"), "{'type':'JSON','data':{'sum':'" + sum + "'}}");
        }
        String query = "?key=a&decimal_mark=point&filters="
                + URLEncoder.encode(json("[{'value':{'sum':[{'compare':['>',750]}]}}]"), UTF_8);
        int count = 0;
        String token = "";
        do {
            JsonNode page = api.get(
                            TOPIC + "/records" + query + "&order=" + order + "&limit=" + limit + "&page_token=" + token)
                    .json();
            count += page.at("/uncompared/count").asInt();
            token = page.path("next_page_token").asText();
        } while (!token.isEmpty());

        assertThat(count).isEqualTo(5);
        assertThat(api.get(TOPIC + "/histogram" + query).json().path("uncompared"))
                .hasToString(json("{'count':5,'example':{'field':'value.sum','value':'n/a','expected':'number'}}"));
        assertThat(api.get(TOPIC + "/records" + query + "&search=800").json().has("uncompared"))
                .isFalse();
    }

    @Test
    void longPollKeepsTheUncomparedRecordsOfItsFirstTry() {
        ApiResponse response =
                read("{'follow':true,'max_wait_ms':300,'filters':[{'value':{'city':[{'compare':['>',1]}]}}]}");

        assertThat(response.json().at("/uncompared/count").asInt())
                .as("three cities, and a text that names one")
                .isEqualTo(4);
    }

    @Test
    void tokenFitsOnlyItsDecimalMark() {
        String query = "{'limit':1,'filters':[{'value':{'sum':[{'compare':['>',1]}]}}]";
        JsonNode token = read(query + "}").json().path("next_page_token");

        assertThat(read(query + ",'decimal_mark':'comma','page_token':" + token + "}")
                        .text())
                .contains("is for another query");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'where':'Oslo'}                                | where is not valid: Oslo is not a condition
        {'where':'a=1 && b=2'}                          | between conditions
        {'where':'a=1 or key=2'}                        | key= cannot be combined with
        {'where':'a!=b','where_ignore_case':true}       | does not support != or key=
        {'where_ignore_case':true}                      | where_ignore_case requires where
        {'where':'a>1.200','decimal_mark':'comma'}      | a point is always the decimal separator
        """)
    void unclearConditionIsRefused(String body, String reason) {
        assertThat(read(body).status()).isEqualTo(400);
        assertThat(read(body).text()).contains(reason);
    }

    @Test
    void conditionsThatWouldMakeHugePatternsAreRefused() {
        assertThat(read("{'where':'" + "a>1 and a<9 and ".repeat(200) + "b=1'}").text())
                .contains("too many conditions");
        assertThat(read("{'where':'a=" + "x".repeat(5_000) + "'}").text()).contains("can have at most 4096 characters");
    }

    @Test
    void plusInABodyIsOnlyAPlus() {
        assertThat(timestamps(read("{'key':'o+1'}"))).isEqualTo("20");
        assertThat(timestamps(read("{'search':'order+paid'}"))).isEqualTo("20");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ''                              | 80 70 60 50 30 40 20 10
        &key=o+1&limit=1                | 30
        &key=o+1&limit=1&to=30          | 10
        &search=Oslo&from=11&to=60      | 30 40
        """)
    void newestGoesBackwardsInEachPartition(String query, String timestamps) {
        assertThat(timestamps(api.get(TOPIC + "/records?order=newest" + query))).isEqualTo(timestamps);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        'string'    | 'o-17'            | o-17                      | 90
        'string'    | 'o-17'            | 'o-17'                    | 90
        'string'    | 'o-17'            | o-1                       | ``
        'long'      | 9007199254740993  | 9007199254740993          | 90
        'long'      | 9007199254740993  | 9007199254740992          | ``
        'double'    | 2                 | 2                         | 90
        RECORD      | {'a':1,'b':'x'}   | { 'b': 'x', 'a': 1 }      | 90
        RECORD      | {'a':1,'b':'x'}   | {'a':1}                   | ``
        """)
    void keyWithASchemaIsFoundByItsJson(String type, String data, String key, String timestamps) {
        String schema = type.replace(
                "RECORD",
                "{'type':'record','name':'K','fields':[{'name':'a','type':'int'},{'name':'b','type':'string'}]}");
        produce(0, 90, "{'type':'AVRO','schema':" + TextNode.valueOf(json(schema)) + ",'data':" + data + "}", "null");

        assertSelects("key=" + URLEncoder.encode(json(key), UTF_8), timestamps);
    }

    @Test
    void keyThatIsAJsonStringNeedsNoQuotes() {
        produce(0, 90, "{'type':'JSON','data':'4711'}", "null");

        assertSelects("key=4711", "90");
    }

    @Test
    void filtersSeeTheJsonOfAValueWithASchema() {
        String schema = "{'type':'record','name':'V','fields':[{'name':'city','type':'string'}]}";
        produce(
                0,
                90,
                "null",
                "{'type':'AVRO','schema':" + TextNode.valueOf(json(schema)) + ",'data':{'city':'Oslo'}}");

        assertThat(timestamps(read("{'filters':[{'value':{'city':['Oslo']}}]}")))
                .isEqualTo("10 40 90");
    }

    @Test
    void recordThatIsTooLargeMatchesOnlyItsOwnKey() {
        appendToWide(record(1, "a", 7_000_000), record(2, "b", 7_000_000), record(3, "a", 1));

        for (String order : List.of("time", "newest")) {
            ApiResponse response = api.get(TOPICS + "/wide/records?key=b&order=" + order);
            assertThat(timestamps(response)).isEqualTo("2");
            assertThat(response.json().at("/data/0/too_large").booleanValue()).isTrue();
        }
        assertThat(bounds("key=a")).containsExactly(2L, 2L);
        assertThat(bounds("key=a&search=x")).as("the large one is not searched").containsExactly(1L, 2L);
    }

    @Test
    void recordThatIsTooCostlyForTheFiltersComesWithoutContent() {
        appendToWide(record(1, "a", 4_000_000), record(2, "a", 1));
        String filters = "filters=" + URLEncoder.encode(json("[{'value':[{'wildcard':'*y*'}]}]"), UTF_8);

        ApiResponse response = api.get(TOPICS + "/wide/records?" + filters);

        assertThat(timestamps(response)).isEqualTo("1");
        assertThat(response.json().at("/data/0/too_large").booleanValue()).isTrue();
        assertThat(bounds(filters)).containsExactly(0L, 1L);
    }

    @Test
    @Exhaustive
    void tokenMakesAHistogramExact() {
        AwkwardRecords.createTopic(api.tidemark(), "wide");
        for (int i = 0; i < 20; i++) {
            AwkwardRecords.append(api.tidemark(), "wide", "x".repeat(4_000_000), "y");
        }
        String target = TOPICS + "/wide/histogram?buckets=1&contains=y";

        JsonNode first = api.get(target).json();
        String token = "&page_token=" + first.path("next_page_token").asText();
        JsonNode second = api.get(target + token).json();

        assertThat(first.path("exact").booleanValue()).isFalse();
        assertThat(first.at("/data/0/at_least").intValue()).isBetween(15, 19);
        assertThat(first.at("/data/0/at_most").intValue()).isBetween(21, 25);
        assertThat(second).hasToString(json("""
            {'kind':'KafkaRecordHistogram','exact':true,'data':[{'from':1000,'to':1001,'at_least':20,'at_most':20}]}\
            """));
        for (String other : List.of("/histogram?buckets=2&contains=y", "/records?order=partition&contains=y")) {
            assertThat(api.get(TOPICS + "/wide" + other + token).text()).contains("is for another query");
        }
    }

    @Test
    void tokenFitsOnlyItsKeyAndFilters() {
        String query = "'key':'o 1','filters':[{'value':{'city':['Oslo']}}]";
        String token =
                ",'page_token':" + read("{'limit':1," + query + "}").json().path("next_page_token");

        assertThat(timestamps(read("{" + query + token + "}"))).isEqualTo("40");
        for (String other : List.of(query.replace("o 1", "o 2"), query.replace("Oslo", "Bergen"), "'key':'o 1'")) {
            assertThat(read("{" + other + token + "}").text()).contains("is for another query");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'order':'newest','follow':true}        | follow cannot be combined with order=newest
        {'filters':{'value':['a']}}             | filters is not a list of patterns in JSON, such as
        {'filters':'[{'}                        | filters is not a list of patterns in JSON, such as
        {'filters':[{'city':['Oslo']}]}         | a record has only key, value, headers
        {'filters':[1]}                         | Filter 1 is not valid
        {'key':{'id':1}}                        | key is not a string
        {'max_wait_ms':1}                       | max_wait_ms requires follow=true
        {'max_wait_ms':20001,'follow':true}     | from 0 to 20000
        """)
    void badSearchIsRefusedWithAHint(String body, String hint) {
        ApiResponse response = read(body);

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.json().path("message").textValue()).contains(hint);
    }

    private void assertSelects(String query, String timestamps) {
        assertThat(timestamps(api.get(TOPIC + "/records?" + query))).isEqualTo(timestamps);
        JsonNode histogram = api.get(TOPIC + "/histogram?buckets=1&" + query).json();
        assertThat(histogram.path("exact").booleanValue()).as("%s", histogram).isTrue();
        assertThat(histogram.at("/data/0/at_least").intValue())
                .isEqualTo(timestamps.isEmpty() ? 0 : timestamps.split(" ", -1).length);
    }

    private List<Long> bounds(String query) {
        JsonNode histogram =
                api.get(TOPICS + "/wide/histogram?buckets=1&" + query).json();
        assertThat(histogram.has("next_page_token")).isFalse();
        return List.of(
                histogram.at("/data/0/at_least").asLong(),
                histogram.at("/data/0/at_most").asLong());
    }

    private void appendToWide(NewRecord... records) {
        AwkwardRecords.createTopic(api.tidemark(), "wide");
        TestEnvironment.value(TestEnvironment.produce(
                api.tidemark(),
                new TopicPartition(new TopicName("wide"), 0),
                BatchWriter.write(List.of(records), CompressionCodec.UNCOMPRESSED, Optional.empty(), false)));
    }

    private static NewRecord record(long timestamp, String key, int valueBytes) {
        return new NewRecord(
                timestamp, Optional.of(Bytes.utf8(key)), Optional.of(Bytes.utf8("x".repeat(valueBytes))), List.of());
    }

    private ApiResponse read(String body) {
        return api.post(TOPIC + "/records:read", json(body));
    }

    private void produce(int partition, long timestamp, String key, String value) {
        String record = "{'partition_id':%d,'timestamp':%d,'key':%s,'value':%s}";
        ApiResponse response = api.post(TOPIC + "/records", json(record.formatted(partition, timestamp, key, value)));
        assertThat(response.json().path("error_code").intValue())
                .as(response.text())
                .isEqualTo(200);
    }

    private static String text(String data) {
        return "{'type':'STRING','data':'" + data + "'}";
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    private static String timestamps(ApiResponse response) {
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        return response.json()
                .path("data")
                .valueStream()
                .map(record -> record.path("timestamp").asText())
                .collect(Collectors.joining(" "));
    }
}

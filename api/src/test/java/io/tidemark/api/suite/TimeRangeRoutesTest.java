package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Exhaustive;
import io.tidemark.api.BinaryRangePage;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the routes that read and count the records between two times. */
abstract class TimeRangeRoutesTest {
    private static final String TOPIC = TOPICS + "/orders";

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    /** The timestamps of partition 0 are not in order. */
    @BeforeEach
    void produceSixRecords() {
        api.post(TOPICS, "{\"topic_name\":\"orders\",\"partitions_count\":3}");
        produce(record(0, 10, "a") + record(0, 50, "b") + record(0, 30, "ab"));
        produce(record(1, 20, "a") + record(1, 40, "b") + record(1, 60, "c"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ''                                      | 10 20 40 50 30 60
        from=&to=&limit=&page_token=            | 10 20 40 50 30 60
        from=20&to=40                           | 20 30
        to=1970-01-01T00:00:00.020Z             | 10
        from=1970-01-02                         | ''
        order=Partition                         | 10 50 30 20 40 60
        partition=1,2                           | 20 40 60
        contains=a                              | 10 20 30
        contains=A                              | ''
        contains=A&ignore_case=true             | 10 20 30
        ignore_case=true&partition=1            | 20 40 60
        """)
    void queryReturnsExactlyItsRecordsInOnePage(String query, String timestamps) {
        JsonNode page = api.get(TOPIC + "/records?" + query).json();

        assertThat(timestamps(page)).isEqualTo(timestamps);
        assertThat(page.has("next_page_token")).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "/records?, search",
        "/records?, where",
        "/records?, contains",
        "/records?page_token=&, filters",
        "/histogram?, where",
        "/partitions/0/records?, search"
    })
    void emptySearchIsRefused(String route, String name) {
        assertThat(api.get(TOPIC + route + name + "=").json().path("message").asText())
                .contains(name + " is empty");
    }

    /** A client's cursor of release 0.11.0 can have such a search. */
    @Test
    void emptySearchInABodyGoesOnlyWithAToken() {
        String token = read("{\"limit\":4}").path("next_page_token").asText();

        assertThat(read("{\"search\":\"\"}").path("message").asText()).contains("search is empty");
        assertThat(timestamps(read("{\"search\":\"\",\"page_token\":\"" + token + "\"}")))
                .isEqualTo("30 60");
    }

    @Test
    void recordMustMeetEachTextOfAListOfConditions() {
        assertThat(timestamps(read("{\"where\":[\"value=a or value=b\",\"value=b or value=c\"]}")))
                .isEqualTo("40 50");
        assertThat(read("{\"where\":[]}").path("message").asText()).contains("is not a condition");
    }

    @Test
    void tokenOfASearchThatIgnoresCaseFitsOnlyThatSearch() {
        JsonNode first = read("{\"contains\":\"A\",\"ignore_case\":true,\"limit\":1}");
        String next = TOPIC + "/records?contains=A&page_token="
                + first.path("next_page_token").asText();

        assertThat(timestamps(api.get(next + "&ignore_case=true").json())).isEqualTo("20 30");
        assertThat(api.get(next).json().path("error_name").asText()).isEqualTo("PAGE_TOKEN_REFUSED");
    }

    @Test
    void longTextWithIgnoreCaseIsRefused() {
        JsonNode answer = api.get(TOPIC + "/records?ignore_case=true&contains=" + "a".repeat(1_001))
                .json();

        assertThat(answer.path("message").asText()).contains("can have at most 1000 bytes with ignore_case");
    }

    @Test
    void recordLooksAsInThePartitionRoute() {
        produce("""
            {"partition_id":2,"key":{"type":"BINARY","data":"/w=="},"value":{"type":"JSON","data":{"a":"😀"}},
             "headers":[{"name":"source","text":"wéb"},{"name":"raw","value":"/w=="},{"name":"none"}]}\
            """);

        JsonNode data = api.get(TOPIC + "/records?partition=2").json().path("data");

        assertThat(data)
                .isEqualTo(
                        api.get(TOPIC + "/partitions/2/records?offset=0").json().path("data"));
        assertThat(data.at("/0/value/data/a").textValue()).isEqualTo("😀");
        assertThat(data.at("/0/headers")).hasToString("""
            [{"name":"source","value":"d8OpYg==","text":"wéb"},{"name":"raw","value":"/w=="},{"name":"none","value":null}]\
            """);
    }

    @Test
    void pagesEndWhereTheLogEndedAtTheFirstPage() {
        List<String> pages = new ArrayList<>();
        Optional<JsonNode> token = Optional.empty();
        do {
            JsonNode page =
                    read("{\"from\":20,\"partition\":[0,1],\"limit\":2,\"page_token\":" + token.orElse(null) + "}");
            pages.add(timestamps(page));
            token = Optional.ofNullable(page.get("next_page_token"));
            produce(record(0, 25, "late"));
        } while (token.isPresent());

        assertThat(pages).containsExactly("20 40", "50 30", "60");
    }

    @Test
    void followingReadCatchesUpAndGoesOnWithNewRecords() {
        JsonNode first = read("{\"from\":60,\"follow\":true}");
        produce(record(2, 70, "new") + record(2, 5, "old"));
        JsonNode second = read("{\"from\":60,\"follow\":true,\"page_token\":" + first.path("next_page_token") + "}");

        assertThat(timestamps(first)).isEqualTo("60");
        assertThat(timestamps(second)).isEqualTo("70");
        assertThat(List.of(first, second))
                .allMatch(page -> page.path("caught_up").booleanValue());
    }

    @Test
    void offsetsThatAreDeletedDuringAReadAreNamed() {
        JsonNode first = read("{\"partition\":\"1\",\"limit\":1}");
        api.post(TOPIC + "/records:delete", "{\"partitions\":[{\"partition_id\":1,\"before_offset\":2}]}");
        JsonNode second = read("{\"partition\":1,\"page_token\":" + first.path("next_page_token") + "}");

        assertThat(timestamps(second)).isEqualTo("60");
        assertThat(second.path("lost")).hasToString("[{\"partition_id\":1,\"from_offset\":1,\"to_offset\":2}]");
    }

    @Test
    @Exhaustive
    void pagesOfTextThatGrowsByEscapingStayInTheLimitAndLoseNothing() {
        AwkwardRecords.createTopic(api.tidemark(), "wide");
        String quotes = "\"".repeat(1_000_000);
        AwkwardRecords.append(api.tidemark(), "wide", quotes, quotes, quotes + quotes, "x".repeat(8_000_000), "last");

        List<JsonNode> records = new ArrayList<>();
        String token = "";
        do {
            JsonNode page =
                    api.get(TOPICS + "/wide/records?page_token=" + token).json();
            page.path("data").forEach(records::add);
            token = page.path("next_page_token").asText();
        } while (!token.isEmpty());

        assertThat(records.stream()
                        .map(record -> record.at("/value/type").asText() + " "
                                + record.at("/value/data").asText("").length() + " " + record.has("too_large")))
                .containsExactly(
                        "STRING 1000000 false",
                        "STRING 1000000 false",
                        "BINARY 2666668 false",
                        "BINARY 0 true",
                        "STRING 4 false");
    }

    @Test
    void binaryPageHasTheRecordsAndATokenThatJsonGoesOnWith() {
        ApiResponse response = api.send(
                "POST",
                TOPIC + "/records:read",
                Map.of("content-type", "application/json", "accept", "application/octet-stream"),
                "{\"limit\":3}");

        BinaryRangePage page = BinaryRangePages.decode(response.body()).orElseThrow();
        assertThat(page.records())
                .extracting(found ->
                        found.partition() + found.record().value().orElseThrow().utf8())
                .containsExactly("0a", "1a", "1b");
        JsonNode token = StrictJsonMapper.read(page.progress().utf8()).path("next_page_token");
        assertThat(timestamps(read("{\"page_token\":" + token + "}"))).isEqualTo("50 30 60");
    }

    @Test
    void abortedRecordIsMarkedOrHidden() {
        String cluster = "/v3/clusters/" + InMemoryApiClient.CLUSTER;
        JsonNode producer = api.post(cluster + "/producers", "{\"transactional_id\":\"pay\"}")
                .json();
        String ids = "\"producer_id\":" + producer.path("producer_id") + ",\"producer_epoch\":"
                + producer.path("producer_epoch");
        produce("{\"partition_id\":2,\"timestamp\":70,\"transactional_id\":\"pay\",\"base_sequence\":0," + ids + "}");
        api.post(cluster + "/transactions/pay:end", "{\"committed\":false," + ids + "}");

        assertThat(read("{\"from\":60,\"isolation_level\":\"read_uncommitted\"}")
                        .path("data"))
                .extracting(record -> record.has("aborted"))
                .containsExactly(false, true);
        assertThat(timestamps(read("{\"from\":60,\"isolation_level\":\"read_committed\"}")))
                .isEqualTo("60");
        assertThat(api.get(TOPIC + "/histogram?from=60&buckets=1&isolation_level=read_committed")
                        .json()
                        .at("/data/0/at_most")
                        .intValue())
                .isEqualTo(1);
    }

    @Test
    void histogramHasEmptyBucketsToo() {
        JsonNode histogram =
                api.get(TOPIC + "/histogram?from=0&to=120&buckets=3").json();

        assertThat(histogram.path("exact").booleanValue()).isTrue();
        assertThat(histogram.path("data")).hasToString("""
            [{"from":0,"to":40,"at_least":3,"at_most":3},{"from":40,"to":80,"at_least":3,"at_most":3},\
            {"from":80,"to":120,"at_least":0,"at_most":0}]\
            """);
        assertThat(api.get(TOPIC + "/histogram?buckets=1&partition=1").json().path("data"))
                .hasToString("[{\"from\":20,\"to\":61,\"at_least\":3,\"at_most\":3}]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        records?from=1779292800             | 400 | looks like seconds
        records?from=1779292800000000       | 400 | microseconds. Use milliseconds, such as 1779292800000.
        histogram?to=1779292800000000000    | 400 | nanoseconds. Use milliseconds, such as 1779292800000.
        records?from=20260520               | 400 | Write a date as 2026-05-20
        records?to=20260520160000           | 400 | Write a date as 2026-05-20
        records?from=2026-05-20T16:00:00    | 400 | with a UTC offset
        histogram?from=5&to=4               | 400 | ends before it begins
        histogram?by=era                    | 400 | minute, hour, day, week, month, year, or a duration
        histogram?by=day&buckets=3          | 400 | cannot be combined with buckets
        histogram?by=day&zone=Mars          | 400 | such as Europe/Berlin
        histogram?by=day&to=2026-05-20      | 400 | Choose a larger unit
        histogram?buckets=0                 | 400 | from 1 to 1000
        records?partition=0,x               | 400 | such as 0,2,5
        records?partition=3                 | 404 | 3
        records?order=oldest                | 400 | one of newest, partition, time
        records?page_token=abc              | 400 | The page token is damaged
        """)
    void badQueryIsRefusedWithAHint(String target, int status, String hint) {
        ApiResponse response = api.get(TOPIC + "/" + target);

        assertThat(response.status()).isEqualTo(status);
        assertThat(response.json().path("message").textValue()).contains(hint);
    }

    @Test
    void unknownTimeZoneHasAnErrorName() {
        ApiResponse response = api.get(TOPIC + "/histogram?by=day&zone=Mars");

        assertThat(response.json().path("error_name").asText()).isEqualTo("UNKNOWN_TIME_ZONE");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {"form":1}          | unknown field "form"
        {"limit":0}         | The field limit is "0"
        {"from":1.5}        | The field from is not a time
        {"contains":["a"]}  | contains is not a string
        """)
    void badBodyIsRefusedWithTheNameOfTheField(String body, String hint) {
        assertThat(read(body).path("message").textValue()).contains(hint);
    }

    private JsonNode read(String body) {
        return api.post(TOPIC + "/records:read", body).json();
    }

    private void produce(String records) {
        assertThat(api.post(TOPIC + "/records", records).values())
                .isNotEmpty()
                .allSatisfy(report -> assertThat(report.path("error_code").intValue())
                        .as("%s", report)
                        .isEqualTo(200));
    }

    private static String record(int partition, long timestamp, String value) {
        return "{\"partition_id\":%d,\"timestamp\":%d,\"value\":{\"type\":\"STRING\",\"data\":\"%s\"}}"
                .formatted(partition, timestamp, value);
    }

    private static String timestamps(JsonNode page) {
        assertThat(page.has("data")).as("%s", page).isTrue();
        return page.path("data")
                .valueStream()
                .map(record -> record.path("timestamp").asText())
                .collect(Collectors.joining(" "));
    }
}

package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the plans that cut a read or a histogram into splits. */
abstract class SplitRoutesTest {
    private static final String TOPIC = TOPICS + "/orders";

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    /** Each record is a batch. Partition 0 has the times 10, 30, 50, and partition 1 has 20, 40, 60. */
    @BeforeEach
    void produceSixBatches() {
        api.post(TOPICS, "{\"topic_name\":\"orders\",\"partitions_count\":2}");
        for (int i = 0; i < 6; i++) {
            produce(i % 2, 10L * (i + 1));
        }
    }

    @Test
    void onlyAPageThatGoesOnOffersSplits() {
        JsonNode first = get("/records?limit=1");

        assertThat(first.path("max_parallel").asInt()).isIn(4, 32);
        assertThat(first.path("read_bytes").asLong()).isPositive();
        assertThat(List.of(get("/records"), get("/records?follow=true")))
                .allSatisfy(page ->
                        assertThat(page.fieldNames()).toIterable().doesNotContain("max_parallel", "read_bytes"));
    }

    @Test
    void readThroughTheKeyIndexOffersNoSplits() {
        JsonNode scanned = get("/records?key=k&limit=1");
        api.post(TOPIC + "/configs:alter", "{\"data\":[{\"name\":\"tidemark.key.index\",\"value\":\"true\"}]}");

        JsonNode indexed = get("/records?key=k&limit=1");

        assertThat(scanned.has("max_parallel")).isTrue();
        assertThat(indexed.has("next_page_token")).isTrue();
        assertThat(indexed.has("max_parallel")).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        split_bytes=1                         | 0:0-1@10 0:1-2@30 0:2-3@50 1:0-1@20 1:1-2@40 1:2-3@60
        split_bytes=1000000                   | 0:0-3@10 1:0-3@20
        split_bytes=1&limit=2                 | 0:0-1@10 0:1-3@30? 1:0-1@20 1:1-3@40?
        split_bytes=1&limit=4&order=partition | 0:0-1@10 0:1-2@30 0:2-3@50 1:0-1@20 1:1-3@40?
        split_bytes=1&limit=2&order=partition | 0:0-1@10 0:1-2@30 0:2-3@50? 1:0-3@-1?
        split_bytes=1&order=newest            | 0:2-3@50 0:1-2@30 0:0-1@10 1:2-3@60 1:1-2@40 1:0-1@20
        split_bytes=1&from=25&to=45           | 0:1-2@30 1:1-2@40
        split_bytes=1&from=70                 | ''
        """)
    void planCutsTheWantedOffsets(String query, String splits) {
        JsonNode plan = get("/records?" + query);

        assertThat(describe(plan)).isEqualTo(splits);
        assertThat(plan.has("next_page_token")).isEqualTo(splits.contains("?"));
        assertThat(plan.path("data")).isEmpty();
    }

    @Test
    void splitOfAFollowingReadEndsAndTheLastPlanFollows() {
        String token =
                get("/records?follow=true&limit=2").path("next_page_token").asText();
        produce(0, 70);

        JsonNode plan = get("/records?follow=true&split_bytes=1000000&page_token=" + token);
        JsonNode split =
                get("/records?page_token=" + plan.at("/splits/0/page_token").asText());
        JsonNode next = get("/records?follow=true&page_token="
                + plan.path("next_page_token").asText());

        assertThat(plan.path("caught_up").asBoolean()).isTrue();
        assertThat(split.findValuesAsText("timestamp")).containsExactly("30", "50");
        assertThat(split.has("next_page_token")).isFalse();
        assertThat(next.findValuesAsText("timestamp")).containsExactly("70");
    }

    @Test
    void maxBytesEndsAPageAfterOneWholeRecord() {
        JsonNode page = get("/records?max_bytes=1");

        assertThat(page.path("data")).containsExactly(get("/records").at("/data/0"));
        assertThat(page.has("next_page_token")).isTrue();
    }

    @Test
    void splitsOfAHistogramHaveItsBucketsAndOnlyTheirOwnCounts() {
        String query = "/histogram?search=v&by=minute&zone=Europe/Berlin";
        JsonNode plan = get(query + "&split_bytes=1000000");

        assertThat(plan.path("exact").asBoolean()).isFalse();
        assertThat(plan.findValuesAsText("at_most")).containsExactly("0");
        assertThat(plan.path("splits")).hasSize(2).allSatisfy(split -> {
            JsonNode counts =
                    get(query + "&page_token=" + split.path("page_token").asText());
            assertThat(counts.findValuesAsText("at_least")).containsExactly("3");
            assertThat(counts.at("/data/0/to")).isEqualTo(plan.at("/data/0/to"));
            assertThat(counts.has("next_page_token")).isFalse();
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        /records?split_bytes=0                               | split_bytes
        /records?max_bytes=0                                 | max_bytes
        /records?split_bytes=1&follow=true&page_token=latest | cannot be combined with page_token=latest
        /records?split_bytes=1&page_token=abc                | is damaged
        /histogram?limit=5                                   | requires split_bytes
        """)
    void wrongParameterIsRefusedByName(String target, String reason) {
        ApiResponse response = api.get(TOPIC + target);

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.json().path("message").asText()).contains(reason);
    }

    @Test
    void planInTheBinaryFormIsRefused() {
        Map<String, String> headers = Map.of("content-type", "application/json", "accept", "application/octet-stream");

        ApiResponse response = api.send("POST", TOPIC + "/records:read", headers, "{\"split_bytes\":1}");

        assertThat(response.json().path("message").asText()).contains("Accept: application/json");
    }

    private JsonNode get(String target) {
        ApiResponse response = api.get(TOPIC + target);
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        return response.json();
    }

    /** A question mark follows an uncut rest. */
    private static String describe(JsonNode plan) {
        return plan.path("splits")
                .valueStream()
                .map(split -> split.path("partition_id") + ":" + split.path("from_offset") + "-"
                        + split.path("to_offset") + "@" + split.path("time") + (split.has("page_token") ? "" : "?"))
                .collect(Collectors.joining(" "));
    }

    private void produce(int partition, long timestampMs) {
        String record = """
            {"partition_id":%d,"timestamp":%d,"key":{"type":"STRING","data":"k"},"value":{"type":"STRING","data":"v"}}\
            """.formatted(partition, timestampMs);
        assertThat(api.post(TOPIC + "/records", record)
                        .json()
                        .path("error_code")
                        .asInt())
                .isEqualTo(200);
    }
}

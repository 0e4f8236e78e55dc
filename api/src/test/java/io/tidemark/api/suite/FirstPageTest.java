package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Exhaustive;
import io.tidemark.api.http.GatewayResponse;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.json.RangePageJson;
import io.tidemark.common.Bytes;
import io.tidemark.layout.PartitionHead;
import io.tidemark.range.HeldBack;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.TransactionWritingProcess;
import io.tidemark.store.Item;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the fields of a page that fixes the ends of a time range. */
abstract class FirstPageTest {
    private static final String RECORDS = TOPICS + "/orders/records";

    private final TopicEnvironment env = TopicEnvironment.inMemory(3);

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient(env.process(), env.clock());

    @BeforeEach
    void writeThreeRecordsOneAndNone() {
        api.post(RECORDS, "{\"partition_id\":0,\"timestamp\":5}".repeat(3) + "{\"partition_id\":1,\"timestamp\":5}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "limit=1",
                "order=newest&limit=1",
                "order=partition",
                "key=none",
                "from=2030-01-01T00:00:00Z",
                "to=3",
                "follow=true",
                "follow=true&page_token=latest",
                "follow=true&key=none&max_wait_ms=50"
            })
    void firstPageHasTheEndOfEachPartition(String query) {
        JsonNode page = api.get(RECORDS + "?" + query).json();

        assertThat(ends(page)).containsExactly("0:3", "1:1", "2:0");
        assertThat(page.path("topic_id").asText()).isEqualTo(env.topic().id().toString());
        assertThat(page.has("page_token"))
                .isEqualTo(query.contains("newest") || (query.contains("follow") && !query.contains("latest")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"time", "newest", "partition"})
    void readStopsAtTheGivenEndOffsets(String order) {
        JsonNode page =
                api.get(RECORDS + "?end_offsets=0:2,2:99&order=" + order).json();

        assertThat(ends(page)).containsExactly("0:2", "1:1", "2:0");
        assertThat(page.path("data").valueStream().map(each -> each.path("partition_id") + ":" + each.path("offset")))
                .containsExactlyInAnyOrder("0:0", "0:1", "1:0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"exclude=tea", "isolation_level=read_committed"})
    void histogramAndStatsWithTheSameEndOffsetsIgnoreLaterRecords(String selection) {
        api.post(RECORDS, "{\"partition_id\":1,\"timestamp\":5}{\"partition_id\":2,\"timestamp\":5}");
        String query = "?end_offsets=0:2,1:1,2:0&" + selection;

        JsonNode histogram =
                api.get(TOPICS + "/orders/histogram" + query + "&buckets=1").json();
        JsonNode stats =
                api.get(RECORDS + query + "&stats=%7B%22results%22:%5B%5D%7D").json();

        assertThat(histogram.at("/data/0/at_least").asLong()).isEqualTo(3);
        assertThat(histogram.at("/data/0/at_most").asLong()).isEqualTo(3);
        assertThat(stats.path("rows")).hasToString("[[3]]");
    }

    @Test
    void pageTokenIsBoundToItsEndOffsets() {
        String token = api.get(RECORDS + "?end_offsets=0:2&limit=1")
                .json()
                .path("next_page_token")
                .asText();

        assertThat(api.get(RECORDS + "?end_offsets=0:2&page_token=" + token)
                        .json()
                        .path("data"))
                .hasSize(2);
        assertThat(api.get(RECORDS + "?end_offsets=0:3&page_token=" + token)
                        .json()
                        .path("error_name")
                        .asText())
                .isEqualTo("PAGE_TOKEN_REFUSED");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                3               | partition:offset pairs
                0:-1            | partition:offset pairs
                0:1,            | partition:offset pairs
                0:1,0:2         | partition 0 twice
                0:1&follow=true | cannot be combined with end_offsets
                """)
    void invalidEndOffsetsAreRejected(String value, String message) {
        assertThat(api.get(RECORDS + "?end_offsets=" + value)
                        .json()
                        .path("message")
                        .asText())
                .contains(message);
    }

    @Test
    void binaryPageHasTheEndsOfTheSelectedPartitions() {
        InMemoryApiClient.ApiResponse response = api.send(
                "POST",
                RECORDS + ":read",
                Map.of("content-type", "application/json", "accept", "application/octet-stream"),
                "{\"partition\":[1,2]}");

        String progress = BinaryRangePages.decode(response.body())
                .orElseThrow()
                .progress()
                .utf8();
        assertThat(ends(StrictJsonMapper.read(progress))).containsExactly("1:1", "2:0");
    }

    @Test
    void laterPageHasNoneOfTheseFields() {
        String query = RECORDS + "?follow=true&limit=1";
        String token = api.get(query).json().path("next_page_token").asText();

        assertThat(api.get(query + "&page_token=" + token).json().fieldNames())
                .toIterable()
                .contains("next_page_token")
                .doesNotContain("end_offsets", "topic_id", "page_token");
    }

    @Test
    void pageAfterOneThatHasCaughtUpHasTheNewEnds() {
        String query = RECORDS + "?follow=true";
        String next = query + "&page_token="
                + api.get(query).json().path("next_page_token").asText();
        api.post(RECORDS, "{\"partition_id\":2}".repeat(2));

        assertThat(ends(api.get(next + "&limit=1").json())).containsExactly("0:3", "1:1", "2:2");
        assertThat(api.get(next).json().has("page_token")).isFalse();
        env.deleteBefore(TopicEnvironment.partition(2), 1);
        assertThat(api.get(next).json().fieldNames())
                .toIterable()
                .contains("lost")
                .doesNotContain("end_offsets");
    }

    @ParameterizedTest
    @CsvSource({
        "records?limit=1, true",
        "records?order=newest&key=none, true",
        "records?follow=true&key=none&max_wait_ms=50, true",
        "records?from=6&to=8, true",
        "records?to=7, false",
        "records?from=2100-01-01, false",
        "histogram?search=none, true",
        "histogram?from=0&to=7, false"
    })
    void committedAnswerNamesWhatAnOpenTransactionHoldsBack(String query, boolean mayBeInRange) {
        String committed = TOPICS + "/orders/" + query + "&isolation_level=read_committed";
        TransactionWritingProcess writer = new TransactionWritingProcess(env);
        writer.produce(1, RawBatchBuilder.transactional(RawBatchBuilder.idAndSequence(7, 0, 0), "open", 7));
        api.post(RECORDS, "{\"partition_id\":1,\"timestamp\":7}".repeat(2));

        assertThat(api.get(committed).json().path("held_back"))
                .hasToString("[{\"partition_id\":1,\"offsets\":3,\"may_be_in_range\":" + mayBeInRange + "}]");
        assertThat(api.get(committed + "&partition=0").json().has("held_back")).isFalse();
        if (query.startsWith("records")) {
            assertThat(api.get(committed + "&split_bytes=1").json().path("held_back"))
                    .isEqualTo(api.get(committed).json().path("held_back"));
        }
        assertThat(api.get(TOPICS + "/orders/" + query).json().has("held_back")).isTrue();
        assertThat(api.get(committed.replace("read_committed", "read_uncommitted"))
                        .json()
                        .has("held_back"))
                .isFalse();
        writer.commit(1, TransactionWritingProcess.transaction(7, 0));
        assertThat(api.get(committed).json().has("held_back")).isFalse();
    }

    @Test
    void heldBackTimesAreFoundBelowTheTailUpToALimit() {
        new TransactionWritingProcess(env).write(2, TransactionWritingProcess.transaction(7, 0), 0);
        api.post(RECORDS, "{\"partition_id\":2,\"timestamp\":7}");
        IntConsumer appendOthers = count ->
                IntStream.range(0, count).forEach(_ -> api.post(RECORDS, "{\"partition_id\":2,\"timestamp\":9}"));
        Predicate<String> mayBeIn = range -> api.get(RECORDS + "?isolation_level=read_committed&" + range)
                .json()
                .requiredAt("/held_back/0/may_be_in_range")
                .asBoolean();

        appendOthers.accept(50);
        assertThat(mayBeIn).accepts("from=7&to=8").rejects("from=8&to=9");

        appendOthers.accept(1_020);
        assertThat(mayBeIn).accepts("from=8&to=9");
    }

    @Test
    void heldBackOffsetsOfAThousandPartitionsFitIntoTheirRoom() {
        List<HeldBack> all =
                Collections.nCopies(1_000, new HeldBack(999, 500_000_000_000_000L, /* mayBeInRange= */ false));

        assertThat(GatewayResponse.sizeOf(Bytes.utf8(RangePageJson.heldBack(all).toString())))
                .isLessThan(RangePageJson.MAX_HELD_BACK_BYTES - 100);
    }

    @Test
    void committedReadEndsBeforeAnOpenTransaction() {
        new TransactionWritingProcess(env).write(0, TransactionWritingProcess.transaction(7, 0), 0);

        assertThat(ends(api.get(RECORDS).json())).contains("0:3");
        assertThat(ends(api.get(RECORDS + "?isolation_level=read_uncommitted").json()))
                .contains("0:4");
    }

    @Test
    void onlyRawBatchesAndLookupsSeeUncommittedRecordsByDefault() {
        TransactionWritingProcess writer = new TransactionWritingProcess(env);
        writer.write(2, TransactionWritingProcess.transaction(7, 0), 0);
        writer.abort(2, TransactionWritingProcess.transaction(7, 0));
        writer.write(2, TransactionWritingProcess.transaction(8, 0), 0);
        String partition = TOPICS + "/orders/partitions/2";
        Map<String, String> binary = Map.of("content-type", "application/json", "accept", "application/octet-stream");

        for (String read : List.of(RECORDS + "?partition=2", partition + "/records?offset=0")) {
            assertThat(api.get(read).json().required("data")).isEmpty();
            assertThat(api.get(read + "&isolation_level=read_uncommitted")
                            .json()
                            .path("data"))
                    .hasSize(2);
        }
        assertThat(api.get(TOPICS + "/orders/histogram?partition=2&from=0&to=2100-01-01&buckets=1")
                        .json()
                        .requiredAt("/data/0/at_most")
                        .asInt())
                .isZero();
        assertThat(BinaryRangePages.decode(api.send("POST", RECORDS + ":read", binary, "{\"partition\":[2]}")
                                .body())
                        .orElseThrow()
                        .records())
                .isEmpty();
        assertThat(api.send("GET", partition + "/records?offset=2", Map.of("accept", "application/octet-stream"), "")
                        .body()
                        .size())
                .isPositive();
        assertThat(api.get(partition + "/offset?offset_type=latest")
                        .json()
                        .path("offset")
                        .asInt())
                .isEqualTo(3);
    }

    @Test
    void tokenGoesOnWithItsLevelUnlessTheRequestNamesAnother() {
        new TransactionWritingProcess(env).write(0, TransactionWritingProcess.transaction(7, 0), 0);
        String first = RECORDS + "?partition=0&limit=1&isolation_level=read_uncommitted";
        String next = RECORDS + "?partition=0&page_token="
                + api.get(first).json().path("next_page_token").asText();

        assertThat(api.get(next).json().path("data")).hasSize(3);
        for (String other : List.of("&isolation_level=read_committed", "&from=1")) {
            assertThat(api.get(next + other).json().path("error_name").asText()).isEqualTo("PAGE_TOKEN_REFUSED");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"limit=2", "from=5", "from=6", "to=3", "partition=2"})
    void ownTokenOfAReadBackwardsIgnoresNewRecords(String selection) {
        String query = RECORDS + "?order=newest&" + selection;
        JsonNode first = api.get(query).json();
        api.post(RECORDS, "{\"partition_id\":0}{\"partition_id\":2}");

        JsonNode again = api.get(
                        query + "&page_token=" + first.required("page_token").asText())
                .json();

        assertThat(again.path("data")).isEqualTo(first.path("data"));
        assertThat(again.has("next_page_token")).isEqualTo(first.has("next_page_token"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"follow=true", "order=newest"})
    void ownTokenGivesTheFirstPageAgainAndReportsWhatWasDeleted(String kind) {
        String query = RECORDS + "?" + kind;
        JsonNode first = api.get(query).json();
        String again = query + "&page_token=" + first.path("page_token").asText();

        assertThat(api.get(again).json().path("data")).hasSize(4).isEqualTo(first.path("data"));
        env.deleteBefore(TopicEnvironment.partition(0), 2);
        assertThat(api.get(again).json().path("lost").toString())
                .isEqualTo("[{\"partition_id\":0,\"from_offset\":0,\"to_offset\":2}]");
    }

    @Test
    @Exhaustive
    void progressOfAThousandPartitionsWithHugeOffsetsFitsIntoItsRoom() {
        Topic wide = env.create(new TopicName("wide"), 1_000);
        long end = 500_000_000_000_000L;
        PartitionHead empty = PartitionHead.empty(0);
        Item head = new PartitionHead(
                        new PartitionHead.Offsets(end, end, end, end, end, 0, DroppedOffsets.NONE),
                        List.of(),
                        empty.timeIndex(),
                        empty.fencing(),
                        0,
                        Map.of(),
                        empty.transactions())
                .encode();
        IntStream.range(0, 1_000).forEach(i -> env.items().put(PartitionHead.key(wide.partition(i)), head, List.of()));
        // A cursor with records before it has up to 15 more bytes, for their number and time. The page has two tokens.
        // An uncompared value and its field have 60 characters each, which may need escapes.
        int missingBytes = 2 * 1_000 * 15 * 4 / 3 + 1_000;

        InMemoryApiClient.ApiResponse response = api.get(TOPICS + "/wide/records?follow=true");

        assertThat(ends(response.json())).hasSize(1_000).endsWith("999:" + end);
        assertThat(GatewayResponse.sizeOf(response.body()) + missingBytes).isLessThan(RangePageJson.MAX_PROGRESS_BYTES);
        // The tokens of a read backwards are no longer, but for the ten bytes of their first time.
        assertThat(api.get(TOPICS + "/wide/records?order=newest")
                        .json()
                        .required("page_token")
                        .asText())
                .hasSizeLessThanOrEqualTo(
                        response.json().path("page_token").asText().length() + 14);
    }

    private static List<String> ends(JsonNode page) {
        return page.path("end_offsets")
                .valueStream()
                .map(end -> end.path("partition_id") + ":" + end.path("offset"))
                .toList();
    }
}

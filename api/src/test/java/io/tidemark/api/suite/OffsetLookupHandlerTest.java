package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

abstract class OffsetLookupHandlerTest {
    private static final String OFFSET = TOPICS + "/orders/partitions/1/offset?offset_type=";

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    @BeforeEach
    void produceThreeRecords() {
        api.post(TOPICS, "{\"topic_name\":\"orders\",\"partitions_count\":2}");
        for (long timestamp : new long[] {1_000, 3_000, 2_000}) {
            api.post(TOPICS + "/orders/records", "{\"partition_id\":1,\"timestamp\":" + timestamp + "}");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "earliest,                                              0,   -1, 0",
        "latest,                                                3,   -1, 0",
        "max_timestamp,                                         1, 3000, 0",
        "earliest_local,                                        0,   -1, 0",
        "latest_tiered,                                        -1,   -1, -1",
        "earliest_pending_upload,                               0,   -1, 0",
        "latest&isolation_level=read_committed,                 3,   -1, 0",
        "latest&include_timestamps=true,                        3, 2000, 0",
        "earliest&include_timestamps=true,                      0, 1000, 0",
        "timestamp&timestamp=0,                                 0, 1000, 0",
        "timestamp&timestamp=1001,                              1, 3000, 0",
        "timestamp&timestamp=1970-01-01T00:00:01.001Z,          1, 3000, 0",
        "timestamp&timestamp=1970-01-01T02:00:01.001%2B02:00,   1, 3000, 0",
        "timestamp&timestamp=1970-01-01T02:00:01.001+02:00,     1, 3000, 0",
        "timestamp&timestamp=3001,                             -1,   -1, -1",
    })
    void lookupOfEachOffsetTypeReturnsTheExpectedOffset(String type, long offset, long timestamp, int leaderEpoch) {
        assertThat(api.get(OFFSET + type).text())
                .isEqualTo("{\"kind\":\"KafkaPartitionOffset\",\"topic_name\":\"orders\",\"partition_id\":1,"
                        + "\"offset\":%d,\"timestamp\":%d,\"leader_epoch\":%d}"
                                .formatted(offset, timestamp, leaderEpoch));
    }

    @Test
    void earliestAndLatestOffsetsAreReturnedInConfluentFormat() {
        JsonNode both = api.get(OFFSET + "earliest_and_latest").json();
        assertThat(both.path("kind").textValue()).isEqualTo("KafkaPartitionWithOffsets");
        assertThat(both.path("earliest_offset").longValue()).isZero();
        assertThat(both.path("latest_offset").longValue()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "none                          | must be one of earliest, earliest_and_latest",
                "timestamp                     | timestamp is missing: use epoch milliseconds",
                "timestamp&timestamp=-1        | timestamp is not a time",
                "timestamp&timestamp=1779235200 | looks like seconds. Use milliseconds",
                "timestamp&timestamp=          | timestamp is not a time",
                "latest&timestamp=1            | is only allowed with offset_type=timestamp",
                "latest&isolation_level=x      | must be one of read_committed, read_uncommitted",
                "latest&include_timestamps=yes | must be one of false, true",
                "latest&offset_type=latest     | given more than once",
                "latest&leader_epoch=1         | \"leader_epoch\" is unknown. The allowed parameters are offset_type, timestamp",
            })
    void lookupWithInvalidQueryReturnsAnErrorWithTheReason(String type, String message) {
        ApiResponse rejected = api.get(OFFSET + type);
        assertThat(rejected.status()).isEqualTo(400);
        assertThat(rejected.json().path("message").textValue()).contains(message);
    }

    @Test
    void lookupWithoutTheOffsetTypeParameterIsRejected() {
        ApiResponse rejected = api.get(TOPICS + "/orders/partitions/1/offset");
        assertThat(rejected.json().path("message").textValue())
                .isEqualTo("The query parameter offset_type is missing: specify one of earliest, earliest_and_latest,"
                        + " earliest_local, earliest_pending_upload, latest, latest_tiered, max_timestamp, timestamp.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1779235200", "\"1779235200\""})
    void produceWithTimestampInSecondsReturns400(String seconds) {
        ApiResponse rejected = api.post(TOPICS + "/orders/records", "{\"timestamp\":" + seconds + "}");

        assertThat(rejected.status()).isEqualTo(400);
        assertThat(rejected.json().path("message").textValue())
                .contains("looks like seconds. Use milliseconds, such as 1779235200000");
    }

    @Test
    void lookupInAnUnknownPartitionReturns404() {
        ApiResponse rejected = api.get(TOPICS + "/orders/partitions/2/offset?offset_type=latest");
        assertThat(rejected.status()).isEqualTo(404);
        assertThat(rejected.json().path("kafka_error_code").intValue()).isEqualTo(3);
    }

    @Test
    void listOffsetsReturnsOneResultForEachPartitionInRequestOrder() {
        ApiResponse response = api.post("/v3/clusters/test/offsets:list", """
            {"isolation_level":"read_committed","include_timestamps":true,"partitions":[
             {"topic_name":"orders","partition_id":1,"timestamp":-1},
             {"topic_name":"a/b","partition_id":0,"timestamp":-1},
             {"topic_name":"orders","partition_id":5,"timestamp":-1},
             {"topic_name":"orders","partition_id":0,"timestamp":-7},
             {"topic_name":"none","partition_id":0,"timestamp":1000}]}\
            """);

        assertThat(response.json().path("data"))
                .extracting(each -> each.path("topic_name").textValue() + each.path("partition_id") + " "
                        + each.path("offset") + " " + each.path("timestamp") + " "
                        + each.path("kafka_error").textValue())
                .containsExactly(
                        "orders1 3 2000 NONE",
                        "a/b0 -1 -1 INVALID_TOPIC_EXCEPTION",
                        "orders5 -1 -1 UNKNOWN_TOPIC_OR_PARTITION",
                        "orders0 -1 -1 UNSUPPORTED_VERSION",
                        "none0 -1 -1 UNKNOWN_TOPIC_OR_PARTITION");
    }

    @Test
    void listBelowATopicGivesTheAnswersOfTheListForAllTopics() {
        String body = """
            {"partitions":[{%1$s"partition_id":1,"timestamp":2000},{%1$s"partition_id":0,"timestamp":-1},
                           {"topic_name":"orders","partition_id":5,"timestamp":-1}]}""";

        JsonNode answer =
                api.post(TOPICS + "/orders/offsets:list", body.formatted("")).json();

        assertThat(answer.findValuesAsText("offset")).containsExactly("1", "0", "-1");
        assertThat(answer)
                .isEqualTo(api.post("/v3/clusters/test/offsets:list", body.formatted("\"topic_name\":\"orders\","))
                        .json());
    }

    @ParameterizedTest
    @CsvSource({"none, orders, 400", "orders, ORDERS, 400", "none, none, 404"})
    void listBelowATopicRefusesOtherAndUnknownTopics(String ofPath, String ofBody, int status) {
        String body = "{\"partitions\":[{\"topic_name\":\"" + ofBody + "\",\"partition_id\":1,\"timestamp\":-1}]}";

        assertThat(api.post(TOPICS + "/" + ofPath + "/offsets:list", body).status())
                .isEqualTo(status);
    }

    @Test
    void listOffsetsFindsOffsetsForSeveralTimestampsInOnePartition() {
        JsonNode data = api.post("/v3/clusters/test/offsets:list", """
            {"partitions":[{"topic_name":"orders","partition_id":1,"timestamp":-1},
                           {"topic_name":"orders","partition_id":1,"timestamp":1000},
                           {"topic_name":"orders","partition_id":1,"timestamp":2000}]}\
            """).json().path("data");
        assertThat(data).extracting(each -> each.path("offset").longValue()).containsExactly(3L, 0L, 1L);
    }

    @ParameterizedTest
    @CsvSource({"999,200", "1000,200", "1001,400"})
    void listOffsetsWithMoreThan1000PartitionsIsRejected(int count, int status) {
        String one = "{\"topic_name\":\"none\",\"partition_id\":0,\"timestamp\":-1}";
        String body = "{\"partitions\":[" + (one + ",").repeat(count - 1) + one + "]}";
        assertThat(api.post("/v3/clusters/test/offsets:list", body).status()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{}                           | partitions is missing",
                "{\"partitions\":[{}]}        | partitions[0]: partition_id is missing",
                "{\"partitions\":[{\"partition_id\":0,\"timestamp\":0}]} | partitions[0]: topic_name is missing",
                "{\"partitions\":[{\"topic_name\":\"a\",\"partition_id\":0}]} | timestamp is missing",
                "{\"partitions\":[{\"topic_name\":\"a\",\"partition_id\":0,\"timestamp\":\"now\"}]} | whole number",
                "{\"partitions\":[{\"topic_name\":\"a\",\"partition_id\":0,\"timestamp\":1779235200}]} | looks like seconds",
                "{\"partitions\":[],\"isolation_level\":\"x\"} | must be one of read_committed, read_uncommitted",
                "{\"partitions\":[],\"include_timestamps\":1} | include_timestamps is neither true nor false",
            })
    void listOffsetsWithInvalidBodyIsRejected(String body, String message) {
        ApiResponse rejected = api.post("/v3/clusters/test/offsets:list", body);
        assertThat(rejected.status()).isEqualTo(400);
        assertThat(rejected.json().path("message").textValue()).contains(message);
    }
}

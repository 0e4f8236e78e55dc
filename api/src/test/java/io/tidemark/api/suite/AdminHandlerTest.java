package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Exhaustive;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

abstract class AdminHandlerTest {
    private static final Map<String, String> JSON = Map.of("content-type", "application/json");
    private static final String ORDERS = TOPICS + "/orders";

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    @BeforeEach
    void createOrders() {
        ApiResponse created = api.post(TOPICS, """
            {"topic_name":"orders","partitions_count":3,"configs":[{"name":"retention.ms","value":"-1"}]}\
            """);
        assertThat(created.status()).isEqualTo(201);
        assertThat(created.json().path("partitions_count").intValue()).isEqualTo(3);
    }

    @Test
    void requestForUnknownClusterReturns404() {
        assertThat(api.get("/v3/clusters").json().at("/data/0/cluster_id").textValue())
                .isEqualTo("test");
        assertThat(api.get("/v3/clusters/test").json().path("kind").textValue()).isEqualTo("KafkaCluster");
        ApiResponse other = api.get("/v3/clusters/other");
        assertThat(other.status()).isEqualTo(404);
        assertThat(other.json().path("error_code").intValue()).isEqualTo(40401);
    }

    @Test
    void deletionWithAnIdRemovesOnlyTheTopicThatHasBothNameAndId() {
        String ownId = api.get(ORDERS).json().path("topic_id").textValue();
        String otherId = api.post(TOPICS, "{\"topic_name\":\"other\"}")
                .json()
                .path("topic_id")
                .textValue();

        assertThat(api.send("DELETE", ORDERS + "?topic_id=" + otherId, Map.of(), "")
                        .status())
                .isEqualTo(400);
        assertThat(api.get(TOPICS).json().path("data")).hasSize(2);
        assertThat(api.send("DELETE", ORDERS + "?topic_id=" + ownId, Map.of(), "")
                        .status())
                .isEqualTo(204);
        assertThat(api.get(ORDERS).status()).isEqualTo(404);
    }

    @Test
    void describeOfDeletedTopicReturns404() {
        assertThat(api.get(TOPICS).json().at("/data/0/topic_name").textValue()).isEqualTo("orders");
        assertThat(api.get(ORDERS).json().path("topic_id").textValue()).hasSize(36);

        assertThat(api.send("DELETE", ORDERS, Map.of(), "").status()).isEqualTo(204);

        assertThat(api.get(TOPICS).json().path("data")).isEmpty();
        ApiResponse gone = api.get(ORDERS);
        assertThat(gone.status()).isEqualTo(404);
        assertThat(gone.json().path("error_code").intValue()).isEqualTo(40403);
        assertThat(gone.json().path("kafka_error").textValue()).isEqualTo("UNKNOWN_TOPIC_OR_PARTITION");
    }

    @Test
    @Exhaustive
    void longTopicListIsPaginated() {
        for (int i = 0; i < 1_100; i++) {
            api.post(TOPICS, "{\"topic_name\":\"t%04d\"}".formatted(i));
        }
        JsonNode first = api.get(TOPICS).json();
        String next = first.at("/metadata/next").textValue();
        JsonNode second = api.get(next).json();

        assertThat(first.path("data").size() + second.path("data").size()).isEqualTo(1_101);
        assertThat(second.at("/metadata/next").isNull()).isTrue();
        assertThat(api.get(TOPICS + "?page_token=%00").status()).isEqualTo(400);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"topic_name\":\"orders\"} | TOPIC_ALREADY_EXISTS",
                "{\"topic_name\":\"a/b\"} | INVALID_TOPIC_EXCEPTION",
                "{\"topic_name\":\"b\",\"partitions_count\":0} | INVALID_PARTITIONS",
                "{\"topic_name\":\"b\",\"configs\":[{\"name\":\"no.such\",\"value\":\"1\"}]} | INVALID_CONFIG",
            })
    void invalidCreateTopicRequestReturns400WithTheKafkaErrorName(String body, String error) {
        ApiResponse rejected = api.post(TOPICS, body);
        assertThat(rejected.status()).isEqualTo(400);
        assertThat(rejected.json().path("error_code").intValue()).isEqualTo(40002);
        assertThat(rejected.json().path("kafka_error").textValue()).isEqualTo(error);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{} | The body: topic_name is missing.",
                "[] | The body is not a JSON object.",
                "'' | The body is empty",
                "{\"topic_name\":7} | The body: topic_name is not a string.",
                "{\"topic_name\":\"b\",\"partitions\":3} | unknown field \"partitions\". The allowed fields are topic_name",
                "{\"topic_name\":\"b\",\"partitions_count\":1.0} | partitions_count is not a whole number",
                "{\"topic_name\":\"b\",\"configs\":{}} | configs is not an array",
                "{\"topic_name\":\"b\",\"configs\":[{\"name\":\"a\",\"value\":1}]} | configs[0]: value is not a string",
                "{\"topic_name\":\"b\",\"configs\":[{\"name\":\"a\",\"value\":\"1\"},{\"name\":\"a\",\"value\":\"2\"}]}"
                        + " | the same",
            })
    void createTopicWithInvalidBodyReturnsAnErrorWithTheReason(String body, String message) {
        ApiResponse rejected = api.post(TOPICS, body);
        assertThat(rejected.status()).isEqualTo(400);
        assertThat(rejected.json().path("error_code").intValue()).isEqualTo(40000);
        assertThat(rejected.json().path("message").textValue()).contains(message);
    }

    @Test
    void createTopicWithValidateOnlyCreatesNothing() {
        ApiResponse valid = api.post(TOPICS, "{\"topic_name\":\"b\",\"replication_factor\":3,\"validate_only\":true}");

        assertThat(valid.status()).isEqualTo(200);
        assertThat(valid.json().path("topic_name").textValue()).isEqualTo("b");
        assertThat(api.get(TOPICS + "/b").status()).isEqualTo(404);
        assertThat(api.post(TOPICS, "{\"topic_name\":\"orders\",\"validate_only\":true}")
                        .status())
                .isEqualTo(400);
    }

    @Test
    void httpPatchAddsPartitionsToATopic() {
        ApiResponse grown = api.send("PATCH", ORDERS, JSON, "{\"partitions_count\":5}");

        assertThat(grown.json().path("partitions_count").intValue()).isEqualTo(5);
        assertThat(api.post(ORDERS + "/records", "{\"partition_id\":4}")
                        .json()
                        .path("offset")
                        .intValue())
                .isZero();
        ApiResponse smaller = api.send("PATCH", ORDERS, JSON, "{\"partitions_count\":4}");
        assertThat(smaller.json().path("kafka_error").textValue()).isEqualTo("INVALID_PARTITIONS");
        assertThat(api.send("PATCH", ORDERS, JSON, "{}").status()).isEqualTo(400);
    }

    @Test
    void partitionListContainsLogStartAndHighWatermark() {
        api.post(ORDERS + "/records", "{\"partition_id\":1}".repeat(3));
        api.post(ORDERS + "/records:delete", "{\"partitions\":[{\"partition_id\":1,\"before_offset\":2}]}");

        JsonNode partition = api.get(ORDERS + "/partitions").json().at("/data/1");

        assertThat(partition.path("log_start_offset").longValue()).isEqualTo(2);
        assertThat(partition.path("last_stable_offset").longValue()).isEqualTo(3);
        assertThat(partition.path("high_watermark").longValue()).isEqualTo(3);
        assertThat(partition.path("size_bytes").longValue()).isPositive();
    }

    @Test
    void topicConfigCanBeSetAndReset() {
        String config = ORDERS + "/configs/retention.bytes";
        assertThat(api.send("PUT", config, JSON, "{\"value\":\"1000\"}").status())
                .isEqualTo(204);
        JsonNode changed = api.get(config).json();
        assertThat(changed.path("value").textValue()).isEqualTo("1000");
        assertThat(changed.path("is_default").booleanValue()).isFalse();
        assertThat(changed.path("synonyms")).hasSize(2);

        assertThat(api.send("DELETE", config, Map.of(), "").status()).isEqualTo(204);
        JsonNode reset = api.get(config).json();
        assertThat(reset.path("value").textValue()).isEqualTo("-1");
        assertThat(reset.path("source").textValue()).isEqualTo("DEFAULT_CONFIG");
    }

    @Test
    void alterConfigsAppliesNoChangeIfOneIsInvalid() {
        String alter = ORDERS + "/configs:alter";
        assertThat(api.post(alter, """
            {"data":[{"name":"retention.ms","operation":"DELETE"},
                     {"name":"cleanup.policy","value":"compact"}]}\
            """).status()).isEqualTo(204);
        assertThat(value("retention.ms")).isEqualTo("-1");
        assertThat(value("cleanup.policy")).isEqualTo("compact");

        ApiResponse rejected = api.post(alter, """
            {"data":[{"name":"cleanup.policy","operation":"DELETE"},
                     {"name":"retention.ms","operation":"SET","value":"x"}]}\
            """);
        assertThat(rejected.json().path("kafka_error").textValue()).isEqualTo("INVALID_CONFIG");
        assertThat(value("cleanup.policy")).isEqualTo("compact");
    }

    @Test
    void topicConfigsAreListedAndUnknownConfigReturns404() {
        assertThat(api.get(ORDERS + "/configs").json().path("data"))
                .hasSizeGreaterThan(20)
                .anySatisfy(
                        config -> assertThat(config.path("name").textValue()).isEqualTo("max.message.bytes"));
        assertThat(api.get(ORDERS + "/configs/no.such")
                        .json()
                        .path("error_code")
                        .intValue())
                .isEqualTo(40400);
    }

    @Test
    void getPartitionReturns404IfTopicHasNoSuchPartition() {
        assertThat(api.get(ORDERS + "/partitions").json().path("data")).hasSize(3);
        assertThat(api.get(ORDERS + "/partitions/2").json().path("partition_id").intValue())
                .isEqualTo(2);
        assertThat(api.get(ORDERS + "/partitions/3").json().path("error_code").intValue())
                .isEqualTo(40402);
        assertThat(api.get(ORDERS + "/partitions/-1").json().path("error_code").intValue())
                .isEqualTo(40402);
        assertThat(api.get(ORDERS + "/partitions/x").status()).isEqualTo(400);
        assertThat(api.get(ORDERS + "/partitions/2147483648").status()).isEqualTo(400);
    }

    @Test
    void deleteRecordsReturnsOneResultForEachPartition() {
        api.post(ORDERS + "/records", "{\"partition_id\":1} {\"partition_id\":1} {\"partition_id\":2}");

        ApiResponse deleted = api.post(ORDERS + "/records:delete", """
            {"partitions":[{"partition_id":1,"before_offset":1},{"partition_id":9,"before_offset":1},
                           {"partition_id":2,"before_offset":-1},{"partition_id":0,"before_offset":5}]}\
            """);

        assertThat(deleted.json().path("data"))
                .extracting(each -> each.path("low_watermark").longValue() + " "
                        + each.path("kafka_error").textValue())
                .containsExactly("1 NONE", "-1 UNKNOWN_TOPIC_OR_PARTITION", "1 NONE", "-1 OFFSET_OUT_OF_RANGE");
    }

    private String value(String config) {
        return api.get(ORDERS + "/configs/" + config).json().path("value").textValue();
    }

    @Test
    void topicHasItsReplicationFactorAndOnRequestItsOperations() {
        api.post(TOPICS, "{\"topic_name\":\"three\",\"replication_factor\":3}");

        JsonNode topic = api.get(TOPICS + "/three").json();

        assertThat(topic.path("replication_factor").asInt()).isEqualTo(3);
        assertThat(topic.has("authorized_operations")).isFalse();
        for (String path : List.of(TOPICS, TOPICS + "/three")) {
            assertThat(api.get(path + "?include_authorized_operations=true")
                            .json()
                            .findValue("authorized_operations"))
                    .extracting(JsonNode::asText)
                    .contains("READ", "WRITE", "ALTER_CONFIGS");
        }
    }

    @Test
    void assignmentsGiveTheNumbersOfPartitionsAndReplicas() {
        String body =
                "{\"topic_name\":\"assigned\",\"replicas_assignments\":[{\"partition_id\":0,\"broker_ids\":[1,2,3]},%s]}";

        for (String wrong :
                List.of("0,\"broker_ids\":[1,2,3]", "2,\"broker_ids\":[1,2,3]", "1,\"broker_ids\":[1]", "1")) {
            assertThat(api.post(TOPICS, body.formatted("{\"partition_id\":" + wrong + "}"))
                            .status())
                    .as(wrong)
                    .isEqualTo(400);
        }
        JsonNode topic = api.post(TOPICS, body.formatted("{\"partition_id\":1,\"broker_ids\":[2,3,1]}"))
                .json();

        assertThat(topic.path("partitions_count").asInt()).isEqualTo(2);
        assertThat(topic.path("replication_factor").asInt()).isEqualTo(3);
    }

    @Test
    void alterWithValidateOnlyChecksButChangesNothing() {
        api.post(TOPICS, "{\"topic_name\":\"dry\"}");
        String body = "{\"data\":[{\"name\":\"retention.ms\",\"value\":\"%s\"}],\"validate_only\":true}";

        assertThat(api.post(TOPICS + "/dry/configs:alter", body.formatted("1000"))
                        .status())
                .isEqualTo(204);
        assertThat(api.post(TOPICS + "/dry/configs:alter", body.formatted("soon"))
                        .status())
                .isEqualTo(400);
        assertThat(api.post(TOPICS + "/absent/configs:alter", body.formatted("1000"))
                        .status())
                .isEqualTo(404);
        assertThat(api.get(TOPICS + "/dry/configs/retention.ms")
                        .json()
                        .path("is_default")
                        .asBoolean())
                .isTrue();
    }
}

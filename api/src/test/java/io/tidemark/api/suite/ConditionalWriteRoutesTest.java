package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static io.tidemark.simulation.TransactionWritingProcess.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.TransactionWritingProcess;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the field {@code condition} of {@code records:batch}. In the bodies here, ' stands for ". */
abstract class ConditionalWriteRoutesTest {
    private static final String ORDERS = TOPICS + "/orders";
    private static final String ANN = "{'id':'a','partition_id':0,'key':{'type':'STRING','data':'ann'}}";
    private static final String BOB = "{'id':'b','partition_id':0,'key':{'type':'STRING','data':'bob'}}";

    private final TopicEnvironment env = TopicEnvironment.inMemory(2);
    private final FaultInjector faults = new FaultInjector();

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient(env.process(faults), env.clock());

    @Test
    void secondWriteAfterTheSameReadGets412() {
        JsonNode read = api.get(ORDERS + "/records?key=ann&isolation_level=read_committed")
                .json();
        String entry = "{'id':'a','key':{'type':'STRING','data':'ann'}}";
        String condition = "{'scope':'key','end_offsets':%s,'topic_id':%s}"
                .formatted(read.path("end_offsets"), read.path("topic_id"));

        JsonNode stored = write("first", entry, condition).json().at("/successes/0");
        ApiResponse second = write("second", entry, condition);

        assertThat(stored.path("offset").asLong(-1)).isZero();
        assertThat(summary(second)).isEqualTo("412 41200 " + stored.path("partition_id") + " 0");
        assertThat(second.json().fieldNames())
                .toIterable()
                .containsExactly("error_code", "message", "partition_id", "offset");
    }

    @Test
    void otherKeyCountsOnlyWithTheScopePartition() {
        write("1", BOB, at("key", 0));

        assertThat(summary(write("2", ANN, at("partition", 0)))).isEqualTo("412 41200 0 0");
        assertThat(write("3", ANN, at("key", 0)).json().at("/successes/0/offset"))
                .hasToString("1");
    }

    @Test
    void refusalDoesNotUseUpTheIdempotencyKeyAndARepetitionIgnoresItsCondition() {
        write("other", ANN, at("key", 0));
        assertThat(write("own", ANN, at("key", 0)).status()).isEqualTo(412);

        JsonNode stored = write("own", ANN, at("key", 1)).json().at("/successes/0");
        JsonNode again = write("own", ANN, at("partition", 99)).json().at("/successes/0");

        assertThat(stored.has("repeated")).isFalse();
        assertThat(again.path("repeated").asBoolean()).isTrue();
        assertThat(again.path("offset")).isEqualTo(stored.path("offset")).hasToString("1");
    }

    @Test
    void offsetOutsideTheLogGets416() {
        write("1", ANN + "," + BOB, at("key", 0));
        env.deleteBefore(TopicEnvironment.partition(0), 1);

        assertThat(summary(write("2", ANN, at("key", 3)))).isEqualTo("416 41601 0 2");
        assertThat(summary(write("3", ANN, at("key", 0)))).isEqualTo("416 41602 0 1");
    }

    @Test
    void recordOfAnOpenTransactionGets503() {
        new TransactionWritingProcess(env).write(0, transaction(7, 0), 0);

        ApiResponse response = write("1", ANN, at("partition", 0));

        assertThat(summary(response)).isEqualTo("503 50301 0 0");
        assertThat(response.headers()).containsKey("retry-after");
        assertThat(response.json().has("kafka_error")).isFalse();
    }

    @Test
    void busyPartitionGets503WithoutTheErrorOfAnUnknownOutcome() {
        faults.beforeEach((call, _) -> {
            if (call.isHeadUpdate()) {
                TopicEnvironment.produce(env.process(), 0, RawBatchBuilder.plain("other", 5));
            }
        });

        JsonNode answer = write("1", ANN, at("key", 0)).json();

        assertThat(answer.path("error_code").asInt()).isEqualTo(50302);
        assertThat(answer.has("kafka_error")).isFalse();
    }

    @Test
    void unknownOutcomeGets503AndItsRepetitionTheFirstOffset() {
        faults.lose(StoreCall::isHeadUpdate, 1, Loss.LOST_REPLY)
                .loseIf(call -> call.isHeadUpdate() ? Optional.of(Loss.NO_EFFECT) : Optional.empty());

        ApiResponse unknown = write("1", ANN, at("key", 0));
        faults.heal();

        assertThat(unknown.status()).isEqualTo(503);
        assertThat(unknown.json().path("error_code").asInt()).isEqualTo(50303);
        assertThat(unknown.json().path("kafka_error").asText()).isEqualTo("REQUEST_TIMED_OUT");
        assertThat(write("1", ANN, at("key", 0)).json().at("/successes/0/repeated"))
                .hasToString("true");
    }

    @Test
    void storeThatIsDownGets503ForTheWholeRequest() {
        faults.fail(call -> call.kind() == StoreCall.CallType.PUT_OBJECT);

        ApiResponse response = write("1", ANN, at("key", 0));

        assertThat(response.status()).isEqualTo(503);
        assertThat(response.json().path("kafka_error").asText()).isEqualTo("KAFKA_STORAGE_ERROR");
    }

    @Test
    void unfinishedCheckGets409WithAnOffsetToGoOnFrom() {
        for (int i = 0; i < 3; i++) {
            api.post(
                    ORDERS + "/records",
                    "{\"partition_id\":0,\"value\":{\"type\":\"STRING\",\"data\":\"%s\"}}"
                            .formatted("x".repeat(300_000)));
        }
        faults.afterEach(call ->
                env.passes(call.kind() == StoreCall.CallType.GET_OBJECT ? Duration.ofSeconds(11) : Duration.ZERO));

        ApiResponse response = write("1", ANN, at("key", 0));

        assertThat(summary(response)).startsWith("409 40901 0 ");
        for (long sent = 0; response.status() == 409; response = write("1", ANN, at("key", sent))) {
            assertThat(response.json().path("offset").asLong()).isGreaterThan(sent);
            sent = response.json().path("offset").asLong();
        }
        assertThat(response.json().path("successes")).hasSize(1);
    }

    @Test
    void topicThatWasCreatedAgainGets409() {
        String condition =
                "{'scope':'key','end_offset':0,'topic_id':'" + env.topic().id() + "'}";
        api.send("DELETE", ORDERS, Map.of(), "");
        api.post(TOPICS, "{\"topic_name\":\"orders\"}");

        assertThat(write("1", ANN, condition).json().path("error_code").asInt()).isEqualTo(40902);
    }

    @Test
    void invalidRecordFailsAllEntriesAlsoWithoutAnIdempotencyKey() {
        env.create("users", 1, Map.of("cleanup.policy", "compact"));

        JsonNode answer = api.post(TOPICS + "/users/records:batch", body(ANN + ",{'id':'no key'}", at("partition", 0)))
                .json();

        assertThat(answer.path("successes")).isEmpty();
        assertThat(answer.path("failures")).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"missing, 0", "orders, 2"})
    void missingTopicOrPartitionFailsEachEntryAsWithoutACondition(String topic, int partition) {
        String entry = "{'id':'a','partition_id':" + partition + "}";

        ApiResponse response = api.post(TOPICS + "/" + topic + "/records:batch", body(entry, at("partition", 0)));

        assertThat(response.json().at("/failures/0/kafka_error").asText()).isEqualTo("UNKNOWN_TOPIC_OR_PARTITION");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                ANN + " | {'end_offset':0} | scope is missing",
                ANN + " | {'scope':'topic','end_offset':0} | must be one of key, partition",
                ANN + " | {'scope':'key'} | is required",
                ANN + " | {'scope':'key','end_offset':0,'end_offsets':[]} | not both",
                ANN + " | {'scope':'key','end_offsets':[]} | is empty",
                ANN + " | {'scope':'key','end_offset':-1} | not a whole number from 0",
                ANN + " | {'scope':'key','end_offset':0,'offset':0} | unknown field",
                ANN + " | {'scope':'key','end_offset':0,'topic_id':'x'} | not a valid topic id",
                ANN + " | {'scope':'key','end_offsets':[{'partition_id':0}]} | offset is missing",
                ANN + " | {'scope':'key','end_offsets':[{'partition_id':1,'offset':0}]} | no offset for it",
                ANN + " | {'scope':'key','end_offsets':[{'partition_id':0,'offset':0},{'partition_id':0,'offset':1}]}"
                        + " | the same as in an earlier entry",
                ANN + " | {'scope':'key','end_offsets':[{'partition_id':0,'offset':0},{'partition_id':2,'offset':0}]}"
                        + " | a partition that does not exist",
                ANN + " | {'scope':'key','end_offset':0},'producer_id':1,'producer_epoch':0,'base_sequence':0"
                        + " | cannot have a condition",
                ANN
                        + ",{'id':'b','partition_id':1} | {'scope':'partition','end_offset':0} | must all go to one partition",
                "{'id':'a','partition_id':0} | {'scope':'key','end_offset':0} | each record needs a key",
                "{'id':'a'} | {'scope':'partition','end_offset':0} | needs a key or a partition",
                "{'id':'a','key':{'type':'AVRO','schema':'{\\'type\\':\\'int\\'}','data':1}}"
                        + " | {'scope':'key','end_offset':0} | the key has a schema"
            })
    void requestThatCannotBeRightGets400(String entries, String condition, String reason) {
        ApiResponse response = api.post(ORDERS + "/records:batch", body(entries, condition));

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.json().path("message").asText()).contains(reason);
        assertThat(env.head(0).offsets().high() + env.head(1).offsets().high()).isZero();
    }

    @Test
    void streamOfRecordsRefusesACondition() {
        assertThat(api.post(ORDERS + "/records", "{\"condition\":{\"scope\":\"partition\",\"end_offset\":0}}")
                        .status())
                .isEqualTo(400);
    }

    private static String at(String scope, long offset) {
        return "{'scope':'" + scope + "','end_offset':" + offset + "}";
    }

    private static String body(String entries, String condition) {
        return ("{'entries':[" + entries + "],'condition':" + condition + "}").replace('\'', '"');
    }

    private ApiResponse write(String idempotencyKey, String entries, String condition) {
        return api.send(
                "POST",
                ORDERS + "/records:batch",
                Map.of("content-type", "application/json", "idempotency-key", idempotencyKey),
                body(entries, condition));
    }

    private static String summary(ApiResponse response) {
        JsonNode json = response.json();
        return response.status() + " " + json.path("error_code") + " " + json.path("partition_id") + " "
                + json.path("offset");
    }
}

package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

abstract class SubscriptionRoutesTest {
    private static final String SUBSCRIPTION = TOPICS + "/orders/subscriptions/billing";
    private static final String FUNCTION = "{\"function\":\"arn:aws:lambda:eu-central-1:1:function:bill\"";

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    @BeforeEach
    void createTopic() {
        api.post(TOPICS, "{\"topic_name\":\"orders\",\"partitions_count\":2}");
        api.post(TOPICS + "/orders/records", "{\"partition_id\":0,\"value\":{\"type\":\"STRING\",\"data\":\"a\"}}");
    }

    private ApiResponse put(String fields) {
        return api.send("PUT", SUBSCRIPTION, Map.of("content-type", "application/json"), FUNCTION + fields + "}");
    }

    @Test
    void putOfNewSubscriptionReturns201AndRepeatedPutReturns200() {
        String fields = ",\"start\":\"earliest\",\"batch_size\":7,\"tries\":3,\"dead_letters\":true";
        ApiResponse created = put(fields);

        assertThat(created.status()).isEqualTo(201);
        assertThat(created.json().path("state").asText()).isEqualTo("ACTIVE");
        JsonNode partition = created.json().path("partitions").path(0);
        assertThat(partition.path("next_offset").longValue()).isZero();
        assertThat(partition.path("lag").longValue()).isEqualTo(1);
        ApiResponse again = put(fields);
        assertThat(again.status()).isEqualTo(200);
        assertThat(again.json()).isEqualTo(created.json());
        assertThat(api.get(SUBSCRIPTION).json()).isEqualTo(created.json());
        assertThat(api.get(TOPICS + "/orders/subscriptions").json().path("data").path(0))
                .isEqualTo(created.json());
        assertThat(api.get(TOPICS + "/orders.billing.dead").status()).isEqualTo(200);
    }

    @Test
    void doubtfulTimeForStartOrSeekIsRefused() {
        assertThat(put(",\"start\":\"20260520\"").json().path("message").asText())
                .contains("looks like a date");
        assertThat(put("").status()).isEqualTo(201);
        assertThat(api.post(SUBSCRIPTION + ":seek", "{\"timestamp\":\"1779292800000000\"}")
                        .json()
                        .path("message")
                        .asText())
                .contains("looks like microseconds");
    }

    @Test
    void forwardSeekSkipsRecordsButNeverGoesBack() {
        put("");
        api.post(SUBSCRIPTION + ":pause", "");
        api.post(SUBSCRIPTION + ":seek", "{\"partition_id\":0,\"offset\":0}");

        for (int offset : new int[] {1, 0}) {
            String body = "{\"partition_id\":0,\"offset\":" + offset + ",\"forward_only\":true}";

            assertThat(api.post(SUBSCRIPTION + ":seek", body)
                            .json()
                            .at("/partitions/0/next_offset")
                            .asInt(-1))
                    .isOne();
        }
    }

    @Test
    void subscriptionCanBePausedRepositionedResumedAndDeleted() {
        put("");

        assertThat(api.post(SUBSCRIPTION + ":pause", "").json().path("state").asText())
                .isEqualTo("PAUSED");
        assertThat(api.post(SUBSCRIPTION + ":seek", "{\"partition_id\":0,\"offset\":0}")
                        .json()
                        .path("partitions")
                        .path(0)
                        .path("lag")
                        .longValue())
                .isEqualTo(1);
        assertThat(api.post(
                                SUBSCRIPTION + ":seek",
                                "{\"timestamp\":\"2036-12-16T09:30:00Z\",\"allow\":[\"skip_records\"]}")
                        .json()
                        .path("partitions")
                        .path(0)
                        .path("next_offset")
                        .longValue())
                .isEqualTo(1);
        assertThat(api.post(SUBSCRIPTION + ":resume", "").json().path("state").asText())
                .isEqualTo("ACTIVE");
        assertThat(api.post(SUBSCRIPTION + ":redrive", "").status()).isEqualTo(200);
        assertThat(api.send("DELETE", SUBSCRIPTION, Map.of(), "").status()).isEqualTo(204);
        assertThat(api.get(SUBSCRIPTION).json().path("error_code").intValue()).isEqualTo(40406);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {}                                            | timestamp is missing
        {"timestamp":"yesterday"}                     | timestamp is not a time
        {"timestamp":"5","forward_only":true}         | forward_only needs partition_id and offset
        {"offset":1}                                  | partition_id is missing
        {"partition_id":1}                            | offset is missing
        {"timestamp":"5","partition_id":1,"offset":1} | timestamp cannot be combined with partition_id or offset
        """)
    void invalidSeekRequestReturns400WithTheReason(String body, String reason) {
        put("");

        var response = api.post(SUBSCRIPTION + ":seek", body);

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.json().path("message").asText()).contains(reason);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ",\"start\":\"now\"",
                ",\"batch_size\":0",
                ",\"tries\":101",
                ",\"dead_letters\":1",
                ",\"retries\":1"
            })
    void invalidSubscriptionSettingsAreRejected(String fields) {
        assertThat(put(fields).status()).isEqualTo(400);
    }

    @Test
    void subscriptionToDisallowedFunctionIsRejectedWithAHint() {
        ApiResponse response = api.send(
                "PUT",
                SUBSCRIPTION,
                Map.of("content-type", "application/json"),
                "{\"function\":\"http://127.0.0.1:9000/\"}");
        assertThat(response.status()).isEqualTo(400);
        assertThat(response.json().path("message").textValue()).contains("ARN of a Lambda function");
    }

    @Test
    void filtersAndBatchWindowAreShownUntilAPutLeavesThemOut() {
        String filters = "[{\"value\":{\"price\":[1.50]}},{\"key\":[\"k\"]}]";
        put(",\"filters\":" + filters + ",\"batch_window_ms\":250");

        JsonNode shown = api.get(SUBSCRIPTION).json();
        assertThat(shown.at("/filters/0/value/price/0").doubleValue()).isEqualTo(1.5);
        assertThat(shown.at("/filters/1/key/0").textValue()).isEqualTo("k");
        assertThat(shown.path("batch_window_ms").intValue()).isEqualTo(250);
        JsonNode plain = put("").json();
        assertThat(plain.path("filters")).isEmpty();
        assertThat(plain.path("batch_window_ms").intValue()).isZero();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        "filters":{"key":["k"]}                | filters is not an array
        "filters":[{"value":{"type":"paid"}}]  | Filter 1 is not valid: value: type: it must be an object, or a list
        "filters":[{"key":["\\ud800"]}]        | unpaired surrogate
        "batch_window_ms":300001               | must be 0 to 300000 ms
        "batch_window_ms":-1                   | must be 0 to 300000 ms
        """)
    void wrongFilterOrBatchWindowCreatesNothing(String field, String message) {
        ApiResponse refused = put("," + field);

        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.json().path("message").asText()).contains(message);
        assertThat(api.get(SUBSCRIPTION).status()).isEqualTo(404);
    }

    @Test
    void seekToATimeReportsItsEffectAndSkipsOnlyWithConfirmation() {
        put(",\"start\":\"earliest\"");
        String later = "{\"timestamp\":\"2036-12-16\"";

        JsonNode refused = api.post(SUBSCRIPTION + ":seek", later + "}").json();
        JsonNode tried = api.post(SUBSCRIPTION + ":seek", later + ",\"validate_only\":true}")
                .json();

        assertThat(refused.path("error_name").asText()).isEqualTo("CONSENT_NEEDED");
        assertThat(refused.at("/needs/0/allow").asText()).isEqualTo("skip_records");
        assertThat(tried.path("moves").findValuesAsText("skipped")).containsExactly("1", "0");
        assertThat(tried.at("/partitions/0/lag").asInt()).isOne();
    }

    @Test
    void startThatIsAheadOnlyByTheErrorOfAClockIsTaken() {
        assertThat(put(",\"start\":\"" + InMemoryApiClient.NOW.plusSeconds(61) + "\"")
                        .text())
                .contains("in the future");
        assertThat(put(",\"start\":\"" + InMemoryApiClient.NOW.plusSeconds(60) + "\"")
                        .status())
                .isEqualTo(201);
    }

    @Test
    void replayIsASecondSubscriptionThatCannotBeChangedOrMoved() {
        put("");

        JsonNode replay = api.post(SUBSCRIPTION + ":replay", "{\"from\":\"2026-01-01\",\"where\":\"city=Oslo\"}")
                .json();

        assertThat(replay).isEqualTo(api.get(SUBSCRIPTION + "-replay").json());
        assertThat(replay.at("/replay/mark").asLong()).isEqualTo(InMemoryApiClient.NOW.toEpochMilli());
        assertThat(replay.at("/replay/conditions").asText()).isEqualTo("{\"where\":\"city=Oslo\"}");
        assertThat(replay.at("/partitions/0/lag").asInt()).isOne();
        assertThat(api.post(SUBSCRIPTION + "-replay:seek", "{\"timestamp\":\"0\"}")
                        .text())
                .contains("cannot be moved");
        assertThat(api.post(SUBSCRIPTION + "-replay:replay", "{\"from\":0}").text())
                .contains("Cannot replay");
        assertThat(api.send("PUT", SUBSCRIPTION + "-replay", Map.of("content-type", "application/json"), FUNCTION + "}")
                        .text())
                .contains("is a replay");
    }

    /** Release 0.12.0 refuses a stored replay that has the mark, so only one that needs it may get it. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        name=a*b       | true
        name=\\"a*b\\" | false
        a*b=1          | false
        """)
    void replayIsMarkedOnlyIfAStarIsAWildcard(String where, boolean isMarked) {
        put("");

        JsonNode replay = api.post(SUBSCRIPTION + ":replay", "{\"from\":0,\"where\":\"" + where + "\"}")
                .json();

        assertThat(replay.at("/replay/conditions").asText().contains("wildcards"))
                .isEqualTo(isMarked);
    }

    @Test
    void replayWithAnInvalidConditionIsRefusedByName() {
        put("");

        assertThat(api.post(SUBSCRIPTION + ":replay", "{\"from\":0,\"where\":\"a=1 or 2\"}")
                        .text())
                .contains("INVALID_CONDITION");
    }

    /** Release 0.12.0 knows {@code search} and {@code ignore_case}, but refuses conditions with an unknown field. */
    @Test
    void replayWithASearchIsStoredWithAFieldThatTheLastReleaseRefuses() {
        put("");

        JsonNode replay = api.post(SUBSCRIPTION + ":replay", "{\"from\":0,\"search\":\"replay\"}")
                .json();

        assertThat(replay.at("/replay/conditions").asText()).isEqualTo("{\"search\":\"replay\",\"text_search\":true}");
    }

    @Test
    void pausedReplayWarnsWhenItIsStartedAgainUnlessItIsRestarted() {
        put("");
        api.post(SUBSCRIPTION + ":replay", "{\"from\":0}");
        api.post(SUBSCRIPTION + "-replay:pause", "");

        JsonNode again = api.post(SUBSCRIPTION + ":replay", "{\"from\":0}").json();
        JsonNode restarted = api.post(SUBSCRIPTION + ":replay", "{\"from\":0,\"restart\":true}")
                .json();

        assertThat(again.path("warning").asText()).contains("already exists, and is paused");
        assertThat(restarted.path("state").asText()).isEqualTo("ACTIVE");
        assertThat(restarted.has("warning")).isFalse();
        assertThat(restarted.at("/replay/conditions").asText()).isEmpty();
    }

    @Test
    void redriveIsAPartOfItsSubscriptionAndCannotBeDeleted() {
        String deadLetters = TOPICS + "/orders.billing.dead";
        put("");
        api.post(deadLetters + "/records", "{}");
        api.post(deadLetters + "/records", "{}");

        JsonNode owner = api.post(SUBSCRIPTION + ":redrive", "").json();
        ApiResponse deletion = api.send("DELETE", deadLetters + "/subscriptions/redrive", Map.of(), "");

        assertThat(owner.path("pending_dead_letters").asInt()).isEqualTo(2);
        assertThat(owner.at("/redrive/lag").asInt()).isEqualTo(2);
        assertThat(api.get(deadLetters + "/subscriptions").json().path("data")).isEmpty();
        assertThat(deletion.status()).isEqualTo(400);
        assertThat(api.get(SUBSCRIPTION).json().path("redrive")).isEqualTo(owner.path("redrive"));
    }

    @Test
    void subscriptionWhoseDeadLetterTopicWasDeletedHasNoPendingDeadLetters() {
        put("");
        api.post(TOPICS + "/orders.billing.dead/records", "{}");

        api.send("DELETE", TOPICS + "/orders.billing.dead", Map.of(), "");

        assertThat(api.get(SUBSCRIPTION).json().path("pending_dead_letters").asInt(-1))
                .isZero();
    }

    @Test
    void replayOfAnEmptyRangeIsDoneAndWarns() {
        put("");

        JsonNode replay =
                api.post(SUBSCRIPTION + ":replay", "{\"from\":0,\"to\":5}").json();

        assertThat(replay.path("state").asText()).isEqualTo("DONE");
        assertThat(replay.path("warning").asText()).startsWith("Nothing to send");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {}                                 | from is missing
        {"from":"soon"}                    | from is not a time
        {"from":5,"to":5}                  | must be after from
        {"from":5,"where":"Oslo"}          | is not a condition
        {"from":5,"where":""}              | is not a condition
        {"from":5,"filters":[{"city":[1]}]} | Filter 1 is not valid
        {"from":5,"regex":"("}             | regex is not valid
        {"from":5,"exclude":["a",""]}      | none may be empty
        {"from":5,"partition":0}           | partition
        """)
    void invalidReplayStoresNothing(String body, String reason) {
        put("");

        ApiResponse response = api.post(SUBSCRIPTION + ":replay", body);

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.json().path("message").asText()).contains(reason);
        assertThat(api.get(SUBSCRIPTION + "-replay").status()).isEqualTo(404);
    }
}

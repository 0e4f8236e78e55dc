package io.tidemark.functions;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.TestProcess;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.suite.OpenApiChecker;
import io.tidemark.store.embedded.EmbeddedStore;
import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Checks all responses with status 204. Their body must be an empty string, because API Gateway does not accept null.
 */
class NoContentReplyTest {
    private static final String TOPIC = "/v3/clusters/test/topics/logs";
    private static final Map<String, String> JSON = Map.of("content-type", "application/json");

    /** Only a server has consumer groups, users, ACLs, quotas, and event streams that can have ended. */
    private static final Set<String> ONLY_FROM_A_SERVER = Set.of(
            "deleteConsumerGroup", "listRecords", "putUser", "deleteUser", "createAcls", "deleteAcls", "alterQuotas");

    private final AdminHandler admin = admin();

    @Test
    void every204ResponseHasAnEmptyStringAsBody() {
        send("POST", "/v3/clusters/test/topics", "{\"topic_name\":\"logs\"}");
        Map<String, JsonNode> responses = new LinkedHashMap<>();
        String value = "{\"value\":\"1000\"}";
        responses.put("updateTopicConfig", send("PUT", TOPIC + "/configs/retention.bytes", value));
        responses.put("resetTopicConfig", send("DELETE", TOPIC + "/configs/retention.bytes", ""));
        String change = "{\"data\":[{\"name\":\"retention.ms\",\"value\":\"1000\"}]}";
        responses.put("alterTopicConfigs", send("POST", TOPIC + "/configs:alter", change));
        responses.put("alterGroupConfigs", send("POST", "/v3/clusters/test/groups/g/configs:alter", "{\"data\":[]}"));
        String subscription = TOPIC + "/subscriptions/billing";
        send("PUT", subscription, "{\"function\":\"arn:aws:lambda:eu-central-1:1:function:bill\"}");
        responses.put("deleteSubscription", send("DELETE", subscription, ""));
        send("PUT", TOPIC + "/queues/billing", "{}");
        send(
                "PUT",
                TOPIC + "/queues/billing/function",
                "{\"function\":\"arn:aws:lambda:eu-central-1:1:function:bill\"}");
        responses.put("deleteQueueFunction", send("DELETE", TOPIC + "/queues/billing/function", ""));
        responses.put("deleteQueue", send("DELETE", TOPIC + "/queues/billing", ""));
        send("PUT", TOPIC + "/configs/tidemark.table.enable", "{\"value\":\"true\"}");
        responses.put("repairTable", send("POST", TOPIC + "/table:repair", ""));
        responses.put("dropTable", send("DELETE", TOPIC + "/table", ""));
        responses.put("deleteTopic", send("DELETE", TOPIC, ""));

        assertThat(responses).isNotEmpty().allSatisfy((_, response) -> {
            assertThat(response.path("statusCode").intValue()).isEqualTo(204);
            assertThat(response.path("body")).isEqualTo(TextNode.valueOf(""));
        });
        assertThat(responses.keySet())
                .as("all operations that can answer 204")
                .containsExactlyInAnyOrderElementsOf(new OpenApiChecker()
                        .operations().values().stream()
                                .filter(operation ->
                                        operation.node().at("/responses").has("204"))
                                .map(OpenApiChecker.Operation::id)
                                .filter(id -> !ONLY_FROM_A_SERVER.contains(id))
                                .toList());
    }

    /** Sends a request to the admin Lambda handler. Returns the response as the JSON that API Gateway would get. */
    private JsonNode send(String method, String path, String body) {
        return LambdaApiHost.invoke(
                admin, LambdaApiHost.event(method, path, JSON, body, false), Duration.ofSeconds(25));
    }

    private static AdminHandler admin() {
        EmbeddedStore store = EmbeddedStore.inMemory();
        TestProcess tidemark = new TestProcess(store.objects(), store.items(), ProductionRuntimeEnvironment.create());
        return new AdminHandler(TestDependencies.of(tidemark, "test", Clock.systemUTC()));
    }
}

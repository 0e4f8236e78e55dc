package io.tidemark.server.overview;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Exhaustive;
import io.tidemark.api.suite.OpenApiChecker;
import io.tidemark.server.StartupException;
import io.tidemark.server.access.SecureServer;
import io.tidemark.server.http.SecureHttpClient;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Exhaustive
final class OverviewRoutesIT {
    private static SecureServer secure;
    private static SecureHttpClient admin;
    private static SecureHttpClient alice;

    @BeforeAll
    static void start(@TempDir Path directory) throws StartupException {
        secure = SecureServer.start(directory);
        admin = SecureHttpClient.of(secure).as(SecureServer.ADMIN);
        alice = admin.as("alice");
        for (String topic : List.of("salaries", "orders", "again", "gone")) {
            admin.json("POST", "topics", "{'topic_name':'" + topic + "'}");
            admin.json("POST", "topics/" + topic + "/records", "{}");
            admin.json(
                    "PUT",
                    "topics/" + topic + "/subscriptions/mailer",
                    "{'function':'" + secure.server().url() + "'}");
        }
        secure.addUser("alice");
        secure.allow("alice", AclOperation.READ, ResourceType.TOPIC, "orders");
        secure.allow("alice", AclOperation.DESCRIBE, ResourceType.TOPIC, "salaries");
        secure.allow("alice", AclOperation.CREATE, ResourceType.TOPIC, "future");
        secure.allow("alice", AclOperation.READ, ResourceType.GROUP, "billing");
    }

    @AfterAll
    static void stop() {
        secure.close();
    }

    @Test
    void permissionsFollowTheAclsAlsoForATopicThatDoesNotExist() {
        JsonNode permissions = get(alice, "getRights", "rights?topic_name=future");

        assertThat(permissions.path("may_create_topics").asBoolean()).isTrue();
        assertThat(permissions.path("cluster_operations")).isEmpty();
        assertThat(permissions.path("topic_operations"))
                .extracting(JsonNode::asText)
                .containsExactly("CREATE");
        assertThat(get(admin, "getRights", "rights").path("cluster_operations"))
                .extracting(JsonNode::asText)
                .contains("ALTER", "DESCRIBE", "DELETE");
    }

    @Test
    void serverListsItselfAndTheEndOfItsCertificate() {
        JsonNode servers = get(admin, "listServers", "servers");

        assertThat(servers.findValuesAsText("address"))
                .containsExactly(secure.server().kafkaAddress());
        assertThat(servers.at("/data/0/is_self").asBoolean()).isTrue();
        assertThat(servers.path("certificate_expiry").asText())
                .isEqualTo(secure.security().certificate().current().expiry().toString());
    }

    @Test
    void subscriptionsOfDeletedAndUnreadableTopicsAreLeftOut() {
        admin.send("DELETE", "topics/gone", "");
        admin.send("DELETE", "topics/again", "");
        admin.json("POST", "topics", "{'topic_name':'again'}");

        assertThat(get(admin, "listSubscriptionNames", "subscriptions").findValuesAsText("topic_name"))
                .containsExactly("orders", "salaries");
        assertThat(get(alice, "listSubscriptionNames", "subscriptions").findValuesAsText("topic_name"))
                .containsExactly("orders");
    }

    @Test
    void topicListsItsVisibleGroupsWithTheirLagInIt() {
        commitStart("billing", "orders");
        commitStart("billing", "salaries");
        commitStart("audit", "orders");
        commitStart("payroll", "salaries");
        String path = "topics/orders/consumer-groups";

        JsonNode groups = get(alice, "listTopicConsumerGroups", path);

        assertThat(groups.findValuesAsText("consumer_group_id")).containsExactly("billing");
        assertThat(groups.at("/data/0/lag").asInt()).isOne();
        assertThat(groups.at("/data/0/authorized_operations"))
                .extracting(JsonNode::asText)
                .containsExactly("READ", "DESCRIBE");
        assertThat(admin.json("GET", path, "").findValuesAsText("consumer_group_id"))
                .containsExactly("audit", "billing");
        assertThat(admin.get("topics/none/consumer-groups").statusCode()).isEqualTo(404);
    }

    private static void commitStart(String group, String topic) {
        admin.json(
                "POST",
                "consumer-groups/" + group + "/offsets:reset",
                "{'topic_name':'" + topic + "','partition_id':0,'offset':0}");
    }

    /** Returns an answer after it has checked it against the API description. */
    private static JsonNode get(SecureHttpClient user, String operation, String path) {
        JsonNode answer = user.json("GET", path, "");
        assertThat(new OpenApiChecker().answerErrors(operation, 200, "application/json", List.of(answer)))
                .isEmpty();
        return answer;
    }
}

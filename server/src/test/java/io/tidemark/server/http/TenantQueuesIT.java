package io.tidemark.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Exhaustive;
import io.tidemark.server.StartupException;
import io.tidemark.server.access.SecureServer;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Queues with one name on two topics, under the ACLs of a tenant. */
@Exhaustive
final class TenantQueuesIT {
    private static final String FIRST = "topics/acme.orders/queues/acme.workers";
    private static final String FURTHER = "topics/acme.refunds/queues/acme.workers";

    @AutoClose
    private SecureServer secure;

    private SecureHttpClient admin;

    @BeforeEach
    void createTheFirstQueue(@TempDir Path directory) throws StartupException {
        secure = SecureServer.start(directory);
        admin = SecureHttpClient.of(secure).as(SecureServer.ADMIN);
        admin.json("POST", "topics", "{'topic_name':'acme.orders'}");
        admin.json("POST", "topics", "{'topic_name':'acme.refunds'}");
        admin.json("PUT", FIRST, "{}");
    }

    @Test
    void onlyTheTenantReadsTheDeadLettersOfItsFurtherQueue() {
        SecureHttpClient acme = user("acme", "acme.", "dlq.acme.");
        SecureHttpClient other = user("other", "other.", "dlq.other.");

        JsonNode queue = acme.json("PUT", FURTHER, "{}");

        String deadLetters = queue.path("dead_letter_topic").asText();
        assertThat(deadLetters).startsWith("dlq.acme.workers.");
        assertThat(acme.get("topics/" + deadLetters + "/records").statusCode()).isEqualTo(200);
        assertThat(other.get("topics/" + deadLetters + "/records").statusCode()).isEqualTo(403);
    }

    @Test
    void furtherQueueNeedsThePermissionToWriteItsDeadLetters() {
        SecureHttpClient acme = user("acme", "acme.", "dlq.none.");
        secure.allow("acme", AclOperation.WRITE, ResourceType.TOPIC, "dlq.acme.workers");

        HttpResponse<String> refused = acme.send("PUT", FURTHER, "{}");

        assertThat(refused.statusCode()).isEqualTo(403);
        assertThat(refused.body()).contains("dlq.acme.workers.acme.refunds-");
        assertThat(admin.get(FURTHER).statusCode()).isEqualTo(404);
        admin.json("PUT", FURTHER, "{}");
        assertThat(acme.send("PUT", FURTHER, "{}").statusCode()).isEqualTo(200);
    }

    private SecureHttpClient user(String name, String prefix, String deadLetterPrefix) {
        secure.addUser(name);
        List<AclBinding> acls = Stream.of(
                        new ResourcePattern(ResourceType.TOPIC, prefix, PatternType.PREFIXED),
                        new ResourcePattern(ResourceType.TOPIC, deadLetterPrefix, PatternType.PREFIXED),
                        new ResourcePattern(ResourceType.GROUP, prefix, PatternType.PREFIXED))
                .flatMap(pattern -> Stream.of(AclOperation.READ, AclOperation.WRITE)
                        .map(operation -> new AclBinding(
                                pattern,
                                new AccessControlEntry("User:" + name, "*", operation, AclPermissionType.ALLOW))))
                .toList();
        secure.security().rules().change(store -> store.addAcls(acls));
        return SecureHttpClient.of(secure).as(name);
    }
}

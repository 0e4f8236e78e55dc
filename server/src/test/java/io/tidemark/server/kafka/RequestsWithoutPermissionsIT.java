package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.server.access.SecureServer;
import io.tidemark.server.kafka.PermissionCases.Case;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends every served request in every version, without a login and as a user without permissions. */
@Exhaustive
final class RequestsWithoutPermissionsIT {
    private static final String NOBODY = "nobody";

    /** No name has this prefix. It sorts like the real one among the other names of the requests. */
    private static final String ABSENT = "shadow-";

    private static final Set<Errors> DENIALS = Set.of(
            Errors.TOPIC_AUTHORIZATION_FAILED,
            Errors.GROUP_AUTHORIZATION_FAILED,
            Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
            Errors.CLUSTER_AUTHORIZATION_FAILED);

    /** These get no error, but an empty list. */
    private static final Set<String> LISTS = Set.of(
            "Metadata of all topics",
            "DescribeTopicPartitions of all topics",
            "ListGroups",
            "ListGroups of the cluster",
            "ListTransactions",
            "DescribeCluster with operations");

    @TempDir
    static Path directory;

    private static SecureServer server;
    private static RawClient admin;
    private static ProtectedResources data;

    @BeforeAll
    static void start() throws Exception {
        server = SecureServer.start(directory);
        server.addUser(NOBODY);
        admin = RawClient.loggedIn(server, SecureServer.ADMIN);
        data = ProtectedResources.create(admin);
    }

    @AfterAll
    static void stop() throws IOException {
        admin.close();
        server.close();
    }

    @Test
    void eachServedRequestHasACaseAndARowInTheDocs() throws IOException {
        ApiVersionsResponse versions = (ApiVersionsResponse) admin.call(new ApiVersionsRequest.Builder().build());
        Map<ApiKeys, Integer> served = new TreeMap<>();
        versions.data().apiKeys().forEach(api -> served.put(ApiKeys.forId(api.apiKey()), (int) api.maxVersion()));
        Map<ApiKeys, Integer> tested = new TreeMap<>();
        new PermissionCases(data).all().forEach(each -> tested.put(each.api(), each.lastVersion()));
        // Each login of this test begins with this request.
        tested.put(ApiKeys.SASL_HANDSHAKE, (int) ApiKeys.SASL_HANDSHAKE.latestVersion());

        assertThat(tested).isEqualTo(served);
        assertThat(ServedRequestsIT.listedRequests("reference/permissions.md", "ACLs on a server"))
                .containsExactlyInAnyOrderElementsOf(served.keySet());
    }

    @Test
    void userWithoutPermissionsReadsChangesAndLearnsNothing() throws IOException {
        List<Case> existing = new PermissionCases(data).all();
        List<Case> absent = new PermissionCases(data.withPrefix(ABSENT)).all();
        List<String> before = seenByAdmin();

        try (RawClient nobody = RawClient.loggedIn(server, NOBODY)) {
            for (int i = 0; i < existing.size(); i++) {
                data.keepMemberAlive();
                for (int version = existing.get(i).firstVersion();
                        version <= existing.get(i).lastVersion();
                        version++) {
                    assertRefused(nobody, existing.get(i), absent.get(i), version);
                }
            }
        }

        assertThat(seenByAdmin()).isEqualTo(before);
    }

    private static void assertRefused(RawClient client, Case existing, Case absent, int version) throws IOException {
        String label = existing + ", version " + version;
        AbstractResponse response = client.call(existing.request(version));
        String ofAbsent = KafkaResponses.complete(client.call(absent.request(version)), version);

        assertThat(ofAbsent).as(label).doesNotContain(ProtectedResources.PREFIX);
        assertThat(KafkaResponses.complete(response, version).replace(ProtectedResources.PREFIX, ABSENT))
                .as(label)
                .isEqualTo(ofAbsent);
        assertThat(KafkaResponses.json(response, version).findValues("records"))
                .as(label)
                .allMatch(records -> records.asText("").isEmpty());
        if (LISTS.contains(existing.toString())) {
            assertThat(KafkaResponses.errors(response, version)).as(label).isEmpty();
        } else if (!existing.needs().isEmpty() && !hasNoPlaceForAnError(existing, version)) {
            assertThat(KafkaResponses.errors(response, version))
                    .as(label)
                    .isNotEmpty()
                    .isSubsetOf(DENIALS);
        }
    }

    private static boolean hasNoPlaceForAnError(Case request, int version) {
        return (request.api() == ApiKeys.DESCRIBE_LOG_DIRS && version < 3)
                || (request.api() == ApiKeys.ELECT_LEADERS && version == 0);
    }

    @Test
    void requestWithoutALoginClosesTheConnection() throws IOException {
        List<String> before = seenByAdmin();
        Map<Case, RawClient> clients = new LinkedHashMap<>();
        for (Case each : new PermissionCases(data).all()) {
            if (each.api() != ApiKeys.API_VERSIONS && each.api() != ApiKeys.SASL_AUTHENTICATE) {
                RawClient client = RawClient.overTls(server);
                clients.put(each, client);
                client.send(each.request(each.lastVersion()));
                data.keepMemberAlive();
            }
        }

        for (Map.Entry<Case, RawClient> sent : clients.entrySet()) {
            try (RawClient client = sent.getValue()) {
                assertThat(client.isClosedByServer()).as("%s", sent.getKey()).isTrue();
            }
        }
        assertThat(seenByAdmin()).isEqualTo(before);
    }

    /** Returns the complete answers to all requests that read. */
    private static List<String> seenByAdmin() throws IOException {
        data.keepMemberAlive();
        List<String> answers = new ArrayList<>();
        for (Case each : new PermissionCases(data).reads()) {
            // The answer about the quorum has the current time.
            if (each.api() != ApiKeys.DESCRIBE_QUORUM) {
                answers.add(each + ": "
                        + KafkaResponses.json(admin.call(each.request(each.lastVersion())), each.lastVersion()));
            }
        }
        return answers;
    }
}

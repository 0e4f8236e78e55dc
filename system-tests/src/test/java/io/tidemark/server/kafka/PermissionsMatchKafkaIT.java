package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.oracle.KafkaBroker;
import io.tidemark.server.access.SecureServer;
import io.tidemark.server.kafka.PermissionCases.Case;
import io.tidemark.server.kafka.PermissionCases.Need;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Gives Tidemark and a Kafka broker the same ACLs, and compares their answers. Each request is sent by a user with just
 * the permissions that it needs, and by users who lack one of them.
 */
@Nightly
final class PermissionsMatchKafkaIT {
    @TempDir
    static Path directory;

    /** The name of the user for each set of permissions. */
    private static final Map<PermissionSet, String> USERS = new LinkedHashMap<>();

    private static final List<RawClient> CONNECTIONS = new ArrayList<>();

    private static SecureServer server;
    private static KafkaBroker broker;
    private static Cluster ours;
    private static Cluster kafka;

    /** @param denied the user may do everything else with this resource, so no other operation can stand in */
    private record PermissionSet(List<Need> allowed, Optional<Need> denied) {
        static List<PermissionSet> incomplete(Case request) {
            if (request.api() == ApiKeys.WRITE_TXN_MARKERS) {
                // Here one operation on the cluster does stand in for another.
                return List.of(new PermissionSet(List.of(), Optional.empty()));
            }
            return request.needs().stream()
                    .map(need -> new PermissionSet(
                            request.needs().stream()
                                    .filter(other -> !other.equals(need))
                                    .toList(),
                            Optional.of(need)))
                    .toList();
        }

        static PermissionSet complete(Case request) {
            return new PermissionSet(request.needs(), Optional.empty());
        }

        Stream<AclBinding> acls(String user) {
            return Stream.concat(
                    allowed.stream().map(need -> need.acl(user, AclPermissionType.ALLOW)),
                    denied.stream()
                            .flatMap(need -> Stream.of(
                                    need.acl(user, AclPermissionType.DENY),
                                    new Need(AclOperation.ALL, need.type(), need.name())
                                            .acl(user, AclPermissionType.ALLOW))));
        }
    }

    @FunctionalInterface
    private interface Login {
        RawClient as(String user) throws IOException;
    }

    private record Cluster(Login login, ProtectedResources data, List<Case> cases, Map<String, RawClient> clients) {
        static Cluster fill(Login login) throws IOException {
            RawClient admin = login.as(SecureServer.ADMIN);
            CONNECTIONS.add(admin);
            ProtectedResources data = ProtectedResources.create(admin);
            return new Cluster(login, data, new PermissionCases(data).all(), new HashMap<>());
        }

        AbstractResponse call(int index, PermissionSet permissions, int version) throws IOException {
            String user = Objects.requireNonNull(USERS.get(permissions));
            RawClient client = clients.get(user);
            if (client == null) {
                client = login.as(user);
                clients.put(user, client);
                CONNECTIONS.add(client);
            }
            cases.get(index).prepare(client);
            return client.call(cases.get(index).request(version));
        }
    }

    @BeforeAll
    static void start() throws Exception {
        server = SecureServer.start(directory);
        ours = Cluster.fill(user -> RawClient.loggedIn(server, user));
        for (Case each : ours.cases()) {
            Stream.concat(PermissionSet.incomplete(each).stream(), Stream.of(PermissionSet.complete(each)))
                    .forEach(permissions -> USERS.putIfAbsent(permissions, "user" + USERS.size()));
        }
        for (String user : USERS.values()) {
            server.addUser(user);
            ours.data().keepMemberAlive();
        }

        // The member of a group would time out while a slow broker starts.
        CompletableFuture<KafkaBroker> starting = CompletableFuture.supplyAsync(
                () -> KafkaBroker.startWithLogins(SecureServer.ADMIN, USERS.values(), SecureServer::passwordOf));
        while (!starting.isDone()) {
            ours.data().keepMemberAlive();
            Thread.sleep(500);
        }
        broker = starting.join();
        kafka = Cluster.fill(user -> new RawClient(Utils.getPort(broker.bootstrapServers())).logIn(user));

        // The broker checks passwords against its configuration, but must list the same users.
        kafka.data()
                .succeed(new AlterUserScramCredentialsRequestData()
                        .setUpsertions(Stream.concat(Stream.of(SecureServer.ADMIN), USERS.values().stream())
                                .map(ProtectedResources::credential)
                                .toList()));
        List<AclBinding> acls = USERS.entrySet().stream()
                .flatMap(user -> user.getKey().acls(user.getValue()))
                .toList();
        ours.data().addAcls(acls);
        kafka.data().addAcls(acls);
    }

    @AfterAll
    static void stop() throws IOException {
        for (RawClient client : CONNECTIONS) {
            client.close();
        }
        server.close();
        broker.stop();
    }

    @TestFactory
    Stream<DynamicTest> sameAclsGiveTheSameAnswers() {
        return IntStream.range(0, ours.cases().size())
                .mapToObj(
                        index -> DynamicTest.dynamicTest(ours.cases().get(index).toString(), () -> compare(index)));
    }

    private static void compare(int index) throws IOException {
        Case request = ours.cases().get(index);
        ours.data().keepMemberAlive();
        kafka.data().keepMemberAlive();

        List<String> denied = new ArrayList<>();
        for (PermissionSet permissions : PermissionSet.incomplete(request)) {
            sameAnswer(index, permissions, request.firstVersion());
            denied.add(sameAnswer(index, permissions, request.lastVersion()));
        }
        String allowed = sameAnswer(index, PermissionSet.complete(request), request.lastVersion());

        assertThat(denied).as("%s needs each of its permissions", request).doesNotContain(allowed);
    }

    private static String sameAnswer(int index, PermissionSet permissions, int version) throws IOException {
        String answer = KafkaResponses.outline(ours.call(index, permissions, version), version);
        AbstractResponse expected = kafka.call(index, permissions, version);
        // A broker finishes some changes after it has answered.
        long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        while (!KafkaResponses.outline(expected, version).equals(answer)
                && KafkaResponses.errors(expected, version).stream()
                        .anyMatch(error -> error.exception() instanceof RetriableException)) {
            ProtectedResources.pause(end, answer + " in place of " + expected);
            expected = kafka.call(index, permissions, version);
        }
        assertThat(answer)
                .as("%s with %s", ours.cases().get(index), permissions)
                .isEqualTo(KafkaResponses.outline(expected, version));
        return answer;
    }
}

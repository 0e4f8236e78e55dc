package io.tidemark.server.access;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.server.http.SecureHttpClient;
import io.tidemark.wire.AclBatch;
import io.tidemark.wire.WireJson;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Both ports refuse changes that lock out all admins, and ACLs that can never match. */
@Exhaustive
final class RefusedAclChangesIT {
    private static SecureServer secure;
    private static SecureHttpClient http;
    private static Admin kafka;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        secure = SecureServer.start(directory);
        http = SecureHttpClient.of(secure).as(ADMIN);
        kafka = Admin.create(secure.clientSettings(ADMIN));
    }

    @AfterAll
    static void stop() {
        kafka.close();
        secure.close();
    }

    @AfterEach
    void adminHasAllPermissionsAndThereAreNoOthers() throws Exception {
        assertThat(kafka.describeAcls(AclBindingFilter.ANY).values().get()).hasSameElementsAs(Admins.aclsOf(ADMIN));
    }

    @Test
    void lockoutOverHttpIsRefused() {
        assertThat(List.of(
                        post("acls:batch", denial("*", "*")),
                        post("acls:delete", Admins.aclsOf(ADMIN)),
                        http.send("DELETE", "users/admin", "")))
                .allSatisfy(answer -> assertThat(answer.body()).contains("40000", "nobody could change ACLs"));
    }

    @Test
    void lockoutOnKafkasPortIsRefused() {
        for (Future<?> answer : List.of(
                kafka.createAcls(denial("*", "*")).all(),
                kafka.deleteAcls(List.of(AclBindingFilter.ANY)).all(),
                kafka.alterUserScramCredentials(
                                List.of(new UserScramCredentialDeletion(ADMIN, ScramMechanism.SCRAM_SHA_512)))
                        .all())) {
            assertThatThrownBy(answer::get)
                    .hasCauseInstanceOf(PolicyViolationException.class)
                    .hasMessageContaining("nobody could change ACLs");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.0/8, one IP address",
        "localhost, one IP address",
        "0.0.0.0, * for all",
        "::, * for all",
        "224.0.0.1, one IP address",
        "10.*, one IP address",
        "'', one IP address",
        "::1, Write it as 0:0:0:0:0:0:0:1",
        "010.0.0.1, Write it as 10.0.0.1"
    })
    void hostThatNeverMatchesIsRefusedButAStoredOneCanBeRemoved(String host, String advice) {
        List<AclBinding> acls = denial("app", host);

        assertThat(post("acls:batch", acls).body()).contains("40000", advice);
        assertThatThrownBy(kafka.createAcls(acls).all()::get)
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining(advice);

        secure.security().rules().change(store -> store.addAcls(acls));
        assertThat(post("acls:delete", acls).statusCode()).isEqualTo(204);
    }

    private static HttpResponse<String> post(String path, List<AclBinding> acls) {
        return http.send(
                "POST", path, WireJson.tree(new AclBatch(AclJson.write(acls))).toString());
    }

    private static List<AclBinding> denial(String user, String host) {
        return List.of(new AclBinding(
                new ResourcePattern(ResourceType.CLUSTER, Resource.CLUSTER_NAME, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, host, AclOperation.ALTER, AclPermissionType.DENY)));
    }
}

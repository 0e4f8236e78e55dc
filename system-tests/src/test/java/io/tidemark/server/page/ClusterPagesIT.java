package io.tidemark.server.page;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Nightly;
import io.tidemark.server.access.TestCertificates;
import io.tidemark.server.cost.CostRoute;
import io.tidemark.server.http.SecureHttpClient;
import io.tidemark.server.runtime.Release;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The views that need a right on the cluster: users, ACLs, and the overview. */
class ClusterPagesIT extends PageWithLogins {
    @Test
    void adminIsAddedGetsANewPasswordAndIsRemoved() throws IOException {
        String name = unique(MARKUP);
        open(ADMIN, "access");
        typeNewAdmin(name, "first", "first");
        user.looksAt("new-user");
        user.confirm("Add");
        user.sees(".users", name + " admin");
        user.looksAt("access");
        assertThat(statusOfLogin(name, "first")).isEqualTo(200);

        user.click("Change password of " + name);
        user.fill("Password", "zwei ä");
        user.fill("Confirm password", "zwei ä");
        user.confirm("Change");
        assertThat(statusOfLogin(name, "zwei ä")).isEqualTo(200);

        user.click("Remove " + name);
        user.sees("dialog", "This also removes 4 ACLs");
        user.confirm("Remove");
        ConditionWaiter.until(() -> browser.text("main"), text -> !text.contains(name));
        assertThat(statusOfLogin(name, "zwei ä")).isEqualTo(401);
    }

    @ParameterizedTest
    @CsvSource({
        "admin, secret, already a user",
        "*, secret, is reserved",
        "a b, secret, no spaces",
        ".., secret, cannot send the name",
        "bob, other, passwords do not match"
    })
    @Nightly
    void refusedUserChangesNothing(String name, String repeatedPassword, String reason) {
        String before = usersAndAcls();
        open(ADMIN, "access");
        typeNewAdmin(name, "secret", repeatedPassword);

        user.click("Add");

        user.sees("dialog [role=alert]", reason);
        assertThat(usersAndAcls()).isEqualTo(before);
    }

    @Test
    void aclsForAPrefixTakeEffectAndAreRemovedOneByOne() throws IOException {
        String name = unique(MARKUP);
        secure.addUser(name);
        commit(MARKUP + "-app", newTopic("orders", 1), 0, 0);
        open(ADMIN, "access");
        user.fill("Filter ACLs", name);
        user.click("Add ACLs");
        user.fill("User", name);
        user.choose("Resource", "GROUP");
        user.fill("Name", MARKUP + "*");
        user.click("READ");
        user.click("DELETE");
        user.looksAt("new-acl");
        user.confirm("Add");
        assertThat(user.sees(".acls", "2 matching ACLs"))
                .contains(name + " ALLOW READ groups that begin with " + MARKUP);

        user.click("Remove ALLOW DELETE");
        user.confirm("Remove");

        user.sees(".acls", "1 matching ACL");
        assertThat(admin.as(name).json("GET", "consumer-groups", "").at("/data/0/authorized_operations"))
                .extracting(JsonNode::asText)
                .containsExactly("READ", "DESCRIBE");
    }

    @Test
    @Nightly
    void aclForAnUnknownUserGetsAWarningBeforeAndAfterItIsAdded() throws IOException {
        open(ADMIN, "access");
        user.click("Add ACLs");
        for (String known : List.of(ADMIN, "User:" + ADMIN, "*", "jwt:shop")) {
            user.fill("User", known);
            user.fill("Name", "orders");
            assertThat(browser.text("dialog")).doesNotContain("no user");
        }

        user.fill("User", "amdin");
        user.sees("dialog", "There is no user amdin yet.");
        user.looksAt("acl-warning");
        user.click("READ");
        user.confirm("Add");

        user.sees("#done", "Added 1 ACL for amdin. There is no user amdin yet.");
    }

    @Test
    @Nightly
    void aclThatCanMatchNothingIsRefused() {
        String before = usersAndAcls();
        open(ADMIN, "access");
        user.click("Add ACLs");
        user.fill("User", "bob");
        user.fill("Name", "orders, sales");
        user.click("Add");
        user.sees("dialog [role=alert]", "Choose at least one operation.");
        user.click("READ");

        user.click("Add");

        user.sees("dialog [role=alert]", "No topic can match orders, sales.");
        assertThat(usersAndAcls()).isEqualTo(before);
    }

    @Test
    @Nightly
    void ruleThatLocksOutAllAdminsIsRefused() {
        String before = usersAndAcls();
        open(ADMIN, "access");
        typeDenialOfAlter("*");

        user.click("Add");

        user.sees("dialog [role=alert]", "nobody could change ACLs");
        assertThat(usersAndAcls()).isEqualTo(before);
    }

    @Test
    @Nightly
    void userWhoDeniesHerselfTheRightLosesTheButtons() {
        String name = userWho(ResourceType.CLUSTER, Resource.CLUSTER_NAME, AclOperation.ALL);
        open(name, "access");
        typeDenialOfAlter(name);

        user.confirm("Add");

        assertThat(user.sees("main", "A change requires the ALTER permission on the cluster."))
                .contains(name + " DENY ALTER the cluster");
        assertThat(user.buttons()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"access", "overview"})
    @Nightly
    void userWithoutARightOnTheClusterIsToldWhatIsNeeded(String view) {
        String name = userWho(ResourceType.TOPIC, "*", AclOperation.ALL);

        open(name, view);

        assertThat(browser.text("main")).contains("requires the DESCRIBE permission on the cluster");
        assertThat(browser.text("header")).contains("Logged in as " + name).doesNotContain("Users", "Overview");
    }

    @Test
    void overviewShowsTheServerItsCostAndTheEndOfItsCertificate() throws IOException {
        open(userWho(ResourceType.CLUSTER, Resource.CLUSTER_NAME, AclOperation.DESCRIBE), "");

        user.click("Overview");

        assertThat(user.sees("main", secure.server().kafkaAddress()))
                .contains("This server runs Tidemark " + Release.VERSION, "Expires in 89 days", "you pay nothing")
                .doesNotContain("Renew", "$");

        // The key stays, because the browser trusts only that.
        Instant end = secure.security().certificate().current().expiry();
        secure.certificates()
                .openssl("req -x509 -key server.key -days 10 -subj /CN=server -CA ca.pem -CAkey ca.key -out server.pem"
                        + " -addext basicConstraints=CA:FALSE -addext subjectAltName=" + TestCertificates.THIS_MACHINE);
        ConditionWaiter.until(() -> secure.security().certificate().current().expiry(), end::isAfter);
        user.click("Refresh");

        assertThat(user.sees("main", "Expires in 9 days")).contains("Renew it now");
        user.looksAt("overview");
    }

    @Test
    @Nightly
    void overviewShowsWhoIsThrottled() throws IOException {
        String name = unique(MARKUP);
        String records = "topics/" + newTopic("orders", 1) + "/records";
        secure.addUser(name);
        secure.allow(name, AclOperation.WRITE, ResourceType.TOPIC, "*");
        admin.send("POST", "quotas:alter", "{'user_name':'" + name + "','producer_byte_rate':2}");
        open(ADMIN, "overview");
        user.sees("main", "No client was throttled in the last hour");

        admin.as(name).json("POST", records, "{'value':{'type':'STRING','data':'" + "x".repeat(2_000) + "'}}");
        user.click("Refresh");

        user.sees("main", name + " all writes 2 B/s now");
        user.looksAt("throttled");
    }

    @Test
    @Nightly
    void readerAboveItsQuotaWaitsForItsRecordsAndForTheLiveView() throws IOException {
        String name = unique("reader");
        String topic = newTopic("orders", 1);
        String records = "topics/" + topic + "/records";
        String quota = "{'user_name':'" + name + "','consumer_byte_rate':%s}";
        String clearNotice = "document.getElementById('notice').textContent = ''";
        secure.addUser(name);
        secure.allow(name, AclOperation.READ, ResourceType.TOPIC, "*");
        admin.json("POST", records, "{'value':{'type':'STRING','data':'green tea'}}");
        open(name, "");
        admin.send("POST", "quotas:alter", quota.formatted(1));
        admin.as(name).get(records);

        browser.run("location.hash = '#/topics/" + topic + "'");
        user.sees("#notice", "You have exceeded your read quota");
        user.looksAt("over-quota");
        admin.send("POST", "quotas:alter", quota.formatted("null"));
        user.sees("main", "green tea");

        admin.send("POST", "quotas:alter", quota.formatted(1));
        admin.as(name).get(records);
        browser.run(clearNotice);
        user.click("Follow live");
        user.sees("#notice", "You have exceeded your read quota");
        admin.send("POST", "quotas:alter", quota.formatted("null"));
        user.sees("main", "Waiting");
        admin.json("POST", records, "{'value':{'type':'STRING','data':'black tea'}}");
        user.sees("main", "black tea");
        browser.run(clearNotice);
    }

    /** Servers need minutes on AWS for such a bill. So this takes the answer that {@code CostRouteTest} expects. */
    @Test
    @Nightly
    void billOfTwoServersHasTheFiguresOfTheCommand() throws IOException {
        open(ADMIN, "overview");
        try (InputStream file = CostRoute.class.getResourceAsStream("two-servers.json")) {
            String cost = new String(file.readAllBytes(), UTF_8).replace("billing", MARKUP);
            browser.run(
                    "import('/ui/cost.js').then(view => document.querySelector('main').replaceChildren(...view.costCards("
                            + cost + ")))");
        }

        assertThat(user.sees("main", "Total $86.72 $71.94"))
                .contains(
                        "seals $59.13 $44.35",
                        "b:9092 $25.95 2 minutes 15 4",
                        "saves $29.12 a month: it costs $31.32 instead of $60.44",
                        "write_units = 60, read_units = 30",
                        "less than a day",
                        MARKUP + " 127.0.0.1 waits for each response");
        user.looksAt("bill");
    }

    @Test
    @Nightly
    void newPasswordOfARemovedUserIsRefused() {
        String name = unique("gone");
        secure.addUser(name);
        open(ADMIN, "access");
        user.click("Change password of " + name);
        user.fill("Password", "a new password");
        user.fill("Confirm password", "a new password");
        admin.send("DELETE", "users/" + name, "");

        user.click("Change");

        user.sees("dialog [role=alert]", "There is no such user");
        assertThat(admin.get("users").body()).doesNotContain(name);
    }

    private void typeDenialOfAlter(String name) {
        user.click("Add ACLs");
        user.fill("User", name);
        user.choose("Permission", "DENY");
        user.choose("Resource", "CLUSTER");
        user.click("ALTER");
    }

    private void typeNewAdmin(String name, String password, String repeated) {
        user.click("Add user");
        user.fill("Name", name);
        user.fill("Password", password);
        user.fill("Confirm password", repeated);
        user.click("Admin");
    }

    private int statusOfLogin(String name, String password) {
        return admin.with("Authorization", SecureHttpClient.basic(name, password))
                .get("users")
                .statusCode();
    }

    private String usersAndAcls() {
        return admin.get("users").body() + admin.get("acls").body();
    }
}

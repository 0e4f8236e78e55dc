package io.tidemark.server.page;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.server.access.SecureServer;
import io.tidemark.server.http.SecureHttpClient;
import java.net.URI;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses the web page as a user who may read one topic, write another, and nothing else. Needs Chromium. */
class WebPageLoginIT {
    private static SecureServer secure;
    private static SecureHttpClient admin;
    private static HeadlessBrowser browser;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        Optional<Path> program = HeadlessBrowser.find();
        if (program.isEmpty()) {
            System.err.println("NOT TESTED: the web page with a login. Install chromium, or set CHROMIUM.");
        }
        assumeTrue(program.isPresent(), "there is no Chromium");
        secure = SecureServer.start(directory);
        admin = SecureHttpClient.of(secure).as(ADMIN);
        for (String topic : List.of("orders", "inbox", "salaries")) {
            admin.json("POST", "topics", "{'topic_name':'" + topic + "'}");
            write(topic, "first of " + topic);
            admin.json(
                    "POST",
                    "consumer-groups/billing/offsets:reset",
                    "{'topic_name':'" + topic + "','partition_id':0,'offset':0}");
        }
        secure.addUser("alice");
        secure.allow("alice", AclOperation.READ, ResourceType.TOPIC, "orders");
        secure.allow("alice", AclOperation.WRITE, ResourceType.TOPIC, "inbox");
        secure.allow("alice", AclOperation.READ, ResourceType.GROUP, "billing");
        byte[] key = secure.security()
                .certificate()
                .current()
                .chain()
                .get(0)
                .getPublicKey()
                .getEncoded();
        String pin = Base64.getEncoder()
                .encodeToString(MessageDigest.getInstance("SHA-256").digest(key));
        browser = HeadlessBrowser.start(
                program.get(), directory.resolve("profile"), "--ignore-certificate-errors-spki-list=" + pin);
        // The browser remembers this login as if it had been typed into its dialog.
        String login = "https://alice:" + SecureServer.passwordOf("alice") + "@";
        browser.open(URI.create(secure.server().url().toString().replace("https://", login) + "/"), 1200, 800);
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
            secure.close();
        }
    }

    @AfterEach
    void pageHasNoErrorsAndAsksForNothingForbidden() {
        assertThat(browser.exceptions()).isEmpty();
        assertThat(browser.text("#notice")).isEmpty();
        assertThat(admin.get("/metrics").body()).contains("tidemark_denied_requests_total{port=\"http\"} 0");
    }

    private static void write(String topic, String value) {
        admin.json("POST", "topics/" + topic + "/records", "{'value':{'type':'STRING','data':'" + value + "'}}");
    }

    private static void open(String path, int width) {
        browser.open(URI.create(secure.server().url() + path), width, 800);
    }

    private static void awaitText(String selector, String text) {
        browser.await("document.querySelector(`" + selector + "`)?.innerText.includes(`" + text + "`)");
    }

    @Test
    void listNamesTheUserAndOnlyHerTopics() {
        open("/", 1200);

        assertThat(browser.text("header")).contains("Logged in as alice");
        assertThat(browser.text("main")).contains("orders", "inbox").doesNotContain("salaries", "…");
    }

    @Test
    void readerSeesRecordsAndFollowsNewOnes() {
        open("/#/topics/orders", 1200);
        assertThat(browser.text(".records tbody")).contains("first of orders");
        assertThat(browser.run("import('/ui/api.js').then((api) => api.curlGet(['/topics']))")
                        .asText())
                .startsWith("curl -s -u 'alice' 'https://");

        browser.run(
                "[...document.querySelectorAll('#panel-0 button')].find((b) => /Live|Follow/.test(b.textContent)).click()");
        awaitText("#panel-0 [role=status]", "Waiting for new records");
        write("orders", "second of orders");
        awaitText(".records tbody", "second of orders");

        browser.click("#tab-4");
        assertThat(browser.text("#panel-4"))
                .contains("needs the permission DESCRIBE_CONFIGS")
                .doesNotContain("Delete");
    }

    @Test
    void writerWritesButSeesNoRecords() {
        open("/#/topics/inbox", 390);
        assertThat(browser.text("#panel-0")).contains("needs the permission READ");

        browser.click("#tab-1");
        browser.click("#panel-1 textarea");
        browser.type("hello");
        browser.click("#panel-1 .toolbar button");

        awaitText("#panel-1 [role=status]", "Stored in partition 0 at offset 1");
    }

    @Test
    void groupShowsOnlyTheTopicsThatTheUserMaySee() {
        open("/#/groups/billing", 1200);

        assertThat(browser.text("main")).contains("orders", "inbox").doesNotContain("salaries");
    }
}

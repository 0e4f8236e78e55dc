package io.tidemark.server.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Uses the web page as a user who may read one topic, write another, and nothing else. Needs Chromium. */
@Nightly
class WebPageLoginIT extends PageWithLogins {
    @BeforeAll
    void addAlice() {
        for (String topic : List.of("orders", "inbox", "salaries")) {
            admin.json("POST", "topics", "{'topic_name':'" + topic + "'}");
            write(topic, "first of " + topic);
            commit("billing", topic, 0, 0);
        }
        secure.addUser("alice");
        secure.allow("alice", AclOperation.READ, ResourceType.TOPIC, "orders");
        secure.allow("alice", AclOperation.WRITE, ResourceType.TOPIC, "inbox");
        secure.allow("alice", AclOperation.READ, ResourceType.GROUP, "billing");
    }

    @Test
    void listNamesTheUserAndOnlyHerTopics() {
        open("alice", "");

        assertThat(browser.text("header")).contains("Logged in as alice");
        assertThat(browser.text("main")).contains("orders", "inbox").doesNotContain("salaries", "…", "New topic");
    }

    @Test
    void readerSeesRecordsAndFollowsNewOnes() {
        open("alice", "topics/orders");
        assertThat(browser.text(".records tbody")).contains("first of orders");
        assertThat(browser.run("import('/ui/api.js').then((api) => api.curlGet(['/topics']))")
                        .asText())
                .startsWith("curl -s -u 'alice' 'https://");

        browser.run(
                "[...document.querySelectorAll('#panel-0 button')].find((b) => /Live|Follow/.test(b.textContent)).click()");
        user.sees("#panel-0 [role=status]", "Waiting for new records");
        write("orders", "second of orders");
        user.sees(".records tbody", "second of orders");

        browser.click("#tab-4");
        assertThat(browser.text("#panel-4"))
                .contains("requires the DESCRIBE_CONFIGS permission")
                .doesNotContain("Delete");
    }

    @Test
    void writerWritesButSeesNoRecords() {
        open("alice", "topics/inbox");
        browser.resize(390, 800);
        assertThat(browser.text("#panel-0")).contains("requires the READ permission");

        browser.click("#tab-1");
        // The subjects arrive later, and then move the button.
        browser.await("document.querySelector('.write .pair option')");
        browser.click("#panel-1 textarea");
        browser.type("hello");
        browser.click("#panel-1 .toolbar button");

        user.sees("#panel-1 [role=status]", "Stored in partition 0 at offset 1");
    }

    @Test
    void groupShowsOnlyTheTopicsThatTheUserMaySee() {
        open("alice", "groups/billing");

        assertThat(browser.text("main")).contains("orders", "inbox").doesNotContain("salaries");
    }
}

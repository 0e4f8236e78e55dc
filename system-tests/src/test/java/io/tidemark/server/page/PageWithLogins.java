package io.tidemark.server.page;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.api.json.RestResourcePathAndName;
import io.tidemark.server.access.SecureServer;
import io.tidemark.server.http.SecureHttpClient;
import java.net.URI;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Gives a test class its own server with logins, and a browser. Needs Chromium. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class PageWithLogins {
    /** A part of each name that may have it. It also has the characters that mean something in a URL. */
    static final String MARKUP = "<u>x</u>&lt;%2F?#+";

    SecureServer secure;
    SecureHttpClient admin;
    HeadlessBrowser browser;
    PageUser user;

    private final List<String> pathsToDelete = new ArrayList<>();
    private int names;
    private String loggedIn = "";
    private double expectedDenials;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        Optional<Path> program = HeadlessBrowser.find();
        if (program.isEmpty()) {
            System.err.println("NOT TESTED: the web page with a login. Install chromium, or set CHROMIUM.");
        }
        assumeTrue(program.isPresent(), "there is no Chromium");
        secure = SecureServer.start(directory);
        admin = SecureHttpClient.of(secure).as(ADMIN);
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
        user = new PageUser(browser);
    }

    @AfterAll
    void stop() {
        if (browser != null) {
            browser.close();
            secure.close();
        }
    }

    @AfterEach
    void endTest() {
        try {
            pageHasNoErrorsAndAsksForNothingForbidden();
        } finally {
            browser.closeTab();
            pathsToDelete.forEach(path -> admin.send("DELETE", path, ""));
            pathsToDelete.clear();
        }
    }

    /** Deletes a resource once the page is closed. An open page may still ask for it, and would report the 404. */
    void deleteAfterwards(String path) {
        pathsToDelete.add(path);
    }

    private void pageHasNoErrorsAndAsksForNothingForbidden() {
        assertThat(browser.exceptions()).isEmpty();
        assertThat(browser.text("#notice")).isEmpty();
        assertThat(user.texts("u")).as("names that have become markup").isEmpty();
        assertThat(admin.get("/metrics").body())
                .contains("tidemark_denied_requests_total{port=\"http\"} " + expectedDenials);
    }

    void expectOneDenial() {
        expectedDenials++;
    }

    /** Opens a view, such as {@code groups/billing}. The browser takes the login as if it were typed into its dialog. */
    void open(String name, String view) {
        String url = secure.server().url() + "/#/" + view;
        if (!name.equals(loggedIn)) {
            browser.forgetLogins();
            url = url.replace(
                    "https://", "https://" + encode(name) + ":" + encode(SecureServer.passwordOf(name)) + "@");
            loggedIn = name;
        }
        browser.open(URI.create(url), 1366, 860);
    }

    static String encode(String name) {
        return RestResourcePathAndName.encode(name);
    }

    /** Returns a name that no other test has. */
    String unique(String prefix) {
        return "%s-%02d".formatted(prefix, ++names);
    }

    /** Adds a user who may do only this, and returns the name. */
    String userWho(ResourceType type, String resource, AclOperation... operations) {
        String name = unique("<u>ann");
        secure.addUser(name);
        for (AclOperation operation : operations) {
            secure.allow(name, operation, type, resource);
        }
        return name;
    }

    /** Creates a topic that keeps its records forever, and returns its name. */
    String newTopic(String prefix, int partitions) {
        String topic = unique(prefix);
        admin.json(
                "POST",
                "topics",
                "{'topic_name':'" + topic + "','partitions_count':" + partitions
                        + ",'configs':[{'name':'retention.ms','value':'-1'}]}");
        return topic;
    }

    void write(String topic, String value) {
        admin.json("POST", "topics/" + topic + "/records", "{'value':{'type':'STRING','data':'" + value + "'}}");
    }

    void commit(String group, String topic, int partition, long offset) {
        admin.json(
                "POST",
                "consumer-groups/" + encode(group) + "/offsets:reset",
                "{'topic_name':'%s','partition_id':%d,'offset':%d}".formatted(topic, partition, offset));
    }
}

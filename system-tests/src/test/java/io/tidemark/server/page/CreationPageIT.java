package io.tidemark.server.page;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Nightly;
import java.io.IOException;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the forms that create a queue, a subscription or a schema, and the units in configs. */
final class CreationPageIT extends PageWithLogins {
    private static final String PROBLEM = "dialog [role=alert]";
    private static final String SCHEMA = "{\"type\":\"record\",\"name\":\"Order\",\"fields\":[%s]}";

    private String topic;

    @BeforeEach
    void createTopic() {
        topic = newTopic("orders", 1);
    }

    @Test
    void queueIsCreatedAtTheOldestRecordAndOnlyOnce() throws IOException {
        write(topic, "tea");
        String group = unique("packers");
        fillConsumer(ADMIN, "queue", group);
        user.choose("Begin with", "earliest");
        user.looksAt("new-queue");

        user.confirm("Create");

        assertThat(user.sees("main", "1 record behind")).contains("dlq." + group);
        JsonNode queue = admin.json("GET", "topics/" + topic + "/queues/" + group, "");
        assertThat(queue.path("retry_backoff_ms").intValue()).isEqualTo(10_000);
        fillConsumer(ADMIN, "queue", group);
        user.click("Create");
        user.sees(PROBLEM, "has a queue with this name already");
    }

    @Test
    @Nightly
    void userWithoutTheGroupLearnsWhatAQueueNeeds() {
        fillConsumer(userWho(ResourceType.TOPIC, topic, AclOperation.READ), "queue", "not-mine");

        user.click("Create");

        user.sees(PROBLEM, "needs the permission READ");
    }

    @Test
    void subscriptionIsCreatedWithExactFiltersAndNeverReplaced() throws IOException {
        String filters = "[{\"value\":{\"id\":[1766000000123456789]}}]";
        fillSubscription("[], \"tries\": 1");
        user.click("Create");
        user.sees(PROBLEM, "must be a JSON list");
        user.fill("Filters", filters);
        user.looksAt("new-subscription");

        user.confirm("Create");

        user.sees("main", "active · 0 records behind");
        fillSubscription("[]");
        user.click("Create");
        user.sees(PROBLEM, "has a subscription with this name already");
        assertThat(admin.json("GET", "topics/" + topic + "/subscriptions/mailer", "")
                        .path("filters"))
                .hasToString(filters);
    }

    @Test
    void schemaIsRegisteredAndGetsOnlyACompatibleVersion() throws IOException {
        open(ADMIN, "schemas");
        user.click("Register schema");
        user.fill("Subject", topic + "-value");
        fillSchema("");
        user.looksAt("new-schema");
        browser.click("dialog .toolbar button:last-child");
        user.sees(".subtitle", "Avro · 1 version");

        user.click("New version");
        fillSchema("{\"name\":\"item\",\"type\":\"string\"}");
        user.click("Register");
        user.sees(PROBLEM, "compatible");
        fillSchema("{\"name\":\"item\",\"type\":\"string\",\"default\":\"tea\"}");
        user.confirm("Register");

        assertThat(user.sees("main", "2 versions")).contains("tea");
        open(userWho(ResourceType.TOPIC, topic, AclOperation.READ), "schemas/" + topic + "-value");
        user.sees("main", "2 versions");
        assertThat(user.buttons()).doesNotContain("New version…");
    }

    @ParameterizedTest
    @CsvSource({
        "retention.ms, 30d, for 30 days, 2592000000",
        "retention.ms, 1h 30min, for 90 minutes, 5400000",
        "retention.ms, forever, kept forever, -1",
        "retention.bytes, 1.5GiB, per partition, 1610612736"
    })
    @Nightly
    void configTakesTheUnitsOfTheCommands(String name, String typed, String preview, String stored) {
        open(ADMIN, "topics/" + topic);
        user.click("Settings");
        user.click("Edit " + name);
        browser.type(typed);
        user.sees("dialog .effect", preview);

        user.confirm("Save");

        assertThat(config(topic, name)).isEqualTo(stored);
    }

    @Test
    @Nightly
    void newTopicTakesARetentionAndRefusesAnUnknownUnit() {
        String name = unique("kept");
        open(ADMIN, "");
        user.click("New topic");
        user.fill("Name", name);
        user.fill("Retention", "3 months");
        user.click("Create");
        user.sees(PROBLEM, "retention.ms");
        user.fill("Retention", "30d");

        user.confirm("Create");

        assertThat(config(name, "retention.ms")).isEqualTo("2592000000");
    }

    private String config(String ofTopic, String name) {
        return admin.json("GET", "topics/" + ofTopic + "/configs/" + name, "")
                .path("value")
                .asText();
    }

    private void fillConsumer(String login, String kind, String name) {
        open(login, kind + "s");
        user.click("New " + kind);
        user.fill("Name", name);
        browser.run("document.querySelector('dialog select').value = '" + topic + "'");
    }

    /** The topic gets no records, so nothing calls the function. */
    private void fillSubscription(String filters) {
        fillConsumer(ADMIN, "subscription", "mailer");
        user.fill("Function", browser.run("location.origin").textValue() + "/unused");
        user.fill("Filters", filters);
    }

    private void fillSchema(String fields) {
        browser.run("(e => { e.focus(); e.select(); })(document.querySelector('dialog textarea'))");
        browser.type(SCHEMA.formatted(fields));
    }
}

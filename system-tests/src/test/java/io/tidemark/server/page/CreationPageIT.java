package io.tidemark.server.page;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Nightly;
import java.io.IOException;
import java.util.List;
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
        user.choose("Start from", "earliest");
        user.looksAt("new-queue");

        user.confirm("Create");

        assertThat(user.sees("main", "1 record behind")).contains("dlq." + group);
        JsonNode queue = admin.json("GET", "topics/" + topic + "/queues/" + group, "");
        assertThat(queue.path("retry_backoff_ms").intValue()).isEqualTo(10_000);
        fillConsumer(ADMIN, "queue", group);
        user.sees("dialog", "keeps them"); // this text moves the button
        user.click("Create");
        user.sees(PROBLEM, "already has a queue with this name");
    }

    @Test
    @Nightly
    void userWithoutTheGroupLearnsWhatAQueueNeeds() {
        String worker = userWho(ResourceType.TOPIC, topic, AclOperation.READ);
        secure.allow(worker, AclOperation.READ, ResourceType.GROUP, "mine");
        fillConsumer(worker, "queue", "not-mine");

        user.click("Create");

        user.sees(PROBLEM, "requires the READ permission");
    }

    @Test
    void subscriptionIsCreatedWithExactFiltersAndNeverReplaced() throws IOException {
        String filters = "[{\"value\":{\"id\":[1766000000123456789]}}]";
        fillSubscription("[], \"tries\": 1");
        user.click("Create");
        user.sees(PROBLEM, "must be a JSON array");
        user.fill("Filters", filters);
        user.looksAt("new-subscription");

        user.confirm("Create");

        user.sees("main", "active · 0 records behind");
        fillSubscription("[]");
        user.click("Create");
        user.sees(PROBLEM, "already has a subscription with this name");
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
        "retention.ms, 1y, for 1 year, 31536000000",
        "retention.ms, 30D, for 30 days, 2592000000",
        "retention.ms, Forever, kept forever, -1",
        "retention.bytes, 1.5GiB, per partition, 1610612736"
    })
    @Nightly
    void configTakesTheUnitsOfTheCommands(String name, String typed, String preview, String stored) {
        open(ADMIN, "topics/" + topic);
        user.click("Settings");
        user.click("Edit " + name);
        browser.type(typed);
        user.sees("dialog .effect", preview);

        user.click("Save");

        user.sees("#done", "Saved");
        assertThat(config(topic, name)).isEqualTo(stored);
    }

    @ParameterizedTest
    @CsvSource({
        "30, must be a whole number with a unit",
        "1.5d, must be a whole number with a unit",
        "6M, can mean months or minutes"
    })
    @Nightly
    void unclearTimeIsRefusedWithTheUnits(String typed, String reason) {
        open(ADMIN, "topics/" + topic + "?tab=settings");
        user.click("Edit retention.ms");
        browser.type(typed);

        user.click("Save");

        user.sees(PROBLEM, reason);
        assertThat(config(topic, "retention.ms")).isEqualTo("-1");
    }

    @Test
    @Nightly
    void queueWithAUsedNameShowsTheSettingsThatItsGroupKeeps() throws IOException {
        String group = unique("used");
        String path = "topics/" + topic + "/queues/" + group;
        admin.json("PUT", path, "{'retry_backoff_ms':3000}");
        admin.send("DELETE", path, "");
        fillConsumer(ADMIN, "queue", group);

        user.sees("dialog", "keeps them: dead letters in dlq." + group + ", and a retry backoff of 3 seconds");

        assertThat(user.texts("dialog .check")).isEmpty();
        user.looksAt("used-queue");
        admin.send(
                "POST",
                "groups/" + group + "/configs:alter",
                "{'data':[{'name':'tidemark.retry.backoff.ms','value':'0'}]}");
        user.click("Create");
        assertThat(user.sees("dialog", "differ from those that the form showed"))
                .contains("no retry backoff");
        user.confirm("Create");
        assertThat(admin.json("GET", path, "").path("retry_backoff_ms").asInt(-1))
                .isZero();
    }

    @Test
    @Nightly
    void tickedBoxGivesAWaitToAGroupThatHasAQueueWithoutOne() {
        String group = unique("hasty");
        String other = unique("other");
        admin.json("POST", "topics", "{'topic_name':'" + other + "'}");
        admin.json("PUT", "topics/" + other + "/queues/" + group, "{'dead_letters':false}");
        admin.send(
                "POST",
                "groups/" + group + "/configs:alter",
                "{'data':[{'name':'tidemark.retry.backoff.ms','operation':'DELETE'}]}");
        fillConsumer(ADMIN, "queue", group);
        user.click("Send failed records");

        user.confirm("Create");

        user.sees("#done", "a retry backoff of 10 seconds");
    }

    @Test
    @Nightly
    void newQueueHasNeitherSettingIfItsBoxesAreOff() {
        fillConsumer(ADMIN, "queue", unique("bare"));
        user.click("Send failed records");
        user.click("Back off before");

        user.confirm("Create");

        user.sees("#done", "with no dead letters, and no retry backoff");
    }

    @Test
    @Nightly
    void readerIsOfferedNoForm() {
        admin.json(
                "POST",
                "topics/" + topic + "/records",
                "{'value':{'type':'JSONSCHEMA','subject':'shared','schema':'{}','data':1}}");
        String reader = userWho(ResourceType.TOPIC, topic, AclOperation.READ, AclOperation.DESCRIBE_CONFIGS);

        for (String view : List.of("", "groups", "subscriptions", "queues", "schemas", "schemas/shared", "tables")) {
            open(reader, view);
            assertThat(user.buttons()).as(view).noneMatch(button -> button.endsWith("…"));
        }
        for (String tab : List.of("write", "partitions", "consumers", "settings", "table")) {
            open(reader, "topics/" + topic + "?tab=" + tab);
            assertThat(user.texts("[role=tabpanel] :is(form, button)")).as(tab).isEmpty();
        }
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

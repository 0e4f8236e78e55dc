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

/** The list of topics, their configs, and the search in their records. */
class TopicsPageIT extends PageWithLogins {
    private static final String STATUS = "#panel-0 [role=status]";

    private String topic;

    @BeforeEach
    void addTopic() {
        topic = newTopic("orders", 1);
    }

    @Test
    @Nightly
    void filterFindsInternalTopicsOnlyOnRequest() throws IOException {
        String ordinary = newTopic("consumer.prices", 1);
        newTopic("x".repeat(240), 1);
        admin.json("POST", "topics", "{'topic_name':'tidemark-loads'}");
        commit("billing", topic, 0, 0);
        open(ADMIN, "");
        user.looksAt("topics");

        browser.press("/");
        browser.type("CONSUMER");
        assertThat(user.texts("tbody th")).containsExactly(ordinary);
        user.click("Show 2 internal topics");

        assertThat(user.texts("tbody th")).containsExactlyInAnyOrder(ordinary, "__consumer_offsets");
    }

    @Test
    @Nightly
    void storedSizeStandsNextToTheSizeAfterACompressedMerge() throws IOException {
        // With these configs, maintenance merges at once.
        admin.send("POST", "topics/" + topic + "/configs:alter", """
                {'data':[{'name':'tidemark.segment.compression','value':'zstd'},
                         {'name':'cleanup.policy','value':'compact'},{'name':'segment.ms','value':'1'}]}""");
        admin.json(
                "POST",
                "topics/" + topic + "/records",
                "{'key':{'type':'STRING','data':'k'},'value':{'type':'STRING','data':'" + "tea ".repeat(5_000) + "'}}");
        admin.json("POST", "/2015-03-31/functions/maintenance/invocations", "{'topics':['" + topic + "']}");
        JsonNode partition = admin.json("GET", "topics/" + topic + "/partitions/0", "");
        String stored = partition.required("stored_bytes").asInt() + " B";
        assertThat(partition.required("stored_bytes").asInt()).isLessThan(1_000);

        open(ADMIN, "topics/" + topic + "?tab=partitions");

        user.sees(".partitions", "Size Stored");
        user.sees(".partitions", "KB " + stored);
        user.sees("main", "KB, stored as " + stored);
        user.looksAt("stored-size");
    }

    @Test
    void topicIsCreatedAfterAnInvalidNameIsCorrected() {
        open(ADMIN, "");
        user.click("New topic");
        user.fill("Name", MARKUP);
        user.click("Create");
        user.sees("dialog [role=alert]", "name");

        user.fill("Name", "fresh");
        user.confirm("Create");

        user.sees("h1", "Topics / fresh");
    }

    @Test
    void configIsSetAndReturnedToItsDefault() throws IOException {
        write(topic, "tea");
        open(userWho(ResourceType.TOPIC, topic, AclOperation.DESCRIBE, AclOperation.ALTER_CONFIGS), "topics/" + topic);
        user.click("Settings");
        user.looksAt("settings");
        user.click("Edit retention.ms");
        browser.type("36h");
        user.sees("dialog", "records kept for 36 hours");
        user.looksAt("config");
        browser.press("Enter");
        user.confirm("Continue");
        user.sees(".subtitle", "records kept for 36 hours");
        assertThat(retention().path("value").asText()).isEqualTo("129600000");

        user.click("Edit retention.ms");
        user.click("Use the default: forever");
        user.sees("dialog", "records kept forever");
        user.confirm("Save");

        user.sees(".configs", "retention.ms forever default");
        assertThat(retention().path("is_default").asBoolean()).isTrue();
    }

    @Test
    void protectedTopicSaysWhyItCannotBeDeleted() {
        open(ADMIN, "topics/" + topic);
        user.click("Settings");
        browser.click(".settings summary");
        user.click("Edit tidemark.delete.protection");
        browser.type("true");

        user.confirm("Save");

        user.sees(".deletion", "cannot be deleted while tidemark.delete.protection is true");
    }

    @Test
    @Nightly
    void configThatKafkaDoesNotHaveCanBeSet() {
        open(ADMIN, "topics/" + topic);
        user.click("Settings");
        browser.click(".settings summary");
        user.click("Edit tidemark.commit.immediate");
        browser.type("true");

        user.confirm("Save");

        user.sees(".configs", "tidemark.commit.immediate true set");
    }

    @Test
    @Nightly
    void longScanForAKeyNamesTheKeyIndex() throws IOException {
        String record = "{'key':{'type':'STRING','data':'%s'},'value':{'type':'STRING','data':'%s'}}";
        admin.json("POST", "topics/" + topic + "/records", record.formatted("a", "tea"));
        for (int i = 0; i < 90; i++) {
            admin.json("POST", "topics/" + topic + "/records", record.formatted("b", "x".repeat(1_000_000)));
        }
        open(ADMIN, "topics/" + topic + "?search=key%3Da");
        user.sees(STATUS, "1 matching record");
        user.sees(".index-hint:not([hidden])", "set tidemark.key.index to true");
        user.looksAt("key-scan");
        admin.send("DELETE", "topics/" + topic, "");
    }

    @Test
    @Nightly
    void keyIndexCanBeSwitchedOnAndSaysWhatItCovers() throws IOException {
        admin.json("POST", "topics/" + topic + "/records", "{'partition_id':0}");
        open(ADMIN, "topics/" + topic);
        user.click("Settings");
        user.sees(".settings", "Key index: off");
        user.click("Edit tidemark.key.index");
        browser.type("true");
        user.confirm("Save");

        user.sees(".settings", "Key index: up to date. Offsets: 1 recent.");
        user.looksAt("key-index");
    }

    @Test
    @Nightly
    void invalidConfigIsRefusedWithItsReason() {
        open(ADMIN, "topics/" + topic);
        user.click("Settings");
        user.click("Edit retention.ms");
        browser.type(MARKUP);

        user.click("Save");

        user.sees("dialog [role=alert]", "retention.ms");
        assertThat(retention().path("value").asText()).isEqualTo("-1");
    }

    @Test
    @Nightly
    void userWhoMayOnlySeeConfigsGetsNoButtons() {
        open(
                userWho(ResourceType.TOPIC, topic, AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS),
                "topics/" + topic);

        for (int tab : List.of(4, 5)) {
            browser.click("#tab-" + tab);
            user.sees("#panel-" + tab, "requires the ALTER_CONFIGS permission");
            assertThat(user.buttons()).isEmpty();
        }
    }

    @Test
    @Nightly
    void searchIgnoresCaseOnRequestAndMarksMatchesAlsoDeepInAValue() throws IOException {
        write(topic, "İß <u>Ärger (.*) and <u>ärger (.*)");
        write(topic, "{\\'note\\':\\'" + "tea ".repeat(500) + "<U>ÄRGER (.*)\\'}");
        write(topic, "<u>ärger (none)");
        open(ADMIN, "topics/" + topic);
        user.fill("Search", "<u>ärger (.*)");
        user.sees(STATUS, "1 matching record");
        assertThat(user.texts("mark")).containsExactly("<u>ärger (.*)");

        user.click("Ignore case");

        user.sees(STATUS, "2 matching records");
        open(ADMIN, browser.run("location.hash.slice(2)").textValue());
        assertThat(user.texts("mark")).containsExactly("<U>ÄRGER (.*)", "<u>Ärger (.*)", "<u>ärger (.*)");
        user.looksAt("search");
        user.click("Full record");
        user.sees(".records pre mark", "<U>ÄRGER (.*)");
    }

    @Test
    @Nightly
    void searchFindsDecodedValuesAndHeaders() throws IOException {
        String schema = "{\\'type\\':\\'map\\',\\'values\\':\\'long\\'}";
        admin.json(
                "POST",
                "topics/" + topic + "/records",
                "{'value':{'type':'AVRO','schema':'" + schema + "','data':{'id':4711}}}");
        admin.json(
                "POST",
                "topics/" + topic + "/records",
                "{'value':{'type':'STRING','data':'tea'},'headers':[{'name':'order','text':'no. 4711'}]}");
        write(topic, "4712");
        open(ADMIN, "topics/" + topic);

        user.fill("Search", "4711");

        user.sees(STATUS, "2 matching records");
        assertThat(user.texts("mark")).containsExactly("4711", "4711");
    }

    @Test
    @Nightly
    void liveViewIgnoresCaseAndItsButtonIsReadableUnderThePointer() throws IOException {
        open(ADMIN, "topics/" + topic + "?search=tea&ignore_case=true");
        user.click("Follow live");
        user.sees(STATUS, "Waiting");
        user.hover("Stop");
        user.looksAt("live");

        write(topic, "coffee");
        write(topic, "green TEA");

        user.sees(STATUS, "1 new record, last arrived first");
        assertThat(user.texts("mark")).containsExactly("TEA");
    }

    @ParameterizedTest
    @CsvSource({
        "AAAAKg==, 00 00 00 2a",
        "AAAA/w==, 00 00 00 ff",
        "AUFCQw==, 01 41 42 43",
        "G1szMW1yZWQ=, \\x1b[31mred",
        "w6l0w6k=, été"
    })
    @Nightly
    void bytesAreReadableInKeyValueAndHeader(String base64, String shown) {
        admin.json(
                "POST",
                "topics/" + topic + "/records",
                "{'key':{'type':'BINARY','data':'$'},'value':{'type':'BINARY','data':'$'},'headers':[{'name':'h','value':'$'}]}"
                        .replace("$", base64));

        open(ADMIN, "topics/" + topic);

        assertThat(user.texts(".records span")).containsExactly(shown, shown, shown);
    }

    @Test
    @Nightly
    void phoneReachesTheFoldedControls() throws IOException {
        write(topic, "tea");
        open(ADMIN, "topics/" + topic);
        browser.resize(375, 860);
        assertThat(user.texts("button:not([role=tab], .bars *, .opener)")).containsExactly("Menu", "Times", "Options");

        List.of("Menu", "Times", "Options").forEach(user::click);

        assertThat(user.texts("a, button")).contains("Overview", "Zoom in", "Last 15 minutes", "Follow live");
        user.looksAt("unfolded");
    }

    private JsonNode retention() {
        return admin.json("GET", "topics/" + topic + "/configs/retention.ms", "");
    }
}

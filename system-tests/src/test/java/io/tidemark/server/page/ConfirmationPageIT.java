package io.tidemark.server.page;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that the page asks for each change to which the API wants confirmation. Each test has a topic with one record.
 */
class ConfirmationPageIT extends PageWithLogins {
    private static final String QUESTION = "This cannot be undone";
    private static final String PROBLEM = "dialog [role=alert]";

    private String topic;

    @BeforeEach
    void createTopic() {
        topic = newTopic("orders", 1);
        admin.json("POST", "topics/" + topic + "/records", "{'key':{'type':'STRING','data':'a'}}");
    }

    @Test
    void retentionThatSomebodyHasRaisedMeanwhileIsLoweredOnlyAfterAQuestion() throws IOException {
        set("retention.ms", "86400000");
        edit("retention.ms", "2d");
        set("retention.ms", "-1");

        user.click("Save");

        assertThat(user.sees("dialog", QUESTION))
                .contains("Changing retention.ms from unlimited to 2 days can delete records.")
                .doesNotContain("172800000", "becomes");
        user.looksAt("consent");
        browser.press("Enter");
        user.sees(PROBLEM, "Nothing was changed");
        assertThat(config("retention.ms")).isEqualTo("-1");
        user.click("Save");
        user.confirm("Continue");
        assertThat(config("retention.ms")).isEqualTo("172800000");
    }

    @Test
    void switchToCompactionSaysThatRecordsWithoutAKeyAreDeleted() throws IOException {
        write(topic, "no key");
        edit("cleanup.policy", "compact");
        user.sees("dialog .effect", "Compaction deletes all records without a key.");

        user.click("Save");

        assertThat(user.sees("dialog", QUESTION)).contains("can delete all records without a key");
        user.looksAt("consent-compact");
        assertThat(config("cleanup.policy")).isEqualTo("delete");
    }

    @Test
    @Nightly
    void sizeLimitIsShownWithItsUnitAndCanBeUnlimitedAgain() {
        edit("retention.bytes", "2GiB");
        user.click("Save");
        user.sees("dialog", "from unlimited to 2 GiB");
        user.confirm("Continue");

        edit("retention.bytes", "unlimited");
        user.confirm("Save");

        user.sees(".configs", "retention.bytes unlimited");
    }

    @ParameterizedTest
    @CsvSource({
        "min.compaction.lag.ms, cleanup.policy, compact",
        "tidemark.table.retention.ms, tidemark.table.enable, true"
    })
    @Nightly
    void lowerValueNeedsConfirmationAndAHigherOneDoesNot(String name, String switchName, String switchValue) {
        set(name, "864000000");
        set(switchName, switchValue);
        edit(name, "20d");
        user.confirm("Save");
        edit(name, "1d");

        user.click("Save");

        assertThat(user.sees("dialog", QUESTION)).contains(name);
        assertThat(config(name)).isEqualTo("1728000000");
        user.confirm("Continue");
        assertThat(config(name)).isEqualTo("86400000");
    }

    @Test
    @Nightly
    void morePartitionsNeedConfirmation() throws IOException {
        askForSixPartitions();

        user.sees("dialog", QUESTION);
        assertThat(partitions()).isOne();
        user.confirm("Continue");

        user.sees(".subtitle", "6 partitions");
        assertThat(user.texts(".partitions tbody tr")).hasSize(6);
        user.looksAt("partitions");
    }

    @Test
    @Nightly
    void compactedTopicWithRecordsGetsNoMorePartitions() {
        set("cleanup.policy", "compact");

        askForSixPartitions();

        user.sees(PROBLEM, "compacted");
        assertThat(partitions()).isOne();
    }

    private void askForSixPartitions() {
        open(ADMIN, "topics/" + topic + "?tab=partitions");
        user.click("Add partitions");
        user.fill("Total partitions", "6");
        user.click("Add");
    }

    private void edit(String name, String typed) {
        open(ADMIN, "topics/" + topic + "?tab=settings");
        user.click("Edit " + name);
        browser.type(typed);
    }

    private void set(String name, String value) {
        assertThat(admin.send("PUT", "topics/" + topic + "/configs/" + name, "{'value':'" + value + "'}")
                        .statusCode())
                .isEqualTo(204);
    }

    private String config(String name) {
        return admin.json("GET", "topics/" + topic + "/configs/" + name, "")
                .path("value")
                .asText();
    }

    private int partitions() {
        return admin.json("GET", "topics/" + topic, "").path("partitions_count").asInt();
    }
}

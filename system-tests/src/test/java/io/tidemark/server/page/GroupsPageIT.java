package io.tidemark.server.page;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.server.access.SecureServer;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each test has a group at the offsets 43 and 250, in two partitions with 500 records. They have a record each minute. */
@Nightly
class GroupsPageIT extends PageWithLogins {
    private String topic;
    private String group;
    private String view;

    @BeforeEach
    void addGroup() {
        topic = newTopic("orders", 2);
        group = unique("billing é " + MARKUP);
        view = "groups/" + encode(group);
        for (int partition : List.of(0, 1)) {
            String entries = IntStream.range(0, 500)
                    .mapToObj(i -> "{'id':'%d','partition_id':%d,'timestamp':'2026-05-20T%02d:%02d:00Z'}"
                            .formatted(i, partition, i / 60, i % 60))
                    .collect(Collectors.joining(","));
            admin.send("POST", "topics/" + topic + "/records:batch", "{'entries':[" + entries + "]}");
        }
        commit(group, topic, 0, 43);
        commit(group, topic, 1, 250);
    }

    @ParameterizedTest
    @CsvSource({
        "earliest, '', It reads 293 records again., 0 0",
        "latest, '', It skips 707 records., 500 500",
        "time, 2026-05-20T01:40, It skips 57 records and reads 150 records again., 100 100",
        "time, 2030-01-01T00:00, It skips 707 records., 500 500",
        "time, 1960-01-01T00:00, It reads 293 records again., 0 0"
    })
    void resetShowsItsEffectBeforeItMovesTheGroup(String target, String time, String effect, String moved) {
        open(ADMIN, view);
        user.click("Reset");
        user.choose("Move to", target);
        if (!time.isEmpty()) {
            user.choose("Time", time);
        }

        assertThat(user.sees("dialog", effect)).contains(group);
        assertThat(offsets()).isEqualTo("43 250");
        user.confirm("Reset");

        assertThat(offsets()).isEqualTo(moved);
    }

    @Test
    void resetToAnOffsetNeedsOnePartitionAndAnOffsetInIt() {
        open(reader(), view);
        user.click("Reset");
        user.choose("Move to", "offset");
        user.sees("dialog", "Choose one partition");
        user.choose("Partition", "1");
        for (String wrong : List.of("501", "-1", "2.5", "x")) {
            user.fill("Offset", wrong);
            user.sees("dialog", "Enter an offset from 0 to 500.");
            assertThat(user.buttons()).containsExactly("Cancel");
        }

        user.fill("Offset", "249");
        user.sees("dialog", "It reads 1 record again.");
        user.confirm("Reset");

        user.sees(".subtitle", "708 records behind");
        assertThat(offsets()).isEqualTo("43 249");
        assertThat(user.buttons()).containsExactly("Refresh", "Reset…");
    }

    @Test
    void resetSkipsNeitherDeletedRecordsNorThoseThatArriveDuringTheQuestion() throws IOException {
        admin.json(
                "POST",
                "topics/" + topic + "/records:delete",
                "{'partitions':[{'partition_id':0,'before_offset':400}]}");
        open(ADMIN, view);
        user.click("Reset");
        user.choose("Move to", "latest");
        user.sees("dialog", "It skips 350 records.");
        user.hover("Reset");
        user.looksAt("reset");

        write(topic, "late");
        user.confirm("Reset");

        user.sees(".subtitle", "· 1 record behind");
    }

    @Test
    void resetProposesThePartitionOfTheView() {
        open(ADMIN, "topics/" + topic + "?partition=1&from=2026-05-20T00:10Z&tab=consumers");

        user.click("Reset");

        assertThat(user.sees("dialog", "again.")).contains("It reads 240 records again.");
        user.confirm("Reset");
        assertThat(offsets()).isEqualTo("43 10");
    }

    @Test
    void keyboardAloneResetsTheGroupAndKeepsItsPlace() {
        open(ADMIN, view);
        user.tabTo("Skip to the content");
        browser.press("Enter");
        user.tabTo("Reset");
        browser.press("Enter");
        browser.press("ArrowDown");
        user.sees("dialog", "It skips 707 records.");
        user.tabTo("Reset");
        browser.press("Enter");

        user.sees(".subtitle", "· 0 records behind");
        assertThat(user.focused()).isEqualTo("Reset…");
    }

    @Test
    void groupIsDeletedOnlyAfterTheConfirmation() {
        open(userWho(ResourceType.GROUP, group, AclOperation.DELETE), "groups");
        user.click(group);
        for (String key : List.of("Escape", "Enter")) {
            user.click("Delete group");
            user.sees("dialog", group);
            browser.press(key);
        }
        user.click("Delete group");
        user.sees("dialog", "The configs and ACLs of the group are kept.");
        assertThat(offsets()).isEqualTo("43 250");

        user.confirm("Delete");

        user.sees("main", "There are no consumer groups that you have permission to see.");
        assertThat(admin.get("consumer-" + view).statusCode()).isEqualTo(404);
    }

    @ParameterizedTest
    @CsvSource({"DESCRIBE, READ", "READ, DESCRIBE"})
    void userWithoutBothPermissionsGetsNoReset(AclOperation onGroup, AclOperation onTopic) {
        String name = userWho(ResourceType.GROUP, group, onGroup);
        secure.allow(name, onTopic, ResourceType.TOPIC, topic);

        open(name, view);

        user.sees("main", "A reset requires the READ permission on the group and the topic.");
        assertThat(user.buttons()).containsExactly("Refresh");
    }

    @Test
    void rightThatIsLostDuringTheQuestionIsNamedInIt() {
        String name = reader();
        open(name, view);
        user.click("Reset");
        user.sees("dialog", "293 records");
        secure.security()
                .rules()
                .change(store -> store.removeAcls(
                        List.of(SecureServer.allowing(name, AclOperation.READ, ResourceType.GROUP, group))));
        expectOneDenial();

        user.click("Reset");

        user.sees("dialog [role=alert]", name + " does not have the DESCRIBE permission on the group");
        assertThat(offsets()).isEqualTo("43 250");
    }

    @Test
    @Nightly
    void deletionOfATopicNamesAllThatGoesAlsoWhatComesDuringTheQuestion() throws IOException {
        String path = "topics/" + topic;
        String host = secure.server().url().toString();
        admin.json("PUT", path + "/subscriptions/mailer", "{'function':'" + host + "/mail'}");
        Map<String, Object> settings = secure.clientSettings(ADMIN);
        settings.putAll(
                Map.of("group.id", "without-commit", "enable.auto.commit", false, "auto.offset.reset", "earliest"));
        try (KafkaConsumer<String, String> member =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of(topic));
            ConditionWaiter.holds(
                    "the member reads",
                    () -> !member.poll(Duration.ofMillis(100)).isEmpty());
            open(ADMIN, path + "?tab=settings");
            user.click("Delete topic");
            assertThat(user.sees("dialog", "currently about 1,000"))
                    .contains(
                            "subscription mailer, which invokes " + host + "/mail",
                            "group " + group,
                            "without-commit, which has 1 active member",
                            "These are kept: the dead letters in " + topic + ".mailer.dead");
            admin.json("PUT", path + "/queues/packers", "{}");
            admin.json("PUT", path + "/queues/packers/function", "{'function':'" + host + "/pack'}");
            user.fill("Type its name", topic);

            user.click("Delete");

            assertThat(user.sees("dialog", "have changed"))
                    .contains("queue packers, which invokes " + host + "/pack", "dlq.packers");
            assertThat(admin.get(path).statusCode()).isEqualTo(200);
            user.looksAt("delete-topic");
            user.confirm("Delete");
        }
        assertThat(admin.get(path).statusCode()).isEqualTo(404);
    }

    @Test
    void groupWithAMemberShowsItAndCannotBeChanged() throws IOException {
        Map<String, Object> settings = secure.clientSettings(ADMIN);
        settings.putAll(Map.of("group.id", group, "client.id", MARKUP, "enable.auto.commit", false));
        try (KafkaConsumer<String, String> member =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of(topic));
            ConditionWaiter.holds(
                    "the member reads",
                    () -> !member.poll(Duration.ofMillis(100)).isEmpty());

            open(ADMIN, view);

            user.sees("main", MARKUP + " 127.0.0.1 2");
            user.looksAt("group");
            assertThat(user.buttons()).doesNotContain("Delete group…");
            user.click("Reset");
            user.sees("dialog", "The group has active members.");
            assertThat(user.buttons()).containsExactly("Cancel");
        }
    }

    @Test
    void groupsAfterTheFirstHundredAreCountedAndCanBeReached() throws IOException {
        String other = newTopic("other", 1);
        IntStream.range(100, 205).forEach(i -> commit("app-" + i, other, 0, 0));
        open(ADMIN, "groups");

        user.fill("Filter groups", "APP-");
        assertThat(user.sees("main", "The first 100 of 105 matching groups")).doesNotContain("app-204");
        user.looksAt("groups");
        user.click("Show more");
        user.sees("main", "app-204 empty 0 0 records");

        open(ADMIN, "topics/" + topic);
        browser.click("#tab-3");
        user.sees("#panel-3", group + " consumer group empty 707 records");
    }

    @Test
    void partitionWithoutACommitCountsInEveryView() throws IOException {
        String partial = unique("partial");
        commit(partial, topic, 1, 300);

        open(ADMIN, "groups/" + partial);
        assertThat(user.sees("main", "700 records behind"))
                .contains("0 none 500 500", "1 300 500 200", "every record counts");
        user.looksAt("group-without-commit");
        open(ADMIN, "groups");
        user.fill("Filter groups", partial);
        user.sees("main", partial + " empty 0 700 records " + topic + " 500");
        open(ADMIN, "topics/" + topic);
        browser.click("#tab-3");
        user.sees("#panel-3", partial + " consumer group empty 700 records");
    }

    @Test
    void rightOnTheClusterListsGroupsWithoutAskingForTheirLag() {
        open(userWho(ResourceType.CLUSTER, Resource.CLUSTER_NAME, AclOperation.DESCRIBE), "groups");

        user.fill("Filter groups", group);

        user.sees("main", group + " empty 0 – –");
    }

    private String reader() {
        String name = userWho(ResourceType.GROUP, group, AclOperation.READ);
        secure.allow(name, AclOperation.READ, ResourceType.TOPIC, topic);
        return name;
    }

    private String offsets() {
        return String.join(
                " ", admin.json("GET", "consumer-" + view + "/lags", "").findValuesAsText("current_offset"));
    }
}

package io.tidemark.server.page;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.server.FreePort;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test has a queue of three records: one is a dead letter, one is held, and one waits. */
class QueuesPageIT extends PageWithLogins {
    private String topic;
    private String group;
    private String path;
    private String view;

    @BeforeEach
    void createQueue() {
        topic = newTopic("jobs", 1);
        group = unique("packers");
        path = "topics/" + topic + "/queues/" + group;
        view = "queues/" + topic + "/" + group;
        admin.json("PUT", path, "{}");
        List.of("tea", "milk", "rice").forEach(item -> write(topic, item));
        receiveAnd("REJECT", 0);
    }

    @Test
    void queueShowsLagHeldRecordsAndDeadLetters() throws IOException {
        open(ADMIN, "queues");
        user.sees("main", group + " " + topic + " 2 1 1");
        user.looksAt("queues");

        user.click(group);

        assertThat(user.sees("main", "2 records behind"))
                .contains("In flight 1 record", "Dead letters 1 in dlq." + group);
        user.looksAt("queue");
    }

    @Test
    @Nightly
    void ageSaysWhatItMeasures() throws IOException {
        String old = newTopic("old", 1);
        admin.json("POST", "topics/" + old + "/records", "{'timestamp':'2020-01-01T00:00:00Z'}");
        admin.json("PUT", "topics/" + old + "/queues/" + old, "{'start':'earliest'}");

        open(ADMIN, "queues/" + old + "/" + old);

        assertThat(user.sees("main", "1 record behind")).contains("the next batch", "individual records can be older");
        user.looksAt("queue-age");
    }

    @Test
    @Nightly
    void queueShowsRecordsThatItsDeadLetterTopicRefuses() throws IOException {
        admin.send(
                "POST",
                "topics/dlq." + group + "/configs:alter",
                "{'data':[{'name':'max.message.bytes','value':'100'}]}");
        receiveAnd("REJECT", 2);

        open(ADMIN, view);

        assertThat(user.sees("main", "2 records behind")).contains("Dead letters not yet written 1 record");
        user.looksAt("queue-refused-letter");
    }

    @Test
    @Nightly
    void adminChangesTheWaitAndSeesAReleasedRecordWait() throws IOException {
        open(ADMIN, view);
        user.click("Change retry backoff");
        user.fill("Initial backoff", "600");
        user.looksAt("queue-wait");
        user.confirm("Change");
        user.sees("main", "Retry backoff 10 minutes");

        receiveAnd("RELEASE", 2);
        user.click("Refresh");

        user.sees("main", "In backoff 1 record");
        user.looksAt("queue-waiting");
    }

    @Test
    @Nightly
    void workerResetsItsQueueAndCannotDeleteIt() throws IOException {
        open(userWhoMay(AclOperation.READ), view);

        user.click("Reset");
        user.sees("dialog", "It reads 1 record again.");
        user.looksAt("queue-reset");
        user.confirm("Reset");

        assertThat(user.sees("main", "3 records behind")).contains("In flight 0 records");
        assertThat(user.buttons()).doesNotContain("Delete…");
    }

    @Test
    @Nightly
    void topicListsItsQueueAmongItsConsumersAndKeepsTheFocusAfterAReset() throws IOException {
        open(userWhoMay(AclOperation.READ), "topics/" + topic);
        browser.click("#tab-3");
        user.sees("#panel-3", group + " queue 1 in flight 2 records");
        user.looksAt("consumers");

        user.click("Reset " + group);
        user.confirm("Reset");

        user.sees("#panel-3", group + " queue 0 in flight 3 records");
        assertThat(user.focused()).isEqualTo("Reset…");
    }

    @Test
    @Nightly
    void observerIsOfferedNoChange() {
        open(userWhoMay(AclOperation.DESCRIBE), view);

        assertThat(user.sees("main", "A reset requires the READ permission")).contains("Dead letters in dlq." + group);
        assertThat(user.buttons()).doesNotContain("Reset…", "Delete…");
    }

    @Test
    @Nightly
    void adminDeletesAQueueWithAnyName() {
        String marked = "topics/" + topic + "/queues/" + encode(MARKUP);
        admin.json("PUT", marked, "{'dead_letters':false}");
        open(ADMIN, "queues/" + topic + "/" + encode(MARKUP));
        user.sees("main", "Dead letters off");

        user.click("Delete");
        user.confirm("Delete");

        user.sees("main", group + " " + topic);
        assertThat(admin.get(marked).statusCode()).isEqualTo(404);
    }

    @Test
    void adminSetsRedrivesPausesAndRemovesAFunction() throws IOException {
        String url = "http://127.0.0.1:" + FreePort.find() + "/";
        open(ADMIN, view);
        user.sees("main", "This queue has no function");

        user.click("Set function");
        user.fill("Function", url);
        user.fill("Concurrency", "20");
        user.looksAt("queue-function-dialog");
        user.confirm("Save");
        user.sees("main", "up to 20 invocations, each with up to 10 records");
        ConditionWaiter.holds("a call has failed", () -> admin.get(path).body().contains("cannot connect"));
        user.click("Redrive");
        user.confirm("Redrive");
        user.sees("body", "The redrive has started. It sends only new dead letters from ");
        user.sees(
                "body",
                ", if there are any. A redrive does not acknowledge the dead letters. Workers of the queue " + group
                        + " on dlq." + group);

        assertThat(user.sees("main", "1 dead letter left"))
                .contains("its last invocation was refused", "cannot connect to " + url);
        user.looksAt("queue-function");
        user.click("Pause");
        user.sees("main", "State paused");
        user.looksAt("queue-function-paused");
        open(ADMIN, "queues?filter=" + group);
        assertThat(user.sees("tbody", "paused")).contains("cannot connect");
        user.looksAt("queues-paused");
        user.click(group);
        user.click("Resume");
        assertThat(user.sees("main", "Pause")).doesNotContain("paused");
        user.click("Remove function");
        user.confirm("Remove");
        user.sees("main", "This queue has no function");
    }

    @Test
    @Nightly
    void listShowsAFunctionThatFails() throws IOException {
        admin.json("PUT", path + "/function", "{'function':'http://127.0.0.1:" + FreePort.find() + "/'}");
        deleteAfterwards(path);
        ConditionWaiter.holds("a call has failed", () -> admin.get(path).body().contains("cannot connect"));

        open(ADMIN, "queues?filter=" + group);

        user.sees("tbody", "cannot connect");
    }

    @Test
    @Nightly
    void latestLeavesAQueueWhoseWorkersHavePassedItMeanwhile() {
        open(ADMIN, view);
        user.click("Reset");
        user.choose("Move to", "latest");
        user.sees("dialog", "It skips 2 records");
        write(topic, "salt");
        receiveAnd("ACCEPT", 3);

        user.confirm("Reset");

        user.sees("#done", "had already passed that offset");
        assertThat(admin.json("POST", path + "/deliveries:receive", "{}").path("data"))
                .isEmpty();
    }

    private void receiveAnd(String type, long offset) {
        String lock = admin.json("POST", path + "/deliveries:receive", "{'limit':2,'lock_ms':3600000}")
                .at("/data/0/lock")
                .asText();
        admin.json(
                "POST",
                path + "/deliveries:acknowledge",
                "{'acknowledgements':[{'lock':'" + lock + "','type':'" + type + "','offsets':[" + offset + "]}]}");
    }

    private String userWhoMay(AclOperation operation) {
        String name = userWho(ResourceType.TOPIC, topic, operation);
        secure.allow(name, operation, ResourceType.GROUP, group);
        return name;
    }
}

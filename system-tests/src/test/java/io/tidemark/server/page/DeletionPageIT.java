package io.tidemark.server.page;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.store.ConditionWaiter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a deletion is judged when it is saved. In each test, something changes while the question is open. */
class DeletionPageIT extends PageWithLogins {
    private String topic;
    private String path;

    @BeforeEach
    void createTopic() {
        topic = newTopic("doomed", 1);
        path = "topics/" + topic;
    }

    @Test
    void otherTopicOfTheSameNameNeedsANewConfirmation() {
        askToDeleteTopic();
        replaceTopic();

        assertThat(answerTo("Delete")).contains("has been deleted and created again");

        assertThat(admin.get(path).statusCode()).isEqualTo(200);
        user.confirm("Delete");
        assertThat(admin.get(path).statusCode()).isEqualTo(404);
    }

    @Test
    @Nightly
    void topicThatIsReplacedAfterTheLastLookStays() {
        askToDeleteTopic();
        browser.run("""
            (send => { window.fetch = async (url, options) => {
              if (options.method === 'DELETE') await new Promise((go) => (window.goOn = go));
              return send(url, options);
            }; })(window.fetch)""");
        user.click("Delete");
        browser.await("Boolean(window.goOn)");
        replaceTopic();

        browser.run("goOn()");

        assertThat(answer()).contains("has been deleted and created again");
        assertThat(admin.get(path).statusCode()).isEqualTo(200);
    }

    @Test
    @Nightly
    void emptyTopicThatGetsRecordsNeedsANewConfirmationButOneMoreRecordDoesNot() {
        askToDeleteTopic();
        write(topic, "tea");
        write(topic, "milk");

        assertThat(answerTo("Delete")).contains("many more records");

        user.sees("dialog", "currently about 2");
        write(topic, "rice");
        user.confirm("Delete");
        assertThat(admin.get(path).statusCode()).isEqualTo(404);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        queues        | true  | {}                     | {}
        queues        | false | {'dead_letters':false} | {'dead_letters':true}
        subscriptions | true  | {'function':'URL/a'}   | {'function':'URL/a'}
        subscriptions | false | {'function':'URL/a'}   | {'function':'URL/b'}
        """)
    @Nightly
    void otherConsumerOfTheSameNameStays(String kind, boolean hasNewTopic, String first, String second) {
        String consumer = path + "/" + kind + "/" + topic;
        admin.json("PUT", consumer, withUrl(first));
        open(ADMIN, kind + "/" + topic + "/" + topic);
        user.click("Delete");
        admin.send("DELETE", consumer, "");
        if (hasNewTopic) {
            replaceTopic();
        }
        admin.json("PUT", consumer, withUrl(second));

        assertThat(answerTo("Delete")).contains("has changed since it was displayed");

        assertThat(admin.get(consumer).statusCode()).isEqualTo(200);
        user.click("Cancel");
        user.click("Delete");
        user.confirm("Delete");
        assertThat(admin.get(consumer).statusCode()).isEqualTo(404);
    }

    @Test
    @Nightly
    void otherFunctionOfAQueueStays() {
        String queue = path + "/queues/" + topic;
        admin.json("PUT", queue, "{}");
        admin.json("PUT", queue + "/function", withUrl("{'function':'URL/a'}"));
        open(ADMIN, "queues/" + topic + "/" + topic);
        user.click("Remove");
        admin.json("PUT", queue + "/function", withUrl("{'function':'URL/b'}"));

        assertThat(answerTo("Remove")).contains("The function has changed");

        assertThat(admin.get(queue).body()).contains(withUrl("URL/b"));
    }

    @Test
    @Nightly
    void groupThatHasCommittedMeanwhileStays() {
        write(topic, "tea");
        commit(topic, topic, 0, 0);
        open(ADMIN, "groups/" + topic);
        user.click("Delete group");
        commit(topic, topic, 0, 1);

        assertThat(answerTo("Delete")).contains("The group has changed");

        assertThat(admin.get("consumer-groups/" + topic).statusCode()).isEqualTo(200);
    }

    @Test
    @Nightly
    void tableOfAnotherTopicOfTheSameNameStays() {
        String enable = path + "/configs/tidemark.table.enable";
        admin.send("PUT", enable, "{'value':'true'}");
        open(ADMIN, "tables/" + topic);
        user.click("Drop table");
        replaceTopic();
        admin.send("PUT", enable, "{'value':'true'}");

        assertThat(answerTo("Drop")).contains("The table has changed");

        assertThat(admin.json("GET", enable, "").path("value").asText()).isEqualTo("true");
    }

    private void askToDeleteTopic() {
        open(ADMIN, path + "?tab=settings");
        user.click("Delete topic");
        user.sees("dialog", "currently about 0");
        user.fill("Type its name", topic);
    }

    /** Any address will do, because the topic has no record to deliver. */
    private String withUrl(String text) {
        return text.replace("URL", secure.server().url().toString());
    }

    private void replaceTopic() {
        admin.send("DELETE", path, "");
        admin.json("POST", "topics", "{'topic_name':'" + topic + "','partitions_count':1}");
    }

    private String answerTo(String button) {
        user.click(button);
        return answer();
    }

    /** Waits for the refusal or the report. */
    private String answer() {
        return ConditionWaiter.until(
                () -> browser.text("dialog [role=alert]") + browser.text("#done"), text -> !text.isEmpty());
    }
}

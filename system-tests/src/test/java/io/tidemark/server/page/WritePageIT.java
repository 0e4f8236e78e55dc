package io.tidemark.server.page;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Nightly;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The form that writes a record. */
class WritePageIT extends PageWithLogins {
    private String topic;

    @BeforeEach
    void createTopic() {
        topic = newTopic("orders", 1);
    }

    @Test
    @Nightly
    void secondClickWritesNothingEvenIfTheFirstIsDone() {
        openForm();
        user.fill("Value", "tea");
        user.click("Write record");
        awaitStored(0);

        user.clickAgain("Write record");
        user.fill("Value", "milk");
        user.click("Write record");

        awaitStored(1);
        assertThat(records().findValuesAsText("data"))
                .containsSubsequence("tea", "milk")
                .containsOnlyOnce("tea");
    }

    @Test
    @Nightly
    void formIsNotSentAgainBeforeItsAnswer() {
        openForm();

        browser.run("[1, 2].forEach(() => document.querySelector('.write').requestSubmit())");

        awaitStored(0);
        assertThat(records()).hasSize(1);
    }

    @Test
    @Nightly
    void headerLineIsStoredOrRefused() {
        openForm();
        user.fill("Headers", "source=web\n\nlink=http://a\nquery: a=b\nurgent");
        user.click("Write record");
        user.sees(".write [role=alert]", "Line 5 of the headers");
        assertThat(records()).isEmpty();

        browser.run("document.querySelector('.write [placeholder]').value += ':'");
        user.click("Write record");

        awaitStored(0);
        assertThat(records().at("/0/headers"))
                .map(header ->
                        header.path("name").asText() + "|" + header.path("text").asText())
                .containsExactly("source|web", "link|http://a", "query|a=b", "urgent|");
    }

    @Test
    @Nightly
    void jsonIsWrittenWithTheSubjectOfTheTopicAndAllItsDigits() throws IOException {
        admin.json(
                "POST",
                "topics/" + topic + "/records",
                "{'key':{'type':'JSONSCHEMA','schema':'{}','data':1},"
                        + "'value':{'type':'AVRO','schema':'\\'long\\'','data':1}}");
        openForm();
        user.sees(".write", topic + "-value");
        user.fill("Key", "{\n\"id\": 7}");
        user.fill("Value", "1}, \"key\": {");
        user.click("Write record");
        user.sees(".write [role=alert]", "The value is not valid JSON");
        user.fill("Value", "true");
        user.click("Write record");
        user.sees(".write [role=alert]", "does not match");
        user.looksAt("write");

        user.fill("Value", "9007199254740993\n");
        user.click("Write record");

        awaitStored(1);
        assertThat(records().at("/1/decoded_key/data/id").asInt()).isEqualTo(7);
        assertThat(records().at("/1/decoded_value/data").asLong()).isEqualTo(9_007_199_254_740_993L);
    }

    @Test
    @Nightly
    void tombstoneIsWrittenAndLooksLikeNoText() throws IOException {
        write(topic, "–");
        write(topic, "");
        openForm();
        user.fill("Key", "ann");
        user.click("Tombstone");

        user.click("Write record");

        awaitStored(2);
        assertThat(records().at("/2/value/data").isNull()).isTrue();
        browser.click("#tab-0");
        assertThat(user.texts(".value .absent")).containsExactly("tombstone", "empty");
        assertThat(user.texts(".value .text")).containsExactly("–");
        user.looksAt("tombstone");
    }

    @Test
    void tryAfterALostAnswerStoresTheRecordOnceAndASecondWriteStoresItAgain() {
        openForm();
        browser.run("""
            (send => { window.fetch = async (url, options) => {
              const answer = await send(url, options);
              if (!url.endsWith('/records')) return answer;
              window.fetch = send;
              throw new TypeError('Failed to fetch');
            }; })(window.fetch)""");
        user.fill("Value", "tea");
        user.click("Write record");
        user.sees(".write [role=alert]", "You can try again");

        user.click("Write record");

        user.sees(".write [role=status]", "at offset 0, by the earlier attempt");
        awaitStored(0);
        assertThat(records()).hasSize(1);
        user.click("Write record");
        awaitStored(1);
    }

    private void openForm() {
        open(ADMIN, "topics/" + topic);
        browser.click("#tab-1");
        // The subjects arrive later, and then move the button.
        browser.await("document.querySelector('.write .pair option')");
    }

    private void awaitStored(int offset) {
        user.sees(".write [role=status]", "at offset " + offset);
        browser.await("!document.querySelector('[aria-busy]')");
    }

    private JsonNode records() {
        return admin.json("GET", "topics/" + topic + "/partitions/0/records?offset=0", "")
                .path("data");
    }
}

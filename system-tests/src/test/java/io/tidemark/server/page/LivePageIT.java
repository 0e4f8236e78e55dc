package io.tidemark.server.page;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Nightly;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the live view while a proxy answers for the server, or nobody does. */
class LivePageIT extends PageWithLogins {
    private static final String STATUS = "#panel-0 [role=status]";

    /** {@code outage} is the status of each answer, or 0 for none. It also replaces an answer that the server has sent. */
    private static final String PROXY = """
        (send => { window.fetch = async (url, options) => {
          const answer = window.outage === undefined && await send(url, options);
          if (window.outage === 0) throw new TypeError('Failed to fetch');
          return window.outage ? new Response('<h1>Proxy</h1>', { status: outage }) : answer;
        }; })(window.fetch)""";

    /** While {@code hangs} is true, no request gets a response. The timeout of a read then passes a hundred times faster. */
    private static final String HANGING_SERVER = """
        ((send, later) => {
          window.setTimeout = (action, ms) => later(action, hangs && ms === 20_000 ? 200 : ms);
          window.fetch = (url, options) => hangs
            ? new Promise((_, fail) => options.signal.addEventListener('abort', () => fail(options.signal.reason)))
            : send(url, options);
          window.hangs = true;
        })(window.fetch, window.setTimeout)""";

    private String topic;

    @BeforeEach
    void createTopic() {
        topic = newTopic("live", 2);
        write(topic, "old tea");
        open(ADMIN, "topics/" + topic + "?search=tea");
        browser.run(PROXY);
    }

    @Test
    void viewThatBeginsWhileTheServerIsAwayMissesNothing() {
        browser.run("outage = 0");
        user.click("Follow live");
        user.sees(STATUS, "The connection is lost");
        write(topic, "first tea");
        write(topic, "coffee");
        admin.json(
                "POST",
                "topics/" + topic + "/records",
                "{'timestamp':'2020-01-01T00:00:00Z','value':{'type':'STRING','data':'late tea'}}");

        browser.run("outage = undefined");

        user.sees(STATUS, "2 new records");
        write(topic, "last tea");
        user.sees(".records", "last tea");
        assertThat(user.texts(".records .value")).containsExactlyInAnyOrder("first tea", "late tea", "last tea");
    }

    @Test
    void hangingServerIsReportedAndTheViewReconnectsWithoutAGap() throws IOException {
        user.click("Follow live");
        user.sees(STATUS, "Waiting");
        browser.run(HANGING_SERVER);
        write(topic, "first tea");

        user.sees(STATUS, "The server has not responded for 20 seconds. Reconnecting…");
        user.looksAt("hanging");
        write(topic, "second tea");
        browser.run("hangs = false");

        user.sees(STATUS, "2 new records");
        assertThat(user.texts(".records .value")).containsExactlyInAnyOrder("first tea", "second tea");
    }

    @Test
    void recordsOfAnAbortedTransactionAreLeftOut() {
        user.click("Follow live");
        user.sees(STATUS, "Waiting");
        JsonNode producer = admin.json("POST", "producers", "{'transactional_id':'" + topic + "'}");
        String ids = "'producer_id':%s,'producer_epoch':%s"
                .formatted(producer.path("producer_id"), producer.path("producer_epoch"));
        admin.json(
                "POST",
                "topics/" + topic + "/records",
                "{" + ids + ",'transactional_id':'" + topic
                        + "','base_sequence':0,'partition_id':0,'value':{'type':'STRING','data':'aborted tea'}}");
        user.sees(STATUS, "An open transaction holds back 1 offset.");

        admin.send("POST", "transactions/" + topic + ":end", "{" + ids + ",'committed':false}");
        admin.json(
                "POST",
                "topics/" + topic + "/records",
                "{'partition_id':0,'value':{'type':'STRING','data':'real tea'}}");

        ConditionWaiter.until(() -> browser.text(STATUS), "1 new record, last arrived first."::equals);
        assertThat(user.texts(".records .value")).containsExactly("real tea");
    }

    @ParameterizedTest
    @ValueSource(ints = {502, 404, 0})
    @Nightly
    void viewGoesOnAfterAnOutageWithoutAGap(int outage) {
        user.click("Follow live");
        user.sees(STATUS, "Waiting");
        browser.run("outage = " + outage);
        write(topic, "first tea");
        user.sees(STATUS, "The connection is lost");
        write(topic, "second tea");

        browser.run("outage = undefined");

        user.sees(STATUS, "2 new records");
        assertThat(user.texts(".records .value")).containsExactlyInAnyOrder("first tea", "second tea");
    }

    @Test
    @Nightly
    void viewSaysHowManyRowsItHasDropped() throws IOException {
        user.click("Follow live");
        user.sees(STATUS, "Waiting");

        String entries = IntStream.range(0, 400)
                .mapToObj("{'id':'%d','value':{'type':'STRING','data':'tea'}}"::formatted)
                .collect(Collectors.joining(",", "{'entries':[", "]}"));
        for (int i = 0; i < 4; i++) {
            assertThat(admin.send("POST", "topics/" + topic + "/records:batch", entries)
                            .statusCode())
                    .isBetween(200, 207);
        }

        assertThat(user.sees(STATUS, "1,600 new records")).contains("dropped the first 1,100");
        assertThat(user.texts(".records .value")).hasSize(500);
        user.looksAt("dropped");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Nightly
    void viewSaysThatItsTopicIsGone(boolean isCreatedAgain) {
        user.click("Follow live");
        user.sees(STATUS, "Waiting");
        browser.run("outage = 502");
        write(topic, "tea");
        user.sees(STATUS, "The connection is lost");
        admin.send("DELETE", "topics/" + topic, "");
        if (isCreatedAgain) {
            admin.json("POST", "topics", "{'topic_name':'" + topic + "','partitions_count':2}");
        }

        browser.run("outage = undefined");

        assertThat(user.sees(STATUS, "The live view has ended"))
                .contains(isCreatedAgain ? "deleted and created again" : "The topic has been deleted.");
    }
}

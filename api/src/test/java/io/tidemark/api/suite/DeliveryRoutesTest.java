package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static io.tidemark.api.suite.QueueClient.acknowledgements;
import static io.tidemark.api.suite.QueueClient.assertRefused;
import static io.tidemark.api.suite.QueueClient.deliveries;
import static io.tidemark.api.suite.QueueClient.entry;
import static io.tidemark.api.suite.QueueClient.lock;
import static io.tidemark.api.suite.QueueClient.ok;
import static io.tidemark.api.suite.QueueClient.results;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Exhaustive;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ConditionWaiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

abstract class DeliveryRoutesTest {
    private final TestEnvironment env = new TestEnvironment(1);

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient(env.process(), env.clock());

    private final QueueClient queue = new QueueClient(api, "orders", "billing");

    @BeforeEach
    void createQueue() {
        env.create("orders", 1, Map.of("max.message.bytes", "8000000"));
        ok(queue.send("PUT", "", "{'retry_backoff_ms':0}"));
        queue.append(0, 10, 11, 12);
    }

    @Test
    void workersGetDifferentRecords() {
        JsonNode first = queue.receive("{'limit':2,'value_format':'binary'}");
        JsonNode second = queue.receive("{}");
        JsonNode third = queue.receive("{}");

        assertThat(deliveries(first)).containsExactly("0#1", "1#1");
        assertThat(first.at("/data/0/value/data").asText()).isEqualTo("MTA=");
        assertThat(first.path("retry_after_ms").asLong()).isZero();
        assertThat(deliveries(second)).containsExactly("2#1");
        assertThat(second.at("/data/0/value/data").asText()).isEqualTo("12");
        assertThat(deliveries(third)).isEmpty();
        assertThat(third.path("retry_after_ms").asLong()).isGreaterThanOrEqualTo(1_000);
    }

    @Test
    void receiveAppliesAcknowledgementsInTheirOrder() {
        JsonNode held = queue.receive("{}");

        JsonNode next = queue.receive("{"
                + acknowledgements(entry(held, "RELEASE", 1L), entry(held, "REJECT", 2L), entry(held, "ACCEPT")) + "}");

        assertThat(results(next)).containsExactly("APPLIED", "APPLIED", "APPLIED");
        assertThat(deliveries(queue.receive("{}"))).containsExactly("1#2");
        assertThat(api.get(TOPICS + "/dlq.billing/records").json().findValuesAsText("text"))
                .contains("orders", "billing", "2");
    }

    @Test
    void repeatedAcceptanceIsFinished() {
        String accepted = entry(queue.receive("{}"), "ACCEPT");

        assertThat(queue.acknowledge(accepted)).containsExactly("APPLIED");
        assertThat(queue.acknowledge(accepted)).containsExactly("FINISHED");
        assertThat(queue.status().path("lag").asLong()).isZero();
    }

    @Test
    void recordsOfAnExpiredLockGoToAnotherWorker() {
        JsonNode slow = queue.receive("{'lock_ms':1000}");
        env.passes(Duration.ofSeconds(4));

        assertThat(deliveries(queue.receive("{}"))).containsExactly("0#2", "1#2", "2#2");
        assertThat(queue.acknowledge(entry(slow, "ACCEPT"))).containsExactly("LOCK_LOST");
    }

    @Test
    void renewedLockLastsAsLongAsTheWorkerAsks() {
        JsonNode held = queue.receive("{'lock_ms':1000}");

        ok(queue.send(
                "POST",
                "/deliveries:acknowledge",
                "{'lock_ms':600000," + acknowledgements(entry(held, "RENEW")) + "}"));

        env.passes(Duration.ofMinutes(9));
        assertThat(deliveries(queue.receive("{}"))).isEmpty();
        env.passes(Duration.ofMinutes(2));
        assertThat(deliveries(queue.receive("{}"))).hasSize(3);
    }

    @Test
    void changedCutOrForeignLockFailsTheWholeRequest() {
        JsonNode held = queue.receive("{'limit':2}");
        QueueClient other = new QueueClient(api, "orders", "shipping");
        ok(other.send("PUT", "", "{'start':'earliest'}"));
        String lock = lock(held);
        List<String> bad = new ArrayList<>(List.of("", lock.substring(1), lock + "A", lock(other.receive("{}"))));
        for (int i = 0; i < lock.length(); i += 4) {
            bad.add(lock.substring(0, i) + (lock.charAt(i) == 'B' ? 'C' : 'B') + lock.substring(i + 1));
        }
        List<JsonNode> before = List.of(queue.status(), other.status());

        for (String text : bad) {
            String body =
                    "{" + acknowledgements(entry(held, "ACCEPT"), "{'type':'ACCEPT','lock':'" + text + "'}") + "}";
            for (String route : List.of("/deliveries:receive", "/deliveries:acknowledge")) {
                assertRefused(queue.send("POST", route, body), 400, "queue billing", "Nothing was acknowledged");
            }
        }

        assertThat(List.of(queue.status(), other.status())).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "receive|{'limit':501}|limit is not a whole number from 1 to 500",
                "receive|{'lock_ms':999}|lock_ms is not a whole number from 1000 to 3600000",
                "receive|{'max_wait_ms':20001}|max_wait_ms is not a whole number from 0 to 20000",
                "receive|{'value_format':'xml'}|must be one of auto, binary, json, string",
                "receive|{'acknowledgements':[{'lock':'$'}]}|acknowledgements[0]: type is missing",
                "receive|{'acknowledgements':[{'lock':'$','type':'OK'}]}|ACCEPT, REJECT, RELEASE, RENEW",
                "receive|{'acknowledgements':[{'lock':'$','type':'ACCEPT','offsets':[]}]}|Specify one or more",
                "receive|{'acknowledgements':[{'lock':'$','type':'ACCEPT','offsets':[0,2]}]}|offsets 0 to 1",
                "receive|{'acknowledgements':[{'lock':'$','type':'ACCEPT','offsets':['0']}]}|not a whole number",
                "acknowledge|{}|acknowledgements is missing",
                "acknowledge|{'limit':1,'acknowledgements':[]}|unknown field"
            })
    void invalidRequestChangesNothing(String route, String body, String message) {
        String lock = lock(queue.receive("{'limit':2}"));
        JsonNode before = queue.status();

        assertRefused(queue.send("POST", "/deliveries:" + route, body.replace("$", lock)), 400, message);

        assertThat(queue.status()).isEqualTo(before);
    }

    @Test
    void recordThatFitsNoAnswerComesWithoutContent() {
        queue.receive("{}");
        AwkwardRecords.append(api.tidemark(), "orders", "x".repeat(6_000_000));

        JsonNode received = queue.receive("{}");

        assertThat(received.at("/data/0/too_large").asBoolean()).isTrue();
        assertThat(queue.acknowledge(entry(received, "REJECT"))).containsExactly("APPLIED");
    }

    /** The clock of this test stands still. */
    @Test
    @Exhaustive
    void longPollWithoutRecordsEndsWithItsResults() {
        String accepted = acknowledgements(entry(queue.receive("{}"), "ACCEPT"));

        JsonNode empty = queue.receive("{'max_wait_ms':1300," + accepted + "}");

        assertThat(deliveries(empty)).isEmpty();
        assertThat(results(empty)).containsExactly("APPLIED");
        assertThat(empty.path("retry_after_ms").asLong()).isZero();
    }

    @Test
    void longPollAcknowledgesFirstAndGetsALaterRecord() {
        String accepted = acknowledgements(entry(queue.receive("{}"), "ACCEPT"));
        CompletableFuture<JsonNode> poll = CompletableFuture.supplyAsync(
                () -> queue.receive("{'max_wait_ms':20000," + accepted + "}"), task -> new Thread(task).start());
        ConditionWaiter.holds(
                "the records are accepted", () -> queue.status().path("lag").asLong() == 0);

        queue.append(0, 13);

        assertThat(deliveries(poll.join())).containsExactly("3#1");
        assertThat(results(poll.join())).containsExactly("APPLIED");
    }
}

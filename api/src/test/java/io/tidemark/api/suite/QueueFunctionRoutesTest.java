package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static io.tidemark.api.suite.QueueClient.assertRefused;
import static io.tidemark.api.suite.QueueClient.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

abstract class QueueFunctionRoutesTest {
    private static final String FUNCTION = "{'function':'arn:aws:lambda:eu-central-1:1:function:bill'";

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    private final QueueClient queue = new QueueClient(api, "orders", "billing");

    @BeforeEach
    void createQueue() {
        ok(queue.sendTo("POST", TOPICS, "{'topic_name':'orders'}"));
        ok(queue.send("PUT", "", "{}"));
    }

    @Test
    void functionCanBeSetChangedAndRemoved() {
        assertThat(queue.status().get("function").isNull()).isTrue();

        ApiResponse created = queue.send("PUT", "/function", FUNCTION + "}");
        ApiResponse changed =
                queue.send("PUT", "/function", FUNCTION + ",'concurrency':100,'batch_size':1,'decode':true}");

        assertThat(List.of(created.status(), changed.status())).containsExactly(201, 200);
        assertThat(created.json().path("function").toString().replace('"', '\''))
                .isEqualTo(FUNCTION
                        + ",'concurrency':10,'batch_size':10,'decode':false,'state':'IDLE','is_calling':false,'last_error':null,"
                        + "'last_error_time':null,'redrive_lag':0}");
        assertThat(queue.status().path("function").toString())
                .contains("\"concurrency\":100,\"batch_size\":1,\"decode\":true");
        assertThat(queue.status().path("retry_backoff_ms").asLong()).isEqualTo(10_000);
        assertThat(queue.send("DELETE", "/function", "").status()).isEqualTo(204);
        assertThat(queue.status().get("function").isNull()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                ",'concurrency':0|concurrency",
                ",'concurrency':101|100",
                ",'batch_size':501|500",
                ",'tries':3|tries",
                ",'decode':'yes'|decode"
            })
    void wrongSettingIsRefused(String field, String word) {
        assertRefused(queue.send("PUT", "/function", FUNCTION + field + "}"), 400, word);
    }

    @Test
    void functionThatTheDeploymentCannotCallIsRefused() {
        assertRefused(queue.send("PUT", "/function", "{'function':'bill'}"), 400, "ARN");
        assertRefused(queue.send("PUT", "/function", "{}"), 400, "function");
    }

    @Test
    void missingQueueOrFunctionGives404() {
        assertRefused(
                new QueueClient(api, "orders", "other").send("PUT", "/function", FUNCTION + "}"),
                404,
                "has no queue other");
        assertRefused(queue.send("DELETE", "/function", ""), 404, "has no function");
        assertRefused(queue.send("POST", ":redrive", ""), 404, "has no function");
        assertRefused(queue.send("POST", ":pause", ""), 404, "has no function");
        assertRefused(queue.send("POST", ":resume", ""), 404, "has no function");
    }

    @Test
    void pauseLastsUntilResumeAlsoIfTheSettingsChange() {
        ok(queue.send("PUT", "/function", FUNCTION + "}"));

        assertThat(List.of(
                        queue.send("POST", ":pause", ""),
                        queue.send("POST", ":pause", ""),
                        queue.send("PUT", "/function", FUNCTION + ",'concurrency':1}"),
                        queue.send("POST", ":resume", ""),
                        queue.send("GET", "", "")))
                .map(response -> ok(response).at("/function/state").asText())
                .containsExactly("PAUSED", "PAUSED", "PAUSED", "IDLE", "IDLE");
    }

    @Test
    void redriveShowsHowManyDeadLettersAreLeft() {
        queue.append(0, 1_000, 2_000);
        queue.acknowledge(QueueClient.entry(queue.receive("{}"), "REJECT"));
        ok(queue.send("PUT", "/function", FUNCTION + "}"));

        assertThat(ok(queue.send("POST", ":redrive", ""))
                        .at("/function/redrive_lag")
                        .asLong())
                .isEqualTo(2);
    }

    @Test
    void redriveWithoutDeadLettersIsRefused() {
        QueueClient plain = new QueueClient(api, "orders", "plain");
        ok(plain.send("PUT", "", "{'dead_letters':false}"));
        ok(plain.send("PUT", "/function", FUNCTION + "}"));

        assertRefused(plain.send("POST", ":redrive", ""), 400, "does not keep the content of its dead letters");
    }
}

package io.tidemark.functions;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.TestProcess;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.invocation.InvocationRunner;
import io.tidemark.api.invocation.MetricLogLine;
import io.tidemark.api.suite.AwkwardRecords;
import io.tidemark.functions.invocation.InvocationLogger;
import io.tidemark.functions.invocation.JsonLogFormatter;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.group.GroupId;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.metered.StoreUsageCounter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Sends the event of the schedule in infra/modules/tidemark/queues.tf. */
class QueueLagMetricTest {
    private final TestEnvironment env = new TestEnvironment(1);
    private final List<String> lines = new ArrayList<>();
    private final InvocationLogger logger = new InvocationLogger(
            env.clock(),
            new JsonLogFormatter(),
            new StoreUsageCounter(),
            Optional.of(new MetricLogLine("Shop", "tidemark-admin", Map.of(), false)),
            lines::add);
    private final TestProcess process = env.process();
    private final HandlerDependencies service = TestDependencies.of(
            process, "test", env.clock(), new InvocationRunner(env.clock(), Duration.ZERO, logger), Duration.ZERO);

    @BeforeEach
    void createQueue() {
        QueueName name = new QueueName(env.create("orders", 1, Map.of()).name(), new GroupId("billing"));
        TestEnvironment.value(
                service.services().consumers().queues().admin().create(name, Optional.empty(), List.of()));
    }

    @Test
    void lagIsAMetricOfItsQueueAlsoIfItIsZero() {
        assertThat(lineOf("metric=true").path("QueueLag").toString()).isEqualTo("0");
        AwkwardRecords.append(process, "orders", "a", "b");

        JsonNode line = lineOf("metric=true");

        assertThat(line.at("/_aws/CloudWatchMetrics/1")).isEqualTo(StrictJsonMapper.read("""
            {"Namespace":"Shop","Dimensions":[["FunctionName","Queue"]],"Metrics":[{"Name":"QueueLag","Unit":"Count"}]}"""));
        assertThat(line.path("Queue").asText()).isEqualTo("orders/billing");
        assertThat(line.path("QueueLag").asLong()).isEqualTo(2);
    }

    @Test
    void ageIsAMetricOnlyIfItIsAskedFor() {
        assertThat(lineOf("metric=true&seconds_metric=true")
                        .path("QueueLagSeconds")
                        .toString())
                .isEqualTo("0");
        TestEnvironment.value(TopicEnvironment.produce(
                process, 0, RawBatchBuilder.plain("v", env.clock().millis())));
        env.passes(Duration.ofSeconds(90));

        JsonNode line = lineOf("seconds_metric=true");

        assertThat(line.at("/_aws/CloudWatchMetrics/1/Metrics").toString())
                .isEqualTo("[{\"Name\":\"QueueLagSeconds\",\"Unit\":\"Seconds\"}]");
        assertThat(line.path("QueueLagSeconds").asLong()).isEqualTo(90);
    }

    @Test
    void callOfAWorkerCountsItsOwnAcknowledgements() {
        service.services().consumers().queues().onEvents(logger);
        AwkwardRecords.append(process, "orders", "a", "b", "c");
        String lock = work(Map.of()).at("/data/0/lock").asText();

        work(Map.of(
                "acknowledgements",
                List.of(
                        Map.of("lock", lock, "type", "RELEASE", "offsets", List.of(0)),
                        Map.of("lock", lock, "type", "ACCEPT"))));
        work(Map.of());

        JsonNode line = StrictJsonMapper.read(lines.get(1));
        assertThat(line.findValuesAsText("Name")).contains("QueueAccepted", "QueueReleased");
        assertThat(List.of(
                        line.path("QueueAccepted").asInt(),
                        line.path("QueueReleased").asInt()))
                .containsExactly(2, 1);
        assertThat(lines.get(2)).doesNotContain("QueueAccepted");
    }

    private JsonNode work(Map<String, Object> body) {
        ObjectMapper json = new ObjectMapper();
        JsonNode event = json.valueToTree(Map.of(
                "rawPath", "/v3/clusters/test/topics/orders/queues/billing/deliveries:receive",
                "headers", Map.of("content-type", "application/json"),
                "body", json.valueToTree(body).toString(),
                "requestContext", Map.of("http", Map.of("method", "POST"))));
        JsonNode response = LambdaApiHost.invoke(new QueuesHandler(service), event, Duration.ofSeconds(25));
        return StrictJsonMapper.read(response.path("body").asText());
    }

    @Test
    void usualRequestSendsNoMetricThatCostsMoney() {
        assertThat(lineOf("").toString()).contains("getQueue").doesNotContain("QueueLag");
    }

    private JsonNode lineOf(String query) {
        JsonNode event = StrictJsonMapper.read("""
            {"rawPath":"/v3/clusters/test/topics/orders/queues/billing","rawQueryString":"%s",
             "requestContext":{"http":{"method":"GET"}}}""".formatted(query));
        JsonNode response = LambdaApiHost.invoke(new AdminHandler(service), event, Duration.ofSeconds(25));
        assertThat(response.path("statusCode").asInt()).isEqualTo(200);
        return StrictJsonMapper.read(lines.getLast());
    }
}

package io.tidemark.functions.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.NeedsAws;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfigChange;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** The packaged maintenance starts helpers through a stand-in for Lambda's Invoke, which refuses and doubles events. */
@NeedsAws
class PackagedHelpersIT {
    private static final int PARTITIONS = 100;
    private static final Duration TIMEOUT = Duration.ofMinutes(15);

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final CountDownLatch helperHasWorked = new CountDownLatch(1);
    private final CompletableFuture<String> accepted = new CompletableFuture<>();

    @Test
    void helpersShareTheVisitsAndStartNobody() throws IOException {
        DeploymentPackage shipped = DeploymentPackage.unpack(Path.of("target"));
        AwsSettings stores = AwsTestEndpoint.newStores();
        HttpServer lambda = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        lambda.createContext("/2015-03-31/functions/", this::invoke);
        lambda.start();
        Map<String, String> variables = AwsTestEndpoint.withLongTimeouts(Map.of(
                "QUARKUS_LAMBDA_HANDLER",
                "maintenance",
                "TIDEMARK_STORE",
                "aws",
                "TIDEMARK_TABLE",
                stores.table(),
                "TIDEMARK_BUCKET",
                stores.bucket(),
                "TIDEMARK_ENDPOINT",
                stores.endpoint().orElseThrow().toString(),
                "TIDEMARK_MAINTENANCE_HELPERS",
                "2",
                "AWS_LAMBDA_FUNCTION_NAME",
                "shipped-maintenance",
                "AWS_ENDPOINT_URL_LAMBDA",
                "http://127.0.0.1:" + lambda.getAddress().getPort()));
        try (PackagedFunction parent = PackagedFunction.start(shipped, PackagedFunction.HANDLER, variables);
                PackagedFunction helper = PackagedFunction.start(shipped, PackagedFunction.HANDLER, variables)) {
            makeAllPartitionsDue(stores);
            helper.started();
            CompletableFuture<List<JsonNode>> helped = accepted.thenApplyAsync(event -> {
                List<JsonNode> reports = List.of(reportOf(helper, event), reportOf(helper, event));
                helperHasWorked.countDown();
                return reports;
            });

            JsonNode own = reportOf(parent, "{}");

            assertThat(calls).containsExactly("shipped-maintenance:live Event", "shipped-maintenance:live Event");
            assertThat(own.has("oldest_due_seconds") && own.has("swept")).isTrue();
            assertThat(helped.join())
                    .noneMatch(
                            report -> report.has("oldest_due_seconds") || report.has("swept") || report.has("warning"));
            int byHelpers =
                    helped.join().stream().mapToInt(PackagedHelpersIT::visits).sum();
            assertThat(byHelpers).isPositive().isEqualTo(PARTITIONS - visits(own));
            assertThat(visits(reportOf(parent, "{}"))).isZero();
            assertThat(calls).as("after the helpers, and a run without work").hasSize(2);
        } finally {
            lambda.stop(0);
        }
    }

    /** Refuses the first event. Its answer to the second comes late, so that the helper finds work. */
    private void invoke(HttpExchange exchange) throws IOException {
        calls.add(exchange.getRequestURI().getPath().split("/", -1)[3] + " "
                + exchange.getRequestHeaders().getFirst("X-Amz-Invocation-Type"));
        String event = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        if (calls.size() > 1) {
            accepted.complete(event);
            ConditionWaiter.open(helperHasWorked);
        }
        exchange.sendResponseHeaders(calls.size() == 1 ? 429 : 202, -1);
        exchange.close();
    }

    private static JsonNode reportOf(PackagedFunction function, String event) {
        JsonNode report = StrictJsonMapper.read(function.invoke(event, TIMEOUT).body());
        assertThat(report.path("failed").toString()).as("%s", report).isEqualTo("[]");
        return report;
    }

    private static int visits(JsonNode report) {
        return report.path("partitions_visited").intValue();
    }

    private static void makeAllPartitionsDue(AwsSettings settings) {
        try (AwsStores stores = AwsTestEndpoint.open(settings)) {
            TestProcess log = new TestProcess(stores.objects(), stores.items(), ProductionRuntimeEnvironment.create());
            Topic topic = HttpErrorConverter.valueOf(
                    log.topics().create(new NewTopic("orders", Optional.of(PARTITIONS), Map.of())));
            HttpErrorConverter.valueOf(
                    log.topics().alterConfigs(topic.name(), List.of(TopicConfigChange.set("retention.ms", "3600000"))));
        }
    }
}

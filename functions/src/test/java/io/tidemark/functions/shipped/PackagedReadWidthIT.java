package io.tidemark.functions.shipped;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.NeedsAws;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The packaged fetch asks a stand-in for Lambda's GetAccountSettings, whose quota grows with each call. */
@NeedsAws
class PackagedReadWidthIT {
    @Test
    void restoredFunctionAsksOnceAndHasTheClassesForItInItsSnapshot() throws IOException {
        AwsSettings stores = AwsTestEndpoint.newStores();
        try (AwsStores opened = AwsTestEndpoint.open(stores)) {
            TestProcess log = new TestProcess(opened.objects(), opened.items(), ProductionRuntimeEnvironment.create());
            HttpErrorConverter.valueOf(log.topics().create(new NewTopic("orders", Optional.of(1), Map.of())));
        }
        AtomicInteger calls = new AtomicInteger();
        HttpServer lambda = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        lambda.createContext("/2016-08-19/account-settings", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                String limit = "{\"AccountLimit\":{\"UnreservedConcurrentExecutions\":%d}}";
                exchange.getResponseBody()
                        .write(limit.formatted(500 * calls.incrementAndGet()).getBytes(UTF_8));
            }
        });
        lambda.start();
        Map<String, String> variables = new HashMap<>();
        variables.put("QUARKUS_LAMBDA_HANDLER", "fetch");
        variables.put("TIDEMARK_STORE", "aws");
        variables.put("TIDEMARK_TABLE", stores.table());
        variables.put("TIDEMARK_BUCKET", stores.bucket());
        variables.put("TIDEMARK_MAX_PARALLEL_READS", "250");
        variables.put("TIDEMARK_READS_FOLLOW_QUOTA", "true");
        variables.put("AWS_EC2_METADATA_DISABLED", "true");
        variables.put("AWS_ENDPOINT_URL", stores.endpoint().orElseThrow().toString());
        variables.put(
                "AWS_ENDPOINT_URL_LAMBDA",
                "http://127.0.0.1:" + lambda.getAddress().getPort());
        variables.put("AWS_LAMBDA_INITIALIZATION_TYPE", "snap-start");
        variables.put("JAVA_TOOL_OPTIONS", "-Dtidemark.warmup.rounds=1");
        JsonNode plan =
                TestGatewayEvent.post("/v3/clusters/tidemark/topics/orders/records:read", "{\"split_bytes\":1}");

        try (PackagedFunction fetch = PackagedFunction.start(
                DeploymentPackage.unpack(Path.of("target")),
                PackagedFunction.HANDLER,
                AwsTestEndpoint.withLongTimeouts(variables))) {
            assertThat(fetch.started().succeeded()).as("%s", fetch.lines()).isTrue();
            int classes = fetch.loadedClasses().size();
            int callsOfTheSnapshot = calls.get();

            for (int i = 0; i < 2; i++) {
                String body = SampleDeployment.call(fetch, plan).path("body").asText();
                assertThat(StrictJsonMapper.read(body).path("max_parallel").asInt())
                        .isEqualTo(100);
            }

            assertThat(callsOfTheSnapshot).isOne();
            assertThat(calls).hasValue(2);
            assertThat(fetch.loadedClasses().stream().skip(classes))
                    .noneMatch(name -> name.contains(".services.lambda.model."));
        } finally {
            lambda.stop(0);
        }
    }
}

package io.tidemark.functions.shipped;

import static io.tidemark.functions.shipped.TestGatewayEvent.get;
import static io.tidemark.functions.shipped.TestGatewayEvent.post;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Tidemark;
import io.tidemark.admin.NewTopic;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.produce.ProduceRecordsRequest;
import io.tidemark.record.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.NeedsAws;
import io.tidemark.topic.TopicName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Counts the classes that the deployment package loads for requests after its SnapStart hooks. The count of a function
 * is for all its requests together, so the limit holds whichever of them comes first.
 */
@NeedsAws
class FirstRequestIT {
    private static final String TOPICS = "/v3/clusters/first/topics/";
    private static final String JSON = "application/json";
    private static final int MAX_CLASSES = 29;

    /** Topics that are named after the place of their first records. */
    private static final List<String> PLACES = List.of("tail", "pages", "segments");

    private static DeploymentPackage shipped;
    private static AwsSettings stores;

    @BeforeAll
    static void fillTopics() throws IOException {
        shipped = DeploymentPackage.unpack(Path.of("target"));
        stores = AwsTestEndpoint.newStores();
        try (AwsStores opened = AwsTestEndpoint.open(stores)) {
            Tidemark tidemark = tidemark(opened, Duration.ZERO);
            fill(tidemark, "empty", 0);
            fill(tidemark, "tail", 3);
            fill(tidemark, "pages", 20);
            fill(tidemark, "segments", 20);
            tidemark(opened, Duration.ofDays(2))
                    .maintain(
                            new MaintenanceRequest(Duration.ofMinutes(2), Set.of(), Set.of(new TopicName("segments"))));
            assertThat(opened.objects().list("segments/", "", 10)).hasSize(1);
        }
    }

    @Test
    void smallAndLargeProduceLoadFewClasses() throws IOException, InterruptedException {
        requireFewClasses(
                "produce",
                Stream.of(10, 5_000)
                        .map(size -> post(
                                TOPICS + "empty/records",
                                "{\"value\":{\"type\":\"STRING\",\"data\":\"" + "x".repeat(size) + "\"}}")));
    }

    @Test
    void fetchesFromTailPagesAndSegmentsLoadFewClasses() throws IOException, InterruptedException {
        requireFewClasses(
                "fetch", PLACES.stream().map(topic -> get(TOPICS + topic + "/partitions/0/records?offset=0", JSON)));
    }

    @Test
    void lookupsInTailPagesAndSegmentsLoadFewClasses() throws IOException, InterruptedException {
        requireFewClasses(
                "lookup",
                PLACES.stream()
                        .map(topic -> get(
                                TOPICS + topic + "/partitions/0/offset?offset_type=timestamp&timestamp=1015", JSON)));
    }

    private static void requireFewClasses(String handler, Stream<JsonNode> events)
            throws IOException, InterruptedException {
        try (PackagedFunction function =
                PackagedFunction.start(shipped, PackagedFunction.HANDLER, environment(handler))) {
            assertThat(function.started().succeeded()).isTrue();
            String message = "all warm-up calls before the snapshot succeeded";
            assertThat(function.lines(line -> line.contains("warm-up call"), 1))
                    .anyMatch(line -> line.contains(message))
                    .noneMatch(line -> line.matches(".*\"(_aws|WARN|ERROR)\".*"));
            int before = function.loadedClasses().size();

            events.forEach(event -> {
                String response = function.invoke(event).body();
                assertThat(StrictJsonMapper.read(response).path("statusCode").intValue())
                        .as(response)
                        .isEqualTo(200);
            });

            List<String> loaded = function.loadedClasses();
            System.out.println(handler + " has loaded " + (loaded.size() - before) + " classes after the hooks");
            assertThat(loaded.subList(before, loaded.size())).hasSizeLessThanOrEqualTo(MAX_CLASSES);
        }
    }

    /** Appends small and large batches in turn. Batch n has the timestamps 1000 + 10 n and 1009 + 10 n. */
    private static void fill(Tidemark tidemark, String topic, int batches) {
        HttpErrorConverter.valueOf(
                tidemark.topics().create(new NewTopic(topic, Optional.of(1), Map.of("retention.ms", "-1"))));
        for (int i = 0; i < batches; i++) {
            Optional<Bytes> value = Optional.of(Bytes.utf8("x".repeat(i % 2 == 0 ? 10 : 5_000)));
            List<ProduceRecordsRequest.RecordWithPartition> records = Stream.of(1_000 + 10 * i, 1_009 + 10 * i)
                    .map(timeMs -> new ProduceRecordsRequest.RecordWithPartition(
                            Optional.empty(), new NewRecord(timeMs, Optional.empty(), value, List.of())))
                    .toList();
            tidemark.produceRecords(new ProduceRecordsRequest(
                            new TopicName(topic), records, Optional.empty(), Optional.empty()))
                    .forEach(HttpErrorConverter::valueOf);
        }
    }

    private static Tidemark tidemark(AwsStores opened, Duration ahead) {
        RuntimeEnvironment real = ProductionRuntimeEnvironment.create();
        return new Tidemark(
                opened.objects(),
                opened.items(),
                new RuntimeEnvironment(
                        Clock.offset(real.clock(), ahead), real.random(), real.sleeper(), real.executor()));
    }

    private static Map<String, String> environment(String handler) {
        return AwsTestEndpoint.withLongTimeouts(Map.of(
                "AWS_LAMBDA_INITIALIZATION_TYPE",
                "snap-start",
                "AWS_EC2_METADATA_DISABLED",
                "true",
                "QUARKUS_LAMBDA_HANDLER",
                handler,
                "AWS_LAMBDA_FUNCTION_NAME",
                "first-" + handler,
                "TIDEMARK_STORE",
                "aws",
                "TIDEMARK_TABLE",
                stores.table(),
                "TIDEMARK_BUCKET",
                stores.bucket(),
                "TIDEMARK_ENDPOINT",
                stores.endpoint().orElseThrow().toString(),
                "TIDEMARK_CLUSTER_ID",
                "first",
                "TIDEMARK_METRICS_NAMESPACE",
                "Tidemark"));
    }
}

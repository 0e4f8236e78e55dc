package io.tidemark.server;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.cli.Main;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.ops.audit.AuditRule;
import io.tidemark.ops.audit.DataIntegrityAudit;
import io.tidemark.ops.audit.TestAudits;
import io.tidemark.server.ReleaseHost.Release;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.InterceptedObjectStore;
import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.SegmentForms;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoredObject;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.SegmentCompression;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts release 0.12.0, the last one without compressed segments, on topics that this release has created with the
 * defaults of S3. The data is 50 days old, so a sweep may delete each object that it takes for an orphan.
 */
final class CompressedSegmentsOnOldReleaseIT {
    private static final int RECORDS = 100;
    private static final String RECORD = "{\"value\":{\"type\":\"STRING\",\"data\":\"from the old release\"}}";

    private final ManualClock clock =
            new ManualClock(Instant.now().minus(Duration.ofDays(50)).toEpochMilli());
    private final RuntimeEnvironment environment = new RuntimeEnvironment(clock, new Random(1), _ -> {}, Runnable::run);
    private final Path data;

    CompressedSegmentsOnOldReleaseIT(@TempDir Path data) {
        this.data = data;
    }

    @Test
    void oldReleaseWorksFullyUntilASegmentIsCompressed() throws Exception {
        try (EmbeddedStore store = EmbeddedStore.open(data)) {
            TestProcess log = asOnS3(store);
            create(log, "plain");
            SegmentForms.configure(log, new TopicName("plain"), SegmentCompression.NONE);
            append(log, "plain");
            merge(log, "plain");
            create(log, "unmerged");
            append(log, "unmerged");
        }

        try (ServerProcess old = startOldServer()) {
            URI url = old.url();
            HttpApiClient api = new HttpApiClient(url);

            JsonNode report = maintain(url, "{\"topics\":[\"plain\",\"unmerged\"]}");

            assertThat(report.required("failed")).isEmpty();
            assertThat(report.at("/done/merge").asInt()).as("%s", report).isEqualTo(1);
            for (String topic : List.of("plain", "unmerged")) {
                assertThat(read(api, topic).json().path("data")).hasSize(RECORDS);
            }
        }
    }

    @Test
    void oldReleaseAcceptsWritesButNeitherReadsNorDeletesACompressedSegment() throws Exception {
        List<String> segments;
        try (EmbeddedStore store = EmbeddedStore.open(data)) {
            TestProcess log = asOnS3(store);
            for (String topic : List.of("compressed", "mixed")) {
                create(log, topic);
                append(log, topic);
                merge(log, topic);
            }
            SegmentForms.configure(log, new TopicName("mixed"), SegmentCompression.NONE);
            append(log, "mixed");
            merge(log, "mixed");
            segments = segmentKeys(store);
            assertThat(segments)
                    .hasSize(3)
                    .filteredOn(key -> key.endsWith(".log.zst"))
                    .hasSize(2);
        }

        try (ServerProcess old = startOldServer()) {
            URI url = old.url();
            HttpApiClient api = new HttpApiClient(url);

            assertThat(api.post("/topics/compressed/records", RECORD)
                            .json()
                            .path("offset")
                            .asInt())
                    .isEqualTo(RECORDS);
            assertRefused(read(api, "compressed"));
            assertRefused(api.get("/topics/compressed/partitions/0/offset?offset_type=timestamp&timestamp=5"));
            assertThat(maintain(url, "{\"steps\":[\"sweep\"]}").toString()).contains("has layout version 6");
            old.terminate();
            old.status();
        }

        try (EmbeddedStore store = EmbeddedStore.open(data)) {
            assertThat(segmentKeys(store)).isEqualTo(segments);
            assertThat(new DataIntegrityAudit(store.objects(), store.items(), Clock.systemUTC(), Runnable::run)
                            .run(TestAudits.EVERYTHING)
                            .findings())
                    .filteredOn(finding -> finding.rule() != AuditRule.ORPHANS_ARE_DELETED)
                    .isEmpty();
            FetchedBatches all = (FetchedBatches) TestEnvironment.fetch(
                    asOnS3(store), partition("compressed"), 0, 1 << 20, IsolationLevel.READ_UNCOMMITTED);
            assertThat(all.batches().stream().flatMap(batch -> batch.records().stream()))
                    .hasSize(RECORDS + 1);
        }
    }

    private static void assertRefused(HttpApiClient.StatusAndBody response) {
        assertThat(response.status()).as(response.body()).isGreaterThanOrEqualTo(500);
    }

    /** The interceptor makes the objects count as remote. */
    private TestProcess asOnS3(EmbeddedStore store) {
        return new TestProcess(
                new InterceptedObjectStore(store.objects(), new FaultInjector()), store.items(), environment);
    }

    private static TopicPartition partition(String topic) {
        return new TopicPartition(new TopicName(topic), 0);
    }

    private static void create(TestProcess log, String topic) {
        assertThat(value(log.topics().create(new NewTopic(topic, Optional.of(1), Map.of("retention.ms", "-1"))))
                        .config()
                        .segmentCompression())
                .isEqualTo(SegmentCompression.ZSTD);
    }

    private static void append(TestProcess log, String topic) {
        value(TestEnvironment.produce(
                log,
                partition(topic),
                SweepEnvironment.batch(LongStream.range(0, RECORDS).toArray())));
    }

    private void merge(TestProcess log, String topic) {
        clock.advance(Duration.ofHours(25));
        Set<MaintenanceStepName> steps = Set.of(MaintenanceStepName.SEAL, MaintenanceStepName.MERGE);
        assertThat(log.maintain(new MaintenanceRequest(Duration.ofMinutes(5), steps, Set.of(new TopicName(topic))))
                        .done())
                .containsEntry(MaintenanceStepName.MERGE, 1);
    }

    private static List<String> segmentKeys(EmbeddedStore store) {
        return store.objects().list("segments/", "", 100).stream()
                .map(StoredObject::key)
                .toList();
    }

    private ServerProcess startOldServer() throws Exception {
        return Release.of("0.12.0")
                .run(
                        Main.class,
                        "local",
                        "--port",
                        "0",
                        "--kafka-port",
                        "0",
                        "--maintenance-interval",
                        "off",
                        "--data",
                        data.toString());
    }

    private static HttpApiClient.StatusAndBody read(HttpApiClient api, String topic) throws Exception {
        return api.get("/topics/" + topic + "/partitions/0/records?limit=1000&offset=0");
    }

    private static JsonNode maintain(URI server, String event) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(server.resolve("/2015-03-31/functions/maintenance/invocations"))
                .POST(HttpRequest.BodyPublishers.ofString(event))
                .build();
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
            return new HttpApiClient.StatusAndBody(response.statusCode(), response.body()).json();
        }
    }
}

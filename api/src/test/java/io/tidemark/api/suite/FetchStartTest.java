package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.TestProcess;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.layout.PartitionHead;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.TimedLog;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.ItemKey;
import io.tidemark.store.RuntimeEnvironment;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the start and end positions of a fetch. Also tests request bodies that are compressed with gzip. */
abstract class FetchStartTest {
    private static final String RECORDS = TOPICS + "/orders/partitions/0/records";
    private static final Map<String, String> GZIP =
            Map.of("content-type", "application/json", "content-encoding", "gzip");

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    @BeforeEach
    void produceFourRecords() throws IOException {
        api.post(TOPICS, "{\"topic_name\":\"orders\"}");
        ApiResponse produced = produceZipped("""
            {"timestamp":1000} {"timestamp":2000} {"timestamp":3000} {"timestamp":4000}\
            """);
        assertThat(produced.values()).hasSize(4);
        api.post(TOPICS + "/orders/records:delete", "{\"partitions\":[{\"partition_id\":0,\"before_offset\":1}]}");
    }

    @ParameterizedTest
    @CsvSource({
        "offset=2,                      '2,3', 4",
        "offset=earliest,             '1,2,3', 4",
        "offset=latest,                    '', 4",
        "from=0,                      '1,2,3', 4",
        "from=2500,                     '2,3', 4",
        "from=1970-01-01T00:00:04Z,       '3', 4",
        "from=4001,                        '', 4",
        "offset=earliest&limit=2,       '1,2', 3",
        "offset=earliest&limit=3,     '1,2,3', 4",
    })
    void fetchReturnsRecordsFromTheRequestedOffsetOrTime(String query, String offsets, long next) {
        JsonNode answer = api.get(RECORDS + "?" + query).json();

        assertThat(String.join(",", answer.path("data").findValuesAsText("offset")))
                .isEqualTo(offsets);
        assertThat(answer.path("next_offset").longValue()).isEqualTo(next);
    }

    @Test
    void longPollFromATimeAfterAllRecordsWaitsForTheNextRecord() {
        TimedLog log = new TimedLog(1).append(2, 1, 10);
        FaultInjector calls = new FaultInjector();
        RuntimeEnvironment reallySleeps = new RuntimeEnvironment(
                log.clock(), new Random(1), pause -> LockSupport.parkNanos(pause.toNanos()), Runnable::run);
        TestProcess tidemark = log.process(calls, reallySleeps);
        String poll = TOPICS + "/timed/partitions/0/records?from=5000&max_wait_ms=";
        try (InMemoryApiClient timed = new InMemoryApiClient(tidemark, log.clock())) {
            CompletableFuture<ApiResponse> waiting =
                    CompletableFuture.supplyAsync(() -> timed.get(poll + 20_000), task -> new Thread(task).start());
            ItemKey head = PartitionHead.key(log.topic().partition(0));
            ConditionWaiter.until(calls::calls, made -> made.stream().anyMatch(call -> call.isFor(head)));

            assertThat(timed.get(poll + 200).json().path("data")).isEmpty();
            assertThat(waiting).isNotDone();
            ApiResponse appended = timed.post(TOPICS + "/timed/records", "{\"timestamp\":5000}");

            assertThat(appended.text()).contains("\"offset\":2");
            assertThat(waiting.join().json().path("data").findValuesAsText("offset"))
                    .containsExactly("2");
        }
    }

    @Test
    void binaryFetchRejectsTheLimitParameter() {
        Map<String, String> octets = Map.of("accept", "application/octet-stream");
        assertThat(api.send("GET", RECORDS + "?offset=2&limit=1", octets, "").status())
                .isEqualTo(400);
        assertThat(api.send("GET", RECORDS + "?offset=earliest", octets, "").status())
                .isEqualTo(200);
    }

    @Test
    void bodyThatIsTooLargeAfterDecompressionIsRejected() throws IOException {
        assertThat(produceZipped("{}" + " ".repeat(HttpLimits.MAX_CARRIED_BYTES - 2))
                        .status())
                .isEqualTo(200);
        assertThat(produceZipped("{}" + " ".repeat(HttpLimits.MAX_CARRIED_BYTES - 1))
                        .status())
                .isEqualTo(413);
    }

    @Test
    void uncompressedBodyWithContentEncodingGzipReturns400() {
        ApiResponse rejected =
                api.sendBinary("POST", TOPICS + "/orders/records", GZIP, "{}".getBytes(StandardCharsets.UTF_8));
        assertThat(rejected.status()).isEqualTo(400);
        assertThat(rejected.json().path("message").textValue()).contains("not valid gzip");
    }

    private ApiResponse produceZipped(String records) throws IOException {
        ByteArrayOutputStream zipped = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(zipped)) {
            out.write(records.getBytes(StandardCharsets.UTF_8));
        }
        return api.sendBinary("POST", TOPICS + "/orders/records", GZIP, zipped.toByteArray());
    }
}

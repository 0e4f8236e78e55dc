package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.SeededTestRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KilledServerIT {
    private static final int ROUNDS = SeededTestRunner.size(2, 20);
    private static final int PRODUCERS = 64;
    private static final int ACKNOWLEDGED_BEFORE_KILL = 500;

    @TempDir
    private Path data;

    /** The values of all records that the server has acknowledged, by offset. None of them may be lost. */
    private final Map<Long, String> acknowledged = new ConcurrentHashMap<>();

    @Test
    void acknowledgedRecordsAreStillStoredAfterTheServerIsKilled() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            try (ServerProcess server =
                    ServerProcess.start("--port", "0", "--kafka-port", "0", "--data", data.toString())) {
                HttpApiClient api = new HttpApiClient(server.url());
                if (round == 0) {
                    assertThat(api.post("/topics", "{\"topic_name\":\"t\",\"partitions_count\":1}")
                                    .status())
                            .isEqualTo(201);
                }
                assertThat(read(api)).containsAllEntriesOf(acknowledged);
                produceAndKill(server, api, "round " + round);
            }
        }
        try (ServerProcess server =
                ServerProcess.start("--port", "0", "--kafka-port", "0", "--data", data.toString())) {
            Map<Long, String> read = read(new HttpApiClient(server.url()));

            assertThat(acknowledged).hasSizeGreaterThanOrEqualTo(ROUNDS * ACKNOWLEDGED_BEFORE_KILL);
            assertThat(read).containsAllEntriesOf(acknowledged);
            assertThat(read.values()).doesNotHaveDuplicates();
            assertThat(read.keySet()).containsExactlyInAnyOrderElementsOf(offsetsBelow(read.size()));
        }
    }

    private void produceAndKill(ServerProcess server, HttpApiClient api, String name) throws InterruptedException {
        CountDownLatch enough = new CountDownLatch(ACKNOWLEDGED_BEFORE_KILL);
        ExecutorService threads = Executors.newFixedThreadPool(PRODUCERS);
        List<CompletableFuture<Void>> producers = new ArrayList<>();
        for (int p = 0; p < PRODUCERS; p++) {
            String producer = name + " producer " + p;
            producers.add(CompletableFuture.runAsync(() -> produce(api, producer, enough), threads));
        }
        ConditionWaiter.open(enough);
        server.kill();
        producers.forEach(CompletableFuture::join);
        threads.shutdown();
    }

    /** Produces records, one after the other, until the server is killed. */
    private void produce(HttpApiClient api, String name, CountDownLatch enough) {
        try {
            for (int i = 0; ; i++) {
                String value = name + " record " + i;
                HttpApiClient.StatusAndBody answer =
                        api.post("/topics/t/records", "{\"value\":{\"type\":\"STRING\",\"data\":\"" + value + "\"}}");
                JsonNode report = answer.json();
                assertThat(report.path("error_code").asInt()).as(answer.body()).isEqualTo(200);
                assertThat(acknowledged.put(report.path("offset").asLong(), value))
                        .isNull();
                enough.countDown();
            }
        } catch (IOException _) {
            // The server was killed during this request. The record was not acknowledged, so the test accepts both
            // cases: it is stored or not.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static Map<Long, String> read(HttpApiClient api) throws IOException, InterruptedException {
        Map<Long, String> records = new HashMap<>();
        long offset = 0;
        while (true) {
            JsonNode list = api.get("/topics/t/partitions/0/records?value_format=string&offset=" + offset)
                    .json();
            list.path("data")
                    .forEach(record -> records.put(
                            record.path("offset").asLong(),
                            record.path("value").path("data").asText()));
            if (list.path("data").isEmpty()) {
                return records;
            }
            offset = list.path("next_offset").asLong();
        }
    }

    private static List<Long> offsetsBelow(int end) {
        List<Long> offsets = new ArrayList<>();
        for (long offset = 0; offset < end; offset++) {
            offsets.add(offset);
        }
        return offsets;
    }
}

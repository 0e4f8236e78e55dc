package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a server whose disk becomes full while 64 clients write. For this, the test sets the maximum file size of the
 * server's process with {@code prlimit}. Then the operating system rejects its writes, as on a full disk.
 */
@EnabledOnOs(OS.LINUX)
class FullDiskIT {
    private static final int PRODUCERS = 64;
    private static final int RECORDS_PER_PHASE = 300;
    private static final String RECORD = "{\"value\":{\"type\":\"STRING\",\"data\":\"v\"}}";

    @TempDir
    private Path data;

    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicInteger rejectedByDisk = new AtomicInteger();
    private final Set<Integer> statusesOfRejected = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean stopped = new AtomicBoolean();

    @Test
    void writesFailWhileTheDiskIsFullAndReadsStillWork() throws Exception {
        try (ServerProcess server =
                ServerProcess.start("--port", "0", "--kafka-port", "0", "--data", data.toString())) {
            HttpApiClient api = new HttpApiClient(server.url());
            api.post("/topics", "{\"topic_name\":\"t\",\"partitions_count\":1}");
            ExecutorService threads = Executors.newFixedThreadPool(PRODUCERS);
            List<CompletableFuture<Void>> producers = new ArrayList<>();
            for (int i = 0; i < PRODUCERS; i++) {
                producers.add(CompletableFuture.runAsync(() -> produce(api), threads));
            }
            awaitMoreAcknowledged();

            limitFileSize(server, "1:unlimited");
            ConditionWaiter.holds(
                    "writes are rejected with an error that names the disk",
                    () -> rejectedByDisk.get() >= RECORDS_PER_PHASE);
            assertThat(statusesOfRejected).as("clients may retry").containsOnly(503);
            long stored = acknowledged.get();
            assertThat(end(api)).isGreaterThanOrEqualTo(stored);
            assertThat(api.get("/topics/t/partitions/0/records?offset=0").json().path("data"))
                    .isNotEmpty();

            limitFileSize(server, "unlimited:unlimited");
            awaitMoreAcknowledged();
            stopped.set(true);
            producers.forEach(CompletableFuture::join);
            threads.shutdown();
            assertThat(end(api)).isGreaterThanOrEqualTo(acknowledged.get());
        }
    }

    @Test
    @Nightly
    void killedServerStartsOnAFullDiskAndWritesOnceThereIsRoom() throws Exception {
        String[] options = {"--port", "0", "--kafka-port", "0", "--data", data.toString()};
        try (ServerProcess killed = ServerProcess.start(options)) {
            HttpApiClient api = new HttpApiClient(killed.url());
            api.post("/topics", "{\"topic_name\":\"t\",\"partitions_count\":1}");
            api.post("/topics/t/records", RECORD);
            killed.kill();
        }
        List<String> command = new ArrayList<>(List.of("prlimit", "--fsize=1:unlimited"));
        command.addAll(ServerJavaCommand.of(options));

        try (ServerProcess server = ServerProcess.run(command)) {
            HttpApiClient api = new HttpApiClient(server.url());
            assertThat(api.get("/topics/t/partitions/0/records?offset=0").json().path("data"))
                    .hasSize(1);
            HttpApiClient.StatusAndBody refused = api.post("/topics/t/records", RECORD);
            assertThat(refused.status()).isEqualTo(503);
            assertThat(refused.body()).contains("disk");

            limitFileSize(server, "unlimited:unlimited");
            assertThat(api.post("/topics/t/records", RECORD).status()).isEqualTo(200);
            assertThat(end(api)).isEqualTo(2);
        }
    }

    private void produce(HttpApiClient api) {
        while (!stopped.get()) {
            try {
                HttpApiClient.StatusAndBody answer = api.post("/topics/t/records", RECORD);
                if (answer.json().path("error_code").asInt() == 200) {
                    acknowledged.incrementAndGet();
                } else if (answer.body().contains("disk")) {
                    // The test expects 503 ("retry") only for errors that mention the disk. After any other error, the
                    // record may have been stored, so the status can differ.
                    statusesOfRejected.add(answer.status());
                    rejectedByDisk.incrementAndGet();
                }
            } catch (IOException e) {
                throw new AssertionError("the server must answer each request", e);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private void awaitMoreAcknowledged() {
        long before = acknowledged.get();
        ConditionWaiter.holds("records are stored", () -> acknowledged.get() >= before + RECORDS_PER_PHASE);
    }

    private static long end(HttpApiClient api) throws IOException, InterruptedException {
        return api.get("/topics/t/partitions/0/offset?offset_type=latest")
                .json()
                .path("offset")
                .asLong();
    }

    private static void limitFileSize(ServerProcess server, String limits) throws IOException, InterruptedException {
        Process prlimit = new ProcessBuilder("prlimit", "--pid", Long.toString(server.pid()), "--fsize=" + limits)
                .inheritIO()
                .start();
        assertThat(prlimit.waitFor()).isZero();
    }
}

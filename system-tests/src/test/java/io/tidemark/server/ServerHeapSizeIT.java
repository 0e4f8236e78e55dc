package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.system.UnderLoad;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the heap size in the start script is large enough. Tests the worst case: many clients fetch the largest
 * possible response at the same time.
 */
@UnderLoad
class ServerHeapSizeIT {
    private static final int CLIENTS = 64;
    private static final int VALUE_BYTES = 4_300_000;

    @Test
    void heapIsLargeEnoughForManyConcurrentLargeFetches(@TempDir Path directory) throws Exception {
        byte[] value = new byte[VALUE_BYTES];
        new Random(7).nextBytes(value);
        String data = Base64.getEncoder().encodeToString(value);
        try (ServerProcess server =
                ServerProcess.startFromArchive(directory, "--port", "0", "--kafka-port", "0", "--in-memory")) {
            HttpApiClient api = new HttpApiClient(server.url());
            api.post(
                    "/topics",
                    "{\"topic_name\":\"t\",\"partitions_count\":1,"
                            + "\"configs\":[{\"name\":\"max.message.bytes\",\"value\":\"6000000\"}]}");
            api.post("/topics/t/records", "{\"value\":{\"type\":\"BINARY\",\"data\":\"" + data + "\"}}");

            List<Boolean> whole = together(CLIENTS, () -> {
                HttpApiClient.StatusAndBody answer = api.get("/topics/t/partitions/0/records?offset=0");
                while (answer.status() == 503 && answer.body().contains("busy")) {
                    // On a slow machine, a request can wait too long for memory, and is then rejected. This is not a
                    // failure of the test, so send the request again.
                    answer = api.get("/topics/t/partitions/0/records?offset=0");
                }
                return answer.status() == 200 && answer.body().contains(data);
            });

            assertThat(whole).as(server.errors()).containsOnly(true);
        }
    }

    private static List<Boolean> together(int times, Call call) {
        ExecutorService threads = Executors.newFixedThreadPool(times);
        List<CompletableFuture<Boolean>> calls = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            calls.add(CompletableFuture.supplyAsync(() -> unchecked(call), threads));
        }
        threads.shutdown();
        return calls.stream().map(CompletableFuture::join).toList();
    }

    private static boolean unchecked(Call call) {
        try {
            return call.make();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @FunctionalInterface
    private interface Call {
        boolean make() throws IOException, InterruptedException;
    }
}

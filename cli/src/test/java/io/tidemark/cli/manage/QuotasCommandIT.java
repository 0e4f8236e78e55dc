package io.tidemark.cli.manage;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.cli.CommandResult;
import io.tidemark.server.LocalServer;
import io.tidemark.server.ServerOptions;
import io.tidemark.server.StorageBackend;
import io.tidemark.store.ConditionWaiter;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class QuotasCommandIT {
    private LocalServer server;

    @BeforeEach
    void start() throws Exception {
        server = LocalServer.start(ServerOptions.DEFAULT
                .withLocation(new StorageBackend.Memory())
                .withPort(0)
                .withKafkaPort(0));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private CommandResult run(String line) {
        String[] words = (line + " --url=" + server.url()).split(" ", 2);
        return CommandResult.of(words[0], words[1].split(" "));
    }

    private String succeed(String line) {
        CommandResult result = run(line);
        assertThat(result.status()).as(result.err()).isZero();
        return result.out();
    }

    @Test
    void quotasAreSetListedAndRemoved() {
        succeed("quotas set shop --producer-byte-rate 1000 --consumer-byte-rate 2000");
        succeed("quotas set * --client-id app --consumer-byte-rate 3");
        assertThat(succeed("quotas set shop --producer-byte-rate 5"))
                .isEqualTo(
                        "{\"user_name\":\"shop\",\"client_id\":null,\"producer_byte_rate\":5,\"consumer_byte_rate\":2000}\n");
        succeed("quotas remove shop --consumer-byte-rate");

        assertThat(succeed("quotas --format=table")).isEqualTo("""
                USER  CLIENT  PRODUCER BYTE RATE  CONSUMER BYTE RATE
                *     app                         3
                shop          5
                """);
        assertThat(run("quotas remove shop --consumer-byte-rate").err()).contains("no such quota");
        assertThat(run("quotas remove --client-id app").err()).contains("no such quota");
        succeed("quotas remove shop");
        succeed("quotas remove * --client-id app");
        assertThat(succeed("quotas list")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "set --producer-byte-rate 1, specify a user",
        "remove, specify a user",
        "set User: --producer-byte-rate 1, specify a user",
        "set shop, specify --producer-byte-rate",
        "set shop --producer-byte-rate 0, 0 is not from 1",
        "set shop --producer-byte-rate=-5, -5 is not from 1",
        "set shop --producer-byte-rate 99999999TB, 99999999TB is not from 1",
        "set shop --consumer-byte-rate 1M, such as 500MB"
    })
    void wrongArgumentsGiveStatus2(String arguments, String reason) {
        CommandResult result = run("quotas " + arguments);

        assertThat(result.err()).contains(reason);
        assertThat(result.status()).isEqualTo(2);
    }

    @Test
    void rateCanHaveAUnitAndUserCanBeAPrincipal() {
        assertThat(succeed("quotas set User:bob --producer-byte-rate 1MB --consumer-byte-rate 1.5KiB"))
                .contains("\"bob\"", ":1000000,", ":1536}");
    }

    @Test
    @Exhaustive
    void throttledCommandSaysSoOnceAndGoesOnWhenTheQuotaIsRemoved() throws Exception {
        succeed("topics create notes");
        succeed("quotas set * --producer-byte-rate 1");
        succeed("write notes " + "x".repeat(5_000));
        PrintStream before = System.err;
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
        try {
            CompletableFuture<String> waiting = CompletableFuture.supplyAsync(() -> succeed("write notes late"));
            ConditionWaiter.until(err::size, size -> size > 0);
            succeed("quotas remove *");
            waiting.get(1, TimeUnit.MINUTES);
        } finally {
            System.setErr(before);
        }

        assertThat(err.toString(StandardCharsets.UTF_8)).containsOnlyOnce("tidemark: waiting");
        assertThat(succeed("read notes --format value")).containsOnlyOnce("late");
    }

    @Test
    @Exhaustive
    @Nightly
    void loadAndReadSlowDownAndLoseNothing(@TempDir Path directory) throws Exception {
        Random random = new Random(1);
        List<String> lines = IntStream.range(0, 12_000)
                .mapToObj(i -> "{\"n\":" + i + ",\"text\":\""
                        + new String(random.ints(1_000, 'a', 'z').toArray(), 0, 1_000) + "\"}")
                .toList();
        Path file = Files.write(directory.resolve("lines.jsonl"), lines);
        succeed("topics create lines --partitions 1");
        succeed("quotas set * --producer-byte-rate 500000 --consumer-byte-rate 700000");

        succeed("load lines --time now " + file);
        String read = succeed("read lines --format value");

        assertThat(read.lines().toList().equals(lines))
                .as("each line once, in order")
                .isTrue();
        try (var metrics = URI.create(server.url() + "/metrics").toURL().openStream()) {
            assertThat(new String(metrics.readAllBytes(), StandardCharsets.UTF_8).lines())
                    .filteredOn(line -> line.contains("_count{") && line.contains("status=\"429\""))
                    .hasSize(2);
        }
    }
}

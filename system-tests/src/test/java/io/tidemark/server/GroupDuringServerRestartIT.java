package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.kafka.TopicCopier;
import io.tidemark.server.kafka.TopicCopyChecker;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.SeededTestRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Restarts the only server while a consumer group copies a topic with transactions. By default, the test kills the
 * server once. {@code -Dtidemark.thorough=true} and {@code -Dtidemark.endurance=true} add more restarts, and every
 * second one is a graceful shutdown.
 */
final class GroupDuringServerRestartIT {
    private static final int ROUNDS = rounds();
    static final List<String> PROTOCOLS = ROUNDS == 1 ? List.of("consumer") : List.of("classic", "consumer");

    @TempDir
    private Path data;

    private static int rounds() {
        if (Boolean.getBoolean("tidemark.endurance")) {
            return 20;
        }
        return SeededTestRunner.size(1, 2);
    }

    @ParameterizedTest
    @FieldSource("PROTOCOLS")
    void recordsAreProcessedExactlyOnceDespiteServerRestarts(String protocol) throws Exception {
        int port = FreePort.find();
        String address = "127.0.0.1:" + port;
        ServerProcess server = start(port);
        try (TopicCopyChecker checker = new TopicCopyChecker(address);
                TopicCopier first = TopicCopier.start(address, protocol, 0);
                TopicCopier second = TopicCopier.start(address, protocol, 1)) {
            List<TopicCopier> copiers = List.of(first, second);
            ConditionWaiter.holds(
                    "each copier reads half of the partitions",
                    () -> first.assignedPartitions() == 2 && second.assignedPartitions() == 2);
            checker.awaitCopies(300, copiers);
            int generation = first.generation();
            for (int round = 0; round < ROUNDS; round++) {
                if (round % 2 == 0) {
                    server.kill();
                } else {
                    server.terminate();
                    assertThat(server.status()).isNotNegative();
                }
                server.close();
                server = start(port);
                checker.awaitCopies(300, copiers);
            }
            int copied = checker.finish(copiers);

            assertThat(copied).isGreaterThan(600);
            assertThat(first.generation()).as("no rebalance").isEqualTo(generation);
        } finally {
            server.close();
        }
    }

    private ServerProcess start(int port) throws IOException {
        ServerProcess server =
                ServerProcess.start("--port", "0", "--kafka-port", Integer.toString(port), "--data", data.toString());
        assertThat(server.url()).isNotNull();
        return server;
    }
}

package io.tidemark.server.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.server.StartupException;
import io.tidemark.server.access.SecureServer;
import io.tidemark.server.http.ChangedHttpRequests;
import io.tidemark.server.kafka.ChangedKafkaRequests;
import io.tidemark.server.search.Findings.Outcome;
import io.tidemark.store.SeededTestRunner;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends changed copies of valid input to a server, as its admin. The valid requests are those of the tests of
 * permissions, which must cover every type of request and every route.
 */
@Exhaustive
@Nightly
final class ChangedInputIT {
    private static final int COPIES = Integer.getInteger("tidemark.copies", SeededTestRunner.size(2, 40));

    @TempDir
    Path directory;

    static long[] seeds() {
        return SeededTestRunner.seeds(SeededTestRunner.size(1, 2));
    }

    /** Each seed is a test of its own, so that the time limit of a test holds for any number of seeds. */
    @ParameterizedTest(name = "-Dtidemark.seed={0}")
    @MethodSource("seeds")
    void changedInputCausesNoUnexpectedErrorNoHangAndNoHugeCost(long seed) throws IOException, StartupException {
        try (SecureServer server =
                        SecureServer.start(directory, options -> options.withMaintenanceInterval(Optional.empty()));
                Findings findings = new Findings();
                ChangedKafkaRequests kafka = new ChangedKafkaRequests(server, new Mutator(seed), findings);
                ChangedHttpRequests http = new ChangedHttpRequests(server, new Mutator(seed), findings)) {
            http.sendBatches(10 * COPIES);
            Map<Outcome, Integer> batches = findings.takeOutcomes();
            http.sendRequests(COPIES);
            Map<Outcome, Integer> routes = findings.takeOutcomes();
            kafka.send(COPIES);
            Map<Outcome, Integer> requests = findings.takeOutcomes();
            http.maintain();

            System.out.printf("seed %d: batches %s, HTTP %s, Kafka %s%n", seed, batches, routes, requests);
            assertThat(findings.all())
                    .as("repeat it with -Dtidemark.seed=%d", seed)
                    .isEmpty();
            assertReachesTheHandlers(batches);
            assertReachesTheHandlers(routes);
            assertReachesTheHandlers(requests);
        }
    }

    @Test
    void listsWithThousandsOfEqualEntriesAreAnsweredOrRefused() throws Exception {
        try (SecureServer server = SecureServer.start(directory, options -> options);
                Findings findings = new Findings();
                ChangedKafkaRequests kafka = new ChangedKafkaRequests(server, new Mutator(1), findings)) {
            kafka.sendLongLists();

            assertThat(findings.all()).isEmpty();
            assertReachesTheHandlers(findings.takeOutcomes());
        }
    }

    @Test
    void inputThatKeepsAnotherThreadBusyIsAFinding() {
        ExecutorService thread = Executors.newSingleThreadExecutor();
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        try (Findings findings = new Findings(Duration.ofMillis(10))) {
            findings.check(
                    "the input",
                    () -> CompletableFuture.supplyAsync(
                                    () -> {
                                        while (threads.getCurrentThreadCpuTime() < 30_000_000) {
                                            Thread.onSpinWait();
                                        }
                                        return Outcome.ACCEPTED;
                                    },
                                    thread)
                            .join());

            assertThat(findings.all()).singleElement().asString().contains("ms of CPU time", "after the input");
        } finally {
            thread.shutdown();
        }
    }

    /** A search finds nothing if all its input is refused at the door, or if it changes nothing. */
    private static void assertReachesTheHandlers(Map<Outcome, Integer> outcomes) {
        int accepted = outcomes.getOrDefault(Outcome.ACCEPTED, 0);
        int refused = outcomes.getOrDefault(Outcome.REFUSED, 0);
        assertThat(Math.min(accepted, refused)).as("%s", outcomes).isGreaterThan((accepted + refused) / 20);
    }
}

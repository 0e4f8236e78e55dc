package io.tidemark.produce.pacing;

import static io.tidemark.produce.pacing.ModelledApplications.SMALL_RECORD_BYTES;
import static io.tidemark.produce.pacing.ModelledApplications.backlog;
import static io.tidemark.produce.pacing.ModelledApplications.callers;
import static io.tidemark.produce.pacing.ModelledApplications.poisson;
import static io.tidemark.produce.pacing.ModelledApplications.streams;
import static io.tidemark.produce.pacing.ModelledApplications.transactionsOf;
import static io.tidemark.produce.pacing.ModelledProducer.Library.IDEMPOTENT_LIBRDKAFKA;
import static io.tidemark.produce.pacing.ModelledProducer.Library.JAVA;
import static io.tidemark.produce.pacing.ModelledProducer.Library.JAVA_WITHOUT_LINGER;
import static io.tidemark.produce.pacing.ModelledProducer.Library.KAFKAJS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import io.tidemark.Exhaustive;
import io.tidemark.produce.pacing.ModelledApplications.Application;
import io.tidemark.produce.pacing.ModelledCluster.Counts;
import io.tidemark.produce.pacing.ModelledProducer.Library;
import io.tidemark.store.SeededTestRunner;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Counts the flushes of a server with a cap, for the modelled clients that cause most early flushes without one. */
final class FlushCapTest {
    private static final int INTERVAL_MS = 250;
    private static final int INTERVALS = 80;
    private static final Library ONE_IN_FLIGHT = new Library(5, 1, 16_384, false);

    static List<Named<Application>> clients() {
        Application loop = callers(JAVA_WITHOUT_LINGER, 1, _ -> 0);
        Application threads = callers(KAFKAJS, 8, record -> record % 10 == 0 ? 30 : 0);
        Application narrow = streams(IDEMPOTENT_LIBRDKAFKA, 1, 100, SMALL_RECORD_BYTES, poisson(300));
        return List.of(
                named("a loop of send().get()", loop),
                named("threads that share a producer", threads),
                named("a backlog", backlog(JAVA, 6, 1)),
                named("idempotent librdkafka", narrow),
                named("a transaction for each record", transactionsOf(1, 6)),
                named(
                        "several kinds together",
                        cluster -> List.of(loop, threads, narrow).forEach(client -> client.accept(cluster))));
    }

    @ParameterizedTest
    @MethodSource("clients")
    @Exhaustive
    void serverFlushesAtMostOnceMoreThanItsCapInAnInterval(Application client) throws InterruptedException {
        SeededTestRunner.forEach(1, 5, seed -> {
            for (int cap : List.of(0, 1, 2, 7)) {
                Counts counts = run(client, OptionalInt.of(cap), seed);

                assertThat(counts.flushes).as("ceiling %d", cap).isLessThanOrEqualTo((cap + 1L) * (INTERVALS + 1));
                assertThat(counts.records).isGreaterThan(INTERVALS / 4);
            }
        });
    }

    @Test
    void clientThatWaitsGetsAnAnswerFromEachAllowedFlush() {
        Application loop = callers(JAVA_WITHOUT_LINGER, 1, _ -> 0);

        for (int cap : List.of(0, 1, 3)) {
            assertThat(run(loop, OptionalInt.of(cap), 1).records)
                    .isBetween((cap + 1L) * (INTERVALS - 1), (cap + 1L) * (INTERVALS + 1));
        }
    }

    @Test
    void workload2WithOneRequestInFlightKeepsItsRateAndCostsAtMostAFifthMoreWithCap0() throws InterruptedException {
        Application oneInFlight = streams(ONE_IN_FLIGHT, 10, 24, 1_000, poisson(100));
        SeededTestRunner.forEach(1, 5, seed -> {
            Counts usual = run(streams(JAVA, 10, 24, 1_000, poisson(100)), OptionalInt.empty(), seed);
            Counts limited = run(oneInFlight, OptionalInt.of(0), seed);

            assertThat(run(oneInFlight, OptionalInt.empty(), seed).bill).isGreaterThan(3 * usual.bill);
            assertThat(limited.bill).isLessThanOrEqualTo(1.2 * usual.bill);
            assertThat(limited.longestWaitMs).isLessThan(4 * INTERVAL_MS);
        });
    }

    @Test
    void idempotentLibrdkafkaGetsAllRecordsOfWorkload2WrittenLongBeforeItsTimeoutWithCap0()
            throws InterruptedException {
        SeededTestRunner.forEach(1, 5, seed -> {
            Counts counts = run(streams(IDEMPOTENT_LIBRDKAFKA, 10, 24, 1_000, poisson(100)), OptionalInt.of(0), seed);

            assertThat(counts.records).isGreaterThan((long) (0.9 * INTERVALS * INTERVAL_MS));
            assertThat(counts.longestWaitMs).isLessThan(30_000);
        });
    }

    private static Counts run(Application client, OptionalInt cap, long seed) {
        ModelledCluster cluster = new ModelledCluster(INTERVAL_MS, 1, seed, cap);
        client.accept(cluster);
        cluster.run(10_000);
        return cluster.run(INTERVALS * INTERVAL_MS);
    }
}

package io.tidemark.produce.pacing;

import static io.tidemark.produce.pacing.ModelledApplications.FOREVER;
import static io.tidemark.produce.pacing.ModelledApplications.SMALL_RECORD_BYTES;
import static io.tidemark.produce.pacing.ModelledApplications.backlog;
import static io.tidemark.produce.pacing.ModelledApplications.bursts;
import static io.tidemark.produce.pacing.ModelledApplications.callers;
import static io.tidemark.produce.pacing.ModelledApplications.lists;
import static io.tidemark.produce.pacing.ModelledApplications.poisson;
import static io.tidemark.produce.pacing.ModelledApplications.startBacklog;
import static io.tidemark.produce.pacing.ModelledApplications.startCallers;
import static io.tidemark.produce.pacing.ModelledApplications.startStream;
import static io.tidemark.produce.pacing.ModelledApplications.streams;
import static io.tidemark.produce.pacing.ModelledApplications.streamsInTransactions;
import static io.tidemark.produce.pacing.ModelledApplications.timer;
import static io.tidemark.produce.pacing.ModelledApplications.transactionsOf;
import static io.tidemark.produce.pacing.ModelledProducer.Library.IDEMPOTENT_LIBRDKAFKA;
import static io.tidemark.produce.pacing.ModelledProducer.Library.JAVA;
import static io.tidemark.produce.pacing.ModelledProducer.Library.JAVA_WITHOUT_LINGER;
import static io.tidemark.produce.pacing.ModelledProducer.Library.KAFKAJS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import io.tidemark.Exhaustive;
import io.tidemark.produce.pacing.ModelledApplications.Application;
import io.tidemark.produce.pacing.ModelledProducer.Library;
import io.tidemark.store.SeededTestRunner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.IntToDoubleFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Counts the records that modelled clients get written, and the writes that they cause. Each case runs with three
 * intervals, on one server and on two; the quick run has only the default of the Terraform module, and a
 * part of the clients. {@code benchmarks/aws-bill.sh} measures real clients.
 */
@Exhaustive
final class FlushScheduleTest {
    /** Long enough to hide the four intervals in which a released client is measured again. */
    private static final int COUNTED_INTERVALS = 20;

    private static final boolean IS_QUICK = !SeededTestRunner.THOROUGH
            && Long.getLong("tidemark.seeds") == null
            && Long.getLong("tidemark.seed") == null;
    private static final List<Integer> INTERVALS_MS = IS_QUICK ? List.of(250) : List.of(250, 500, 1_000);
    private static final List<Integer> SERVERS = IS_QUICK ? List.of(2) : List.of(1, 2);

    /** The quick run cuts the hour short. */
    private static final int HOUR_MS = IS_QUICK ? 100_000 : 3_600_000;

    private final Map<Integer, Double> freeRates = new HashMap<>();

    /** Threads that share a producer, and wait for each answer. */
    record Callers(Library library, int threads, IntToDoubleFunction work) {
        Application alone() {
            return callers(library, threads, work);
        }
    }

    private record Setup(int intervalMs, int servers, long seed) {
        ModelledCluster start(Application application) {
            ModelledCluster cluster = new ModelledCluster(intervalMs, servers, seed);
            application.accept(cluster);
            return cluster;
        }
    }

    private interface Case {
        void run(Setup setup);
    }

    static List<Named<Callers>> allCallers() {
        List<Named<Callers>> all = new ArrayList<>();
        for (Named<Library> library :
                List.of(named("Java", JAVA), named("no linger", JAVA_WITHOUT_LINGER), named("KafkaJS", KAFKAJS))) {
            for (int threads : List.of(1, 2, 8, 32)) {
                String name = library.getName() + ", " + threads + " callers";
                all.add(named(name, new Callers(library.getPayload(), threads, _ -> 0)));
                all.add(named(name + ", work after each", new Callers(library.getPayload(), threads, _ -> 30)));
                all.add(named(
                        name + ", work after every tenth",
                        new Callers(library.getPayload(), threads, record -> record % 10 == 0 ? 30 : 0)));
            }
        }
        return sample(all, 5);
    }

    /** Returns all elements, or for the quick run one in so many. */
    private static <T> List<T> sample(List<T> all, int step) {
        return IntStream.range(0, all.size())
                .filter(i -> !IS_QUICK || i % step == 0)
                .mapToObj(all::get)
                .toList();
    }

    static List<Named<Application>> clientsThatWaitForAnswers() {
        List<Named<Application>> all = new ArrayList<>();
        allCallers()
                .forEach(each -> all.add(named(each.getName(), each.getPayload().alone())));
        for (int partitions : sample(List.of(6, 100, 1), 2)) {
            all.add(named("lists, " + partitions + " partitions", lists(JAVA, partitions, 1)));
            all.add(named("lists in one request, " + partitions + " partitions", lists(KAFKAJS, partitions, 1)));
            for (int compression : sample(List.of(1, 3, 30), 2)) {
                all.add(named(
                        "backlog compressed by " + compression + ", " + partitions + " partitions",
                        backlog(JAVA, partitions, compression)));
            }
        }
        all.add(named("a transaction for each record, 1 partition", transactionsOf(1, 1)));
        all.add(named("a transaction for each record, 6 partitions", transactionsOf(1, 6)));
        return all;
    }

    /** The rule was not tuned with these. */
    static List<Named<Application>> lessUsualClients() {
        return List.of(
                named(
                        "callers with random work",
                        cluster -> callers(JAVA, 4, _ -> 20 * cluster.random.nextExponential())
                                .accept(cluster)),
                named("one caller with 80 ms of work", callers(JAVA, 1, _ -> 80)),
                named("200 callers", callers(JAVA, 200, _ -> 10)),
                named("callers of librdkafka", callers(IDEMPOTENT_LIBRDKAFKA, 8, _ -> 5)),
                named("callers beside a heartbeat", cluster -> {
                    ModelledProducer producer = new ModelledProducer(cluster, JAVA, 6);
                    startStream(cluster, producer, SMALL_RECORD_BYTES, timer(1_000, 1), FOREVER);
                    startCallers(cluster, producer, 2, _ -> 0);
                }),
                named("a caller beside streaming producers", cluster -> {
                    streams(JAVA, 2, 6, SMALL_RECORD_BYTES, poisson(2)).accept(cluster);
                    callers(JAVA, 1, _ -> 30).accept(cluster);
                }),
                named("lists with 50 ms of work", lists(JAVA, 6, 50)),
                named("backlog with two requests in flight", backlog(new Library(5, 2, 16_384, false), 1, 1)),
                named("backlog in batches of 1 KB", backlog(new Library(5, 5, 1_024, false), 6, 1)),
                named("backlog on 400 partitions", backlog(JAVA, 400, 1)),
                named("backlog of librdkafka", backlog(new Library(5, 5, 100_000, true), 100, 1)),
                named("transactions of 100 records", transactionsOf(100, 6)));
    }

    @ParameterizedTest
    @MethodSource({"clientsThatWaitForAnswers", "lessUsualClients"})
    void clientSoonGetsHalfOfItsRateWithoutAnInterval(Application application) throws InterruptedException {
        assertNearlyAlwaysHalf(setup -> shareSoon(setup.start(application), setup, application));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 8})
    void callersOnFourServersSoonGetHalfOfTheirRate(int threads) throws InterruptedException {
        Application application = callers(JAVA, threads, _ -> 0);
        SeededTestRunner.forEach(3, 20, seed -> {
            Setup setup = new Setup(250, 4, seed);
            assertSoonHasHalf(setup.start(application), setup, application);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {24, 100})
    void backlogInASmallBufferSoonGetsHalfOfItsRateOnTwoServers(int partitions) throws InterruptedException {
        Application application = ModelledApplications.backlogInASmallBuffer(partitions);
        SeededTestRunner.forEach(20, 100, seed -> {
            Setup setup = new Setup(seed % 2 == 0 ? 250 : 500, 2, seed);
            assertSoonHasHalf(setup.start(application), setup, application);
        });
    }

    @ParameterizedTest
    @CsvSource({"1, 16384", "6, 16384", "100, 16384", "6, 1024"})
    void backlogOnAConnectionThatHasStreamedForAnHourSoonGetsHalfOfItsRate(int partitions, int batchBytes)
            throws InterruptedException {
        Library library = new Library(5, 5, batchBytes, false);
        Application alone = backlog(library, partitions, 10);
        assertNearlyAlwaysHalf(setup -> {
            ModelledCluster cluster = setup.start(_ -> {});
            ModelledProducer producer = new ModelledProducer(cluster, library, partitions);
            startStream(cluster, producer, SMALL_RECORD_BYTES, poisson(3), HOUR_MS);
            cluster.run(HOUR_MS);

            startBacklog(producer, library, partitions, 10);

            return shareSoon(cluster, setup, alone);
        });
    }

    /** The seed chooses the rate of the stream: that of the callers while they are held, or far more or less. */
    @ParameterizedTest
    @MethodSource("allCallers")
    void callersOnAConnectionThatHasStreamedSoonGetHalfOfTheirRate(Callers callers) throws InterruptedException {
        assertNearlyAlwaysHalf(setup -> {
            double factor = List.of(0.1, 1.0, 4.0, 0.6).get((int) (setup.seed() / 10_000 % 4));
            return shareAfterStream(callers, setup, factor, 60 * setup.intervalMs());
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 8})
    void callersOnAConnectionThatHasStreamedAtTheirRateForAnHourSoonGetHalfOfIt(int threads)
            throws InterruptedException {
        assertNearlyAlwaysHalf(setup -> shareAfterStream(new Callers(JAVA, threads, _ -> 30), setup, 1, HOUR_MS));
    }

    /** A client can be found late by chance, and on an old connection it can hide its stall. */
    private static void assertNearlyAlwaysHalf(ToDoubleFunction<Setup> shareOfRate) throws InterruptedException {
        assertNearlyAlways(shareOfRate, (_, share) -> share >= 0.5);
    }

    /** One setup in twenty may miss, and one of the six that a single seed has. The only setup of the quick run must not. */
    private static void assertNearlyAlways(ToDoubleFunction<Setup> measure, BiPredicate<Setup, Double> isGood)
            throws InterruptedException {
        Map<Setup, Double> results = new HashMap<>();
        forEachSetup(setup -> results.put(setup, measure.applyAsDouble(setup)));

        assertThat(results.entrySet())
                .filteredOn(result -> !isGood.test(result.getKey(), result.getValue()))
                .as("misses among %d setups", results.size())
                .hasSizeLessThanOrEqualTo(results.size() == 1 ? 0 : Math.max(1, results.size() / 20));
    }

    private double shareAfterStream(Callers callers, Setup setup, double rateFactor, int streamMs) {
        ModelledCluster cluster = setup.start(_ -> {});
        ModelledProducer producer = new ModelledProducer(cluster, callers.library(), 6);
        double recordsPerSecond = rateFactor * callers.threads() * 1_000 / setup.intervalMs();
        startStream(cluster, producer, SMALL_RECORD_BYTES, poisson(recordsPerSecond), streamMs);
        cluster.run(streamMs);

        startCallers(cluster, producer, callers.threads(), callers.work());

        return shareSoon(cluster, setup, callers.alone());
    }

    @Test
    void callersKeepHalfOfTheirRateWhileTheyAreMeasuredAgainAndAgain() throws InterruptedException {
        Application application = callers(JAVA, 1, _ -> 30);
        forEachSetup(setup -> {
            ModelledCluster cluster = setup.start(application);
            for (int i = 0; i < 10; i++) {
                assertSoonHasHalf(cluster, setup, application);
            }
        });
    }

    /** Returns the records in a millisecond, with an interval of 0. */
    private static double freeRate(Application application, int servers) {
        return (double) new Setup(0, servers, 1).start(application).run(4_000).records / 4_000;
    }

    private void assertSoonHasHalf(ModelledCluster cluster, Setup setup, Application alone) {
        assertThat(shareSoon(cluster, setup, alone))
                .as("share of the rate, %s", setup)
                .isGreaterThanOrEqualTo(0.5);
    }

    /**
     * Returns the share of its free rate that the client has after a while.
     *
     * @param alone what the client does now; the same in all calls of a test
     */
    private double shareSoon(ModelledCluster cluster, Setup setup, Application alone) {
        double freeRate = freeRates.computeIfAbsent(setup.servers(), servers -> freeRate(alone, servers));
        cluster.run(Math.max(10_000, 20 * setup.intervalMs()));
        int ms = COUNTED_INTERVALS * setup.intervalMs();
        long records = cluster.run(ms).records;
        if (records < freeRate * ms / 2) {
            assertOnlyLate(cluster, setup, records, freeRate * ms / 2);
        }
        return records / (freeRate * ms);
    }

    /**
     * Bounds the worst miss. A held client still gets its flushes, of which a transaction needs several. And it gets
     * half of its rate with one of the next two probes that all connections have.
     */
    private static void assertOnlyLate(ModelledCluster cluster, Setup setup, long records, double halfOfFreeRecords) {
        assertThat(records).as("records of a held client, %s", setup).isGreaterThanOrEqualTo(COUNTED_INTERVALS / 4);
        assertThat(LongStream.generate(() -> cluster.run(COUNTED_INTERVALS * setup.intervalMs()).records)
                        .limit(2 * SpeedProbe.LONG_GAP_TICKS / COUNTED_INTERVALS + 2)
                        .anyMatch(later -> later >= halfOfFreeRecords))
                .as("a held client gets half of its rate later, %s", setup)
                .isTrue();
    }

    /** The longest wait is a matter of chance. The manual asks for a timeout above 30 seconds, which none may reach. */
    @ParameterizedTest
    @ValueSource(ints = {100, 120, 200, 400})
    void idempotentLibrdkafkaOnManyPartitionsSeldomWaitsOver15Seconds(int partitions) throws InterruptedException {
        ToDoubleFunction<Setup> longestWaitMs = setup -> {
            ModelledCluster cluster = setup.start(_ -> {});
            ModelledProducer producer = new ModelledProducer(cluster, IDEMPOTENT_LIBRDKAFKA, partitions);
            startStream(cluster, producer, SMALL_RECORD_BYTES, poisson(300), FOREVER);

            double ms = Math.max(cluster.run(60_000).longestWaitMs, producer.oldestUnsentMs());
            assertThat(ms).as("%s", setup).isLessThan(30_000);
            return ms;
        };
        assertNearlyAlways(longestWaitMs, (setup, ms) -> ms <= (setup.intervalMs() == 250 ? 15_000 : 20_000));
    }

    @ParameterizedTest
    @CsvSource({"100, 25", "128, 32"})
    void idempotentLibrdkafkaWithLanesWaitsLessThanTwoIntervalsAndCostsLittleMore(int partitions, int lanes)
            throws InterruptedException {
        Application application =
                streams(IDEMPOTENT_LIBRDKAFKA.withLanes(lanes), 1, partitions, SMALL_RECORD_BYTES, poisson(300));
        forEachSetup(setup -> assertThat(setup.start(application).run(20_000).medianWaitMs())
                .as("%s", setup)
                .isLessThan(2 * setup.intervalMs()));
        assertCostsAtMost(1.5, application, SeededTestRunner.size(1, 3));
    }

    static List<Named<Application>> workloads() {
        return List.of(
                named("1", streams(JAVA, 1, 6, 500, poisson(11))),
                named("2", streams(JAVA, 10, 24, 1_000, poisson(100))),
                // The quick run has one of the ten producers.
                named("3", streams(JAVA, SeededTestRunner.size(1, 10), 100, 1_000, poisson(500))),
                named("records that fill a batch", streams(JAVA, 2, 24, 10_000, poisson(30))),
                named("4", streamsInTransactions(10, 24, 100)));
    }

    @ParameterizedTest
    @MethodSource("workloads")
    void streamingCostsAtMost8PercentMoreThanIfEveryRequestWaited(Application application) {
        assertCostsAtMost(1.08, application, SeededTestRunner.size(1, 3));
    }

    @ParameterizedTest
    @CsvSource({"1, 6, 11", "10, 24, 100", "2, 100, 500"})
    void medianWaitOfAStreamIsBelow400MsAtAnIntervalOf500Ms(int producers, int partitions, int recordsPerSecond)
            throws InterruptedException {
        Application application = streams(JAVA, producers, partitions, 1_000, poisson(recordsPerSecond));
        SeededTestRunner.forEach(1, 10, seed -> {
            for (int servers = 1; servers <= 2; servers++) {
                assertThat(medianWaitMs(new Setup(500, servers, seed).start(application)))
                        .as("%d servers", servers)
                        .isLessThan(400);
            }
        });
    }

    @Test
    void clientThatResumes80MsLateGetsALongerLead() {
        ModelledCluster cluster = new Setup(500, 1, 1).start(_ -> {});
        ModelledProducer producer = new ModelledProducer(cluster, JAVA, 24);
        producer.delayAfterPauses(80);
        startStream(cluster, producer, 1_000, poisson(100), FOREVER);

        assertThat(medianWaitMs(cluster)).isLessThan(400);
    }

    @Test
    void clientWithoutALimitOfRequestsIsNotPaused() {
        ModelledCluster cluster = new Setup(500, 1, 1).start(_ -> {});
        ModelledProducer producer = new ModelledProducer(cluster, KAFKAJS, 24);
        producer.delayAfterPauses(10_000);
        startStream(cluster, producer, 1_000, poisson(100), FOREVER);

        assertThat(cluster.run(20_000).longestWaitMs).isLessThan(700);
    }

    private static double medianWaitMs(ModelledCluster cluster) {
        cluster.run(10_000);
        return cluster.run(20_000).medianWaitMs();
    }

    static List<Named<Application>> irregularClients() {
        return List.of(
                named("timer of 100 ms", streams(JAVA, 10, 24, 1_000, timer(100, 1))),
                named("timer of 250 ms", streams(JAVA, 10, 24, 1_000, timer(250, 1))),
                named("20 records every 280 ms", streams(JAVA, 10, 24, 1_000, timer(280, 20))),
                named("50 records each second", streams(JAVA, 10, 24, 1_000, timer(1_000, 50))),
                named("50 records every 5 seconds", streams(JAVA, 10, 24, 1_000, timer(5_000, 50))),
                named("50 producers with 2 records a second", streams(JAVA, 50, 24, 1_000, poisson(2))),
                named("bursts of a second", streams(JAVA, 5, 24, 1_000, bursts(100, 1_000, 3_000))),
                named("bursts of 100 ms", streams(JAVA, 5, 24, 1_000, bursts(300, 100, 1_000))));
    }

    @ParameterizedTest
    @MethodSource("irregularClients")
    void irregularTrafficCostsLessThanHalfMore(Application application) {
        assertCostsAtMost(1.5, application, SeededTestRunner.size(1, 10));
    }

    /** Five batches in an interval are too few for this client. So it is bulk at times, and a probe can find a gain. */
    @Test
    void streamThatJustOverfillsItsWindowCostsLessThanTwiceAsMuch() {
        assertCostsAtMost(2, streams(JAVA, 1, 1, 4_000, poisson(100)), 10);
    }

    @Test
    void connectionsOfTenSecondsCostLessThanHalfMore() {
        assertCostsAtMost(1.5, ModelledApplications::startShortConnections, SeededTestRunner.size(1, 3));
        assertThat(costFactor(ModelledApplications::startShortConnections, 250, 1, 1))
                .isLessThanOrEqualTo(1.4);
    }

    private static void assertCostsAtMost(double factor, Application application, int runs) {
        for (int intervalMs : INTERVALS_MS) {
            for (int servers : SERVERS) {
                assertThat(costFactor(application, intervalMs, servers, runs))
                        .as("%d ms, %d servers", intervalMs, servers)
                        .isLessThanOrEqualTo(factor);
            }
        }
    }

    /** Leaves out the probes of the new connections, and then counts one long gap. So it includes one probe of each. */
    private static double costFactor(Application application, int intervalMs, int servers, int runs) {
        double bill = 0;
        double lowestBill = 0;
        for (int seed = 1; seed <= runs; seed++) {
            bill += bill(new ModelledCluster(intervalMs, servers, seed), application, intervalMs);
            lowestBill +=
                    bill(new ModelledCluster(intervalMs, servers, seed).holdingEverything(), application, intervalMs);
        }
        return bill / lowestBill;
    }

    private static double bill(ModelledCluster cluster, Application application, int intervalMs) {
        application.accept(cluster);
        cluster.run(32 * intervalMs);
        return cluster.run(SpeedProbe.LONG_GAP_TICKS * intervalMs).bill;
    }

    private static void forEachSetup(Case test) throws InterruptedException {
        SeededTestRunner.forEach(1, 10, seed -> {
            for (int intervalMs : INTERVALS_MS) {
                for (int servers : SERVERS) {
                    test.run(new Setup(intervalMs, servers, seed * 10_000 + intervalMs + servers));
                }
            }
        });
    }
}

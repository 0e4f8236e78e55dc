package io.tidemark.benchmarks.bill;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The clients of a run. They have default settings, and write to one topic.
 *
 * @param window the shortest time to measure. Few records need more time, because they arrive at random.
 * @param slowMotion the default factor, with which two cores keep up
 */
record Workload(
        String name, Library library, Habit habit, int partitions, Readers readers, Duration window, int slowMotion) {
    private static final Duration SHORT = Duration.ofSeconds(4);
    private static final Duration USUAL = Duration.ofSeconds(8);
    private static final Duration LONG = Duration.ofSeconds(56);
    private static final Readers ONE_GROUP = new Readers(1, 2);
    private static final Readers THREE_GROUPS = new Readers(3, 2);
    private static final Readers NOBODY = new Readers(0, 0);

    static final List<Workload> ALL =
            Stream.of(streams(), irregular(), waiting()).flatMap(List::stream).toList();

    /** Names that stand for several workloads. */
    static final Map<String, List<String>> GROUPS = Map.of(
            "waiting",
            List.of(
                    "get-1",
                    "get-work",
                    "shared-2",
                    "shared-8-tenth",
                    "shared-32-work",
                    "old-shared-8",
                    "lists",
                    "backlog-none-1",
                    "backlog-gzip-6",
                    "old-backlog",
                    "commit-each"),
            "all-waiting",
            waiting().stream().map(Workload::name).toList(),
            "irregular",
            irregular().stream().map(Workload::name).toList());

    enum Library {
        JAVA,
        LIBRDKAFKA,
        IDEMPOTENT_LIBRDKAFKA,
        /** Idempotent, and with a lane for each four partitions. */
        LIBRDKAFKA_WITH_LANES,
        KAFKAJS;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** How the producers send. */
    sealed interface Habit {}

    /**
     * Records with random keys arrive at their own pace, whatever the server does.
     *
     * @param rate records per second of all producers together
     */
    record Paced(Arrivals arrivals, int producers, int rate, int recordBytes) implements Habit {}

    enum Arrivals {
        /** At random times (a Poisson process). */
        STEADY,
        /** The same, in transactions: sends for 100 ms, adds one consumer offset, and commits. */
        TRANSACTIONS,
        /** The same as {@link #STEADY}, but each producer is replaced after ten seconds. */
        SHORT_CONNECTIONS,
        /** The same as {@link #STEADY}, with one request in flight, like the producers of Kafka Connect. */
        ONE_IN_FLIGHT,
        /** All records of a second at once. */
        TIMER,
        /** Bursts of one second, with pauses of three seconds. Their lengths are random. */
        BURSTS
    }

    /**
     * Threads that wait for each answer.
     *
     * @param threads of each producer
     * @param workEvery after so many records, a thread works for 30 ms; 0 if never
     * @param isOld whether the connection first streams, at the rate that the threads have while they are held
     */
    record Callers(int producers, int threads, int workEvery, boolean isOld) implements Habit {}

    /** Sends 1,000 records, and waits for all of them. */
    record Lists() implements Habit {}

    /**
     * Sends records without keys as fast as it can, with 512 KiB of them unanswered.
     *
     * @param isOld whether the connection first streams
     */
    record Backlog(String codec, int requestsInFlight, boolean isOld) implements Habit {}

    /** Commits a transaction for each record. */
    record Commits() implements Habit {}

    /** Consumer groups, each of which reads all partitions. */
    record Readers(int groups, int members) {}

    private static List<Workload> streams() {
        Paced second = new Paced(Arrivals.STEADY, 10, 1_000, 1_000);
        Paced oneInFlight = new Paced(Arrivals.ONE_IN_FLIGHT, 10, 1_000, 1_000);
        Paced third = new Paced(Arrivals.STEADY, 10, 5_000, 1_000);
        Paced transactions = new Paced(Arrivals.TRANSACTIONS, 10, 1_000, 1_000);
        Paced sixth = new Paced(Arrivals.STEADY, 10, 20_000, 1_000);
        Paced crowded = new Paced(Arrivals.STEADY, 20, 20_000, 1_000);
        Paced small = new Paced(Arrivals.STEADY, 1, 300, 100);
        Paced none = new Paced(Arrivals.STEADY, 0, 0, 0);
        Library idempotent = Library.IDEMPOTENT_LIBRDKAFKA;
        return List.of(
                new Workload("1", Library.JAVA, new Paced(Arrivals.STEADY, 1, 11, 500), 6, ONE_GROUP, LONG, 1),
                new Workload("2", Library.JAVA, second, 24, ONE_GROUP, USUAL, 2),
                new Workload("2-one-in-flight", Library.JAVA, oneInFlight, 24, ONE_GROUP, USUAL, 4),
                new Workload("3", Library.JAVA, third, 100, THREE_GROUPS, USUAL, 4),
                new Workload("4", Library.JAVA, transactions, 24, ONE_GROUP, USUAL, 4),
                new Workload("5", Library.JAVA, none, 200, new Readers(10, 1), LONG, 1),
                new Workload("6-fifth", Library.JAVA, sixth, 200, ONE_GROUP, USUAL, 8),
                new Workload("6-fifth-crowded", Library.JAVA, crowded, 200, ONE_GROUP, USUAL, 8),
                new Workload("rdkafka-2", Library.LIBRDKAFKA, second, 24, ONE_GROUP, USUAL, 3),
                new Workload("rdkafka-3", Library.LIBRDKAFKA, third, 100, THREE_GROUPS, USUAL, 8),
                new Workload("rdkafka-idempotent-2", idempotent, second, 24, ONE_GROUP, USUAL, 3),
                new Workload("rdkafka-idempotent-3", idempotent, third, 100, THREE_GROUPS, USUAL, 8),
                new Workload("rdkafka-lanes-3", Library.LIBRDKAFKA_WITH_LANES, third, 100, THREE_GROUPS, USUAL, 8),
                new Workload("rdkafka-wide-100", idempotent, small, 100, ONE_GROUP, LONG, 2),
                new Workload("rdkafka-wide", idempotent, small, 200, ONE_GROUP, LONG, 2),
                new Workload("rdkafka-wide-400", idempotent, small, 400, ONE_GROUP, LONG, 2),
                new Workload("rdkafka-wide-lanes", Library.LIBRDKAFKA_WITH_LANES, small, 100, ONE_GROUP, LONG, 2));
    }

    private static List<Workload> irregular() {
        return List.of(
                irregular("timer", new Paced(Arrivals.TIMER, 10, 500, 1_000)),
                irregular("bursts", new Paced(Arrivals.BURSTS, 5, 125, 1_000)),
                irregular("short", new Paced(Arrivals.SHORT_CONNECTIONS, 5, 500, 1_000)));
    }

    private static Workload irregular(String name, Paced habit) {
        return new Workload(name, Library.JAVA, habit, 24, NOBODY, LONG, 2);
    }

    private static List<Workload> waiting() {
        List<Workload> all = new ArrayList<>();
        all.add(waiting("get-1", new Callers(1, 1, 0, false), 6));
        all.add(waiting("get-4", new Callers(4, 1, 0, false), 6));
        all.add(waiting("get-work", new Callers(1, 1, 1, false), 6));
        all.add(waiting("get-tenth", new Callers(1, 1, 10, false), 6));
        for (int threads : List.of(2, 8, 32)) {
            all.add(waiting("shared-" + threads, new Callers(1, threads, 0, false), 6));
            all.add(waiting("shared-" + threads + "-work", new Callers(1, threads, 1, false), 6));
            all.add(waiting("shared-" + threads + "-tenth", new Callers(1, threads, 10, false), 6));
        }
        all.add(waiting("old-shared-8", new Callers(1, 8, 1, true), 6));
        all.add(waiting("lists", new Lists(), 6));
        for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
            for (int partitions : List.of(1, 6, 100)) {
                all.add(waiting("backlog-" + codec + "-" + partitions, new Backlog(codec, 5, false), partitions));
            }
        }
        all.add(waiting("old-backlog", new Backlog("gzip", 5, true), 6));
        all.add(waiting("bulk-gzip", new Backlog("gzip", 5, false), 6));
        all.add(waiting("bulk-5", new Backlog("none", 5, false), 1));
        all.add(waiting("bulk-1", new Backlog("none", 1, false), 1));
        all.add(waiting("commit-each", new Commits(), 6));
        return all;
    }

    private static Workload waiting(String name, Habit habit, int partitions) {
        return new Workload(name, Library.JAVA, habit, partitions, NOBODY, SHORT, 2);
    }

    /** Returns the same workload with another library, if that can send so. Only waiting clients have a choice. */
    Optional<Workload> with(Library other) {
        boolean lacksIt = habit instanceof Backlog backlog
                && other == Library.KAFKAJS
                && !List.of("none", "gzip").contains(backlog.codec());
        return lacksIt
                ? Optional.empty()
                : Optional.of(new Workload(name, other, habit, partitions, readers, window, slowMotion));
    }

    int producers() {
        if (habit instanceof Paced paced) {
            return paced.producers();
        }
        return habit instanceof Callers callers ? callers.producers() : 1;
    }

    /** Returns the records per second of all producers together; 0 if they send as fast as they can. */
    int rate() {
        return habit instanceof Paced paced ? paced.rate() : 0;
    }

    int recordBytes() {
        if (habit instanceof Paced paced) {
            return paced.recordBytes();
        }
        return habit instanceof Lists ? 100 : 1_000;
    }

    boolean has(Arrivals arrivals) {
        return habit instanceof Paced paced && paced.arrivals() == arrivals;
    }

    boolean isIrregular() {
        return has(Arrivals.TIMER) || has(Arrivals.BURSTS) || has(Arrivals.SHORT_CONNECTIONS);
    }

    /** Returns whether the producers send again as soon as they can, so that the server decides their rate. */
    boolean isUnpaced() {
        return !(habit instanceof Paced);
    }

    /** Returns how many records a producer streams in an interval before its habit begins; 0 if it does not. */
    int earlierRecordsPerInterval() {
        if (habit instanceof Callers callers && callers.isOld()) {
            return callers.threads();
        }
        return habit instanceof Backlog backlog && backlog.isOld() ? 8 : 0;
    }
}

package io.tidemark.benchmarks.bill;

import java.time.Duration;
import java.util.List;

/**
 * The clients of a run. They have default settings, and write to one topic.
 *
 * @param rate records per second of all producers together; 0 if they send as fast as they can
 * @param window the shortest time to measure. Few records need more time, because they arrive at random.
 * @param slowMotion the default factor, with which two cores keep up
 */
record Workload(
        String name,
        Sender sender,
        int producers,
        int rate,
        int partitions,
        Readers readers,
        Duration window,
        int slowMotion) {
    private static final Duration SHORT = Duration.ofSeconds(4);
    private static final Duration USUAL = Duration.ofSeconds(16);
    private static final Readers ONE_GROUP = new Readers(1, 2);
    private static final Readers NOBODY = new Readers(0, 0);

    static final List<Workload> ALL = List.of(
            new Workload("1", Sender.STEADY, 1, 11, 6, ONE_GROUP, Duration.ofSeconds(96), 1),
            new Workload("2", Sender.STEADY, 10, 1_000, 24, ONE_GROUP, USUAL, 2),
            new Workload("3", Sender.STEADY, 10, 5_000, 100, new Readers(3, 2), USUAL, 4),
            new Workload("4", Sender.TRANSACTIONS, 10, 1_000, 24, ONE_GROUP, USUAL, 4),
            new Workload("5", Sender.STEADY, 0, 0, 200, new Readers(10, 1), Duration.ofSeconds(60), 1),
            new Workload("get-1", Sender.WAITING, 1, 0, 6, NOBODY, SHORT, 4),
            new Workload("get-4", Sender.WAITING, 4, 0, 6, NOBODY, SHORT, 4),
            new Workload("get-work", Sender.WAITING_AND_WORKING, 1, 0, 6, NOBODY, USUAL, 2),
            new Workload("shared-2", Sender.SHARING, 2, 0, 6, NOBODY, USUAL, 4),
            new Workload("shared-8", Sender.SHARING, 8, 0, 6, NOBODY, USUAL, 4),
            new Workload("shared-32", Sender.SHARING, 32, 0, 6, NOBODY, USUAL, 4),
            new Workload("lists", Sender.LISTS, 1, 0, 6, NOBODY, USUAL, 4),
            new Workload("bulk-gzip", Sender.BULK_GZIP, 1, 0, 6, NOBODY, SHORT, 4),
            new Workload("bulk-5", Sender.BULK, 1, 0, 1, NOBODY, SHORT, 4),
            new Workload("bulk-1", Sender.BULK_ONE_IN_FLIGHT, 1, 0, 1, NOBODY, SHORT, 4),
            new Workload("commit-each", Sender.COMMITTING_EACH, 1, 0, 6, NOBODY, SHORT, 4),
            new Workload("rdkafka-2", Sender.LIBRDKAFKA, 10, 1_000, 24, ONE_GROUP, USUAL, 3),
            new Workload("rdkafka-3", Sender.LIBRDKAFKA, 10, 5_000, 100, new Readers(3, 2), USUAL, 8),
            new Workload("rdkafka-idempotent-2", Sender.IDEMPOTENT_LIBRDKAFKA, 10, 1_000, 24, ONE_GROUP, USUAL, 3),
            new Workload(
                    "rdkafka-idempotent-3", Sender.IDEMPOTENT_LIBRDKAFKA, 10, 5_000, 100, new Readers(3, 2), USUAL, 8),
            new Workload(
                    "rdkafka-wide", Sender.IDEMPOTENT_LIBRDKAFKA, 1, 300, 200, ONE_GROUP, Duration.ofSeconds(64), 2));

    /** How a producer sends. */
    enum Sender {
        /** Records with random keys arrive at random times (a Poisson process). */
        STEADY,
        /** The same, in transactions: sends for 100 ms, adds one consumer offset, and commits. */
        TRANSACTIONS,
        /** Calls {@code send().get()} in a loop. */
        WAITING,
        /** The same, with 30 ms of work after each record. */
        WAITING_AND_WORKING,
        /** Like {@link #WAITING}, but the workload's producers are threads that share one client. */
        SHARING,
        /** Sends 1,000 records, and waits for all of them. */
        LISTS,
        /** Sends records without keys as fast as it can. */
        BULK,
        BULK_GZIP,
        BULK_ONE_IN_FLIGHT,
        /** Commits a transaction for each record. */
        COMMITTING_EACH,
        /** Like {@link #STEADY}, with Python's client. */
        LIBRDKAFKA,
        IDEMPOTENT_LIBRDKAFKA
    }

    /** Consumer groups, each of which reads all partitions. */
    record Readers(int groups, int members) {}

    int recordBytes() {
        return switch (name) {
            case "1" -> 500;
            case "lists", "rdkafka-wide" -> 100;
            default -> 1_000;
        };
    }

    /** Returns whether the producers send again as soon as they can, so that the server decides their rate. */
    boolean isUnpaced() {
        return producers > 0 && rate == 0;
    }
}

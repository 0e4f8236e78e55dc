package io.tidemark.produce.pacing;

import io.tidemark.produce.pacing.ModelledProducer.Library;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.IntToDoubleFunction;

/** The ways in which applications use a {@link ModelledProducer}. Times are in milliseconds. */
final class ModelledApplications {
    static final int SMALL_RECORD_BYTES = 100;
    static final double FOREVER = Double.POSITIVE_INFINITY;

    private ModelledApplications() {}

    /** Starts its producers in a cluster. */
    interface Application extends Consumer<ModelledCluster> {}

    /** Returns the times between the records of one producer. */
    interface Arrivals extends Function<Random, DoubleSupplier> {}

    static Application callers(Library library, int threads, IntToDoubleFunction workAfterRecord) {
        return cluster -> startCallers(cluster, new ModelledProducer(cluster, library, 6), threads, workAfterRecord);
    }

    /** Starts threads that share the producer, and wait for each answer. */
    static void startCallers(
            ModelledCluster cluster, ModelledProducer producer, int threads, IntToDoubleFunction workAfterRecord) {
        for (int i = 0; i < threads; i++) {
            call(cluster, producer, workAfterRecord, 1);
        }
    }

    private static void call(ModelledCluster cluster, ModelledProducer producer, IntToDoubleFunction work, int number) {
        producer.send(
                SMALL_RECORD_BYTES,
                () -> cluster.after(
                        work.applyAsDouble(number) + cluster.random.nextDouble(2),
                        () -> call(cluster, producer, work, number + 1)));
    }

    /** Sends lists of 1,000 records, and waits for each list. */
    static Application lists(Library library, int partitions, double workMs) {
        return cluster -> repeat(new ModelledProducer(cluster, library, partitions), (producer, again) -> {
            for (int i = 0; i < 100; i++) {
                producer.send(cluster.random.nextInt(partitions), 10, SMALL_RECORD_BYTES, () -> {});
            }
            producer.flush(() -> cluster.after(workMs, again));
        });
    }

    static Application backlog(Library library, int partitions, double compression) {
        return cluster ->
                startBacklog(new ModelledProducer(cluster, library, partitions), library, partitions, compression);
    }

    /** Keeps eight full batches ready for each partition. */
    static void startBacklog(ModelledProducer producer, Library library, int partitions, double compression) {
        producer.compressBy(compression);
        int records = library.batchBytes() / (SMALL_RECORD_BYTES + 11);
        for (int i = 0; i < 8 * partitions; i++) {
            int partition = i % partitions;
            repeat(producer, (same, again) -> same.send(partition, records, SMALL_RECORD_BYTES, again));
        }
    }

    /** A backlog without keys in a buffer of 32 batches. A server that holds them also stops the requests to the others. */
    static Application backlogInASmallBuffer(int partitions) {
        return cluster -> {
            ModelledProducer producer = new ModelledProducer(cluster, Library.JAVA_WITHOUT_LINGER, partitions);
            for (int i = 0; i < 32; i++) {
                repeat(
                        producer,
                        (same, again) -> cluster.after(
                                10 * cluster.random.nextDouble(),
                                () -> same.send(cluster.random.nextInt(partitions), 16, 1_000, again)));
            }
        };
    }

    static Application transactionsOf(int records, int partitions) {
        return cluster -> repeat(
                new ModelledProducer(cluster, Library.JAVA_WITHOUT_LINGER, partitions, Optional.of("t")),
                (producer, again) -> {
                    for (int i = 0; i < records; i++) {
                        producer.send(SMALL_RECORD_BYTES, () -> {});
                    }
                    producer.commit(again);
                });
    }

    static Application streams(Library library, int producers, int partitions, int recordBytes, Arrivals arrivals) {
        return cluster -> {
            for (int i = 0; i < producers; i++) {
                startStream(
                        cluster, new ModelledProducer(cluster, library, partitions), recordBytes, arrivals, FOREVER);
            }
        };
    }

    /** Sends records for this long, whatever the servers do. */
    static void startStream(
            ModelledCluster cluster, ModelledProducer producer, int recordBytes, Arrivals arrivals, double ms) {
        Random random = new Random(cluster.random.nextLong());
        DoubleSupplier gaps = arrivals.apply(random);
        double end = cluster.now() + ms;
        cluster.after(
                random.nextDouble(1_000),
                () -> repeat(producer, (same, again) -> {
                    if (cluster.now() < end) {
                        same.send(recordBytes, () -> {});
                        cluster.after(gaps.getAsDouble(), again);
                    }
                }));
    }

    /** Every two seconds, a new producer connects, and streams for ten seconds. */
    static void startShortConnections(ModelledCluster cluster) {
        startStream(cluster, new ModelledProducer(cluster, Library.JAVA, 24), 1_000, poisson(100), 10_000);
        cluster.after(2_000, () -> startShortConnections(cluster));
    }

    /** Each producer commits after 100 ms. Records that arrive during a commit join the next transaction. */
    static Application streamsInTransactions(int producers, int partitions, double recordsPerSecond) {
        return cluster -> {
            for (int i = 0; i < producers; i++) {
                Random random = new Random(cluster.random.nextLong());
                DoubleSupplier gaps = poisson(recordsPerSecond).apply(random);
                double[] nextArrival = {cluster.now()};
                ModelledProducer started =
                        new ModelledProducer(cluster, Library.JAVA, partitions, Optional.of("t" + i));
                cluster.after(
                        random.nextDouble(1_000),
                        () -> repeat(started, (producer, again) -> {
                            for (; nextArrival[0] < cluster.now() + 100; nextArrival[0] += gaps.getAsDouble()) {
                                cluster.after(
                                        Math.max(0, nextArrival[0] - cluster.now()),
                                        () -> producer.send(1_000, () -> {}));
                            }
                            cluster.after(100, () -> producer.commit(again));
                        }));
            }
        };
    }

    static Arrivals poisson(double recordsPerSecond) {
        return random -> () -> random.nextExponential() * 1_000 / recordsPerSecond;
    }

    static Arrivals timer(double periodMs, int records) {
        return _ -> {
            AtomicInteger sent = new AtomicInteger();
            return () -> sent.incrementAndGet() % records == 0 ? periodMs : 0;
        };
    }

    /** The lengths of the bursts and of the pauses are random, with these means. */
    static Arrivals bursts(double recordsPerSecond, double burstMs, double pauseMs) {
        double gapMs = 1_000 / recordsPerSecond;
        return random -> () -> random.nextExponential() * (random.nextDouble() < gapMs / burstMs ? pauseMs : gapMs);
    }

    private interface Step {
        void run(ModelledProducer producer, Runnable again);
    }

    private static void repeat(ModelledProducer producer, Step step) {
        step.run(producer, () -> repeat(producer, step));
    }
}

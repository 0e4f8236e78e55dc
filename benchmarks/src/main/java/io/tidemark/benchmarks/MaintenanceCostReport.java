package io.tidemark.benchmarks;

import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.store.metered.StoreUsage;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Prints the cost of maintenance and of reads. There are two modes.
 *
 * <p>Without an argument, prints how many store requests and bytes a maintenance run, a lookup and a fetch need. These
 * numbers are the same on every machine.
 *
 * <p>With the path of a new directory as argument, prints the peak heap usage of merging batches into a segment. The
 * log is stored in that directory, so that its data uses no heap. Use a small {@code -Xmx}: otherwise the peak includes
 * uncollected garbage.
 */
public final class MaintenanceCostReport {
    private static final Duration DAY_AND_HOUR = Duration.ofHours(25);
    private static final int KIB = 1 << 10;
    private static final long MIB = 1L << 20;
    private static final int DUE = 10;
    private static final int BATCHES = 8_192;
    private static final int READS = 200;
    private static final int SEGMENT_BATCHES = 512;
    private static final int HEADER_SIZE_BYTES = 80;

    private MaintenanceCostReport() {}

    public static void main(String[] arguments) {
        if (arguments.length == 0) {
            maintenanceRuns();
            merges();
            readsBeforeAndAfterMerge();
        } else {
            memoryOfMerge(Path.of(arguments[0]));
        }
    }

    private static void maintenanceRuns() {
        for (int partitions : List.of(DUE, 1_000, 10_000)) {
            MeteredBenchmarkLog log = new MeteredBenchmarkLog(EmbeddedStore.inMemory(), partitions);
            log.maintain();
            for (int i = 0; i < DUE; i++) {
                log.append(i, 1_000, KIB);
            }
            log.advanceClock(Duration.ofMinutes(5));
            print("maintenance run over " + partitions + " partitions, none due", log.during(log::maintain), 1);
            log.advanceClock(Duration.ofMinutes(25));
            log.during(log::maintain);
            for (int i = 0; i < DUE; i++) {
                log.append(i, 1_000, KIB);
            }
            log.advanceClock(Duration.ofMinutes(20));
            print("maintenance run over " + partitions + " partitions, " + DUE + " due", log.during(log::maintain), 1);
        }
    }

    private static void merges() {
        for (int sizeKib : List.of(1, 16, 256)) {
            int batches = sizeKib == 256 ? SEGMENT_BATCHES : BATCHES / 4;
            MeteredBenchmarkLog log = new MeteredBenchmarkLog(EmbeddedStore.inMemory(), 1);
            fill(log, batches, sizeKib * KIB - HEADER_SIZE_BYTES);
            log.advanceClock(DAY_AND_HOUR);
            StoreUsage reading = log.during(() -> {
                log.maintain();
                // The next sweep deletes what this one has noted.
                log.advanceClock(DAY_AND_HOUR);
                log.maintain();
            });
            print("merge of " + batches + " batches of " + sizeKib + " KiB", reading, 1);
            System.out.printf("    scaled to 1 GiB: %.0f times as much%n", (double) (1 << 20) / (batches * sizeKib));
        }
    }

    private static void readsBeforeAndAfterMerge() {
        MeteredBenchmarkLog log = new MeteredBenchmarkLog(EmbeddedStore.inMemory(), 1);
        fill(log, BATCHES, KIB - HEADER_SIZE_BYTES);
        reads(log, "before a merge");
        log.advanceClock(DAY_AND_HOUR);
        log.maintain();
        reads(log, "after it");
    }

    private static void reads(MeteredBenchmarkLog log, String when) {
        SplittableRandom random = new SplittableRandom(1);
        print(
                "lookup of a time " + when,
                log.during(() -> {
                    for (int i = 0; i < READS; i++) {
                        log.lookUp(1_000L * random.nextInt(BATCHES));
                    }
                }),
                READS);
        print(
                "fetch of 1 MiB " + when,
                log.during(() -> {
                    for (int i = 0; i < READS / DUE; i++) {
                        log.fetch(random.nextInt(BATCHES / 2), (int) MIB);
                    }
                }),
                READS / DUE);
    }

    private static void memoryOfMerge(Path directory) {
        try (EmbeddedStore store = EmbeddedStore.open(directory)) {
            MeteredBenchmarkLog log = new MeteredBenchmarkLog(store, 1);
            fill(log, SEGMENT_BATCHES, 256 * KIB - HEADER_SIZE_BYTES);
            log.advanceClock(DAY_AND_HOUR);
            System.gc();
            heap().forEach(MemoryPoolMXBean::resetPeakUsage);
            print("merge of 128 MiB", log.during(log::maintain), 1);
            long peak = heap().stream()
                    .mapToLong(pool -> pool.getPeakUsage().getUsed())
                    .sum();
            System.out.printf(
                    "    peak of the heap: %d MiB of at most %d MiB%n",
                    peak / MIB, Runtime.getRuntime().maxMemory() / MIB);
        }
    }

    private static List<MemoryPoolMXBean> heap() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .toList();
    }

    /** Appends {@code batches} batches to partition 0. Each timestamp is one second later than the one before. */
    private static void fill(MeteredBenchmarkLog log, int batches, int sizeBytes) {
        for (int i = 0; i < batches; i++) {
            log.append(0, 1_000L * i, sizeBytes);
        }
    }

    private static void print(String what, StoreUsage reading, int times) {
        System.out.printf(
                "%s: items %.1f gets, %.1f queries (%.1f units), %.1f writes (%.1f units);"
                        + " objects %.1f gets of %.1f KiB in all, %.1f puts of %.1f KiB, %.1f lists, %.1f deleted%n",
                what,
                (double) reading.itemReads().gets() / times,
                (double) reading.itemReads().queries() / times,
                reading.itemReads().chargedUnits() / times,
                (double) reading.itemWrites().requests() / times,
                (double) reading.itemWrites().writeUnits() / times,
                (double) reading.objectReads().gets() / times,
                (double) reading.objectReads().bytes() / KIB / times,
                (double) reading.objectWrites().puts() / times,
                (double) reading.objectWrites().bytes() / KIB / times,
                (double) reading.objectReads().lists() / times,
                (double) reading.objectWrites().deletes() / times);
    }
}

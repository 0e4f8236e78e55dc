package io.tidemark.client.split;

import java.util.Locale;

/**
 * Prints the modelled times of large reads for docs/reference/benchmarks.md. The scheduler and the merge are real. The topic has no
 * data, and each request takes the time of the benchmark of functions.
 *
 * <p>Arguments: the milliseconds for a searched MB, and for an exported one.
 */
public final class SplitTimesReport {
    private static final long DAY_BYTES = 86_000_000_000L;

    /** What a small split of the benchmark takes beyond its bytes. */
    private static final long REQUEST_MS = 140;

    private SplitTimesReport() {}

    public static void main(String[] arguments) {
        double searchMs = Double.parseDouble(arguments[0]);
        double exportMs = Double.parseDouble(arguments[1]);
        for (int width : new int[] {4, 32, 400}) {
            print("search", 6, DAY_BYTES, width, /* mixes= */ true, searchMs);
        }
        print("search", 1_000, DAY_BYTES, 400, /* mixes= */ true, searchMs);
        print("export by partition", 6, DAY_BYTES / 10, 4, /* mixes= */ false, exportMs);
        print("export by partition", 6, DAY_BYTES / 10, 400, /* mixes= */ false, exportMs);
        for (int partitions : new int[] {6, 100}) {
            print("export by time", partitions, DAY_BYTES / 10, 400, /* mixes= */ true, exportMs);
        }
    }

    private static void print(String what, int partitions, long bytes, int width, boolean mixes, double msPerMegabyte) {
        ModelledTopic topic = new ModelledTopic(partitions, any -> bytes / partitions, width, mixes);
        ModelledRead read = new ModelledRead(topic);
        read.msPerMegabyte = msPerMegabyte;
        read.overheadMs = REQUEST_MS;
        if (what.equals("search")) {
            topic.matches = offset -> offset % 5_000 == 300;
            topic.recordBytes = 1_000;
            read.search();
        } else {
            read.export();
        }
        System.out.printf(
                Locale.ROOT,
                "%-20s %,5d partitions, %4.1f GB, %3d at once: %6.1f s, %,6.0f MB/s, %,6d requests%n",
                what,
                partitions,
                bytes / 1e9,
                width,
                read.nowMs / 1e3,
                bytes / 1e3 / read.nowMs,
                read.startsMs.size());
    }
}

package io.tidemark.client.split;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Prints the modelled times of large reads for docs/reference/benchmarks.md. The scheduler and the merge are real. The topic has no
 * data, and each request takes the time of the benchmark of functions.
 *
 * <p>Arguments: the milliseconds for a searched MB, for an exported one, and for a searched MB of values that are stored with zstd.
 */
public final class SplitTimesReport {
    static final long DAY_BYTES = 86_000_000_000L;
    static final int ADVISED_WIDTH = 250;

    /** What a small split of the benchmark takes beyond its bytes. */
    private static final long REQUEST_MS = 140;

    private static final int SEEDS = 101;

    private SplitTimesReport() {}

    public static void main(String[] arguments) {
        double searchMs = Double.parseDouble(arguments[0]);
        double exportMs = Double.parseDouble(arguments[1]);
        double zstdMs = Double.parseDouble(arguments[2]);
        for (int width : new int[] {4, 32, 100, ADVISED_WIDTH, 400, 1_000}) {
            print("search", plain(6, width, searchMs).search());
        }
        print("search", plain(1_000, ADVISED_WIDTH, searchMs).search());
        for (int width : new int[] {ADVISED_WIDTH, 400, 1_000}) {
            print("search with zstd", compressedTerabyte(width, zstdMs).search());
            List<ModelledRead> failing = IntStream.range(0, SEEDS)
                    .mapToObj(seed -> failing(width, searchMs, seed).search())
                    .sorted(Comparator.comparingLong(read -> read.nowMs))
                    .toList();
            print("1 in 200 fails, median", failing.get(SEEDS / 2));
            print("1 in 200 fails, slowest", failing.get(SEEDS - 1));
        }
        print("export by partition", export(6, 4, /* mixes= */ false, exportMs));
        print("export by partition", export(6, ADVISED_WIDTH, /* mixes= */ false, exportMs));
        for (int partitions : new int[] {6, 100}) {
            print("export by time", export(partitions, ADVISED_WIDTH, /* mixes= */ true, exportMs));
        }
    }

    static ModelledRead plain(int partitions, int width, double msPerMegabyte) {
        return timed(withRareMatches(partitions, DAY_BYTES, width), msPerMegabyte);
    }

    static ModelledRead failing(int width, double msPerMegabyte, int seed) {
        ModelledRead read = plain(6, width, msPerMegabyte);
        Random random = new Random(seed);
        read.fails = () -> random.nextInt(200) == 0;
        return read;
    }

    static ModelledRead compressedTerabyte(int width, double msPerMegabyte) {
        ModelledTopic topic = withRareMatches(6, 250_000_000_000L, width);
        topic.inflation = 4;
        return timed(topic, msPerMegabyte);
    }

    private static ModelledTopic withRareMatches(int partitions, long bytes, int width) {
        ModelledTopic topic = new ModelledTopic(partitions, _ -> bytes / partitions, width, /* mixes= */ true);
        topic.matches = offset -> offset % 5_000 == 300;
        topic.recordBytes = 1_000;
        return topic;
    }

    private static ModelledRead export(int partitions, int width, boolean mixes, double msPerMegabyte) {
        return timed(new ModelledTopic(partitions, _ -> DAY_BYTES / 10 / partitions, width, mixes), msPerMegabyte)
                .export();
    }

    private static ModelledRead timed(ModelledTopic topic, double msPerMegabyte) {
        ModelledRead read = new ModelledRead(topic);
        read.msPerMegabyte = msPerMegabyte;
        read.overheadMs = REQUEST_MS;
        return read;
    }

    private static void print(String what, ModelledRead read) {
        double bytes = read.topic.bytes() * read.topic.inflation;
        System.out.printf(
                Locale.ROOT,
                "%-23s %,5d partitions, %,7.1f GB, %,5d at once: %6.1f s, %,6.0f MB/s, %,6d requests%n",
                what,
                read.topic.ends.length,
                bytes / 1e9,
                read.topic.maxParallel,
                read.nowMs / 1e3,
                bytes / 1e3 / read.nowMs,
                read.startsMs.size());
    }
}

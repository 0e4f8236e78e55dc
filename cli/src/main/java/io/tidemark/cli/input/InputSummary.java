package io.tidemark.cli.input;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * What a file contains.
 *
 * @param notes how the file was read, such as its time field, the zone, and the lines that were skipped
 * @param badRows the lines of a report that names and counts the rows which --skip-bad has left out
 * @param records how many records the topic gets, after {@link MixedLines#split}
 * @param runsBackwards whether its times fall from record to record far more often than they rise
 * @param bytes the size of all keys, values and headers
 * @param largestRecordLine the line of the record with the most bytes
 * @param largestRecordBytes the size of its key, value and headers
 * @param highestPartition the highest exported partition; -1 if no record has one
 * @param lineWithoutPartition the first record that has none
 * @param offsets the exported offsets of each partition
 * @param stepsBack the {@link InputRecord#exportedIdentity} of the first records whose offset does not rise in their partition
 */
public record InputSummary(
        InputFormat format,
        List<String> notes,
        List<String> badRows,
        long records,
        long minTimestampMs,
        long maxTimestampMs,
        boolean runsBackwards,
        long bytes,
        long largestRecordLine,
        long largestRecordBytes,
        int highestPartition,
        OptionalLong lineWithoutPartition,
        Map<Integer, LongSummaryStatistics> offsets,
        Set<String> stepsBack,
        RecordHashes hashes) {
    public InputSummary {
        notes = List.copyOf(notes);
        badRows = List.copyOf(badRows);
    }

    /** Returns whether the file has records that {@code tidemark read} has written. */
    public boolean isExport() {
        return highestPartition >= 0;
    }

    /** Returns whether each record names its partition and its offset. */
    public boolean hasPositions() {
        LongStream counts = offsets.values().stream().mapToLong(LongSummaryStatistics::getCount);
        return lineWithoutPartition.isEmpty() && counts.sum() == records;
    }

    /** Adds up the records of one pass. Hashing takes as long as reading, so another thread does it meanwhile. */
    public static final class Builder implements Consumer<InputRecord> {
        private static final int CHUNK_BYTES = 1 << 20;
        private static final int MAX_STEPS_BACK = 100_000;

        private final LongSummaryStatistics timestamps = new LongSummaryStatistics();
        private final RecordHashes hashes = new RecordHashes();
        private final List<InputRecord> unhashed = new ArrayList<>();
        private final Map<Integer, LongSummaryStatistics> offsets = new HashMap<>();
        private final Set<String> stepsBack = new HashSet<>();
        private CompletableFuture<Void> hashing = CompletableFuture.completedFuture(null);
        private long unhashedBytes;
        private long bytes;
        private long largestLine;
        private long largestBytes;
        private long previousMs;
        private long rises;
        private long falls;
        private int highestPartition = -1;
        private OptionalLong lineWithoutPartition = OptionalLong.empty();

        @Override
        public void accept(InputRecord input) {
            long timeMs = input.record().timestampMs();
            if (timestamps.getCount() > 0) {
                if (timeMs > previousMs) {
                    rises++;
                } else if (timeMs < previousMs) {
                    falls++;
                }
            }
            previousMs = timeMs;
            for (InputRecord stored : MixedLines.split(input)) {
                long recordBytes = stored.record().payloadBytes();
                timestamps.accept(timeMs);
                bytes += recordBytes;
                if (recordBytes > largestBytes) {
                    largestBytes = recordBytes;
                    largestLine = input.line();
                }
            }
            highestPartition =
                    Math.max(highestPartition, input.exportedPartition().orElse(-1));
            if (lineWithoutPartition.isEmpty() && input.exportedPartition().isEmpty()) {
                lineWithoutPartition = OptionalLong.of(input.line());
            }
            if (input.exportedOffset().isPresent()) {
                LongSummaryStatistics range =
                        offsets.computeIfAbsent(input.exportedPartition().orElse(-1), _ -> new LongSummaryStatistics());
                long offset = input.exportedOffset().getAsLong();
                if (offset <= range.getMax() && stepsBack.size() < MAX_STEPS_BACK) {
                    stepsBack.add(input.exportedIdentity());
                }
                range.accept(offset);
            }
            unhashed.add(input);
            unhashedBytes += input.memoryBytes();
            if (unhashedBytes >= CHUNK_BYTES) {
                List<InputRecord> chunk = takeUnhashed();
                hashing = CompletableFuture.runAsync(() -> chunk.forEach(hashes::add));
            }
        }

        private List<InputRecord> takeUnhashed() {
            hashing.join();
            List<InputRecord> chunk = List.copyOf(unhashed);
            unhashed.clear();
            unhashedBytes = 0;
            return chunk;
        }

        public InputSummary build(InputFormat format, List<String> notes, List<String> badRows) {
            takeUnhashed().forEach(hashes::add);
            return new InputSummary(
                    format,
                    notes,
                    badRows,
                    timestamps.getCount(),
                    timestamps.getMin(),
                    timestamps.getMax(),
                    falls > 2 * rises,
                    bytes,
                    largestLine,
                    largestBytes,
                    highestPartition,
                    lineWithoutPartition,
                    offsets,
                    stepsBack,
                    hashes);
        }
    }
}

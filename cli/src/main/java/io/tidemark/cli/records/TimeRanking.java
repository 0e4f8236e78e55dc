package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.page.Payload;
import io.tidemark.client.page.ReadRecord;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Finds the first or the newest records of a range by timestamp, although the API reads in the written order. Used once.
 *
 * <p>It reads as many records as are wanted. A better one must have a better time than the worst of them, so it reads again
 * in that narrower range, and keeps the best, until one read gets to its end. Each read may be four times as long as the last.
 * If the best records do not fit into memory, it prints those that do, and begins again behind them.
 *
 * <p><b>Equal times.</b> A partition comes in the order of its offsets. So a record with the time of the worst one that is not
 * read yet is no better, unless it is in another partition, where offsets say nothing.
 */
final class TimeRanking {
    static final long MAX_BYTES = Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 16);

    private static final int BYTES_OF_OBJECTS = 300;
    private static final int MIN_RECORDS_OF_A_READ = 1_000;

    /** The API takes no later bound. A wider range only costs time. */
    static final long LAST_BOUND_MS = Instant.parse("9999-12-31T23:59:59.999Z").toEpochMilli();

    private final ObjectNode query;
    private final Reader reader;
    private final long maxBytes;
    private final boolean isBackward;
    private final Comparator<ReadRecord> bestFirst;
    private final TreeSet<ReadRecord> best;
    private final Map<Integer, ReadRecord> lastPrinted = new HashMap<>();
    private long wanted;
    private long bytes;
    private long read;

    /** Reads a range in the order of its query. */
    interface Reader {
        /** Stops at the limit, or when the sink returns false. Returns whether it has come to the end of the range. */
        boolean read(ObjectNode query, long limit, Predicate<List<ReadRecord>> sink);
    }

    TimeRanking(ObjectNode query, Reader reader, long maxBytes) {
        this.query = query.deepCopy();
        this.reader = reader;
        this.maxBytes = maxBytes;
        this.isBackward = query.path("order").asText().equalsIgnoreCase("newest");
        Comparator<Long> direction = isBackward ? Comparator.reverseOrder() : Comparator.naturalOrder();
        this.bestFirst = Comparator.comparing(ReadRecord::timestampMs, direction)
                .thenComparingInt(ReadRecord::partition)
                .thenComparing(ReadRecord::offset, direction);
        this.best = new TreeSet<>(bestFirst);
    }

    void print(long limit, Consumer<List<ReadRecord>> printer) {
        long left = limit;
        while (left > 0) {
            best.clear();
            bytes = 0;
            wanted = left;
            findBest();
            printer.accept(List.copyOf(best));
            best.forEach(record -> lastPrinted.put(record.partition(), record));
            if (!best.isEmpty()) {
                narrow(query, !isBackward, best.last().timestampMs(), /* isIncluded= */ true);
            }
            if (best.size() < wanted) {
                return;
            }
            left -= wanted;
        }
    }

    private void findBest() {
        ObjectNode range = query.deepCopy();
        for (long limit = wanted; ; limit = 4 * read + MIN_RECORDS_OF_A_READ) {
            boolean isNarrowed = best.size() == wanted;
            read = 0;
            boolean hasEnded = reader.read(range, limit, records -> {
                keep(records);
                return isNarrowed || best.size() < wanted;
            });
            if (hasEnded) {
                return;
            }
            if (isNarrowed) {
                narrowFromTheOtherEnd(range);
            }
            if (best.size() == wanted) {
                boolean hasTimeLeft = narrow(range, isBackward, best.last().timestampMs(), /* isIncluded= */ false);
                if (!hasTimeLeft) {
                    return;
                }
            }
        }
    }

    /** Adds the records to the candidates, and drops the worst candidates if there are too many records or bytes. */
    private void keep(List<ReadRecord> records) {
        read += records.size();
        for (ReadRecord record : records) {
            if (isNew(record)) {
                boolean isAdded = best.add(record);
                if (isAdded) {
                    bytes += sizeOf(record);
                }
            }
            while (best.size() > wanted || (bytes > maxBytes && best.size() > 1)) {
                bytes -= sizeOf(best.last());
                best.pollLast();
                wanted = best.size();
            }
        }
    }

    private boolean isNew(ReadRecord record) {
        ReadRecord last = lastPrinted.get(record.partition());
        return last == null || bestFirst.compare(record, last) > 0;
    }

    /** In a file that runs backwards, the best records come last. Their times save reading all the others. */
    private void narrowFromTheOtherEnd(ObjectNode range) {
        LongSummaryStatistics times = new LongSummaryStatistics();
        reader.read(
                range.deepCopy().put("order", isBackward ? "time" : "newest"),
                wanted + MIN_RECORDS_OF_A_READ,
                records -> {
                    records.stream()
                            .filter(this::isNew)
                            .limit(wanted - times.getCount())
                            .mapToLong(ReadRecord::timestampMs)
                            .forEach(times);
                    return times.getCount() < wanted;
                });
        if (times.getCount() == wanted) {
            narrow(range, isBackward, isBackward ? times.getMin() : times.getMax(), /* isIncluded= */ true);
        }
    }

    /** Moves one bound of a range inwards, to this time. Returns whether the range has any time left. */
    private static boolean narrow(ObjectNode range, boolean isFrom, long timeMs, boolean isIncluded) {
        long boundMs = Math.min(timeMs, LAST_BOUND_MS + 1) + (isFrom == isIncluded ? 0 : 1);
        long fromMs = boundOf(range, "from", -1);
        long toMs = boundOf(range, "to", Long.MAX_VALUE);
        if (isFrom && boundMs > fromMs) {
            range.put(
                    "from",
                    Instant.ofEpochMilli(Math.min(boundMs, LAST_BOUND_MS)).toString());
        } else if (!isFrom && boundMs < toMs && boundMs <= LAST_BOUND_MS) {
            range.put("to", Instant.ofEpochMilli(boundMs).toString());
        }
        return isFrom ? boundMs < toMs : boundMs > fromMs;
    }

    private static long boundOf(ObjectNode range, String name, long withoutBound) {
        return range.has(name) ? Instant.parse(range.path(name).asText()).toEpochMilli() : withoutBound;
    }

    private static long sizeOf(ReadRecord record) {
        return BYTES_OF_OBJECTS + record.headerData().size() + sizeOf(record.key()) + sizeOf(record.value());
    }

    private static long sizeOf(Payload payload) {
        return payload.size()
                + 2L * payload.decoded().map(decoded -> decoded.json().length()).orElse(0);
    }
}

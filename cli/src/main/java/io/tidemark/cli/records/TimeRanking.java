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
 * Finds the N oldest or newest records of a range by timestamp, although the API returns each partition in offset
 * order. An instance is used once. The <i>best</i> records are the oldest ones, or the newest ones in a backward read.
 *
 * <p>The first read fetches N candidates. A better record must have a better timestamp than the worst candidate, so the
 * range is narrowed to those timestamps and read again. This repeats until a read reaches the end of its range. Each
 * read may fetch about four times as many records as the previous one. If the N best records do not fit into memory,
 * those that fit are printed, and the search starts again for the rest.
 *
 * <p><b>Equal timestamps.</b> The narrowed range excludes the timestamp of the worst candidate. Within a partition, an
 * unread record with that timestamp ranks after the candidate. Between partitions, offsets define no order, so either
 * record is a correct result.
 */
final class TimeRanking {
    static final long MAX_BYTES = Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 16);

    private static final int BYTES_OF_OBJECTS = 300;
    private static final int MIN_RECORDS_OF_A_READ = 1_000;

    /**
     * The latest time that the API accepts as a bound. If the range therefore stays wider than necessary, the search is
     * slower but still correct.
     */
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
        /** Stops at the limit, or when the sink returns false. Returns whether it reached the end of the range. */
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

    /**
     * Narrows the range with the timestamps of the records at its other end. If a file was loaded in reverse order, the
     * best records are there, and this avoids reading all the others.
     */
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

    /** Moves the start or the end of a range inward to this time. Returns false if the range is then empty. */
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

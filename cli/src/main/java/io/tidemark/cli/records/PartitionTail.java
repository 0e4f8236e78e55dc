package io.tidemark.cli.records;

import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.TopicPages;
import io.tidemark.cli.input.TypedOffset;
import io.tidemark.client.page.Page;
import io.tidemark.client.page.ReadRecord;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.wire.PartitionData;
import io.tidemark.wire.RecordList;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads one partition by offset: its last records, or those from an offset on. Used by one thread at a time. */
final class PartitionTail {
    /** How long a request waits for a new record. */
    static final Duration WAIT = Duration.ofSeconds(15);

    private final ApiClient api;
    private final SourceOptions source;
    private final Map<String, String> parameters;
    private final int partition;
    private final long start;
    private final long highWatermark;
    private final long end;
    private final DroppedOffsets dropped;
    private long next;

    /** The status is what the API says about the partition. The parameters select records and their fields. */
    PartitionTail(ApiClient api, SourceOptions source, PartitionData status, Map<String, String> parameters) {
        this.api = api;
        this.source = source;
        this.parameters = parameters;
        this.partition = status.partitionId();
        this.start = status.logStartOffset();
        this.highWatermark = status.highWatermark();
        this.end = source.uncommitted ? highWatermark : status.lastStableOffset();
        this.dropped = TypedOffset.droppedIn(status);
        this.next = end;
    }

    /** Returns the selected partitions, or all. Each begins at its end. */
    static List<PartitionTail> of(ApiClient api, SourceOptions source, Map<String, String> parameters) {
        return of(api, api, source, parameters);
    }

    /** @param forRecords sends the requests after the first ones */
    static List<PartitionTail> of(
            ApiClient api, ApiClient forRecords, SourceOptions source, Map<String, String> parameters) {
        List<PartitionData> statuses = source.partitions.isEmpty()
                ? api.partitions(source.topic)
                : source.partitions.stream()
                        .distinct()
                        .map(number -> api.partition(source.topic, number))
                        .toList();
        return statuses.stream()
                .map(status -> new PartitionTail(forRecords, source, status, parameters))
                .toList();
    }

    /** Returns the partitions after so many, each at its start. Returns none if the user has selected partitions. */
    List<PartitionTail> addedAfter(int known) {
        List<PartitionTail> added = source.partitions.isEmpty()
                ? of(api, source, parameters).stream().skip(known).toList()
                : List.of();
        added.forEach(tail -> tail.next = tail.start);
        return added;
    }

    /** Lets {@link #next} go on at this offset. */
    void seek(TypedOffset typed) {
        long offset = typed.between(start, end, dropped);
        if (dropped.hasMissedRecords(offset, start) || offset > highWatermark) {
            throw new CommandFailure("Partition " + partition + " of " + source.topic + " begins at offset " + start
                    + " and ends at " + highWatermark + ", so it has no offset " + offset + ".");
        }
        next = offset;
    }

    /** Lets {@link #next} go on at this offset, unless it has come further. */
    void passUpTo(long offset) {
        next = Math.max(next, offset);
    }

    int number() {
        return partition;
    }

    long start() {
        return start;
    }

    /** Returns how many offsets at the end it leaves out, because a transaction was open when it was created. */
    long heldBack() {
        return highWatermark - end;
    }

    /** Returns whether it has read up to where the partition ended when this reader was created. */
    boolean isAtEnd() {
        return next >= end;
    }

    /** Returns the last records before {@link #next}. Markers and aborted or compacted records use offsets too, so it may look further back. */
    List<ReadRecord> last(int count) {
        Deque<ReadRecord> found = new ArrayDeque<>();
        long to = next;
        for (long width = count; found.size() < count && to > start; width *= 4) {
            long from = Math.max(start, dropped.before(to, width));
            lastBetween(from, to, count - found.size()).descendingIterator().forEachRemaining(found::addFirst);
            to = from;
        }
        return List.copyOf(found);
    }

    private Deque<ReadRecord> lastBetween(long from, long to, int count) {
        Deque<ReadRecord> found = new ArrayDeque<>();
        for (long offset = from; offset < to; ) {
            Page page = fetch(offset, Map.of("limit", Long.toString(Math.min(to - offset, Integer.MAX_VALUE))));
            page.records().stream().filter(record -> record.offset() < to).forEach(found::add);
            while (found.size() > count) {
                found.remove();
            }
            offset = Math.max(offset + 1, nextOffset(page));
        }
        return found;
    }

    /** Returns the records that are new since the last call. Waits for them at most this long. */
    List<ReadRecord> next(Duration wait) {
        Page page = fetch(next, Map.of("max_wait_ms", Long.toString(wait.toMillis())));
        next = nextOffset(page);
        return page.records();
    }

    /** Returns the next records, but none beyond the end. */
    List<ReadRecord> nextBeforeEnd(int maxBytes) {
        Page page = fetch(next, Map.of("max_bytes", Integer.toString(maxBytes)));
        next = Math.min(end, nextOffset(page));
        return page.records().stream().filter(record -> record.offset() < end).toList();
    }

    private Page fetch(long offset, Map<String, String> more) {
        Map<String, String> query = new TreeMap<>(TopicPages.FORMATS);
        query.putAll(parameters);
        query.put("offset", Long.toString(offset));
        query.put("isolation_level", source.isolation());
        query.putAll(more);
        try {
            return TopicPages.parse(
                    api.bytes(ApiCall.get(source.path() + "/partitions/" + partition + "/records", query)));
        } catch (ApiRefusal e) {
            throw e.status() == 414
                    ? new CommandFailure(
                            "The text of --grep or --exclude is too long for a URL. Search for a part of it, or use read without --offset.")
                    : e;
        }
    }

    private long nextOffset(Page page) {
        if (page.fields() instanceof RecordList list) {
            return list.nextOffset();
        }
        throw api.strangeAnswer();
    }
}

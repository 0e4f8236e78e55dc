package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads the end of one partition, and then its new records. Used by one thread at a time. */
final class PartitionTail {
    private final ApiClient api;
    private final SourceOptions source;
    private final int partition;
    private final long start;
    private long next;

    /** The status is what the API says about the partition. */
    PartitionTail(ApiClient api, SourceOptions source, JsonNode status) {
        this.api = api;
        this.source = source;
        this.partition = status.path("partition_id").asInt();
        this.start = status.path("log_start_offset").asLong();
        this.next = status.path(source.uncommitted ? "high_watermark" : "last_stable_offset")
                .asLong();
    }

    /** Returns the last records. Markers and aborted or compacted records use offsets too, so it may look further back. */
    List<ReadRecord> last(int count) {
        Deque<ReadRecord> found = new ArrayDeque<>();
        long end = next;
        for (long width = count; found.size() < count && end > start; width *= 4) {
            long from = Math.max(start, end - width);
            lastBetween(from, end, count - found.size()).descendingIterator().forEachRemaining(found::addFirst);
            end = from;
        }
        return List.copyOf(found);
    }

    private Deque<ReadRecord> lastBetween(long from, long end, int count) {
        Deque<ReadRecord> found = new ArrayDeque<>();
        for (long offset = from; offset < end; ) {
            RecordPage page = fetch(offset, Map.of("limit", Long.toString(Math.min(end - offset, Integer.MAX_VALUE))));
            page.records().stream().filter(record -> record.offset() < end).forEach(found::add);
            while (found.size() > count) {
                found.remove();
            }
            offset = Math.max(offset + 1, page.fields().path("next_offset").asLong());
        }
        return found;
    }

    /** Returns the records that are new since the last call. Waits for them at most this long. */
    List<ReadRecord> next(Duration wait) {
        RecordPage page = fetch(next, Map.of("max_wait_ms", Long.toString(wait.toMillis())));
        next = page.fields().path("next_offset").asLong();
        return page.records();
    }

    private RecordPage fetch(long offset, Map<String, String> more) {
        Map<String, String> query = new TreeMap<>(RecordPage.FORMATS);
        query.put("offset", Long.toString(offset));
        query.put("isolation_level", source.isolation());
        query.putAll(more);
        return RecordPage.parse(api.bytes(ApiCall.get(source.path() + "/partitions/" + partition + "/records", query)));
    }
}

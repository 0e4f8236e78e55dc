package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.TopicPages;
import io.tidemark.cli.input.TypedOffset;
import io.tidemark.client.page.Page;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.wire.Isolation;
import io.tidemark.wire.OffsetsQuery;
import io.tidemark.wire.OffsetsResults;
import io.tidemark.wire.PartitionData;
import io.tidemark.wire.PartitionOffset;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The offsets that a partition has: from {@code start} on, and below {@code end}. */
record PartitionRange(String topic, int partition, long start, long end, DroppedOffsets dropped) {
    /** Returns the range of the chosen partition, or those of all partitions. */
    static List<PartitionRange> of(ApiClient api, String topic, Optional<Integer> partition) {
        return partition
                .map(number -> List.of(api.partition(topic, number)))
                .orElseGet(() -> api.partitions(topic))
                .stream()
                .map(status -> of(topic, status))
                .toList();
    }

    private static PartitionRange of(String topic, PartitionData status) {
        return new PartitionRange(
                topic,
                status.partitionId(),
                status.logStartOffset(),
                status.highWatermark(),
                TypedOffset.droppedIn(status));
    }

    /** Throws if there are several partitions, because each has its own offsets. */
    static void requireOne(List<PartitionRange> ranges, String option) {
        if (ranges.size() > 1) {
            throw new CommandFailure("The topic has " + ranges.size() + " partitions, and each has its own offsets. Add"
                    + " --partition to " + option + ".");
        }
    }

    static String count(long records) {
        return String.format(Locale.ROOT, records == 1 ? "%,d record" : "%,d records", records);
    }

    long size() {
        return dropped.keptBetween(start, end);
    }

    long sizeBefore(long offset) {
        return dropped.keptBetween(start, nearest(offset));
    }

    long nearest(long offset) {
        return Math.max(start, Math.min(end, offset));
    }

    /** Returns the offset that is so many records later, or earlier for a negative count. It stays in the range. */
    long shifted(long offset, long count) {
        long from = nearest(offset);
        long records = Math.clamp(count, -size(), size());
        return nearest(records < 0 ? dropped.before(from, -records) : dropped.after(from, records));
    }

    /** Returns the offset if it is in the range or is its end, and the start if only a gap lies in between. */
    long require(long offset) {
        if (dropped.hasMissedRecords(offset, start) || offset > end) {
            throw new CommandFailure("Partition " + partition + " of " + topic + " begins at offset " + start
                    + " and ends at " + end + ", so it has no offset " + offset + ".");
        }
        return nearest(offset);
    }

    /** Returns for each partition the offset of the first record at or after the time, or the end if there is none. */
    static Map<Integer, Long> offsetsAt(ApiClient api, String topic, List<PartitionRange> ranges, Instant time) {
        // In a list, a negative time would have a special meaning, such as "latest".
        Map<Integer, Long> found =
                time.isBefore(Instant.EPOCH) ? new HashMap<>() : lookUpTogether(api, topic, ranges, time);
        return ranges.parallelStream().collect(Collectors.toMap(PartitionRange::partition, range -> {
            long offset = Optional.ofNullable(found.get(range.partition)).orElseGet(() -> range.lookUp(api, time));
            return offset < 0 || offset >= range.end ? range.end : range.pastMarkers(api, time, offset);
        }));
    }

    /** A lookup also finds the marker of a transaction, which has the time of the commit. A read finds only records. */
    private long pastMarkers(ApiClient api, Instant time, long found) {
        ObjectNode query = JsonNodeFactory.instance.objectNode();
        query.put("from", time.toString()).put("partition", partition).put("order", "partition");
        query.put("isolation_level", "read_uncommitted").put("limit", 1);
        try {
            TopicPages pages = new TopicPages(api, topic, TopicPages.Form.JSON);
            Page page = pages.fetch(query);
            while (page.records().isEmpty() && !page.isLast()) {
                page = pages.fetch(query.put("page_token", page.nextToken().orElseThrow()));
            }
            return page.records().isEmpty()
                    ? end
                    : nearest(page.records().get(0).offset());
        } catch (ApiRefusal e) {
            // A caller may have the right to delete records, but not to read them.
            if (e.status() != 403) {
                throw e;
            }
            return nearest(found);
        }
    }

    /** Leaves out what is refused. A request for one partition then gives the offset, or the exact error. */
    private static Map<Integer, Long> lookUpTogether(
            ApiClient api, String topic, List<PartitionRange> ranges, Instant time) {
        OffsetsQuery body = OffsetsQuery.atTime(
                Isolation.READ_UNCOMMITTED,
                ranges.stream().map(PartitionRange::partition).toList(),
                time.toEpochMilli());
        Map<Integer, Long> found = new HashMap<>();
        try {
            ApiCall call = ApiCall.json("POST", ApiCall.topicPath(topic) + "/offsets:list", body)
                    .repeatable();
            found.putAll(api.call(call, OffsetsResults.class).offsetsWithoutError());
        } catch (ApiRefusal e) {
            if (e.status() / 100 != 4) {
                throw e;
            }
        }
        return found;
    }

    private long lookUp(ApiClient api, Instant time) {
        ApiCall call = ApiCall.get(
                ApiCall.topicPath(topic) + "/partitions/" + partition + "/offset",
                Map.of("offset_type", "timestamp", "timestamp", time.toString()));
        return api.call(call, PartitionOffset.class).offset();
    }
}

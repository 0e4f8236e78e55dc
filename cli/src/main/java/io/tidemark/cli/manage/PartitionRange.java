package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The offsets that a partition has: from {@code start} on, and below {@code end}. */
record PartitionRange(String topic, int partition, long start, long end) {
    /** Returns the range of the chosen partition, or those of all partitions. */
    static List<PartitionRange> of(ApiClient api, String topic, Optional<Integer> partition) {
        String path = ApiCall.topicPath(topic) + "/partitions";
        return partition
                .map(number -> List.of(api.json(ApiCall.get(path + "/" + number))))
                .orElseGet(() -> api.list(path))
                .stream()
                .map(status -> of(topic, status))
                .toList();
    }

    private static PartitionRange of(String topic, JsonNode status) {
        return new PartitionRange(
                topic,
                status.path("partition_id").asInt(),
                status.path("log_start_offset").asLong(),
                status.path("high_watermark").asLong());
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
        return end - start;
    }

    long nearest(long offset) {
        return Math.max(start, Math.min(end, offset));
    }

    /** Returns the offset if it is in the range, or is its end. */
    long require(long offset) {
        if (offset != nearest(offset)) {
            throw new CommandFailure("Partition " + partition + " of " + topic + " begins at offset " + start
                    + " and ends at " + end + ", so it has no offset " + offset + ".");
        }
        return offset;
    }

    /** Returns the offset of the first record at or after the time, or the end if there is none. */
    long offsetAt(ApiClient api, Instant time) {
        long offset = api.json(ApiCall.get(
                        ApiCall.topicPath(topic) + "/partitions/" + partition + "/offset",
                        Map.of("offset_type", "timestamp", "timestamp", time.toString())))
                .path("offset")
                .asLong();
        return offset < 0 ? end : nearest(offset);
    }
}

package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.TopicPages;
import io.tidemark.client.page.Page;
import io.tidemark.client.page.ReadRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the last records of several partitions for {@code tail}, and merges them by timestamp. Each partition keeps its
 * offset order: a record is ranked by the highest timestamp up to it among the last records of its partition. If ranks
 * are equal, the record of the higher partition is treated as newer.
 *
 * <p>A single backward read of the topic avoids one request for each partition. For equal timestamps, that read returns
 * lower partitions first, so it must continue past the timestamp of the oldest wanted record. A late record, whose
 * timestamp is older than those before it, hides the earlier records of its partition from that read. A second read
 * therefore finds such partitions, which are then read individually.
 */
record LastRecords(ApiClient api, SourceOptions source, Map<String, String> parameters, int count) {
    /** If more records than this share a timestamp, it is cheaper to read the partitions individually. */
    private static final int MAX_TIES = 5_000;

    private record Ranked(long timeMs, ReadRecord record) {}

    List<ReadRecord> of(List<PartitionTail> partitions) {
        if (partitions.size() == 1 || count == 0) {
            return partitions.get(0).last(count);
        }
        Map<Integer, List<ReadRecord>> found = readBackwards(partitions);
        return partitions.parallelStream()
                .map(partition -> Optional.ofNullable(found.get(partition.number()))
                        // A read of one partition does not flag aborted records, and it explains a record that is too
                        // large. So a partition with a flagged record is read again in that way.
                        .filter(own ->
                                own.stream().allMatch(record -> record.flags().isEmpty()))
                        .orElseGet(() -> partition.last(count)))
                .map(this::ranked)
                .reduce(List.of(), this::newest)
                .stream()
                .map(Ranked::record)
                .toList();
    }

    /**
     * Returns the last records of each partition, at least those that can be in the result. Omits the partitions for
     * which the backward read may have missed such a record.
     */
    private Map<Integer, List<ReadRecord>> readBackwards(List<PartitionTail> partitions) {
        ObjectNode query = JsonNodeFactory.instance.objectNode();
        query.put("order", "newest").put("isolation_level", source.isolation());
        TopicPages.FORMATS.forEach(query::put);
        parameters.forEach(query::put);
        partitions.forEach(partition -> query.withArrayProperty("partition").add(partition.number()));
        List<ReadRecord> read = new ArrayList<>();
        long oldestMs = Long.MAX_VALUE;
        boolean hasPassed = false;
        boolean hasAll = false;
        while (!hasPassed && read.size() < count + MAX_TIES) {
            query.put("limit", read.size() < count ? count - read.size() + 10 : Math.min(MAX_TIES, 8 * read.size()));
            Page page = new TopicPages(api, source.topic, TopicPages.Form.JSON).fetch(query);
            Map<Integer, Long> ends = page.endOffsets();
            partitions.forEach(partition -> partition.passUpTo(ends.getOrDefault(partition.number(), 0L)));
            for (ReadRecord record : page.records()) {
                if (read.size() < count) {
                    oldestMs = Math.min(oldestMs, record.timestampMs());
                }
                hasPassed |= Math.max(-1, record.timestampMs()) < oldestMs;
                read.add(record);
            }
            hasAll = page.isLast();
            hasPassed |= hasAll;
            page.nextToken().ifPresent(token -> query.put("page_token", token));
        }
        Collections.reverse(read);
        Map<Integer, List<ReadRecord>> found = read.stream().collect(Collectors.groupingBy(ReadRecord::partition));
        partitions.forEach(partition -> found.putIfAbsent(partition.number(), List.of()));
        if (!hasPassed) {
            readEachFromLast(partitions, oldestMs, found);
        }
        if (!hasAll) {
            removeCutShort(found, query, hasPassed ? oldestMs : Math.min(oldestMs, Long.MAX_VALUE - 1) + 1);
        }
        return found;
    }

    /**
     * Reads the partitions one by one, from the highest number down, until they have given enough records with this
     * timestamp or a later one.
     */
    private void readEachFromLast(List<PartitionTail> partitions, long oldestMs, Map<Integer, List<ReadRecord>> found) {
        int missing = count;
        for (int i = partitions.size() - 1; i >= 0 && missing > 0; i--) {
            List<ReadRecord> own = partitions.get(i).last(count);
            found.put(partitions.get(i).number(), own);
            for (int j = own.size() - 1; j >= 0 && own.get(j).timestampMs() >= oldestMs; j--) {
                missing--;
            }
        }
    }

    /**
     * Removes from {@code found} each partition that has a record with this timestamp or a later one, at a lower offset
     * than its found records. Removes all partitions if that time range has too many records to check.
     */
    private void removeCutShort(Map<Integer, List<ReadRecord>> found, ObjectNode query, long fromMs) {
        query.remove("page_token");
        query.put("limit", MAX_TIES);
        if (fromMs >= 0) {
            query.put(
                    "from",
                    Instant.ofEpochMilli(Math.min(fromMs, TimeRanking.LAST_BOUND_MS))
                            .toString());
        }
        for (int left = count + MAX_TIES; left > 0; ) {
            Page page = new TopicPages(api, source.topic, TopicPages.Form.RAW).fetch(query);
            for (ReadRecord record : page.records()) {
                found.computeIfPresent(
                        record.partition(),
                        (_, own) ->
                                own.isEmpty() || record.offset() < own.get(0).offset() ? null : own);
            }
            if (page.isLast()) {
                return;
            }
            left -= page.records().size();
            query.put("page_token", page.nextToken().orElseThrow());
        }
        found.clear();
    }

    private List<Ranked> ranked(List<ReadRecord> own) {
        List<Ranked> ranked = new ArrayList<>();
        long newestMs = Long.MIN_VALUE;
        for (ReadRecord record : own.subList(Math.max(0, own.size() - count), own.size())) {
            newestMs = Math.max(newestMs, record.timestampMs());
            ranked.add(new Ranked(newestMs, record));
        }
        return ranked;
    }

    /** The sort is stable, so each partition keeps its order. */
    private List<Ranked> newest(List<Ranked> first, List<Ranked> second) {
        return Stream.concat(first.stream(), second.stream())
                .sorted(Comparator.comparingLong(Ranked::timeMs))
                .skip(Math.max(0, first.size() + second.size() - count))
                .toList();
    }
}

package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.TopicPages;
import io.tidemark.client.page.Page;
import io.tidemark.client.page.ReadRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Finds the records that were written last, mixed by time. Among records of one time, a later partition counts as newer.
 *
 * <p>One read backwards spares many partitions a request each. It mixes them in the same way, but prefers an earlier partition.
 * So it goes on until it has passed the time of the oldest record that is wanted, and its records are mixed again.
 */
record LastRecords(ApiClient api, SourceOptions source, TextFilter filter, int count) {
    /** If more records have one time, it is cheaper to ask the later partitions until they have given enough of them. */
    private static final int MAX_TIES = 5_000;

    List<ReadRecord> of(List<PartitionTail> partitions) {
        if (partitions.size() == 1 || count == 0) {
            return partitions.get(0).last(count);
        }
        Map<Integer, List<ReadRecord>> found = readBackwards(partitions);
        return partitions.parallelStream()
                .map(partition -> {
                    List<ReadRecord> own = found.getOrDefault(partition.number(), List.of());
                    // The route of a partition marks no record as aborted, and explains one that is too large.
                    return own.stream().allMatch(record -> record.flags().isEmpty()) ? own : partition.last(count);
                })
                .reduce(List.of(), this::newest);
    }

    /** Returns the last records of each partition, at least as far as they are wanted. */
    private Map<Integer, List<ReadRecord>> readBackwards(List<PartitionTail> partitions) {
        ObjectNode query = JsonNodeFactory.instance.objectNode();
        query.put("order", "newest").put("isolation_level", source.isolation());
        TopicPages.FORMATS.forEach(query::put);
        filter.parameters().forEach(query::put);
        partitions.forEach(partition -> query.withArrayProperty("partition").add(partition.number()));
        List<ReadRecord> read = new ArrayList<>();
        long oldestMs = Long.MAX_VALUE;
        boolean hasPassed = false;
        while (!hasPassed && read.size() < count + MAX_TIES) {
            query.put("limit", read.size() < count ? count - read.size() + 10 : Math.min(MAX_TIES, 8 * read.size()));
            Page page = new TopicPages(api, source.topic, TopicPages.Form.JSON).fetch(query);
            Map<Integer, Long> ends = page.endOffsets();
            partitions.forEach(partition -> partition.passUpTo(ends.getOrDefault(partition.number(), 0L)));
            for (ReadRecord record : page.records()) {
                oldestMs = read.size() < count ? Math.min(oldestMs, record.timestampMs()) : oldestMs;
                hasPassed |= Math.max(-1, record.timestampMs()) < oldestMs;
                read.add(record);
            }
            hasPassed |= page.isLast();
            page.nextToken().ifPresent(token -> query.put("page_token", token));
        }
        Collections.reverse(read);
        Map<Integer, List<ReadRecord>> found = read.stream().collect(Collectors.groupingBy(ReadRecord::partition));
        for (int i = partitions.size() - 1, missing = hasPassed ? 0 : count; i >= 0 && missing > 0; i--) {
            List<ReadRecord> own = partitions.get(i).last(count);
            found.put(partitions.get(i).number(), own);
            for (int j = own.size() - 1; j >= 0 && own.get(j).timestampMs() >= oldestMs; j--) {
                missing--;
            }
        }
        return found;
    }

    /** Mixes two lists by time, from their ends. Each keeps its order. */
    private List<ReadRecord> newest(List<ReadRecord> first, List<ReadRecord> second) {
        Deque<ReadRecord> mixed = new ArrayDeque<>();
        int i = first.size() - 1;
        int j = second.size() - 1;
        while (mixed.size() < count && (i >= 0 || j >= 0)) {
            boolean isFirstNewer = j < 0
                    || (i >= 0 && first.get(i).timestampMs() > second.get(j).timestampMs());
            mixed.addFirst(isFirstNewer ? first.get(i--) : second.get(j--));
        }
        return List.copyOf(mixed);
    }
}

package io.tidemark.ops.migration.release;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32C;

/** Asks a release about all stored data. Each line of the result has a question and its answer. */
public final class Answers {
    /** How the line with the time of the answers begins. */
    public static final String TIME = "time: ";

    private static final long EARLIEST = -2;

    private Answers() {}

    public static List<String> of(ReleaseApi api, long timeMs) {
        List<String> lines = new ArrayList<>(List.of(TIME + timeMs));
        Map<String, Integer> topics = new TreeMap<>(api.topics());
        lines.add("topics: " + topics);
        new TreeMap<>(api.configs(SampleWriter.EVENTS))
                .forEach((name, value) -> lines.add("config " + name + ": " + value));
        topics.forEach((topic, partitions) -> {
            lines.add("topic " + topic + ": " + api.describeTopic(topic));
            lines.add("subscriptions of " + topic + ": " + api.subscriptions(topic));
            for (int partition = 0; partition < partitions; partition++) {
                addPartition(api, topic, partition, false, lines);
                addPartition(api, topic, partition, true, lines);
            }
        });
        List<String> transactions = api.transactions().stream().sorted().toList();
        lines.add("transactional ids: " + transactions.size());
        transactions.forEach(transaction -> lines.add("transaction " + transaction));
        return lines;
    }

    private static void addPartition(
            ReleaseApi api, String topic, int partition, boolean committedOnly, List<String> lines) {
        String name = topic + "-" + partition + (committedOnly ? " committed" : " uncommitted");
        long start = api.lookUp(topic, partition, EARLIEST, committedOnly).get(0);
        ReleaseApi.Batches read = api.fetch(topic, partition, start, committedOnly);
        lines.add("offsets of " + name + ": " + read.offsets());
        if (read.batches().isEmpty()) {
            return;
        }
        CRC32C bytes = new CRC32C();
        int batches = 0;
        TreeSet<String> aborted = new TreeSet<>();
        while (!read.batches().isEmpty()) {
            read.batches().forEach(bytes::update);
            batches += read.batches().size();
            aborted.addAll(read.aborted());
            read = api.fetch(topic, partition, read.nextOffset(), committedOnly);
        }
        lines.add("records of " + name + ": " + batches + " batches with CRC-32C " + bytes.getValue() + ", aborted "
                + aborted);
        Map<Long, List<Long>> matches = new TreeMap<>();
        for (long timestamp : SampleWriter.LOOKUPS) {
            matches.put(timestamp, api.lookUp(topic, partition, timestamp, committedOnly));
        }
        lines.add("lookups in " + name + ": " + matches);
    }
}

package io.tidemark.cli.records;

import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Says on standard error that open transactions have cut a committed answer short. Used by one thread. */
final class HeldBackWarning {
    private static final int MAX_NAMED = 10;

    private final SortedMap<Integer, Long> offsets = new TreeMap<>();

    void add(List<PartitionTail> partitions) {
        partitions.stream()
                .filter(partition -> partition.heldBack() > 0)
                .forEach(partition -> offsets.put(partition.number(), partition.heldBack()));
    }

    HeldBackWarning add(Map<Integer, Long> held) {
        offsets.putAll(held);
        return this;
    }

    boolean isEmpty() {
        return offsets.isEmpty();
    }

    void print(PrintWriter errors) {
        if (isEmpty()) {
            return;
        }
        long sum = offsets.values().stream().mapToLong(Long::longValue).sum();
        errors.println(String.format(
                Locale.ROOT,
                "tidemark: records may be missing: an open transaction holds back %,d offset%s of"
                        + " partition%s %s%s. --uncommitted includes them, but such records may still be aborted.",
                sum,
                sum == 1 ? "" : "s",
                offsets.size() == 1 ? "" : "s",
                offsets.keySet().stream().limit(MAX_NAMED).map(String::valueOf).collect(Collectors.joining(", ")),
                offsets.size() > MAX_NAMED ? " and " + (offsets.size() - MAX_NAMED) + " more" : ""));
    }
}

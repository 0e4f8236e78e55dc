package io.tidemark.cli.manage;

import io.tidemark.cli.client.ApiClient;
import io.tidemark.topic.TopicConfig;
import io.tidemark.wire.TransactionData;
import io.tidemark.wire.TransactionList;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Says when the bytes of an erased key are gone, and what keeps them, in one line for each thing. */
record ErasureOutlook(ApiClient api, String topic, Map<String, String> configs) {
    /**
     * An erasure request waits at most a day after the pass before it, and maintenance needs four days after a pass is
     * due.
     */
    private static final Duration MAINTENANCE = Duration.ofDays(5);

    private static final Duration NEVER = Duration.ofDays(100 * 365);
    private static final String TOMBSTONE_TIME = "delete.retention.ms";

    /** @param tombstones the offset in each partition */
    List<String> times(Map<Integer, Long> tombstones, Instant now) {
        List<String> lines = new ArrayList<>(openTransactions(tombstones));
        Instant values = now.plus(MAINTENANCE);
        Duration tombstone = Duration.ofMillis(Long.parseLong(configs.getOrDefault(
                TOMBSTONE_TIME,
                TopicConfig.DEFAULTS.described(TOMBSTONE_TIME).orElseThrow().value())));
        String start = lines.isEmpty() ? "The" : "If that ends soon, the";
        String key = tombstone.compareTo(NEVER) < 0
                ? "will be gone by " + shown(values.plus(tombstone)) + "."
                : "is kept forever. To remove it, run: tidemark topics configure " + topic + " " + TOMBSTONE_TIME
                        + "=1d";
        lines.add(start + " values will be gone by " + shown(values) + ". The key " + key);
        lines.add("This assumes that maintenance has no backlog. A data directory takes one more day, and a"
                + " sweep_grace_minutes above 24 hours also adds time.");
        return lines;
    }

    private static Instant shown(Instant time) {
        return time.truncatedTo(ChronoUnit.MINUTES).plusSeconds(60);
    }

    private List<String> openTransactions(Map<Integer, Long> tombstones) {
        return TopicLeftovers.unlessRefused(
                "The erasure waits for an open transaction, if there is one.",
                () -> api.partitions(topic).stream()
                        .filter(status -> status.lastStableOffset() < tombstones.getOrDefault(status.partitionId(), 0L))
                        .map(status -> "Partition " + status.partitionId()
                                + " keeps the key while a transaction is open from offset "
                                + status.lastStableOffset()
                                + String.join("", transactionsIn(status.partitionId())) + ".")
                        .toList());
    }

    private List<String> transactionsIn(int partition) {
        return TopicLeftovers.unlessRefused(
                "",
                () -> api.list("/transactions", TransactionList.class).stream()
                        .filter(transaction ->
                                transaction.partitions().contains(new TransactionData.Partition(topic, partition)))
                        .map(transaction -> " (" + transaction.transactionalId() + ")")
                        .toList());
    }
}

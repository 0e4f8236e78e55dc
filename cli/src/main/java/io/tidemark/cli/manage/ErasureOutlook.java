package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.topic.TopicConfig;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Says when the bytes of an erased key are gone, and what keeps them, in one line for each thing. */
record ErasureOutlook(ApiClient api, String topic, Map<String, String> configs) {
    /** An order waits at most a day after the pass before it, and maintenance needs four days after a pass is due. */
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
                ? "is gone by " + shown(values.plus(tombstone)) + "."
                : "stays for ever. Run: tidemark topics configure " + topic + " " + TOMBSTONE_TIME + "=1d";
        lines.add(start + " values are gone by " + shown(values) + ". The key " + key);
        lines.add("That needs maintenance without a backlog. A data directory takes one more day,"
                + " and a sweep_grace_minutes above 24 hours also adds time.");
        return lines;
    }

    private static Instant shown(Instant time) {
        return time.truncatedTo(ChronoUnit.MINUTES).plusSeconds(60);
    }

    private List<String> openTransactions(Map<Integer, Long> tombstones) {
        return TopicLeftovers.unlessRefused(
                "The erasure waits for an open transaction, if there is one.",
                () -> api.list(ApiCall.topicPath(topic) + "/partitions").stream()
                        .filter(status -> status.path("last_stable_offset").asLong()
                                < tombstones.getOrDefault(
                                        status.path("partition_id").asInt(), 0L))
                        .map(status -> "Partition " + status.path("partition_id")
                                + " keeps the key while a transaction is open from offset "
                                + status.path("last_stable_offset")
                                + String.join("", transactionsIn(status.path("partition_id"))) + ".")
                        .toList());
    }

    private List<String> transactionsIn(JsonNode partition) {
        return TopicLeftovers.unlessRefused(
                "",
                () -> api.list("/transactions").stream()
                        .filter(transaction -> transaction
                                .path("partitions")
                                .valueStream()
                                .anyMatch(
                                        each -> each.path("topic_name").asText().equals(topic)
                                                && each.path("partition_id").equals(partition)))
                        .map(transaction ->
                                " (" + transaction.path("transactional_id").asText() + ")")
                        .toList());
    }
}

package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.topic.DescribedTopicConfig;
import io.tidemark.topic.TopicConfig;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Says when the bytes of an erased key are gone, and what keeps them, in one line for each thing. */
record ErasureOutlook(ApiClient api, String topic, Map<String, String> configs, boolean hasOrders) {
    /** How long maintenance needs after a pass is due. */
    private static final Duration MAINTENANCE = Duration.ofDays(4);

    /** An order waits at most this long after the pass before it. */
    private static final Duration REST = Duration.ofDays(1);

    private static final Duration NEVER = Duration.ofDays(100 * 365);
    private static final String MAX_LAG = "max.compaction.lag.ms";
    private static final String TOMBSTONE_TIME = "delete.retention.ms";

    /** @param tombstones the offset in each partition */
    List<String> times(Map<Integer, Long> tombstones, Instant now) {
        List<String> lines = new ArrayList<>(openTransactions(tombstones));
        Optional<Instant> values = (hasOrders ? Optional.of(REST) : time(MAX_LAG)).map(now.plus(MAINTENANCE)::plus);
        if (values.isEmpty()) {
            lines.add("The values can stay for ever, " + remedy(MAX_LAG));
        } else {
            lines.add((lines.isEmpty() ? "The" : "If that ends soon, the") + " values are gone by "
                    + shown(values.get()) + ". The key "
                    + time(TOMBSTONE_TIME)
                            .map(time -> "is gone by " + shown(values.get().plus(time)) + ".")
                            .orElse("stays for ever, " + remedy(TOMBSTONE_TIME)));
            lines.add("That needs maintenance without a backlog. A data directory takes one more day,"
                    + " and a sweep_grace_minutes above 24 hours also adds time.");
        }
        Optional<Duration> hold = time(TopicConfig.TABLE_MAX_HOLD_MS);
        if (!hasOrders
                && Boolean.parseBoolean(configs.get(TopicConfig.TABLE_ENABLE))
                && !hold.equals(Optional.of(Duration.ZERO))) {
            lines.add("While the table is behind, " + TopicConfig.TABLE_MAX_HOLD_MS + " delays compaction "
                    + hold.map(time -> "by up to "
                                    + time.plusHours(1).minusMillis(1).toHours() + " hours.")
                            .orElse("without a limit."));
        }
        return lines;
    }

    /** @param eraseFrom returns the command that erases the key from another topic */
    List<String> copies(UnaryOperator<String> eraseFrom) {
        UnaryOperator<String> advice = letters ->
                " A rejected tombstone becomes one too, so run this after the workers have got the tombstone: "
                        + eraseFrom.apply(letters);
        return Stream.of(
                        TopicLeftovers.table(topic, api),
                        TopicLeftovers.deadLetters(topic, api, advice),
                        TopicLeftovers.lettersOfQueues(topic, api, advice),
                        List.of(
                                "Dead letters of deleted queues and subscriptions stay too. Look for the topics dlq.GROUP and "
                                        + topic + ".NAME.dead.",
                                "Copies stay in your own backups and replicas. On AWS, the backup of DynamoDB keeps them 35 days longer,"
                                        + " and a bucket with versions for bucket_noncurrent_days."))
                .flatMap(List::stream)
                .toList();
    }

    /** Returns empty for a time without a limit. The API lists some configs only if they are set. */
    private Optional<Duration> time(String config) {
        return Optional.ofNullable(configs.get(config))
                .or(() -> TopicConfig.DEFAULTS.described(config).map(DescribedTopicConfig::value))
                .map(Long::parseLong)
                .map(Duration::ofMillis)
                .filter(time -> !time.isNegative() && time.compareTo(NEVER) < 0);
    }

    private String remedy(String config) {
        // The highest lag cannot be below the lowest.
        Duration least = config.equals(MAX_LAG) ? time("min.compaction.lag.ms").orElse(NEVER) : Duration.ZERO;
        return "because " + config + " sets no limit. Run: tidemark topics configure " + topic + " " + config + "="
                + (least.toDays() + 1) + "d";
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

package io.tidemark.cli.load;

import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.input.InputSummary;
import io.tidemark.produce.ProduceLimits;
import io.tidemark.wire.PartitionData;
import io.tidemark.wire.TopicData;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The topic of a load, with its configs. */
record TargetTopic(String name, String id, int partitions, Map<String, String> configs) {
    /** The bytes of a batch and a record besides key, value and headers; more than usual. */
    static final int OVERHEAD_BYTES = 1_000;

    static final String FUTURE_LIMIT = "message.timestamp.after.max.ms";

    private static final int DEFAULT_MAX_BATCH_BYTES = 1 << 20;

    private static final int MIN_RECORD_BYTES = 100;

    /** A record that expires sooner would be gone before anyone has read it. */
    private static final Duration MIN_LIFE = Duration.ofHours(1);

    /** The checkpoints of loads belong to the id of a topic, so no run can continue in a new one with the same name. */
    static final class DeletedException extends CommandFailure {
        private static final long serialVersionUID = 1L;

        DeletedException(String name) {
            super("The topic " + name
                    + " was deleted during this load. A new topic with the same name may have received some"
                    + " of the records. Load into an empty topic.");
        }
    }

    /**
     * Returns the configs of a new topic that keeps the records of these files. A later line of a followed log can have
     * any time.
     */
    static Map<String, String> configsFor(List<InputSummary> files, boolean isFollowing, Instant now) {
        Map<String, String> configs = new TreeMap<>(Map.of("retention.ms", "-1"));
        if (isFollowing || files.stream().anyMatch(file -> file.maxTimestampMs() > now.toEpochMilli())) {
            configs.put(FUTURE_LIMIT, Long.toString(Long.MAX_VALUE));
        }
        long largestBytes =
                files.stream().mapToLong(InputSummary::largestRecordBytes).max().orElse(0);
        long batchBytes = Math.min(largestBytes, ProduceLimits.MAX_RECORD_BYTES) + OVERHEAD_BYTES;
        if (batchBytes > DEFAULT_MAX_BATCH_BYTES) {
            configs.put("max.message.bytes", Long.toString(batchBytes));
        }
        return configs;
    }

    static Optional<TargetTopic> find(ApiClient api, String name) {
        return api.find(ApiCall.topicPath(name), TopicData.class).map(topic -> {
            Map<String, String> configs = new HashMap<>();
            api.configs(name).forEach(config -> configs.put(config.name(), config.value()));
            return new TargetTopic(name, topic.topicId(), topic.partitionsCount(), configs);
        });
    }

    void requireNotDeleted(ApiClient api) {
        if (find(api, name).filter(now -> now.id.equals(id)).isEmpty()) {
            throw new DeletedException(name);
        }
    }

    /** Returns the high watermark of each partition. */
    List<Long> endOffsets(ApiClient api) {
        return api.partitions(name).stream().map(PartitionData::highWatermark).toList();
    }

    String partitionPath(int partition) {
        return ApiCall.topicPath(name) + "/partitions/" + partition;
    }

    boolean isCompacted() {
        return configs.getOrDefault("cleanup.policy", "").contains("compact");
    }

    long number(String config) {
        return Long.parseLong(configs.getOrDefault(config, "-1"));
    }

    /** Returns the size of the largest record that a load can write. */
    int maxRecordBytes() {
        return Math.clamp(
                number("max.message.bytes") - OVERHEAD_BYTES, MIN_RECORD_BYTES, ProduceLimits.MAX_RECORD_BYTES);
    }

    boolean expiresSoon(InputSummary file, Instant now) {
        long retentionMs = number("retention.ms");
        return retentionMs >= 0 && now.plus(MIN_LIFE).toEpochMilli() - file.minTimestampMs() > retentionMs;
    }

    void requireRetains(InputSummary file, Instant now) {
        refuseIf(
                expiresSoon(file, now),
                "delete the records, because they are older than its retention",
                "retention.ms=-1");
    }

    void requireFitsLargestRecord(InputSummary file) {
        long batchBytes = file.largestRecordBytes() + OVERHEAD_BYTES;
        refuseIf(
                batchBytes > number("max.message.bytes"),
                "reject the large record on line " + file.largestRecordLine(),
                "max.message.bytes=" + batchBytes);
    }

    /** Throws if the topic would compact or restamp a record of the file, or has no room for it or for its time. */
    void requireKeeps(InputSummary file, long newestMs, Instant now) {
        long ageMs = now.toEpochMilli() - file.minTimestampMs();
        long retentionBytes = number("retention.bytes");
        String any = "=" + Long.MAX_VALUE;
        String policy = configs.getOrDefault("cleanup.policy", "").replace(" ", "");
        // The policy alone would start a retention that has had no effect so far.
        String keepAll = policy.contains("delete") ? "" : " retention.ms=-1 retention.bytes=-1";
        String back = "\nAfter the load, turn compaction on again: tidemark topics configure " + name
                + " cleanup.policy=" + policy;
        refuseIf(isCompacted(), "keep only the newest record of each key", "cleanup.policy=delete" + keepAll + back);
        refuseIf(
                "LogAppendTime".equals(configs.get("message.timestamp.type")),
                "overwrite the timestamps of the records",
                "message.timestamp.type=CreateTime");
        refuseIf(
                retentionBytes >= 0 && file.bytes() / partitions > retentionBytes,
                "delete records, because they exceed its size limit",
                "retention.bytes=-1");
        refuseIf(
                ageMs > number("message.timestamp.before.max.ms"),
                "reject old records",
                "message.timestamp.before.max.ms" + any);
        refuseIf(
                newestMs - now.toEpochMilli() > number(FUTURE_LIMIT),
                "reject records from the future",
                FUTURE_LIMIT + any);
    }

    private void refuseIf(boolean isWrong, String effect, String remedy) {
        if (isWrong) {
            throw new CommandFailure("The topic " + name + " would " + effect + ". Nothing was written. Load into a new"
                    + " topic, or run: tidemark topics configure " + name + " " + remedy);
        }
    }
}

package io.tidemark.topic;

import io.tidemark.record.CompressionCodec;
import io.tidemark.record.TimestampType;
import io.tidemark.topic.ConfigType.Choice;
import io.tidemark.topic.ConfigType.Choices;
import io.tidemark.topic.ConfigType.Columns;
import io.tidemark.topic.ConfigType.Flag;
import io.tidemark.topic.ConfigType.Ratio;
import io.tidemark.topic.ConfigType.Replicas;
import io.tidemark.topic.ConfigType.WholeNumber;
import io.tidemark.topic.ConfigType.WholeNumberOr;
import io.tidemark.topic.TopicConfigKey.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The topic configs of Apache Kafka 4.4 with their default values, and those of Tidemark. Clients can set the configs
 * that are defined with {@code ignored(…)}, but these configs have no effect.
 *
 * <p>Kafka defines them in {@code org.apache.kafka.storage.internals.log.LogConfig}. The config
 * {@code internal.segment.bytes} is left out, because Kafka uses it only in its own tests.
 */
public final class TopicConfigKeys {
    static final String PRODUCER_COMPRESSION = "producer";

    private static final Map<String, TopicConfigKey> BY_NAME = new TreeMap<>();

    static final TopicConfigKey CLEANUP_POLICY =
            active("cleanup.policy", new Choices(Set.of("compact", "delete")), "delete");
    static final TopicConfigKey COMPRESSION_GZIP_LEVEL =
            active("compression.gzip.level", new WholeNumberOr(-1, new WholeNumber(1, 9)), "-1");
    static final TopicConfigKey COMPRESSION_LZ4_LEVEL = active("compression.lz4.level", new WholeNumber(1, 17), "9");
    static final TopicConfigKey COMPRESSION_TYPE = active("compression.type", compressionTypes(), PRODUCER_COMPRESSION);
    static final TopicConfigKey COMPRESSION_ZSTD_LEVEL =
            active("compression.zstd.level", new WholeNumber(-131_072, 22), "3");
    static final TopicConfigKey DELETE_RETENTION_MS =
            limit("delete.retention.ms", WholeNumber.int64(0), "86400000", Effect.EXPIRES_TOMBSTONES);
    static final TopicConfigKey MAX_COMPACTION_LAG_MS =
            active("max.compaction.lag.ms", WholeNumber.int64(1), Long.toString(Long.MAX_VALUE));
    static final TopicConfigKey MAX_MESSAGE_BYTES = active("max.message.bytes", WholeNumber.int32(0), "1048588");
    static final TopicConfigKey MESSAGE_TIMESTAMP_AFTER_MAX_MS =
            active("message.timestamp.after.max.ms", WholeNumber.int64(0), "3600000");
    static final TopicConfigKey MESSAGE_TIMESTAMP_BEFORE_MAX_MS =
            active("message.timestamp.before.max.ms", WholeNumber.int64(0), Long.toString(Long.MAX_VALUE));
    static final TopicConfigKey MESSAGE_TIMESTAMP_TYPE = active(
            "message.timestamp.type",
            new Choice(List.of(TimestampType.CREATE_TIME.configValue(), TimestampType.LOG_APPEND_TIME.configValue())),
            TimestampType.CREATE_TIME.configValue());
    static final TopicConfigKey MIN_CLEANABLE_DIRTY_RATIO = active("min.cleanable.dirty.ratio", new Ratio(), "0.5");
    static final TopicConfigKey MIN_COMPACTION_LAG_MS =
            limit("min.compaction.lag.ms", WholeNumber.int64(0), "0", Effect.DELAYS_COMPACTION);
    /** Any negative value means "no limit", as in Kafka. */
    static final TopicConfigKey RETENTION_BYTES =
            limit("retention.bytes", WholeNumber.int64(Long.MIN_VALUE), "-1", Effect.EXPIRES_RECORDS);

    static final TopicConfigKey RETENTION_MS =
            limit("retention.ms", WholeNumber.int64(-1), "604800000", Effect.EXPIRES_RECORDS);
    static final TopicConfigKey SEGMENT_BYTES = active("segment.bytes", WholeNumber.int32(1_048_576), "1073741824");
    static final TopicConfigKey SEGMENT_MS = active("segment.ms", WholeNumber.int64(1), "604800000");
    /**
     * Only the value {@code false} is allowed. In Kafka, {@code true} means that old segments move to object storage.
     * Tidemark always stores segments in object storage.
     */
    static final TopicConfigKey REMOTE_STORAGE_ENABLE = ignored("remote.storage.enable", new Flag(), "false");

    static final TopicConfigKey MIN_INSYNC_REPLICAS = ignored("min.insync.replicas", WholeNumber.int32(1), "1");

    static {
        ignored("errors.deadletterqueue.group.enable", new Flag(), "false");
        ignored("file.delete.delay.ms", WholeNumber.int64(0), "60000");
        ignored("flush.messages", WholeNumber.int64(1), Long.toString(Long.MAX_VALUE));
        ignored("flush.ms", WholeNumber.int64(0), Long.toString(Long.MAX_VALUE));
        ignored("follower.replication.throttled.replicas", new Replicas(), "");
        ignored("index.interval.bytes", WholeNumber.int32(0), "4096");
        ignored("leader.replication.throttled.replicas", new Replicas(), "");
        ignored("local.retention.bytes", WholeNumber.int64(-2), "-2");
        ignored("local.retention.ms", WholeNumber.int64(-2), "-2");
        ignored("preallocate", new Flag(), "false");
        ignored("remote.copy.lag.bytes", WholeNumber.int64(-1), "-1");
        ignored("remote.copy.lag.ms", WholeNumber.int64(-1), "0");
        ignored("remote.log.copy.disable", new Flag(), "false");
        ignored("remote.log.delete.on.disable", new Flag(), "false");
        ignored("segment.index.bytes", WholeNumber.int32(4), "10485760");
        ignored("segment.jitter.ms", WholeNumber.int64(0), "0");
        ignored("unclean.leader.election.enable", new Flag(), "false");
        WholeNumber bytes = new WholeNumber(1, 2_147_483_639);
        ignored("max.decompressed.message.bytes", bytes, "2147483639");
    }

    static final TopicConfigKey COMMIT_IMMEDIATE = ownFlag(
            TopicConfig.COMMIT_IMMEDIATE, "The topic's records and commits never wait for the commit interval.");
    static final TopicConfigKey DELETE_PROTECTION =
            ownFlag(TopicConfig.DELETE_PROTECTION, "The topic cannot be deleted.");
    static final TopicConfigKey KEY_INDEX =
            ownFlag(TopicConfig.KEY_INDEX, "Maintains a key index, so that reads by key do not need a scan.");
    static final TopicConfigKey SCHEMA_VALIDATE = ownFlag(
            TopicConfig.SCHEMA_VALIDATE,
            "Each value must conform to a schema version of the subject TOPIC-value that has not" + " been deleted.");
    static final TopicConfigKey SEGMENT_COMPRESSION = define(
            TopicConfig.SEGMENT_COMPRESSION,
            new Choice(List.of(SegmentCompression.NONE.configValue(), SegmentCompression.ZSTD.configValue())),
            SegmentCompression.NONE.configValue(),
            Effect.DELETES_NOTHING,
            Optional.of("How new segments are stored. Clients receive the same batches with either setting."));
    static final TopicConfigKey TABLE_ENABLE =
            ownFlag(TopicConfig.TABLE_ENABLE, "Copies the committed records into an Iceberg table.");
    static final TopicConfigKey TABLE_SCHEMA =
            ownFlag(TopicConfig.TABLE_SCHEMA, "Adds columns to the Iceberg table from the key and value schemas.");
    static final TopicConfigKey TABLE_COLUMNS = define(
            TopicConfig.TABLE_COLUMNS,
            new Columns(),
            "",
            Effect.DELETES_NOTHING,
            Optional.of("The Iceberg table's typed columns, such as id long, city string /to/city."));
    static final TopicConfigKey TABLE_MAX_HOLD_MS = define(
            TopicConfig.TABLE_MAX_HOLD_MS,
            WholeNumber.int64(-1),
            "604800000",
            Effect.HOLDS_FOR_TABLE,
            Optional.of("How long retention and compaction wait for records to be copied to the Iceberg table."
                    + " 0 never waits, and -1 means no limit."));
    static final TopicConfigKey TABLE_RETENTION_MS = define(
            TopicConfig.TABLE_RETENTION_MS,
            WholeNumber.int64(-1),
            "-1",
            Effect.EXPIRES_ROWS,
            Optional.of("The age at which rows of the Iceberg table expire. -1 keeps them forever."));

    private TopicConfigKeys() {}

    /** Returns all configs, sorted by name. */
    public static List<TopicConfigKey> all() {
        return List.copyOf(BY_NAME.values());
    }

    public static Optional<TopicConfigKey> find(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    private static Choice compressionTypes() {
        List<String> words = new ArrayList<>();
        for (CompressionCodec codec : CompressionCodec.values()) {
            words.add(codec.configValue());
        }
        words.add(PRODUCER_COMPRESSION);
        return new Choice(words);
    }

    private static TopicConfigKey active(String name, ConfigType type, String defaultValue) {
        return define(name, type, defaultValue, Effect.DELETES_NOTHING, Optional.empty());
    }

    private static TopicConfigKey limit(String name, WholeNumber type, String defaultValue, Effect effect) {
        return define(name, type, defaultValue, effect, Optional.empty());
    }

    private static TopicConfigKey ignored(String name, ConfigType type, String defaultValue) {
        return define(name, type, defaultValue, Effect.NONE, Optional.empty());
    }

    private static TopicConfigKey ownFlag(String name, String description) {
        return define(name, new Flag(), "false", Effect.DELETES_NOTHING, Optional.of(description));
    }

    private static TopicConfigKey define(
            String name, ConfigType type, String defaultValue, Effect effect, Optional<String> text) {
        TopicConfigKey key = new TopicConfigKey(name, type, defaultValue, effect, text);
        BY_NAME.put(name, key);
        return key;
    }
}

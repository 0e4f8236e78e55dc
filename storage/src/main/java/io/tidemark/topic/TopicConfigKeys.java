package io.tidemark.topic;

import static java.util.function.Function.identity;
import static java.util.stream.Collectors.toUnmodifiableMap;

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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The topic configs of Apache Kafka 4.3 with their default values, and those of Tidemark. Clients can set the configs
 * that are defined with {@code ignored(…)}, but these configs have no effect.
 *
 * <p>Kafka defines them in {@code org.apache.kafka.storage.internals.log.LogConfig}. The config
 * {@code internal.segment.bytes} is left out, because Kafka uses it only in its own tests.
 */
final class TopicConfigKeys {
    static final String PRODUCER_COMPRESSION = "producer";

    private static final List<TopicConfigKey> DEFINED = new ArrayList<>();

    static final TopicConfigKey CLEANUP_POLICY =
            active("cleanup.policy", new Choices(Set.of("compact", "delete")), "delete");
    static final TopicConfigKey COMPRESSION_GZIP_LEVEL =
            active("compression.gzip.level", new WholeNumberOr(-1, new WholeNumber(1, 9)), "-1");
    static final TopicConfigKey COMPRESSION_LZ4_LEVEL = active("compression.lz4.level", new WholeNumber(1, 17), "9");
    static final TopicConfigKey COMPRESSION_TYPE = active("compression.type", compressionTypes(), PRODUCER_COMPRESSION);
    static final TopicConfigKey COMPRESSION_ZSTD_LEVEL =
            active("compression.zstd.level", new WholeNumber(-131_072, 22), "3");
    static final TopicConfigKey DELETE_RETENTION_MS = active("delete.retention.ms", WholeNumber.int64(0), "86400000");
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
    static final TopicConfigKey MIN_COMPACTION_LAG_MS = active("min.compaction.lag.ms", WholeNumber.int64(0), "0");
    /** Any negative value means "no limit", as in Kafka. */
    static final TopicConfigKey RETENTION_BYTES = active("retention.bytes", WholeNumber.int64(Long.MIN_VALUE), "-1");

    static final TopicConfigKey RETENTION_MS = active("retention.ms", WholeNumber.int64(-1), "604800000");
    static final TopicConfigKey SEGMENT_BYTES = active("segment.bytes", WholeNumber.int32(1_048_576), "1073741824");
    static final TopicConfigKey SEGMENT_MS = active("segment.ms", WholeNumber.int64(1), "604800000");
    /**
     * Only the value {@code false} is allowed. In Kafka, {@code true} means that old segments move to object storage.
     * Tidemark always stores segments in object storage.
     */
    static final TopicConfigKey REMOTE_STORAGE_ENABLE = ignored("remote.storage.enable", new Flag(), "false");

    static final TopicConfigKey MIN_INSYNC_REPLICAS = ignored("min.insync.replicas", WholeNumber.int32(1), "1");

    static {
        ignored("file.delete.delay.ms", WholeNumber.int64(0), "60000");
        ignored("flush.messages", WholeNumber.int64(1), Long.toString(Long.MAX_VALUE));
        ignored("flush.ms", WholeNumber.int64(0), Long.toString(Long.MAX_VALUE));
        ignored("follower.replication.throttled.replicas", new Replicas(), "");
        ignored("index.interval.bytes", WholeNumber.int32(0), "4096");
        ignored("leader.replication.throttled.replicas", new Replicas(), "");
        ignored("local.retention.bytes", WholeNumber.int64(-2), "-2");
        ignored("local.retention.ms", WholeNumber.int64(-2), "-2");
        ignored("preallocate", new Flag(), "false");
        ignored("remote.log.copy.disable", new Flag(), "false");
        ignored("remote.log.delete.on.disable", new Flag(), "false");
        ignored("segment.index.bytes", WholeNumber.int32(4), "10485760");
        ignored("segment.jitter.ms", WholeNumber.int64(0), "0");
        ignored("unclean.leader.election.enable", new Flag(), "false");
        // Releases before layout 4 cannot read a topic with a config that they do not know.
        define(new TopicConfigKey(
                "max.decompressed.message.bytes", new WholeNumber(1, 2_147_483_639), "2147483639", false, 4));
    }

    static final TopicConfigKey COMMIT_IMMEDIATE = own(TopicConfig.COMMIT_IMMEDIATE, new Flag(), "false", 4);
    static final TopicConfigKey DELETE_PROTECTION = own(TopicConfig.DELETE_PROTECTION, new Flag(), "false", 4);
    static final TopicConfigKey KEY_INDEX = own(TopicConfig.KEY_INDEX, new Flag(), "false", 4);
    static final TopicConfigKey SCHEMA_VALIDATE = own(TopicConfig.SCHEMA_VALIDATE, new Flag(), "false", 4);
    static final TopicConfigKey TABLE_COLUMNS = own(TopicConfig.TABLE_COLUMNS, new Columns(), "", 3);
    static final TopicConfigKey TABLE_ENABLE = own(TopicConfig.TABLE_ENABLE, new Flag(), "false", 3);
    static final TopicConfigKey TABLE_MAX_HOLD_MS =
            own(TopicConfig.TABLE_MAX_HOLD_MS, WholeNumber.int64(-1), "604800000", 4);
    static final TopicConfigKey TABLE_RETENTION_MS =
            own(TopicConfig.TABLE_RETENTION_MS, WholeNumber.int64(-1), "-1", 4);
    static final TopicConfigKey TABLE_SCHEMA = own(TopicConfig.TABLE_SCHEMA, new Flag(), "false", 4);

    /** The configs that Kafka does not have, sorted by name. */
    static final List<TopicConfigKey> OWN = List.of(
            COMMIT_IMMEDIATE,
            DELETE_PROTECTION,
            KEY_INDEX,
            SCHEMA_VALIDATE,
            TABLE_COLUMNS,
            TABLE_ENABLE,
            TABLE_MAX_HOLD_MS,
            TABLE_RETENTION_MS,
            TABLE_SCHEMA);

    private static final Map<String, TopicConfigKey> BY_NAME =
            Stream.concat(DEFINED.stream(), OWN.stream()).collect(toUnmodifiableMap(TopicConfigKey::name, identity()));

    private TopicConfigKeys() {}

    /** Returns all configs, sorted by name. */
    static List<TopicConfigKey> all() {
        return BY_NAME.keySet().stream().sorted().map(BY_NAME::get).toList();
    }

    static Optional<TopicConfigKey> find(String name) {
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
        return define(new TopicConfigKey(name, type, defaultValue, true, 1));
    }

    private static TopicConfigKey ignored(String name, ConfigType type, String defaultValue) {
        return define(new TopicConfigKey(name, type, defaultValue, false, 1));
    }

    private static TopicConfigKey own(String name, ConfigType type, String defaultValue, int layout) {
        return new TopicConfigKey(name, type, defaultValue, true, layout);
    }

    private static TopicConfigKey define(TopicConfigKey key) {
        DEFINED.add(key);
        return key;
    }
}

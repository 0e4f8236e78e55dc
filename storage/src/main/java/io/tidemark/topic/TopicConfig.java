package io.tidemark.topic;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.record.BatchValidationSettings;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.TimestampType;
import io.tidemark.topic.DescribedTopicConfig.ConfigValueSource;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The configs of a topic. A value that was set for this topic is called an override. Configs without an override have
 * their default value: the one that was stored when the topic was created, or else Kafka's. Immutable. Two
 * objects are equal if their overrides and defaults have the same text.
 *
 * <p>Kafka's class for this is {@code org.apache.kafka.storage.internals.log.LogConfig}.
 */
public final class TopicConfig {
    /** Maximum length of one config value. Kafka has the same limit. */
    public static final int MAX_VALUE_CHARS = Short.MAX_VALUE;

    /** Maximum total length of all values that are set for one topic. This limit keeps the topic item small. */
    public static final int MAX_OVERRIDES_CHARS = 65_536;

    /** The name of the config that copies the topic into an Iceberg table. */
    public static final String TABLE_ENABLE = "tidemark.table.enable";

    /** The name of the config that declares the typed columns of that table. */
    public static final String TABLE_COLUMNS = "tidemark.table.columns";

    /** The name of the config with which the table gets columns from the schemas of the values. */
    public static final String TABLE_SCHEMA = "tidemark.table.schema";

    /** The name of the config with which the table's rows expire. */
    public static final String TABLE_RETENTION_MS = "tidemark.table.retention.ms";

    /** The name of the config that limits how long retention and compaction wait for the table. */
    public static final String TABLE_MAX_HOLD_MS = "tidemark.table.max.hold.ms";

    /** The name of the config with which the topic's records and commits never wait for the commit interval. */
    public static final String COMMIT_IMMEDIATE = "tidemark.commit.immediate";

    /** The name of the config with which the topic cannot be deleted. */
    public static final String DELETE_PROTECTION = "tidemark.delete.protection";

    /** The name of the config with which a read by key needs no scan. */
    public static final String KEY_INDEX = "tidemark.key.index";

    /** The name of the config with which each value must fit a schema of the topic's subject. */
    public static final String SCHEMA_VALIDATE = "tidemark.schema.validate";

    /** The name of the config that says whether maintenance compresses the segments that it writes. */
    public static final String SEGMENT_COMPRESSION = "tidemark.segment.compression";

    public static final TopicConfig DEFAULTS = new TopicConfig(Map.of(), Map.of(), Map.of());

    private final Map<String, String> overrides;
    private final Map<String, String> defaults;
    private final Map<String, String> normalized;
    private final BatchValidationSettings batchRules;

    private TopicConfig(Map<String, String> overrides, Map<String, String> defaults, Map<String, String> normalized) {
        this.defaults = Map.copyOf(defaults);
        this.overrides = Map.copyOf(overrides);
        this.normalized = Map.copyOf(normalized);
        this.batchRules = parseBatchRules();
    }

    /**
     * Creates the configs of a topic from the values that are set for it. Returns INVALID_CONFIG if a name or a value
     * is not valid; the error message says what is expected.
     */
    public static ResultOrError<TopicConfig> of(Map<String, String> overrides) {
        return of(overrides, Map.of());
    }

    /** Works like {@link #of(Map)}. The values in {@code defaults} replace Kafka's defaults. */
    public static ResultOrError<TopicConfig> of(Map<String, String> overrides, Map<String, String> defaults) {
        return Stream.concat(overrides.keySet().stream(), defaults.keySet().stream())
                .filter(name -> TopicConfigKeys.find(name).isEmpty())
                .min(Comparator.naturalOrder())
                .map(TopicConfig::<TopicConfig>unknown)
                .orElseGet(() -> ofStored(overrides, defaults));
    }

    /**
     * Works like {@link #of(Map, Map)}, but accepts names that this release does not know, because a later release may
     * have stored them. They stay in {@link #overrides} through all changes, have no effect, and are not described.
     */
    public static ResultOrError<TopicConfig> ofStored(Map<String, String> overrides, Map<String, String> defaults) {
        Map<String, String> given = new TreeMap<>(defaults);
        given.putAll(overrides);
        Map<String, String> normalized = new HashMap<>();
        int chars = 0;
        for (Map.Entry<String, String> override : given.entrySet()) {
            switch (normalize(override.getKey(), override.getValue())) {
                case ResultOrError.Success(var value) -> normalized.put(override.getKey(), value);
                case ResultOrError.Failure(var details) -> {
                    return ResultOrError.failure(details);
                }
            }
            chars += override.getValue().length();
        }
        if (chars > MAX_OVERRIDES_CHARS) {
            return invalid("A topic's config values may have at most " + MAX_OVERRIDES_CHARS
                    + " characters in total, but these have " + chars + ".");
        }
        return consistent(new TopicConfig(overrides, defaults, normalized));
    }

    /**
     * Returns a copy in which the config {@code name} has this value. Returns INVALID_CONFIG if the value is not valid,
     * or does not fit the other configs.
     */
    public ResultOrError<TopicConfig> with(String name, String value) {
        return altered(List.of(TopicConfigChange.set(name, value)));
    }

    /**
     * Returns a copy with all changes. Only the final result must be valid, not the steps in between.
     *
     * <p>Returns INVALID_CONFIG if the result is not valid. Returns INVALID_REQUEST if the list changes the same config
     * twice.
     */
    public ResultOrError<TopicConfig> altered(List<TopicConfigChange> changes) {
        Map<String, String> altered = new HashMap<>(overrides);
        Set<String> names = new HashSet<>();
        for (TopicConfigChange change : changes) {
            if (!names.add(change.name())) {
                return ResultOrError.failure(
                        KafkaError.INVALID_REQUEST,
                        "The config " + ConfigType.shown(change.name()) + " appears more than once in the request.");
            }
            if (TopicConfigKeys.find(change.name()).isEmpty()) {
                return unknown(change.name());
            }
            if (change instanceof TopicConfigChange.Assign assigned) {
                altered.put(assigned.name(), assigned.value());
            } else {
                altered.remove(change.name());
            }
        }
        return ofStored(altered, defaults);
    }

    /** Returns the values that were set for this topic, exactly as the client sent them. */
    public Map<String, String> overrides() {
        return overrides;
    }

    /** Returns the default values of this topic that replace those of Kafka. */
    public Map<String, String> defaults() {
        return defaults;
    }

    /**
     * Returns all configs with their current values, sorted by name. A config that Kafka does not have is listed only
     * if it is set, because tools copy these lists to Kafka.
     */
    public List<DescribedTopicConfig> described() {
        return TopicConfigKeys.all().stream()
                .filter(key -> key.isKnownToKafka() || overrides.containsKey(key.name()))
                .map(this::describe)
                .toList();
    }

    /** Works like {@link #described()}, but also lists a config that Kafka lacks if the topic has its own default. */
    public List<DescribedTopicConfig> describedWithOwnDefaults() {
        return TopicConfigKeys.all().stream()
                .filter(key -> key.isKnownToKafka() || normalized.containsKey(key.name()))
                .map(this::describe)
                .toList();
    }

    /** Returns one config with its current value. Returns empty if there is no config with this name. */
    public Optional<DescribedTopicConfig> described(String name) {
        return TopicConfigKeys.find(name).map(this::describe);
    }

    public boolean isCommitImmediate() {
        return Boolean.parseBoolean(value(TopicConfigKeys.COMMIT_IMMEDIATE));
    }

    public boolean hasDeleteProtection() {
        return Boolean.parseBoolean(value(TopicConfigKeys.DELETE_PROTECTION));
    }

    public boolean hasKeyIndex() {
        return Boolean.parseBoolean(value(TopicConfigKeys.KEY_INDEX));
    }

    public boolean validatesValues() {
        return Boolean.parseBoolean(value(TopicConfigKeys.SCHEMA_VALIDATE));
    }

    public boolean isTableEnabled() {
        return Boolean.parseBoolean(value(TopicConfigKeys.TABLE_ENABLE));
    }

    public TableColumns tableColumns() {
        return ((ResultOrError.Success<TableColumns>) TableColumns.parse(value(TopicConfigKeys.TABLE_COLUMNS))).value();
    }

    public boolean hasColumnsFromSchemas() {
        return Boolean.parseBoolean(value(TopicConfigKeys.TABLE_SCHEMA));
    }

    /** Returns the age at which the table's rows expire, or empty if they stay. */
    public Optional<Duration> tableRetention() {
        return Optional.of(number(TopicConfigKeys.TABLE_RETENTION_MS))
                .filter(ms -> ms >= 0)
                .map(Duration::ofMillis);
    }

    /** Returns how long retention and compaction wait for the table at most. Zero unless the table is enabled. */
    public Duration maxTableHold() {
        long ms = isTableEnabled() ? number(TopicConfigKeys.TABLE_MAX_HOLD_MS) : 0;
        return Duration.ofMillis(ms < 0 ? Long.MAX_VALUE : ms);
    }

    public BatchValidationSettings batchRules() {
        return batchRules;
    }

    private BatchValidationSettings parseBatchRules() {
        return new BatchValidationSettings(
                timestampType(),
                number(TopicConfigKeys.MESSAGE_TIMESTAMP_BEFORE_MAX_MS),
                number(TopicConfigKeys.MESSAGE_TIMESTAMP_AFTER_MAX_MS),
                isCompacted(),
                compression(),
                compression().flatMap(this::compressionLevel),
                (int) number(TopicConfigKeys.MAX_MESSAGE_BYTES),
                segmentSizeBytes());
    }

    public Set<CleanupPolicy> cleanupPolicy() {
        List<String> words = ConfigType.elements(value(TopicConfigKeys.CLEANUP_POLICY));
        Set<CleanupPolicy> policies = EnumSet.noneOf(CleanupPolicy.class);
        for (CleanupPolicy policy : CleanupPolicy.values()) {
            if (words.contains(policy.configValue())) {
                policies.add(policy);
            }
        }
        return policies;
    }

    public boolean isCompacted() {
        return cleanupPolicy().contains(CleanupPolicy.COMPACT);
    }

    /**
     * Returns whether {@code cleanup.policy} is only "compact". For such a topic, the request DeleteRecords returns
     * POLICY_VIOLATION.
     */
    public boolean isCompactOnly() {
        return cleanupPolicy().equals(Set.of(CleanupPolicy.COMPACT));
    }

    /**
     * Returns {@code retention.ms}. Returns empty if it is -1 (no limit), or if the cleanup policy does not contain
     * "delete".
     */
    public Optional<Duration> retentionTime() {
        return limit(TopicConfigKeys.RETENTION_MS).map(Duration::ofMillis);
    }

    /**
     * Returns {@code retention.bytes}. Returns empty if it is negative (no limit), or if the cleanup policy does not
     * contain "delete".
     */
    public Optional<Long> retentionSizeBytes() {
        return limit(TopicConfigKeys.RETENTION_BYTES);
    }

    public int segmentSizeBytes() {
        return (int) number(TopicConfigKeys.SEGMENT_BYTES);
    }

    public SegmentCompression segmentCompression() {
        String value = value(TopicConfigKeys.SEGMENT_COMPRESSION);
        return Arrays.stream(SegmentCompression.values())
                .filter(compression -> compression.configValue().equals(value))
                .findFirst()
                .orElseThrow();
    }

    /**
     * Returns {@code segment.ms}: the maximum time that batches of a compacted topic wait to be merged into a segment.
     * Compaction works only on segments. Other topics ignore this config.
     */
    public Duration segmentTime() {
        return Duration.ofMillis(number(TopicConfigKeys.SEGMENT_MS));
    }

    /** Returns {@code delete.retention.ms}: how long a compacted topic keeps a tombstone. */
    public Duration deleteRetention() {
        return Duration.ofMillis(number(TopicConfigKeys.DELETE_RETENTION_MS));
    }

    public Duration minCompactionLag() {
        return Duration.ofMillis(number(TopicConfigKeys.MIN_COMPACTION_LAG_MS));
    }

    public Duration maxCompactionLag() {
        return Duration.ofMillis(number(TopicConfigKeys.MAX_COMPACTION_LAG_MS));
    }

    /**
     * Returns {@code min.cleanable.dirty.ratio}, a number from 0 to 1. As in Kafka, the value can also be NaN. With
     * NaN, the dirty ratio never triggers compaction.
     */
    public double minCleanableDirtyRatio() {
        return Double.parseDouble(value(TopicConfigKeys.MIN_CLEANABLE_DIRTY_RATIO));
    }

    int minInSyncReplicas() {
        return (int) number(TopicConfigKeys.MIN_INSYNC_REPLICAS);
    }

    public TimestampType timestampType() {
        String value = value(TopicConfigKeys.MESSAGE_TIMESTAMP_TYPE);
        return Arrays.stream(TimestampType.values())
                .filter(type -> type.configValue().equals(value))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof TopicConfig that && overrides.equals(that.overrides) && defaults.equals(that.defaults);
    }

    @Override
    public int hashCode() {
        return overrides.hashCode();
    }

    @Override
    public String toString() {
        return "TopicConfig" + new TreeMap<>(overrides);
    }

    private Optional<CompressionCodec> compression() {
        String value = value(TopicConfigKeys.COMPRESSION_TYPE);
        return Arrays.stream(CompressionCodec.values())
                .filter(codec -> codec.configValue().equals(value))
                .findFirst();
    }

    private Optional<Integer> compressionLevel(CompressionCodec codec) {
        return switch (codec) {
            case GZIP -> Optional.of((int) number(TopicConfigKeys.COMPRESSION_GZIP_LEVEL));
            case LZ4 -> Optional.of((int) number(TopicConfigKeys.COMPRESSION_LZ4_LEVEL));
            case ZSTD -> Optional.of((int) number(TopicConfigKeys.COMPRESSION_ZSTD_LEVEL));
            case SNAPPY, UNCOMPRESSED -> Optional.empty();
        };
    }

    private Optional<Long> limit(TopicConfigKey key) {
        long value = number(key);
        boolean limited = value >= 0 && cleanupPolicy().contains(CleanupPolicy.DELETE);
        return limited ? Optional.of(value) : Optional.empty();
    }

    private long number(TopicConfigKey key) {
        return Long.parseLong(value(key));
    }

    private String value(TopicConfigKey key) {
        return normalized.getOrDefault(key.name(), key.defaultValue());
    }

    private DescribedTopicConfig describe(TopicConfigKey key) {
        ConfigValueSource source = overrides.containsKey(key.name())
                ? ConfigValueSource.DYNAMIC_TOPIC_CONFIG
                : ConfigValueSource.DEFAULT_CONFIG;
        return new DescribedTopicConfig(key.name(), value(key), source, key.effect() != TopicConfigKey.Effect.NONE);
    }

    private static ResultOrError<String> normalize(String name, String given) {
        Optional<TopicConfigKey> key = TopicConfigKeys.find(name);
        if (key.isEmpty()) {
            return ResultOrError.of(given);
        }
        if (given.length() > MAX_VALUE_CHARS) {
            return invalid("The value of " + name + " has " + given.length() + " characters, but may have at most "
                    + MAX_VALUE_CHARS + ".");
        }
        return key.get().type().check(name, given);
    }

    /**
     * Checks two rules: {@code min.compaction.lag.ms} must not be above {@code max.compaction.lag.ms}, and
     * {@code remote.storage.enable} must be false. Returns the same configs, or INVALID_CONFIG.
     */
    private static ResultOrError<TopicConfig> consistent(TopicConfig config) {
        if (config.minCompactionLag().compareTo(config.maxCompactionLag()) > 0) {
            return invalid("min.compaction.lag.ms (" + config.minCompactionLag().toMillis()
                    + ") must not be greater than max.compaction.lag.ms ("
                    + config.maxCompactionLag().toMillis() + ").");
        }
        if (Boolean.parseBoolean(config.value(TopicConfigKeys.REMOTE_STORAGE_ENABLE))) {
            return invalid("remote.storage.enable must be false: every segment is already in object"
                    + " storage, so there is no second tier.");
        }
        return ResultOrError.of(config);
    }

    private static <T> ResultOrError<T> unknown(String name) {
        List<String> known =
                TopicConfigKeys.all().stream().map(TopicConfigKey::name).toList();
        return invalid("Unknown topic config '" + ConfigType.shown(name) + "'." + NearestName.hint(name, known)
                + " Known configs are: " + String.join(", ", known) + ".");
    }

    private static <T> ResultOrError<T> invalid(String message) {
        return ResultOrError.failure(KafkaError.INVALID_CONFIG, message);
    }
}

package io.tidemark.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.record.BatchValidationSettings;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.TimestampType;
import io.tidemark.topic.DescribedTopicConfig.ConfigValueSource;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class TopicConfigTest {
    @Test
    void defaultTimestampCompressionAndSizeConfigsMatchKafka() {
        assertThat(TopicConfig.DEFAULTS.batchRules())
                .isEqualTo(new BatchValidationSettings(
                        TimestampType.CREATE_TIME,
                        Long.MAX_VALUE,
                        3_600_000,
                        false,
                        Optional.empty(),
                        Optional.empty(),
                        1_048_588,
                        1_073_741_824));
    }

    @Test
    void batchValidationUsesTheTimestampCompressionAndSizeConfigs() {
        TopicConfig config = config(Map.of(
                "message.timestamp.type", " LogAppendTime",
                "message.timestamp.before.max.ms", "11",
                "message.timestamp.after.max.ms", "12",
                "cleanup.policy", "compact",
                "compression.type", "zstd",
                "compression.zstd.level", "-7",
                "compression.gzip.level", "4",
                "max.message.bytes", "13",
                "segment.bytes", "1048577"));

        assertThat(config.batchRules())
                .isEqualTo(new BatchValidationSettings(
                        TimestampType.LOG_APPEND_TIME,
                        11,
                        12,
                        true,
                        Optional.of(CompressionCodec.ZSTD),
                        Optional.of(-7),
                        13,
                        1_048_577));
    }

    @Test
    void compressionLevelComesFromTheConfigOfTheSelectedCodec() {
        Map<String, String> levels =
                Map.of("compression.gzip.level", "1", "compression.lz4.level", "2", "compression.zstd.level", "3");

        assertThat(levelFor("gzip", levels)).contains(1);
        assertThat(levelFor("lz4", levels)).contains(2);
        assertThat(levelFor("zstd", levels)).contains(3);
        assertThat(levelFor("snappy", levels)).isEmpty();
        assertThat(levelFor("uncompressed", levels)).isEmpty();
        assertThat(levelFor("producer", levels)).isEmpty();
    }

    @Test
    void cleanupPolicyCanBeDeleteOrCompactOrBothOrEmpty() {
        assertThat(TopicConfig.DEFAULTS.cleanupPolicy()).containsExactly(CleanupPolicy.DELETE);
        assertThat(config(Map.of("cleanup.policy", "")).cleanupPolicy()).isEmpty();
        assertThat(config(Map.of("cleanup.policy", "compact,compact")).isCompactOnly())
                .isTrue();
        TopicConfig both = config(Map.of("cleanup.policy", "compact, delete"));
        assertThat(both.cleanupPolicy()).isEqualTo(Set.of(CleanupPolicy.COMPACT, CleanupPolicy.DELETE));
        assertThat(both.isCompacted()).isTrue();
        assertThat(both.isCompactOnly()).isFalse();
    }

    @Test
    void retentionIsDisabledByNegativeLimitOrCompactOnlyPolicy() {
        assertThat(TopicConfig.DEFAULTS.retentionTime()).contains(Duration.ofDays(7));
        assertThat(TopicConfig.DEFAULTS.retentionSizeBytes()).isEmpty();
        TopicConfig limits = config(Map.of("retention.ms", "0", "retention.bytes", "0"));
        assertThat(limits.retentionTime()).contains(Duration.ZERO);
        assertThat(limits.retentionSizeBytes()).contains(0L);
        TopicConfig none = config(Map.of("retention.ms", "-1", "retention.bytes", "-2"));
        assertThat(none.retentionTime()).isEmpty();
        assertThat(none.retentionSizeBytes()).isEmpty();
        TopicConfig compact = config(Map.of("cleanup.policy", "compact", "retention.bytes", "5"));
        assertThat(compact.retentionTime()).isEmpty();
        assertThat(compact.retentionSizeBytes()).isEmpty();
    }

    @Test
    void configValuesAreStoredAsSentButDescribedInNormalizedForm() {
        TopicConfig config = config(Map.of("retention.ms", " +5 ", "cleanup.policy", "delete ,delete"));

        assertThat(config.overrides()).isEqualTo(Map.of("retention.ms", " +5 ", "cleanup.policy", "delete ,delete"));
        assertThat(config.described())
                .contains(new DescribedTopicConfig("retention.ms", "5", ConfigValueSource.DYNAMIC_TOPIC_CONFIG, true))
                .contains(new DescribedTopicConfig(
                        "cleanup.policy", "delete", ConfigValueSource.DYNAMIC_TOPIC_CONFIG, true))
                .contains(new DescribedTopicConfig("retention.bytes", "-1", ConfigValueSource.DEFAULT_CONFIG, true))
                .contains(new DescribedTopicConfig(
                        "flush.ms", "9223372036854775807", ConfigValueSource.DEFAULT_CONFIG, false));
    }

    @Test
    void settingAConfigToItsDefaultValueCountsAsAnOverride() {
        TopicConfig config = config(Map.of("retention.ms", "604800000"));

        assertThat(config.described())
                .filteredOn(DescribedTopicConfig::name, "retention.ms")
                .extracting(DescribedTopicConfig::isDefault)
                .containsExactly(false);
    }

    @Test
    void changeOfOneConfigKeepsTheOtherConfigs() {
        TopicConfig config = config(Map.of("retention.ms", "5"));
        TopicConfig more = given(config.with("segment.ms", "7"));

        assertThat(more.overrides()).isEqualTo(Map.of("retention.ms", "5", "segment.ms", "7"));
        assertThat(given(more.with("segment.ms", "8")).segmentTime()).isEqualTo(Duration.ofMillis(8));
        assertThat(given(more.altered(List.of(TopicConfigChange.reset("retention.ms"))))
                        .overrides())
                .isEqualTo(Map.of("segment.ms", "7"));
        assertThat(given(config.altered(List.of(TopicConfigChange.reset("segment.ms")))))
                .isEqualTo(config);
        assertThat(config.overrides()).isEqualTo(Map.of("retention.ms", "5"));
    }

    @Test
    void unknownConfigCannotBeSetOrRemoved() {
        assertThat(refusal(TopicConfig.DEFAULTS.with("nope", "1")).error()).isEqualTo(KafkaError.INVALID_CONFIG);
        assertThat(refusal(TopicConfig.DEFAULTS.altered(List.of(TopicConfigChange.reset("nope"))))
                        .error())
                .isEqualTo(KafkaError.INVALID_CONFIG);
    }

    @Test
    void errorForInvalidConfigListsTheAllowedValues() {
        assertThat(refusal(TopicConfig.of(Map.of("nope", "1"))).message()).contains("'nope'", "retention.ms");
        assertThat(refusal(TopicConfig.of(Map.of("compression.type", "none"))).message())
                .contains("'none'", "compression.type", "uncompressed", "producer");
        assertThat(refusal(TopicConfig.of(Map.of("compression.lz4.level", "18")))
                        .message())
                .contains("from 1 to 17");
        assertThat(refusal(TopicConfig.of(Map.of("compression.gzip.level", "0")))
                        .message())
                .contains("from 1 to 9, or -1");
        assertThat(refusal(TopicConfig.of(Map.of("remote.storage.enable", "true")))
                        .message())
                .contains("object storage");
        assertThat(refusal(TopicConfig.of(Map.of("min.compaction.lag.ms", "6", "max.compaction.lag.ms", "5")))
                        .message())
                .contains("(6)", "(5)");
    }

    @Test
    void configValueLongerThanKafkasLimitIsRejected() {
        assertThat(TopicConfig.of(paddedRetention(TopicConfig.MAX_VALUE_CHARS - 1)))
                .isInstanceOf(ResultOrError.Success.class);
        assertThat(TopicConfig.of(paddedRetention(TopicConfig.MAX_VALUE_CHARS)))
                .isInstanceOf(ResultOrError.Success.class);
        assertThat(refusal(TopicConfig.of(paddedRetention(TopicConfig.MAX_VALUE_CHARS + 1)))
                        .message())
                .contains("32768");
    }

    @Test
    void configsAreRejectedIfAllValuesTogetherAreTooLong() {
        Map<String, String> overrides = new HashMap<>(paddedRetention(TopicConfig.MAX_VALUE_CHARS));
        overrides.put("segment.ms", padded(TopicConfig.MAX_VALUE_CHARS));
        overrides.put("flush.ms", "5");
        assertThat(TopicConfig.of(overrides)).isInstanceOf(ResultOrError.Success.class);
        overrides.put("flush.ms", "50");
        assertThat(TopicConfig.of(overrides)).isInstanceOf(ResultOrError.Success.class);

        overrides.put("flush.ms", "500");
        assertThat(refusal(TopicConfig.of(overrides)).message()).contains("65537");
    }

    private static Map<String, String> paddedRetention(int chars) {
        return Map.of("retention.ms", padded(chars));
    }

    private static String padded(int chars) {
        return "5" + " ".repeat(chars - 1);
    }

    private static Optional<Integer> levelFor(String codec, Map<String, String> levels) {
        Map<String, String> overrides = new HashMap<>(levels);
        overrides.put("compression.type", codec);
        return config(overrides).batchRules().compressionLevel();
    }

    private static TopicConfig config(Map<String, String> overrides) {
        return given(TopicConfig.of(overrides));
    }

    private static TopicConfig given(ResultOrError<TopicConfig> answer) {
        assertThat(answer).isInstanceOf(ResultOrError.Success.class);
        return ((ResultOrError.Success<TopicConfig>) answer).value();
    }

    private static KafkaErrorDetails refusal(ResultOrError<TopicConfig> answer) {
        assertThat(answer).isInstanceOf(ResultOrError.Failure.class);
        return ((ResultOrError.Failure<TopicConfig>) answer).details();
    }
}

package io.tidemark.queue.group;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GroupConfigTest {
    private static final Instant NOW = Instant.ofEpochMilli(10_000_000);

    @Test
    void groupWithoutConfigsHasKafkasDefaults() {
        GroupConfig config = GroupConfig.DEFAULTS;

        assertThat(config.lockDuration()).isEqualTo(Duration.ofSeconds(30));
        assertThat(config.deliveryCountLimit()).isEqualTo(5);
        assertThat(config.maxRecordLocks()).isEqualTo(2_000);
        assertThat(config.readsCommitted()).isFalse();
        assertThat(config.allowsRenewal()).isTrue();
        assertThat(config.queueStart(NOW)).isEqualTo(QueueEntry.LATEST);
        assertThat(config.deadLetterTopic()).isEmpty();
        assertThat(config.copiesDeadRecords()).isFalse();
    }

    @Test
    void valuesAreReadWithoutTheirSpaces() {
        GroupConfig config = value(GroupConfigs.of(Map.of(
                "share.record.lock.duration.ms", " +01000",
                "share.delivery.count.limit", "2 ",
                "share.partition.max.record.locks", "100",
                "share.isolation.level", " read_committed",
                "share.renew.acknowledge.enable", "FALSE",
                "errors.deadletterqueue.topic.name", " dlq.a ",
                "errors.deadletterqueue.copy.record.enable", "True")));

        assertThat(config.lockDuration()).isEqualTo(Duration.ofSeconds(1));
        assertThat(config.deliveryCountLimit()).isEqualTo(2);
        assertThat(config.maxRecordLocks()).isEqualTo(100);
        assertThat(config.readsCommitted()).isTrue();
        assertThat(config.allowsRenewal()).isFalse();
        assertThat(config.deadLetterTopic()).contains(new TopicName("dlq.a"));
        assertThat(config.copiesDeadRecords()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "earliest, -2",
        "by_duration:PT1H, 6400000",
        "by_duration:P1D, 0",
        "by_duration:PT9223372036854775807S, 0"
    })
    void queueStartsWhereTheRuleSays(String rule, long start) {
        assertThat(value(GroupConfigs.of(Map.of("share.auto.offset.reset", rule)))
                        .queueStart(NOW))
                .isEqualTo(start);
    }

    @ParameterizedTest
    @CsvSource({
        "share.delivery.count.limit, 11, from 2 to 10",
        "share.auto.offset.reset, by_duration:-PT1H, by_duration:PT12H",
        "errors.deadletterqueue.topic.name, orders, begins with 'dlq.'",
        "errors.deadletterqueue.topic.name, dlq.a/b, begins with 'dlq.'",
        "retention.ms, 1, Known configs are: consumer.assignment.interval.ms"
    })
    void invalidConfigIsRefusedWithWhatIsExpected(String name, String given, String hint) {
        KafkaErrorDetails refusal = refusal(GroupConfigs.of(Map.of(name, given)));

        assertThat(refusal.error()).isEqualTo(KafkaError.INVALID_CONFIG);
        assertThat(refusal.message()).contains(name, hint);
    }

    @Test
    void sessionThatEndsBeforeTheNextHeartbeatIsRefused() {
        assertThat(refusal(GroupConfigs.of(
                                Map.of("streams.session.timeout.ms", "9000", "streams.heartbeat.interval.ms", "9000")))
                        .message())
                .isEqualTo(
                        "streams.session.timeout.ms (9000) must be greater than streams.heartbeat.interval.ms (9000).");
    }

    @Test
    void twoChangesOfOneConfigAreRefused() {
        TopicConfigChange reset = TopicConfigChange.reset("share.isolation.level");

        assertThat(refusal(GroupConfig.DEFAULTS.altered(List.of(reset, reset))).error())
                .isEqualTo(KafkaError.INVALID_REQUEST);
    }

    @Test
    void configThatKafkaLacksIsDescribedOnlyIfSet() {
        GroupConfigKey backoff = GroupConfigKey.RETRY_BACKOFF;

        assertThat(GroupConfig.DEFAULTS.described())
                .contains(GroupConfigKey.DEAD_LETTER_TOPIC, GroupConfigKey.DEAD_LETTER_COPY)
                .doesNotContain(backoff);
        assertThat(value(GroupConfigs.of(Map.of(backoff.configName(), "0"))).described())
                .contains(backoff);
    }

    private static KafkaErrorDetails refusal(ResultOrError<GroupConfig> result) {
        return ((ResultOrError.Failure<GroupConfig>) result).details();
    }
}

package io.tidemark.server.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.ResultOrError;
import io.tidemark.queue.group.GroupConfig;
import io.tidemark.queue.group.GroupConfigKey;
import io.tidemark.queue.group.GroupConfigs;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares {@link GroupConfig} with Kafka's class, on a broker that has the limits which a server reports. */
final class KafkaGroupConfigTest {
    private static final ConfigDef KAFKA = org.apache.kafka.coordinator.group.GroupConfig.CONFIG_DEF;
    private static final GroupCoordinatorConfig SETTINGS =
            new GroupCoordinatorConfig(CoordinatorSettings.with(Map.of()));
    private static final ShareGroupConfig WIDEST_LOCKS = ShareGroupConfig.fromProps(Map.of(
            ShareGroupConfig.SHARE_GROUP_MIN_RECORD_LOCK_DURATION_MS_CONFIG, 1_000,
            ShareGroupConfig.SHARE_GROUP_MAX_RECORD_LOCK_DURATION_MS_CONFIG, 3_600_000));

    private static final List<String> VALUES = Stream.concat(
                    LongStream.of(0, 2, 10, 100, 500, 1_000, 4_000, 6_000, 15_000, 1_800_000, 3_600_000, 1L << 31)
                            .flatMap(limit -> LongStream.of(limit - 1, limit, limit + 1))
                            .mapToObj(Long::toString),
                    Arrays.stream((";+7; 007 ;1.0;1e3;0x10;true; FALSE;yes;latest; earliest ;LATEST;none;by_duration;"
                                    + "by_duration:;by_duration:PT0S;by_duration:p1dt2.5s;by_duration:-PT1S;"
                                    + "by_duration:P1Y;by_duration: PT1S;read_committed;READ_COMMITTED;read_uncommitted;"
                                    + "sticky;Sticky;zone,rack; zone , rack ;zone,zone;zone,;,")
                            .split(";")))
            .toList();

    static Stream<GroupConfigKey> keys() {
        return Arrays.stream(GroupConfigKey.values()).filter(GroupConfigKey::isKnownToKafka);
    }

    /** Kafka checks the name of a dead-letter topic only when it writes there; see DeadLettersMatchKafkaIT. */
    static Stream<GroupConfigKey> keysThatKafkaValidates() {
        return keys().filter(key -> key != GroupConfigKey.DEAD_LETTER_TOPIC);
    }

    @Test
    void namesAndDefaultsAreKafkas() {
        Map<String, String> defaults = new HashMap<>();
        for (ConfigDef.ConfigKey key : KAFKA.configKeys().values()) {
            if (!key.internalConfig && key.defaultValue != null) {
                defaults.put(key.name, ConfigDef.convertToString(key.defaultValue, key.type));
            }
        }
        // Without a value of its own, a group uses the first assignor of the broker.
        defaults.put(
                "streams.assignor.name", SETTINGS.streamsGroupAssignorNames().getFirst());

        assertThat(keys().map(key -> Map.entry(key.configName(), key.defaultValue())))
                .containsExactlyInAnyOrderElementsOf(defaults.entrySet());
    }

    @ParameterizedTest
    @MethodSource("keysThatKafkaValidates")
    void valueIsAcceptedAndReadAsInKafka(GroupConfigKey key) {
        for (String value : VALUES) {
            Map<String, String> given = Map.of(key.configName(), value);

            assertThat(ours(given, key)).as("%s", given).isEqualTo(kafkas(given, key));
        }
    }

    @Test
    void sessionMustBeLongerThanTheHeartbeatAsInKafka() {
        for (String kind : List.of("consumer", "share", "streams")) {
            GroupConfigKey session =
                    GroupConfigKey.named(kind + ".session.timeout.ms").orElseThrow();
            for (String heartbeat : List.of("8999", "9000", "9001")) {
                Map<String, String> given =
                        Map.of(session.configName(), "9000", kind + ".heartbeat.interval.ms", heartbeat);

                assertThat(ours(given, session)).as("%s", given).isEqualTo(kafkas(given, session));
            }
        }
    }

    private static Optional<String> ours(Map<String, String> given, GroupConfigKey key) {
        return GroupConfigs.of(given) instanceof ResultOrError.Success<GroupConfig> valid
                ? Optional.of(valid.value().value(key))
                : Optional.empty();
    }

    private static Optional<String> kafkas(Map<String, String> given, GroupConfigKey key) {
        try {
            org.apache.kafka.coordinator.group.GroupConfig.validate(given, SETTINGS, WIDEST_LOCKS);
            return Optional.of(ConfigDef.convertToString(
                    KAFKA.parse(given).get(key.configName()),
                    Objects.requireNonNull(KAFKA.configKeys().get(key.configName())).type));
        } catch (KafkaException refused) {
            return Optional.empty();
        }
    }
}

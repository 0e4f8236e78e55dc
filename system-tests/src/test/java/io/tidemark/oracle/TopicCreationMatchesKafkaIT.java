package io.tidemark.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that Tidemark accepts and rejects the names and configs of new topics like a Kafka broker. */
@Nightly
class TopicCreationMatchesKafkaIT {
    private static final AtomicInteger TOPICS = new AtomicInteger();

    private final KafkaAndTidemarkLog both = new KafkaAndTidemarkLog(stores());
    private final String suffix = "-%05d".formatted(TOPICS.incrementAndGet());

    @Tag("D93")
    @ParameterizedTest
    @CsvSource(
            delimiter = '=',
            emptyValue = "",
            value = {
                "cleanup.policy=''",
                "cleanup.policy=delete,delete",
                "cleanup.policy=compact,delete",
                "retention.ms=-1",
                "retention.bytes=-7",
                "segment.bytes=1048576",
                "segment.ms=1",
                "max.message.bytes=0",
                "compression.type=uncompressed",
                "compression.type=producer",
                "compression.gzip.level=9",
                "message.timestamp.before.max.ms=0",
                "message.timestamp.after.max.ms=9223372036854775807",
                "min.cleanable.dirty.ratio=1",
                "min.insync.replicas=5",
                "local.retention.ms=-2",
                "unclean.leader.election.enable=true"
            })
    void validConfigIsAccepted(String name, String value) {
        assertThat(create("valid", Map.of(name, value))).isEqualTo(Errors.NONE);
    }

    @Tag("D93")
    @ParameterizedTest
    @CsvSource(
            delimiter = '=',
            emptyValue = "",
            value = {
                "cleanup.policy=compress",
                "cleanup.policy=Delete",
                "retention.ms=-2",
                "retention.ms=a day",
                "segment.bytes=1048575",
                "segment.ms=0",
                "max.message.bytes=-1",
                "compression.type=none",
                "compression.gzip.level=10",
                "message.timestamp.type=createtime",
                "message.timestamp.before.max.ms=-1",
                "message.timestamp.after.max.ms=9223372036854775808",
                "min.cleanable.dirty.ratio=1.1",
                "min.insync.replicas=0",
                "local.retention.ms=-3",
                "unclean.leader.election.enable=yes",
                "remote.storage.enable=true",
                "max.compaction.lag.ms=0",
                "message.format.version=3.0",
                "message.timestamp.difference.max.ms=1",
                "no.such.config=1"
            })
    void invalidOrUnknownConfigIsRejected(String name, String value) {
        assertThat(create("invalid", Map.of(name, value))).isEqualTo(Errors.INVALID_CONFIG);
    }

    @Tag("D93")
    @Test
    void minCompactionLagAboveMaxCompactionLagIsRejected() {
        assertThat(create("lags", Map.of("min.compaction.lag.ms", "10", "max.compaction.lag.ms", "9")))
                .isEqualTo(Errors.INVALID_CONFIG);
        assertThat(create("lags", Map.of("min.compaction.lag.ms", "10", "max.compaction.lag.ms", "10")))
                .isEqualTo(Errors.NONE);
    }

    @Tag("D93")
    @ParameterizedTest
    @ValueSource(strings = {"", ".", "..", "with space", "with/slash", "ünicode"})
    void invalidTopicNameIsRejected(String name) {
        assertThat(both.createTopic(name, 1, Map.of())).isEqualTo(Errors.INVALID_TOPIC_EXCEPTION);
    }

    @Tag("D93")
    @Test
    void topicNameLongerThan249CharactersIsRejected() {
        assertThat(both.createTopic(unique("n".repeat(244)), 1, Map.of())).isEqualTo(Errors.INVALID_TOPIC_EXCEPTION);
        assertThat(both.createTopic(unique("n".repeat(243)), 1, Map.of())).isEqualTo(Errors.NONE);
    }

    @Tag("D93")
    @Test
    void topicNameThatDiffersFromAnotherOnlyInDotVersusUnderscoreIsRejected() {
        assertThat(both.createTopic(unique("collides.with_me"), 1, Map.of())).isEqualTo(Errors.NONE);
        for (String other : List.of("collides_with.me", "collides.with.me", "collides_with_me")) {
            assertThat(both.createTopic(unique(other), 1, Map.of())).isEqualTo(Errors.INVALID_TOPIC_EXCEPTION);
        }
        assertThat(both.createTopic(unique("collides.with-me"), 1, Map.of())).isEqualTo(Errors.NONE);
    }

    @Tag("D93")
    @Test
    void partitionCountMustBePositiveOrMinusOneForTheDefault() {
        assertThat(both.createTopic("no-partitions", 0, Map.of())).isEqualTo(Errors.INVALID_PARTITIONS);
        assertThat(both.createTopic("no-partitions", -2, Map.of())).isEqualTo(Errors.INVALID_PARTITIONS);
        assertThat(both.createTopic(unique("default-partitions"), -1, Map.of())).isEqualTo(Errors.NONE);
    }

    @Tag("D93")
    @Test
    void existingTopicNameIsRejected() {
        assertThat(both.createTopic(unique("once-only"), 1, Map.of())).isEqualTo(Errors.NONE);
        assertThat(both.createTopic(unique("once-only"), 3, Map.of())).isEqualTo(Errors.TOPIC_ALREADY_EXISTS);
    }

    private Errors create(String prefix, Map<String, String> configs) {
        return both.createTopic(prefix + "-" + TOPICS.incrementAndGet(), 1, configs);
    }

    /** Adds six characters to a name, because the subclasses of this test use the same broker. */
    private String unique(String name) {
        return name + suffix;
    }

    /** Returns new stores for Tidemark. A subclass overrides this method to run the tests over the network. */
    TestStores stores() {
        return TestStores.inMemory();
    }
}

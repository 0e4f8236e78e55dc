package io.tidemark.server.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Instant;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.junit.jupiter.api.Test;

final class OffsetRecordsTest {
    @Test
    void offsetWithoutTopicIdIsForATopicThatExistedAtItsCommit() {
        Topic topic = new Topic(
                new TopicName("t"),
                TopicId.random(new Random(1)),
                1,
                TopicConfig.DEFAULTS,
                Instant.ofEpochMilli(1_000),
                false,
                Optional.empty());

        assertThat(OffsetRecords.isFor(topic, new OffsetCommitValue().setCommitTimestamp(999)))
                .isFalse();
        assertThat(OffsetRecords.isFor(topic, new OffsetCommitValue().setCommitTimestamp(1_000)))
                .isTrue();
    }
}

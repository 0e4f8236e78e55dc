package io.tidemark.admin;

import static io.tidemark.admin.TopicAdminEnvironment.error;
import static io.tidemark.admin.TopicAdminEnvironment.given;
import static io.tidemark.admin.TopicAdminEnvironment.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.KafkaError;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TopicByIdFinderTest {
    private final TopicAdminEnvironment env = new TopicAdminEnvironment(1);
    private final TopicAdmin topics = env.topics();

    @Test
    void topicThatAnotherProcessHasCreatedIsFoundById() {
        Topic topic = given(topics.create(request("orders", 2)));

        assertThat(given(topics.find(topic.id()))).isEqualTo(topic);
        assertThat(given(env.topics().find(topic.id()))).isEqualTo(topic);
    }

    @Test
    void idOfDeletedTopicIsUnknownEvenIfTheNameIsUsedAgain() {
        Topic old = given(topics.create(request("orders", 2)));
        TopicAdmin other = env.topics();
        assertThat(given(other.find(old.id()))).isEqualTo(old);

        given(topics.delete(new TopicName("orders")));
        Topic young = given(topics.create(request("orders", 1)));

        assertThat(error(topics.find(old.id()))).isEqualTo(KafkaError.UNKNOWN_TOPIC_ID);
        env.passes(Duration.ofMinutes(1));
        assertThat(error(other.find(old.id()))).isEqualTo(KafkaError.UNKNOWN_TOPIC_ID);
        assertThat(given(other.find(young.id()))).isEqualTo(young);
    }

    @Test
    @Exhaustive
    void eachTopicIsFoundIfThereAreMoreThanTheCacheHolds() {
        List<Topic> all = IntStream.rangeClosed(0, TopicByIdFinder.MAX_IDS)
                .mapToObj(i -> given(topics.create(request("t" + i, 1))))
                .toList();
        TopicAdmin other = env.topics();

        all.forEach(topic -> assertThat(given(other.find(topic.id()))).isEqualTo(topic));
    }

    @Test
    void slowTopicScanIsNotRepeatedAtOnce() {
        FaultInjector calls = new FaultInjector().afterEach(_ -> env.passes(TopicByIdFinder.LIST_INTERVAL));
        TopicAdmin slow = env.topics(calls);

        for (int i = 0; i < 3; i++) {
            assertThat(error(slow.find(TopicId.random(new Random(i))))).isEqualTo(KafkaError.UNKNOWN_TOPIC_ID);
        }

        assertThat(calls.count()).isEqualTo(1);
    }

    @Test
    void unknownIdsTriggerAtMostOneTopicScanPerSecond() {
        FaultInjector calls = new FaultInjector();
        TopicAdmin counted = env.topics(calls);
        for (int i = 0; i < 100; i++) {
            assertThat(error(counted.find(TopicId.random(new Random(i))))).isEqualTo(KafkaError.UNKNOWN_TOPIC_ID);
        }
        assertThat(calls.count()).isEqualTo(1);

        env.passes(TopicByIdFinder.LIST_INTERVAL);
        assertThat(error(counted.find(TopicId.random(new Random(0))))).isEqualTo(KafkaError.UNKNOWN_TOPIC_ID);
        assertThat(calls.count()).isEqualTo(2);
    }
}

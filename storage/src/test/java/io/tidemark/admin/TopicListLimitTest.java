package io.tidemark.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.ResultOrError;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class TopicListLimitTest {
    private final TestEnvironment world = new TestEnvironment(1);
    private final TopicAdmin topics = world.process().topics();
    private final TopicListLimit limit =
            new TopicListLimit(new UncachedTopicReader(world.items(), Runnable::run), world.clock(), 1_500);

    private ResultOrError<Topic> create(String name) {
        return limit.ifWithinLimit(() -> topics.create(new NewTopic(name, Optional.empty(), Map.of())));
    }

    @Test
    void topicAboveTheLimitIsRefusedUntilAnotherIsDeleted() {
        assertThat(List.of(create("a"), create("b"))).hasOnlyElementsOfType(ResultOrError.Success.class);
        assertThat(create("c")).asString().contains("POLICY_VIOLATION");

        assertThat(topics.delete(new TopicName("a"))).isInstanceOf(ResultOrError.Success.class);
        world.passes(Duration.ofSeconds(11));

        assertThat(create("c")).isInstanceOf(ResultOrError.Success.class);
    }
}

package io.tidemark.admin;

import static io.tidemark.admin.TopicAdminEnvironment.error;
import static io.tidemark.admin.TopicAdminEnvironment.given;
import static io.tidemark.admin.TopicAdminEnvironment.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PendingTopicPurge;
import io.tidemark.layout.PendingTopicPurge.Cause;
import io.tidemark.layout.TopicItem;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class TopicCreatorTest {
    private static final TopicName ORDERS = new TopicName("orders");

    private final TopicAdminEnvironment env = new TopicAdminEnvironment(3);

    @Test
    void topicIsNotStoredIfItsCreationTimesOut() {
        assertThat(createThatTakes(TopicCreator.MAX_TIME.minusMillis(1))).isInstanceOf(ResultOrError.Success.class);
        given(env.topics().delete(ORDERS));
        assertThat(createThatTakes(TopicCreator.MAX_TIME)).isInstanceOf(ResultOrError.Success.class);
        given(env.topics().delete(ORDERS));

        assertThat(error(createThatTakes(TopicCreator.MAX_TIME.plusMillis(1)))).isEqualTo(KafkaError.REQUEST_TIMED_OUT);
        assertThat(env.stored("orders")).isEmpty();
        env.assertConsistent("orders", "after a late create");
    }

    @Test
    void createTopicTimesOutIfEveryAttemptFindsTheNameStillBeingDeleted() {
        assertThat(createAgainst(TopicCreator.MAX_TRIES - 1)).isInstanceOf(ResultOrError.Success.class);
        given(env.topics().delete(ORDERS));
        assertThat(error(createAgainst(TopicCreator.MAX_TRIES))).isEqualTo(KafkaError.REQUEST_TIMED_OUT);
        env.assertConsistent("orders", "after giving up");
    }

    @Test
    void createTopicSucceedsIfStoreFailsAfterTheTopicIsWritten() {
        FaultInjector store = new FaultInjector().fail(_ -> env.stored("orders").isPresent());

        Topic created = given(env.topics(store).create(request("orders", 1)));

        assertThat(env.stored("orders")).contains(created);
        assertThat(env.purgeEntry(created.id()).map(PendingTopicPurge::cause)).contains(Cause.CREATING);
    }

    @Test
    void topicDeletedBeforeCreateReturnsStaysScheduledForPurge() {
        FaultInjector store = new FaultInjector().afterEach(call -> {
            if (call.isFor(TopicItem.key(ORDERS)) && env.stored("orders").isPresent()) {
                given(env.topics().delete(ORDERS));
            }
        });

        Topic created = given(env.topics(store).create(request("orders", 1)));

        assertThat(env.purgeEntry(created.id()).map(PendingTopicPurge::cause)).contains(Cause.DELETING);
    }

    private ResultOrError<Topic> createThatTakes(Duration time) {
        FaultInjector faults = new FaultInjector().afterEach(call -> {
            if (call.key().startsWith("N purge#") && env.stored("orders").isEmpty()) {
                env.passes(time);
            }
        });
        return env.topics(faults).create(request("orders", 1));
    }

    @Test
    void createTopicSucceedsIfStoreDoesNotAnswerButWroteTheTopic() {
        assertThat(given(createLosing(Loss.LOST_REPLY)).name()).isEqualTo(ORDERS);
        assertThat(env.purgeEntries()).isEmpty();
        env.assertConsistent("orders", "created");
    }

    @Test
    void createTopicFailsIfStoreDoesNotAnswerAndDidNotWriteTheTopic() {
        assertThatThrownBy(() -> createLosing(Loss.NO_EFFECT_UNKNOWN)).isInstanceOf(StoreUnavailableException.class);
        assertThat(env.stored("orders")).isEmpty();
        env.assertConsistent("orders", "not created");
    }

    private ResultOrError<Topic> createLosing(Loss loss) {
        FaultInjector faults = new FaultInjector()
                .lose(
                        call -> call.isFor(TopicItem.key(ORDERS))
                                && !env.purgeEntries().isEmpty(),
                        1,
                        loss);
        return env.topics(faults).create(request("orders", 1));
    }

    /**
     * Creates a topic, and makes the first {@code conflicts} attempts fail. Before each of these attempts, another
     * process creates a topic with the same name and marks it as being deleted.
     */
    private ResultOrError<Topic> createAgainst(int conflicts) {
        int[] commits = {-1};
        FaultInjector faults = new FaultInjector().beforeEach((call, _) -> {
            boolean free =
                    call.isFor(TopicItem.key(ORDERS)) && env.stored("orders").isEmpty();
            if (free && ++commits[0] > 0 && commits[0] <= conflicts) {
                given(env.topics().create(request("orders", 1)));
                env.items()
                        .update(
                                TopicItem.key(ORDERS),
                                ItemUpdate.builder()
                                        .set(TopicItem.DELETING, ItemValue.of(1))
                                        .build());
            }
        });
        return env.topics(faults).create(request("orders", 1));
    }
}

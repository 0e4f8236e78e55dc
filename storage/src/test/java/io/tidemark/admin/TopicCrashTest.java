package io.tidemark.admin;

import static io.tidemark.admin.TopicAdminEnvironment.error;
import static io.tidemark.admin.TopicAdminEnvironment.given;
import static io.tidemark.admin.TopicAdminEnvironment.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PendingTopicPurge;
import io.tidemark.layout.PendingTopicPurge.Cause;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Stop;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that a topic can still be created or deleted after an earlier attempt has crashed. The tests simulate a crash
 * before and after each store call of this attempt.
 */
final class TopicCrashTest {
    private static final TopicName ORDERS = new TopicName("orders");
    private static final int PARTITIONS = 3;
    private static final NewTopic REQUEST = request("orders", PARTITIONS);

    /**
     * Number of store calls to create a topic. The calls are:
     *
     * <ul>
     *   <li>One write for each partition.
     *   <li>One read and one write of the topic.
     *   <li>Two calls that ask the store for the current time.
     *   <li>One read that finds no unfinished copy.
     *   <li>Two calls that schedule and cancel a task, which would clean up after a crash.
     * </ul>
     */
    private static final int CREATE_CALLS = 7 + PARTITIONS;

    /**
     * Number of store calls to delete a topic. The steps are:
     *
     * <ol>
     *   <li>Read the topic.
     *   <li>Schedule the removal of its data.
     *   <li>Mark the topic as deleting.
     *   <li>Read the heads.
     *   <li>Store the closing erasure link.
     *   <li>Delete the head of each partition (one call each).
     *   <li>Check that no further partition has a head.
     *   <li>Look for subscriptions.
     *   <li>Delete the topic.
     * </ol>
     */
    private static final int DELETE_CALLS = 8 + PARTITIONS;

    @ParameterizedTest
    @EnumSource(Stop.class)
    void topicExistsOrCanBeCreatedAfterACrashedCreate(Stop stop) {
        for (int call = 1; call <= CREATE_CALLS; call++) {
            TopicAdminEnvironment env = new TopicAdminEnvironment(call);
            runUntil(env, call, stop, topics -> topics.create(REQUEST));
            String description = stop + " call " + call;
            env.assertConsistent("orders", description);

            Optional<Topic> left = env.stored("orders");
            assertThat(left.isPresent()).as(description).isEqualTo(call > commitOfCreate(stop));
            ResultOrError<Topic> again = env.topics().create(REQUEST);
            if (left.isPresent()) {
                assertThat(error(again)).as(description).isEqualTo(KafkaError.TOPIC_ALREADY_EXISTS);
            } else {
                assertThat(env.stored("orders")).as(description).contains(given(again));
            }
            env.assertConsistent("orders", description);
        }
    }

    @ParameterizedTest
    @EnumSource(Stop.class)
    void topicDeletionCanBeRepeatedAfterCrash(Stop stop) {
        for (int call = 1; call <= DELETE_CALLS; call++) {
            TopicAdminEnvironment env = new TopicAdminEnvironment(call);
            Topic topic = given(env.topics().create(REQUEST));
            runUntil(env, call, stop, topics -> topics.delete(ORDERS));
            String description = stop + " call " + call;
            env.assertConsistent("orders", description);

            boolean gone = env.stored("orders").isEmpty();
            assertThat(gone).as(description).isEqualTo(call == DELETE_CALLS && stop == Stop.AFTER);
            ResultOrError<Topic> again = env.topics().delete(ORDERS);
            if (gone) {
                assertThat(error(again)).as(description).isEqualTo(KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
            } else {
                assertThat(given(again).id()).as(description).isEqualTo(topic.id());
            }
            assertDeleted(env, topic, description);
            assertThat(env.stored("orders")).as(description).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(Stop.class)
    void crashedDeletionFreesTheNameOnlyIfTheTopicWasMarkedAsDeleting(Stop stop) {
        for (int call = 1; call <= DELETE_CALLS; call++) {
            TopicAdminEnvironment env = new TopicAdminEnvironment(call);
            Topic old = given(env.topics().create(REQUEST));
            runUntil(env, call, stop, topics -> topics.delete(ORDERS));
            String description = stop + " call " + call;

            ResultOrError<Topic> created = env.topics().create(REQUEST);

            if (call > markOfDeletion(stop)) {
                assertThat(given(created).id()).as(description).isNotEqualTo(old.id());
                assertDeleted(env, old, description);
            } else {
                assertThat(error(created)).as(description).isEqualTo(KafkaError.TOPIC_ALREADY_EXISTS);
                assertThat(env.stored("orders")).as(description).contains(old);
            }
            env.assertConsistent("orders", description);
        }
    }

    /** First a delete request crashes. Then a create request, which must finish that deletion, crashes too. */
    @ParameterizedTest
    @EnumSource(Stop.class)
    void topicCanBeRecreatedAfterTwoCrashesInARow(Stop stop) {
        int calls = CREATE_CALLS + DELETE_CALLS - 2;
        for (int call = 1; call <= calls; call++) {
            TopicAdminEnvironment env = new TopicAdminEnvironment(call);
            Topic old = given(env.topics().create(REQUEST));
            runUntil(env, 3, Stop.AFTER, topics -> topics.delete(ORDERS));
            runUntil(env, call, stop, topics -> topics.create(REQUEST));
            String description = stop + " call " + call;
            env.assertConsistent("orders", description);

            env.topics().create(REQUEST);

            assertThat(env.stored("orders"))
                    .as(description)
                    .isPresent()
                    .hasValueSatisfying(topic -> assertThat(topic.id()).isNotEqualTo(old.id()));
            assertDeleted(env, old, description);
            env.assertConsistent("orders", description);
        }
    }

    /**
     * Returns the number of the last store call at which a crash leaves no topic. The next-to-last call writes the
     * topic item. So a crash before that call leaves no topic, but a crash after it leaves one.
     */
    private static int commitOfCreate(Stop stop) {
        int commit = CREATE_CALLS - 1;
        return stop == Stop.BEFORE ? commit : commit - 1;
    }

    private static int markOfDeletion(Stop stop) {
        int mark = 3;
        return stop == Stop.BEFORE ? mark : mark - 1;
    }

    private static void assertDeleted(TopicAdminEnvironment env, Topic topic, String description) {
        assertThat(env.heads(topic)).as(description).isZero();
        assertThat(env.purgeEntry(topic.id()).map(PendingTopicPurge::cause))
                .as(description)
                .contains(Cause.DELETING);
    }

    private static void runUntil(TopicAdminEnvironment env, int call, Stop stop, Consumer<TopicAdmin> operation) {
        FaultInjector stopping = new FaultInjector().stopAt(call, stop);
        try {
            operation.accept(env.topics(stopping));
        } catch (StoreUnavailableException stopped) {
            // expected: this exception simulates a crash of the process
        }
        assertThat(stopping.triggered()).as("stopped at call " + call).isTrue();
    }
}

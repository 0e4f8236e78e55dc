package io.tidemark.admin;

import static io.tidemark.admin.TopicAdminEnvironment.error;
import static io.tidemark.admin.TopicAdminEnvironment.given;
import static io.tidemark.admin.TopicAdminEnvironment.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PartitionHead;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Stop;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PartitionCreatorTest {
    private static final TopicName ORDERS = new TopicName("orders");

    /** Number of store calls to add 3 partitions: 6 reads, 3 partition head writes and 1 topic write. */
    private static final int GROW_CALLS = 10;

    private final TopicAdminEnvironment env = new TopicAdminEnvironment(1);
    private final TopicAdmin topics = env.topics();

    @Test
    void addedPartitionsAreStoredAndEmpty() {
        given(topics.create(request("orders", 2)));
        env.passes(Duration.ofHours(1));

        Topic grown = given(topics.grow(ORDERS, 5, false));

        assertThat(grown.partitionCount()).isEqualTo(5);
        assertThat(env.stored("orders")).contains(grown);
        PartitionHead added = PartitionHead.empty(env.now().minusSeconds(300).toEpochMilli());
        assertThat(env.head(grown.partition(4))).isEqualTo(added);
        env.assertConsistent("orders", "grown");
    }

    @ParameterizedTest
    @ValueSource(ints = {Integer.MIN_VALUE, -1, 0, 1, 2, NewTopic.MAX_PARTITIONS + 1})
    void addingPartitionsIsRefusedIfNewCountIsTooLowOrTooHigh(int count) {
        given(topics.create(request("orders", 2)));

        assertThat(error(topics.grow(ORDERS, count, false))).isEqualTo(KafkaError.INVALID_PARTITIONS);
        assertThat(error(topics.grow(new TopicName("other"), 5, false)))
                .isEqualTo(KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void guardCanStillRefuseAfterTheNewPartitionsAreWritten() {
        Topic topic = given(topics.create(request("orders", 2)));
        Consumer<Topic> guard = _ -> {
            if (env.heads(topic.withPartitions(5)) == 5) {
                throw new IllegalStateException("a record has arrived");
            }
        };

        assertThatThrownBy(() -> topics.grow(ORDERS, 5, false, guard)).hasMessage("a record has arrived");

        assertThat(env.stored("orders")).contains(topic);
        assertThat(given(topics.grow(ORDERS, 4, false)).partitionCount()).isEqualTo(4);
    }

    @Test
    void addingPartitionsWithValidateOnlyChangesNothing() {
        Topic topic = given(topics.create(request("orders", 2)));

        assertThat(given(topics.grow(ORDERS, 5, true)).partitionCount()).isEqualTo(5);
        assertThat(env.stored("orders")).contains(topic);
        assertThat(env.heads(topic.withPartitions(5))).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(Stop.class)
    void addingPartitionsCanBeRetriedAfterACrash(Stop stop) {
        for (int call = 1; call <= GROW_CALLS; call++) {
            TopicAdminEnvironment crashed = crashedWhileGrowing(call, stop);
            String description = stop + " call " + call;
            crashed.passes(Duration.ofDays(1));

            ResultOrError<Topic> again = crashed.topics().grow(ORDERS, 5, false);

            if (call == GROW_CALLS && stop == Stop.AFTER) {
                assertThat(error(again)).as(description).isEqualTo(KafkaError.INVALID_PARTITIONS);
            } else {
                // A head rejects objects created before objectCutoffMs, because the sweep may have deleted them. The
                // sweep does not raise this cutoff in heads that the crash has left behind. So the retry must.
                long objectCutoffMs = crashed.now().minusSeconds(300).toEpochMilli();
                assertThat(crashed.head(given(again).partition(2)).objectCutoffMs())
                        .as(description)
                        .isEqualTo(objectCutoffMs);
            }
            crashed.assertConsistent("orders", description);
        }
    }

    @ParameterizedTest
    @EnumSource(Stop.class)
    void deleteTopicAlsoRemovesHeadsLeftByACrashWhileAddingPartitions(Stop stop) {
        for (int call = 1; call <= GROW_CALLS; call++) {
            TopicAdminEnvironment crashed = crashedWhileGrowing(call, stop);
            Topic topic = crashed.stored("orders").orElseThrow().withPartitions(5);

            given(crashed.topics().delete(ORDERS));

            assertThat(crashed.heads(topic)).as(stop + " call " + call).isZero();
        }
    }

    private static TopicAdminEnvironment crashedWhileGrowing(int call, Stop stop) {
        TopicAdminEnvironment env = new TopicAdminEnvironment(call);
        given(env.topics().create(request("orders", 2)));
        FaultInjector stopping = new FaultInjector().stopAt(call, stop);
        try {
            env.topics(stopping).grow(ORDERS, 5, false);
        } catch (StoreUnavailableException stopped) {
            // expected: this exception simulates a crash of the process
        }
        assertThat(stopping.triggered()).as("stopped at call " + call).isTrue();
        return env;
    }
}

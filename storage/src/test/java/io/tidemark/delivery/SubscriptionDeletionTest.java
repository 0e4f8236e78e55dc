package io.tidemark.delivery;

import static io.tidemark.delivery.DeliveryEnvironment.NAME;
import static io.tidemark.delivery.DeliveryEnvironment.TOPIC;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.delivery.subscription.SubscriptionStore;
import io.tidemark.layout.Subscription;
import io.tidemark.layout.SubscriptionCursor;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Stop;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SubscriptionName;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a deletion or a pause reaches all that belongs to a subscription. Only its dead letters stay. */
final class SubscriptionDeletionTest {
    private static final TopicName DEAD = new TopicName("orders.billing.dead");

    private final Redriving state = new Redriving();
    private final DeliveryEnvironment env = state.env;

    /** A subscription with two dead letters, whose redrive is about to send them one by one. */
    private static final class Redriving {
        final DeliveryEnvironment env = new DeliveryEnvironment(2);
        final SubscriptionStore store = new SubscriptionStore(env.log.items(), env.log.environment());
        final List<PartitionId> partitions;

        Redriving() {
            put("function", true);
            env.answer(_ -> DeliveryEnvironment.failed());
            env.append(0, "a", "b");
            env.deliver();
            env.answer(_ -> new Response.Handled());
            env.calls.clear();
            value(env.process.subscriptions().redrive(TOPIC, NAME));
            partitions = List.of(
                    env.log.topic().partition(0),
                    env.log.topic().partition(1),
                    value(env.process.topics().describe(DEAD)).partition(0));
        }

        void put(String function, boolean deadLetters) {
            SubscriptionRequest request = new SubscriptionRequest(
                    TOPIC,
                    NAME,
                    function,
                    Optional.empty(),
                    Optional.of(1),
                    Optional.of(1),
                    Optional.of(deadLetters),
                    Optional.empty(),
                    List.of(),
                    Duration.ZERO);
            value(env.process.subscriptions().put(request, 10, /* startsPaused= */ false));
        }

        /** Deletes only the item of the subscription, and leaves its redrive, as earlier releases do. */
        void orphan() {
            env.log.items().delete(Subscription.key(env.log.topic().id(), new SubscriptionName(NAME)), List.of());
        }

        List<?> cursors(PartitionId partition) {
            return env.log
                    .items()
                    .query(SubscriptionCursor.range(partition, 10))
                    .entries();
        }

        void assertOnlyDeadLettersStay() {
            assertThat(store.list(Optional.empty())).isEmpty();
            assertThat(partitions)
                    .isNotEmpty()
                    .allMatch(partition -> cursors(partition).isEmpty());
            assertThat(env.deadLetters()).hasSize(2);
        }
    }

    @Test
    void deletionStopsARunningRedrive() {
        env.answer(_ -> {
            value(env.process.subscriptions().delete(TOPIC, NAME));
            return new Response.Handled();
        });

        env.deliver();
        env.passes(Duration.ofMinutes(10));

        assertThat(env.calls).containsExactly(List.of("a"));
        state.assertOnlyDeadLettersStay();
    }

    @Test
    void deletionFindsTheRedriveAfterDeadLettersWereTurnedOff() {
        state.put("function", false);

        value(env.process.subscriptions().delete(TOPIC, NAME));

        state.assertOnlyDeadLettersStay();
    }

    @Test
    void deletionOfTheTopicDeletesTheRedrive() {
        value(env.process.topics().delete(TOPIC));

        assertThat(state.store.list(Optional.empty())).isEmpty();
        assertThat(state.cursors(state.partitions.get(2))).isEmpty();
    }

    @Test
    void topicThatIsMadeAgainGetsNoDeadLetterOfTheDeletedOne() {
        StoredRecord old = env.deadLetters().get(0);
        appendAsAnEarlierRelease(old, old.timestampMs());
        value(env.process.topics().delete(TOPIC));
        env.log.passes(Duration.ofMinutes(1));
        env.log.create(TOPIC, 2);
        state.put("function", true);
        env.answer(_ -> DeliveryEnvironment.failed());
        env.append(0, "new");
        env.deliver();
        // The dead letter of a redrive that has failed still belongs to the new topic.
        value(env.process.subscriptions().redrive(TOPIC, NAME));
        env.deliver();
        appendAsAnEarlierRelease(env.deadLetters().get(3), env.log.clock().millis());
        env.answer(_ -> new Response.Handled());

        value(env.process.subscriptions().redrive(TOPIC, NAME));
        env.deliver();

        assertThat(env.calls).hasSize(4).containsOnly(List.of("new"));
    }

    @Test
    void deadLetterOfAnEarlierReleaseIsSentAlthoughItsRecordIsOlderThanTheTopic() {
        appendAsAnEarlierRelease(env.deadLetters().get(0), 5);

        value(env.process.subscriptions().redrive(TOPIC, NAME));
        env.deliver();

        assertThat(env.calls).containsExactly(List.of("a"), List.of("b"), List.of("a"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deadLetterOfAnEarlierReleaseIsSentIfTheNewTopicHasOrHadItsOldRecord(boolean isTrimmed) {
        StoredRecord ofDeleted = env.deadLetters().get(1);
        long oldMs = ofDeleted.timestampMs();
        value(env.process.topics().delete(TOPIC));
        env.log.passes(Duration.ofMinutes(1));
        env.log.create(TOPIC, 2);
        for (String text : List.of("a", "corrected")) {
            NewRecord loaded = new NewRecord(oldMs, Optional.empty(), Optional.of(Bytes.utf8(text)), List.of());
            value(TopicEnvironment.produce(env.process, 0, BatchWriter.plain(List.of(loaded), Optional.empty())));
        }
        state.put("function", true);
        env.deliver();
        env.calls.clear();
        appendAsAnEarlierRelease(env.deadLetters().get(0), oldMs);
        appendAsAnEarlierRelease(ofDeleted, oldMs);
        for (String position : List.of("0 2", "0 9", "1 0", "7 0")) {
            String[] parts = position.split(" ", -1);
            List<RecordHeader> headers = List.of(
                    new RecordHeader("tidemark-topic", Optional.of(Bytes.utf8(TOPIC.value()))),
                    new RecordHeader("tidemark-partition", Optional.of(Bytes.utf8(parts[0]))),
                    new RecordHeader("tidemark-offset", Optional.of(Bytes.utf8(parts[1]))));
            appendAsAnEarlierRelease(
                    new StoredRecord(0, oldMs, Optional.empty(), Optional.of(Bytes.utf8(position)), headers), oldMs);
        }
        if (isTrimmed) {
            env.log.deleteBefore(TopicEnvironment.partition(0), 1);
        }

        value(env.process.subscriptions().redrive(TOPIC, NAME));
        env.deliver();

        assertThat(env.calls).containsExactly(List.of("a"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deadLetterOfAnEarlierReleaseIsSentIfCompactionHasRemovedItsRecord(boolean keyIsDeleted) {
        StoredRecord deadLetter = env.deadLetters().get(0);
        long oldMs = deadLetter.timestampMs();
        value(env.process.topics().delete(TOPIC));
        env.log.passes(Duration.ofMinutes(1));
        env.log.create(TOPIC.value(), 2, Map.of("cleanup.policy", "compact", "delete.retention.ms", "0"));
        Optional<Bytes> last = keyIsDeleted ? Optional.empty() : Optional.of(Bytes.utf8("newer"));
        for (Optional<Bytes> value : List.of(deadLetter.value(), last)) {
            NewRecord loaded = new NewRecord(oldMs, Optional.of(Bytes.utf8("k")), value, List.of());
            value(TopicEnvironment.produce(env.process, 0, BatchWriter.plain(List.of(loaded), Optional.empty())));
        }
        state.put("function", true);
        env.deliver();
        env.calls.clear();
        for (int day = 0; day < 4; day++) {
            env.log.passes(Duration.ofHours(25));
            env.log.runDue(StoreInterceptor.NONE);
        }
        assertThat(TopicEnvironment.readFrom(env.process, 0, 0)).hasSize(keyIsDeleted ? 0 : 1);
        appendAsAnEarlierRelease(deadLetter, oldMs);

        value(env.process.subscriptions().redrive(TOPIC, NAME));
        env.deliver();

        assertThat(env.calls).containsExactly(List.of("a"));
    }

    private void appendAsAnEarlierRelease(StoredRecord deadLetter, long timestampMs) {
        NewRecord withoutId = new NewRecord(
                timestampMs,
                deadLetter.key(),
                deadLetter.value(),
                deadLetter.headers().stream()
                        .filter(header -> !header.name().endsWith("topic-id"))
                        .toList());
        value(TopicEnvironment.produce(
                env.process, new TopicPartition(DEAD, 0), BatchWriter.plain(List.of(withoutId), Optional.empty())));
    }

    @Test
    void deletionOfTheTopicStopsARunningDelivery() {
        env.deliver();
        env.calls.clear();
        env.append(1, "c", "d", "e");
        env.answer(_ -> {
            env.process.topics().delete(TOPIC);
            return new Response.Handled();
        });

        env.deliver();

        assertThat(env.calls).containsExactly(List.of("c"));
        state.assertOnlyDeadLettersStay();
    }

    @Test
    void deletionOfTheDeadLettersStopsARunningRedrive() {
        env.answer(_ -> {
            env.process.topics().delete(DEAD);
            return new Response.Handled();
        });

        env.deliver();

        assertThat(env.calls).containsExactly(List.of("a"));
    }

    @Test
    void pauseHoldsARunningRedriveUntilTheResume() {
        env.answer(_ -> {
            value(env.process.subscriptions().pause(TOPIC, NAME));
            return new Response.Handled();
        });
        env.deliver();
        env.passes(Duration.ofMinutes(10));
        assertThat(env.calls).containsExactly(List.of("a"));
        env.answer(_ -> new Response.Handled());

        value(env.process.subscriptions().resume(TOPIC, NAME));
        env.deliver();

        assertThat(env.calls).endsWith(List.of("b"));
    }

    @Test
    void redriveAfterAPauseSendsOnlyTheDeadLetters() {
        value(env.process.subscriptions().pause(TOPIC, NAME));
        env.append(1, "c");

        value(env.process.subscriptions().redrive(TOPIC, NAME));
        env.deliver();

        assertThat(env.calls).containsExactly(List.of("a"), List.of("b"));
    }

    @Test
    void redriveWithoutOwnerCallsNothing() {
        state.orphan();

        env.deliver();

        assertThat(env.calls).isEmpty();
        assertThat(state.store.list(Optional.empty())).isEmpty();
    }

    @Test
    void finishedRedriveWithoutOwnerIsDeletedWithinAMinute() {
        env.deliver();
        state.orphan();

        env.passes(Duration.ofMinutes(1));

        assertThat(state.store.list(Optional.empty())).isEmpty();
    }

    @Test
    void newFunctionReplacesTheOldOneInTheRedrive() {
        state.put("other", true);

        assertThat(state.store.list(Optional.empty()))
                .extracting(subscription -> subscription.settings().function())
                .containsExactly("other", "other");
    }

    @ParameterizedTest
    @EnumSource(Stop.class)
    void repeatedDeletionCompletesOneThatStoppedAnywhere(Stop stop) {
        Consumer<TestProcess> delete = process -> process.subscriptions().delete(TOPIC, NAME);
        stopAtEachCall(stop, delete, (stopped, call) -> {
            assertThat(stopped.store.list(Optional.empty()))
                    .as("a redrive never outlives its owner, call %d", call)
                    .extracting(subscription -> subscription.name().value())
                    .isNotEqualTo(List.of("redrive"));
            delete.accept(stopped.env.process);
            stopped.assertOnlyDeadLettersStay();
        });
    }

    @ParameterizedTest
    @EnumSource(Stop.class)
    void maintenanceCompletesADeletionOfTheTopicThatStoppedAnywhere(Stop stop) {
        stopAtEachCall(stop, process -> process.topics().delete(TOPIC), (stopped, call) -> {
            if (stopped.env.process.topics().describe(TOPIC) instanceof ResultOrError.Failure) {
                stopped.env.deliver();
                assertThat(stopped.env.calls).as("call %d", call).isEmpty();
                stopped.env.log.passes(Duration.ofHours(1));
                stopped.env.log.runDue(StoreInterceptor.NONE);
                stopped.assertOnlyDeadLettersStay();
            }
        });
    }

    private static void stopAtEachCall(
            Stop stop, Consumer<TestProcess> deletion, BiConsumer<Redriving, Integer> check) {
        for (int call = 1; ; call++) {
            Redriving stopped = new Redriving();
            FaultInjector stopping = new FaultInjector().stopAt(call, stop);
            try {
                deletion.accept(stopped.env.log.process(stopping));
            } catch (StoreUnavailableException crash) {
                // stands for the end of the process
            }
            check.accept(stopped, call);
            if (!stopping.triggered()) {
                return;
            }
        }
    }
}

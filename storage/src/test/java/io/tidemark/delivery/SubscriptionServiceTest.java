package io.tidemark.delivery;

import static io.tidemark.delivery.DeliveryEnvironment.NAME;
import static io.tidemark.delivery.DeliveryEnvironment.TOPIC;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.Subscription;
import io.tidemark.layout.Subscription.Settings;
import io.tidemark.layout.SubscriptionCursor;
import io.tidemark.layout.SubscriptionCursor.State;
import io.tidemark.layout.TopicItem;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TransactionWritingProcess;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SubscriptionAndPartition;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests creating, seeking, pausing and deleting subscriptions. */
final class SubscriptionServiceTest {
    private final DeliveryEnvironment env = new DeliveryEnvironment(2);
    private final SubscriptionService subscriptions = env.process.subscriptions();

    @Test
    void creatingTheSameSubscriptionAgainChangesNothing() {
        env.subscribe();
        env.append(0, "a");
        env.deliver();
        SubscriptionStatus before = env.status();

        env.subscribe();
        env.deliver();

        assertThat(env.status()).isEqualTo(before);
        assertThat(env.calls).hasSize(1);
    }

    @Test
    void recordWhoseStreamEventWasDiscardedIsDeliveredAfterAMinute() {
        env.subscribe();
        env.deliver();
        env.passes(Duration.ofMinutes(5));
        env.append(0, "a");
        env.discardStreamEvents();

        env.passes(Duration.ofMinutes(1));

        assertThat(env.calls).containsExactly(List.of("a"));
    }

    @Test
    void changesOfAPartitionShareATaskUntilItBegins() {
        env.subscribe();
        env.append(0, "a");
        PartitionId partition = env.log.topic().partition(0);
        List<Runnable> tasks = new ArrayList<>();
        List<SubscriptionAndPartition> starts = new ArrayList<>();
        Consumer<PartitionId> listener = subscriptions.wakingOn(tasks::add, starts::add);

        listener.accept(partition);
        listener.accept(partition);
        assertThat(tasks).hasSize(1);
        tasks.get(0).run();
        listener.accept(partition);

        assertThat(starts).extracting(SubscriptionAndPartition::partition).containsExactly(partition);
        assertThat(tasks).hasSize(2);
    }

    @Test
    void changeOfSettingsDoesNotMoveTheOffsetOfTheSubscription() {
        env.subscribe();
        env.append(0, "a");
        env.deliver();

        value(subscriptions.put(
                new SubscriptionRequest(
                        TOPIC,
                        NAME,
                        "other",
                        Optional.empty(),
                        Optional.of(9),
                        Optional.empty(),
                        Optional.of(false),
                        Optional.empty(),
                        List.of(),
                        Duration.ZERO),
                1_000,
                /* startsPaused= */ false));

        Subscription changed = env.status().subscription();
        assertThat(changed.settings()).isEqualTo(new Settings("other", Settings.EARLIEST, 9, 5, false));
        assertThat(changed.deadLetters()).isEmpty();
        assertThat(env.progress(0).cursor().next()).isEqualTo(1);
    }

    @Test
    void subscriptionStartsAtTheLatestOffsetOrAtTheRequestedTime() {
        env.append(0, "a");
        env.log.passes(Duration.ofHours(1));
        long since = env.log.clock().millis();
        env.append(0, "b", "c");

        value(subscriptions.put(request("new", Optional.empty()), 1_000, /* startsPaused= */ false));
        value(subscriptions.put(request("since", Optional.of(since)), 1_000, /* startsPaused= */ false));
        value(subscriptions.put(request("future", Optional.of(since + 1)), 1_000, /* startsPaused= */ false));

        assertThat(next("new")).isEqualTo(3);
        assertThat(next("since")).isEqualTo(1);
        assertThat(next("future")).isEqualTo(3);
    }

    @Test
    void invalidSubscriptionRequestIsRefused() {
        env.subscribe();

        assertThat(error(subscriptions.put(request("a b", Optional.empty()), 1_000, /* startsPaused= */ false)))
                .isEqualTo(KafkaError.INVALID_REQUEST);
        assertThat(error(subscriptions.put(request("redrive", Optional.empty()), 1_000, /* startsPaused= */ false)))
                .isEqualTo(KafkaError.INVALID_REQUEST);
        assertThat(error(subscriptions.put(request(NAME, Optional.of(5L)), 1_000, /* startsPaused= */ false)))
                .as("another start time for an existing subscription")
                .isEqualTo(KafkaError.INVALID_REQUEST);
        assertThat(error(subscriptions.put(request("second", Optional.empty()), 3, /* startsPaused= */ false)))
                .as("two subscriptions have four partitions, but the limit is three")
                .isEqualTo(KafkaError.POLICY_VIOLATION);
        assertThat(error(subscriptions.describe(TOPIC, "missing"))).isEqualTo(KafkaError.RESOURCE_NOT_FOUND);
        assertThat(error(subscriptions.describe(new TopicName("missing"), NAME)))
                .isEqualTo(KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(error(subscriptions.seekToOffset(TOPIC, NAME, 0, 1, /* isForwardOnly= */ false)))
                .isEqualTo(KafkaError.OFFSET_OUT_OF_RANGE);
        assertThat(error(subscriptions.seekToOffset(TOPIC, NAME, 2, 0, /* isForwardOnly= */ false)))
                .isEqualTo(KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void seekingToATimestampRedeliversLaterRecords() {
        env.subscribe();
        env.append(0, "a");
        env.append(1, "b");
        env.log.passes(Duration.ofHours(1));
        long since = env.log.clock().millis();
        env.append(0, "c");
        env.append(1, "d");
        env.deliver();
        env.calls.clear();

        value(subscriptions.seekToTime(TOPIC, NAME, since, _ -> true));
        env.deliver();

        assertThat(env.calls).containsExactlyInAnyOrder(List.of("c"), List.of("d"));
    }

    @Test
    void markerAndAbortedRecordAfterTheLastRecordAreNoLag() {
        env.subscribe();
        value(subscriptions.pause(TOPIC, NAME));
        TransactionWritingProcess writer = new TransactionWritingProcess(env.log);
        writer.write(0, TransactionWritingProcess.transaction(7, 0), 0);
        writer.commit(0, TransactionWritingProcess.transaction(7, 0));
        writer.write(0, TransactionWritingProcess.transaction(8, 0), 0);
        assertThat(env.progress(0).lag()).isEqualTo(1);

        writer.abort(0, TransactionWritingProcess.transaction(8, 0));

        assertThat(env.progress(0).lag()).isEqualTo(1);
    }

    @Test
    void pausedSubscriptionGetsNoRecordsUntilItIsResumed() {
        env.subscribe();
        value(subscriptions.pause(TOPIC, NAME));
        env.append(0, "a");
        env.deliver();
        env.passes(Duration.ofMinutes(5));

        assertThat(env.calls).isEmpty();
        assertThat(env.status().state()).isEqualTo(State.PAUSED);
        assertThat(env.progress(0).lag()).isEqualTo(1);
        assertThat(env.progress(0).behind()).contains(Duration.ofMinutes(5));

        value(subscriptions.resume(TOPIC, NAME));
        env.deliver();
        assertThat(env.calls).containsExactly(List.of("a"));
    }

    @Test
    void updatingASubscriptionDoesNotUndoAConcurrentPause() {
        env.subscribe();
        FaultInjector changing = new FaultInjector()
                .beforeFirst(
                        call -> call.kind() == StoreCall.CallType.UPDATE
                                && call.key().startsWith("V "),
                        () -> value(subscriptions.pause(TOPIC, NAME)));
        SubscriptionRequest request = new SubscriptionRequest(
                TOPIC,
                NAME,
                "other",
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Duration.ZERO);

        assertThat(value(env.log.process(changing).subscriptions().put(request, 10, /* startsPaused= */ false))
                        .paused())
                .isTrue();

        assertThat(env.status().state()).isEqualTo(State.PAUSED);
        assertThat(env.status().subscription().settings().function()).isEqualTo("other");
    }

    @Test
    void subscriberReceivesTheFirstRecordOfANewPartition() {
        env.subscribe();
        value(env.process.topics().grow(TOPIC, 4, false));
        env.append(3, "a");
        env.deliver();

        assertThat(env.calls).containsExactly(List.of("a"));
        assertThat(env.status().partitions()).hasSize(4);
    }

    @Test
    void newSubscriptionIncludesConcurrentlyAddedPartitions() {
        FaultInjector growing = new FaultInjector()
                .beforeFirst(
                        call -> call.kind() == StoreCall.CallType.UPDATE && call.isFor(TopicItem.key(TOPIC)),
                        env::subscribe);
        value(env.log.process(growing).topics().grow(TOPIC, 4, false));
        env.append(3, "a");
        env.deliver();

        assertThat(growing.triggered()).isTrue();
        assertThat(env.calls).containsExactly(List.of("a"));
    }

    @Test
    void newPartitionOfAPausedSubscriptionIsPaused() {
        env.subscribe();
        value(subscriptions.pause(TOPIC, NAME));
        value(env.process.topics().grow(TOPIC, 3, false));
        env.append(2, "a");
        env.deliver();

        assertThat(env.calls).isEmpty();
    }

    @Test
    void newPartitionIsDeliveredEvenIfAddingItFirstFailedDuringAPause() {
        env.subscribe();
        value(subscriptions.pause(TOPIC, NAME));
        FaultInjector crash = new FaultInjector()
                .fail(call -> call.kind() == StoreCall.CallType.UPDATE && call.isFor(TopicItem.key(TOPIC)));
        assertThatThrownBy(() -> env.log.process(crash).topics().grow(TOPIC, 3, false))
                .isInstanceOf(StoreUnavailableException.class);
        value(subscriptions.resume(TOPIC, NAME));

        value(env.process.topics().grow(TOPIC, 3, false));
        env.append(2, "a");
        env.deliver();

        assertThat(env.calls).containsExactly(List.of("a"));
    }

    @Test
    void deletedSubscriptionLeavesNoCursors() {
        env.subscribe();
        env.append(0, "a");

        value(subscriptions.delete(TOPIC, NAME));
        env.deliver();

        assertThat(env.calls).isEmpty();
        assertThat(value(subscriptions.list(TOPIC))).isEmpty();
        assertThat(cursors()).isZero();
    }

    @Test
    void subscriptionThatIsCreatedAgainDoesNotUseTheOldOffset() {
        env.subscribe();
        env.append(0, "a");
        env.deliver();
        value(subscriptions.delete(TOPIC, NAME));

        env.subscribe();
        env.deliver();

        assertThat(env.calls).containsExactly(List.of("a"), List.of("a"));
    }

    @Test
    void deletionOfATopicDeletesItsSubscriptions() {
        env.subscribe();
        env.append(0, "a");
        env.loseStarts();

        value(env.process.topics().delete(TOPIC));
        env.log.runDue(StoreInterceptor.NONE);
        env.passes(Duration.ofMinutes(3));

        assertThat(env.calls).isEmpty();
        assertThat(env.log
                        .items()
                        .query(Subscription.range(Optional.empty(), 10))
                        .entries())
                .isEmpty();
        assertThat(cursors()).isZero();
    }

    private static SubscriptionRequest request(String name, Optional<Long> start) {
        return new SubscriptionRequest(
                TOPIC,
                name,
                "function",
                start,
                Optional.empty(),
                Optional.empty(),
                Optional.of(false),
                Optional.empty(),
                List.of(),
                Duration.ZERO);
    }

    private long next(String name) {
        return value(subscriptions.describe(TOPIC, name))
                .partitions()
                .get(0)
                .cursor()
                .next();
    }

    private long cursors() {
        return IntStream.range(0, 2)
                .mapToLong(partition -> env.log
                        .items()
                        .query(SubscriptionCursor.range(env.log.topic().partition(partition), 10))
                        .entries()
                        .size())
                .sum();
    }

    private static KafkaError error(ResultOrError<?> answer) {
        return ((ResultOrError.Failure<?>) answer).details().error();
    }
}

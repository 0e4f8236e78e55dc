package io.tidemark.delivery;

import static io.tidemark.delivery.DeliveryEnvironment.NAME;
import static io.tidemark.delivery.DeliveryEnvironment.TOPIC;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.layout.Subscription;
import io.tidemark.layout.Subscription.Replay;
import io.tidemark.layout.SubscriptionCursor;
import io.tidemark.layout.SubscriptionCursor.State;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.TransactionWritingProcess;
import io.tidemark.store.ItemKey;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SubscriptionAndPartition;
import io.tidemark.topic.SubscriptionName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReplayTest {
    private static final String REPLAY = NAME + "-replay";
    private static final Replay.Selection RANGE = new Replay.Selection(100, 200, "");

    private final DeliveryEnvironment env = new DeliveryEnvironment(2);
    private final SubscriptionService subscriptions = env.process.subscriptions();

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void replaySendsExactlyTheRecordsOfItsRangeInOrderWhileNewRecordsGoOn(int seed) {
        Random random = new Random(seed);
        List<List<String>> expected = List.of(new ArrayList<>(), new ArrayList<>());
        for (int i = 0; i < 150; i++) {
            long[] times = random.longs(1 + random.nextInt(5), random.nextInt(10) == 0 ? 0 : 2 * i, 2 * i + 3)
                    .toArray();
            append(env, i % 2, times);
            for (long time : times) {
                if (time >= 100 && time < 200) {
                    expected.get(i % 2).add("at " + time);
                }
            }
        }
        subscribeAtTheEnd(env);

        long mark = replay().subscription().replay().orElseThrow().mark();
        append(env, 0, 150);
        env.deliver();

        for (int partition = 0; partition < 2; partition++) {
            int wanted = partition;
            assertThat(env.received)
                    .filteredOn(each ->
                            each.source().partition() == wanted && marks(each).equals(List.of(mark)))
                    .map(ReplayTest::text)
                    .isEqualTo(expected.get(partition));
        }
        assertThat(env.received)
                .filteredOn(each -> marks(each).isEmpty())
                .map(ReplayTest::text)
                .containsExactly("at 150");
        assertThat(status().isDone()).isTrue();
    }

    @Test
    void replayEndsBehindTheLastRecordOfItsRange() {
        append(env, 0, 99, 100, 300, 199, 200, 400);
        subscribeAtTheEnd(env);

        SubscriptionCursor cursor = replay().partitions().get(0).cursor();

        assertThat(cursor.next()).isOne();
        assertThat(cursor.until()).contains(4L);
    }

    @Test
    void replayRunsDuringAPauseAndLeavesTheWaitingRecords() {
        env.subscribe();
        value(subscriptions.pause(TOPIC, NAME));
        append(env, 0, 50, 150, 250);

        replay();
        env.deliver();

        assertThat(env.calls).containsExactly(List.of("at 150"));
        assertThat(env.progress(0).lag()).isEqualTo(3);
    }

    @Test
    void replayFollowsThePauseAndTheFiltersOfItsSubscription() {
        append(env, 0, 110, 120);
        subscribeAtTheEnd(env);
        replay();

        value(subscriptions.pause(TOPIC, NAME));
        env.passes(Duration.ofMinutes(2));
        assertThat(env.calls).isEmpty();
        env.subscribe(List.of("at 12"), Duration.ofMinutes(1));
        value(subscriptions.resume(TOPIC, NAME));
        env.deliver();

        assertThat(env.calls).containsExactly(List.of("at 120"));
    }

    @Test
    void callOfAReplayCountsAsACallOfItsSubscription() {
        append(env, 0, 110);
        subscribeAtTheEnd(env);
        List<Boolean> isCalling = new ArrayList<>();
        env.answer(_ -> {
            isCalling.add(subscriptions.isCalling(value(subscriptions.pause(TOPIC, NAME))));
            return new Response.Handled();
        });

        replay();
        env.deliver();

        assertThat(isCalling).containsExactly(true);
        assertThat(subscriptions.isCalling(env.status().subscription())).isFalse();
    }

    @Test
    void deletionOfTheSubscriptionDeletesItsReplayWithTheCursors() {
        append(env, 0, 110);
        subscribeAtTheEnd(env);
        Subscription replay = replay().subscription();

        value(subscriptions.delete(TOPIC, NAME));

        assertThat(value(subscriptions.list(TOPIC))).isEmpty();
        assertThat(env.log
                        .items()
                        .get(SubscriptionCursor.key(new SubscriptionAndPartition(
                                new PartitionId(replay.topicId(), 0), new SubscriptionName(REPLAY)))))
                .isEmpty();
    }

    @Test
    void replayThatStartsWhileItsSubscriptionIsDeletedSendsNothing() {
        append(env, 0, 110);
        subscribeAtTheEnd(env);
        env.faults.beforeFirst(
                StoreCall::isWrite,
                () -> value(env.log.process().subscriptions().delete(TOPIC, NAME)));

        replay();
        env.passes(Duration.ofMinutes(1));

        assertThat(env.calls).isEmpty();
        assertThat(value(subscriptions.list(TOPIC))).isEmpty();
    }

    @Test
    void sameRequestChangesNothingAndAnotherIsRefusedUntilTheEnd() {
        append(env, 0, 110);
        subscribeAtTheEnd(env);
        SubscriptionStatus first = replay();

        assertThat(replay()).isEqualTo(first);
        assertThat(subscriptions
                        .replay(TOPIC, NAME, new Replay.Selection(0, 200, ""), /* restarts= */ false)
                        .toString())
                .contains("has not finished");
        env.deliver();
        replay();
        env.deliver();

        long mark = env.log.clock().millis();
        assertThat(env.received).map(ReplayTest::marks).containsExactly(List.of(mark), List.of(mark + 1));
    }

    @Test
    void restartReplacesAPausedReplayAndBeginsAgainWithAHigherMark() {
        append(env, 0, 110);
        append(env, 1, 120);
        subscribeAtTheEnd(env);
        Subscription first = replay().subscription();
        env.run(new SubscriptionAndPartition(new PartitionId(first.topicId(), 0), first.name()));
        value(subscriptions.pause(TOPIC, REPLAY));
        assertThat(replay().state()).isEqualTo(State.PAUSED);

        value(subscriptions.replay(TOPIC, NAME, RANGE, /* restarts= */ true));
        env.deliver();

        long mark = first.replay().orElseThrow().mark();
        assertThat(env.received)
                .map(each -> text(each) + " " + (marks(each).getFirst() - mark))
                .containsExactlyInAnyOrder("at 110 0", "at 110 1", "at 120 1");
        assertThat(status().isDone()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replayWaitsForAnOpenTransactionThatHoldsRecordsOfItsRangeBack(boolean commits) {
        subscribeAtTheEnd(env);
        value(subscriptions.pause(TOPIC, NAME));
        TransactionWritingProcess writer = new TransactionWritingProcess(env.log);
        var transaction = TransactionWritingProcess.transaction(7, 0);
        append(env, 0, 10);
        value(writer.write(0, transaction, 0));
        append(env, 0, 20);

        value(subscriptions.replay(TOPIC, NAME, new Replay.Selection(0, 200, ""), /* restarts= */ false));
        env.passes(Duration.ofMinutes(1));

        assertThat(env.calls).containsExactly(List.of("at 10"));
        assertThat(status().isDone()).isFalse();
        assertThat(status().partitions().getFirst().heldBack()).isEqualTo(2);

        if (commits) {
            writer.commit(0, transaction);
        } else {
            writer.abort(0, transaction);
        }
        env.deliver();

        assertThat(env.received).map(ReplayTest::text).hasSize(commits ? 3 : 2).endsWith("at 20");
        assertThat(status().isDone()).isTrue();
    }

    @Test
    void openTransactionBehindTheRangeDoesNotDelayTheReplay() {
        append(env, 0, 110);
        subscribeAtTheEnd(env);
        value(new TransactionWritingProcess(env.log).write(0, TransactionWritingProcess.transaction(7, 0), 0));

        replay();
        env.deliver();

        assertThat(status().isDone()).isTrue();
    }

    @Test
    void deadLetterOfAnEarlierReplayIsPendingUntilItIsRedriven() {
        append(env, 0, 110, 120);
        subscribeAtTheEnd(env);
        env.failFor("at 110");
        replay();
        env.passes(Duration.ofMinutes(6));
        env.answer(_ -> new Response.Handled());
        replay();
        env.deliver();

        assertThat(env.status().deadLetters().orElseThrow().pending()).isOne();

        value(subscriptions.redrive(TOPIC, NAME));
        env.deliver();

        assertThat(env.status().deadLetters().orElseThrow().pending()).isZero();
    }

    @Test
    void requestThatStopsAnywhereNeverLooksDoneAndIsCompletedByItsRepetition() {
        for (int call = 1; ; call++) {
            DeliveryEnvironment each = new DeliveryEnvironment(2);
            append(each, 0, 110);
            append(each, 1, 120);
            subscribeAtTheEnd(each);
            FaultInjector crash = new FaultInjector().stopAfter(call);
            try {
                each.log.process(crash).subscriptions().replay(TOPIC, NAME, RANGE, /* restarts= */ false);
            } catch (StoreUnavailableException _) {
                assertThat(crash.triggered()).isTrue();
            }
            each.passes(Duration.ofMinutes(1));
            if (!(each.process.subscriptions().describe(TOPIC, REPLAY)
                            instanceof ResultOrError.Success<SubscriptionStatus> found)
                    || !found.value().isDone()) {
                value(each.process.subscriptions().replay(TOPIC, NAME, RANGE, /* restarts= */ false));
                each.deliver();
            }

            assertThat(each.calls)
                    .as("stop after call %d", call)
                    .containsExactlyInAnyOrder(List.of("at 110"), List.of("at 120"));
            if (!crash.triggered()) {
                return;
            }
        }
    }

    @Test
    void markReplacesAStoredOneAndSurvivesARedrive() {
        RecordHeader old = new RecordHeader(Replay.HEADER, Optional.of(Bytes.utf8("7")));
        NewRecord record = new NewRecord(110, Optional.empty(), Optional.of(Bytes.utf8("bad")), List.of(old));
        value(TopicEnvironment.produce(env.process, 0, BatchWriter.plain(List.of(record), Optional.empty())));
        subscribeAtTheEnd(env);
        env.failFor("bad");
        long mark = replay().subscription().replay().orElseThrow().mark();
        env.passes(Duration.ofMinutes(6));
        env.received.clear();
        env.answer(_ -> new Response.Handled());

        value(subscriptions.redrive(TOPIC, NAME));
        env.deliver();

        assertThat(status().partitions().get(0).cursor().totals().deadLetters()).isOne();
        assertThat(env.received).map(ReplayTest::marks).containsExactly(List.of(mark));
    }

    @Test
    void deletedOffsetsCountAsSkippedOnlyUpToTheEndOfTheReplay() {
        append(env, 0, 110, 120, 300, 400, 500);
        subscribeAtTheEnd(env);
        replay();
        env.log.deleteBefore(TopicEnvironment.partition(0), 4);

        assertThat(status().partitions().get(0).cursor().totals().skipped()).isEqualTo(2);
        env.deliver();

        assertThat(status().partitions().get(0).cursor().totals().skipped()).isEqualTo(2);
        assertThat(status().isDone()).isTrue();
        assertThat(env.calls).isEmpty();
    }

    @Test
    void replayWhoseRecordsAreDeletedDuringACallIsNotDoneBeforeItHasCountedThem() {
        append(env, 0, 110, 120);
        subscribeAtTheEnd(env);
        replay();
        List<Boolean> isDone = new ArrayList<>();
        env.answer(_ -> {
            env.log.deleteBefore(TopicEnvironment.partition(0), 2);
            isDone.add(status().isDone());
            throw new IllegalStateException("the process dies");
        });

        assertThatThrownBy(env::deliver).hasMessage("the process dies");
        isDone.add(status().isDone());
        env.log.passes(PartitionDeliveryWorker.LEASE);

        assertThat(isDone).containsExactly(false, false);
        assertThat(status().isDone()).isTrue();
        assertThat(status().partitions().get(0).cursor().totals().skipped()).isEqualTo(2);
    }

    @Test
    void liveRecordLosesAMarkThatItsWriterHasSet() {
        env.subscribe();
        RecordHeader other = new RecordHeader("trace", Optional.empty());
        RecordHeader mark = new RecordHeader(Replay.HEADER, Optional.of(Bytes.utf8("soon")));
        NewRecord record = new NewRecord(110, Optional.empty(), Optional.of(Bytes.utf8("a")), List.of(mark, other));
        value(TopicEnvironment.produce(env.process, 0, BatchWriter.plain(List.of(record), Optional.empty())));

        env.deliver();

        assertThat(env.received.get(0).record().headers()).containsExactly(other);
    }

    @Test
    void keyOfAReplayIsKeptOnlyUntilItHasEndedAndIsAnHourOld() {
        env.process.useFilters(new DeliveryFilter.Compiler() {
            @Override
            public ResultOrError<DeliveryFilter> compile(List<String> patterns) {
                return ResultOrError.of(DeliveryFilter.ALL);
            }

            @Override
            public ResultOrError<DeliveryFilter> compile(String conditions) {
                return ResultOrError.of(DeliveryFilter.ALL);
            }
        });
        append(env, 1, 110);
        subscribeAtTheEnd(env);
        Replay.Selection ofAnn = new Replay.Selection(100, 200, "{\"key\":\"ann\"}");
        ItemKey item = value(subscriptions.replay(TOPIC, NAME, ofAnn, /* restarts= */ false))
                .subscription()
                .key();
        value(subscriptions.pause(TOPIC, NAME));
        env.passes(Duration.ofMinutes(62));
        assertThat(status().subscription().replay().orElseThrow().selection()).isEqualTo(ofAnn);

        value(subscriptions.resume(TOPIC, NAME));
        env.passes(Duration.ofMinutes(2));

        assertThat(status().isDone()).isTrue();
        assertThat(env.log.items().get(item).orElseThrow().toString())
                .contains("not kept")
                .doesNotContain("ann");
        value(subscriptions.replay(TOPIC, NAME, ofAnn, /* restarts= */ false));
        env.passes(Duration.ofMinutes(59));
        assertThat(env.calls).hasSize(2);
        assertThat(status().subscription().replay().orElseThrow().selection()).isEqualTo(ofAnn);
    }

    @Test
    void replayCountsNeitherForTheLagAlarmNorForTheLimitOfPartitions() {
        append(env, 0, 110);
        subscribeAtTheEnd(env);
        replay();
        env.process.topics().limitSubscribedPartitions(3);

        assertThat(subscriptions.wakeDueAndMeasureLag(_ -> {})).contains(Duration.ZERO);
        value(env.process.topics().grow(TOPIC, 3, false));
        assertThat(env.process.topics().grow(TOPIC, 4, false).toString()).contains("POLICY_VIOLATION");
    }

    @Test
    void partitionThatIsAddedLaterIsNotReplayed() {
        append(env, 0, 110);
        subscribeAtTheEnd(env);
        replay();
        value(env.process.topics().grow(TOPIC, 3, false));
        append(env, 2, 120);

        env.deliver();

        assertThat(env.received)
                .filteredOn(each -> !marks(each).isEmpty())
                .map(ReplayTest::text)
                .containsExactly("at 110");
        assertThat(status().isDone()).isTrue();
    }

    @Test
    void subscriptionOfAUserWithTheNameOfAReplayIsLeftAlone() {
        env.subscribe();
        SubscriptionRequest own = new SubscriptionRequest(
                TOPIC,
                REPLAY,
                "other",
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Duration.ZERO);
        value(subscriptions.put(own, 100, /* startsPaused= */ false));

        assertThat(subscriptions
                        .replay(TOPIC, NAME, RANGE, /* restarts= */ false)
                        .toString())
                .contains("another subscription already uses it");
        value(subscriptions.pause(TOPIC, NAME));
        value(subscriptions.delete(TOPIC, NAME));

        assertThat(status().state()).isEqualTo(State.ACTIVE);
        assertThat(status().partitions()).hasSize(2);
    }

    private static void subscribeAtTheEnd(DeliveryEnvironment target) {
        target.subscribe(List.of(), Duration.ZERO);
    }

    private SubscriptionStatus replay() {
        return value(subscriptions.replay(TOPIC, NAME, RANGE, /* restarts= */ false));
    }

    private SubscriptionStatus status() {
        return value(subscriptions.describe(TOPIC, REPLAY));
    }

    private static void append(DeliveryEnvironment target, int partition, long... times) {
        List<NewRecord> records = new ArrayList<>();
        for (long time : times) {
            records.add(new NewRecord(time, Optional.empty(), Optional.of(Bytes.utf8("at " + time)), List.of()));
        }
        value(TopicEnvironment.produce(target.process, partition, BatchWriter.plain(records, Optional.empty())));
    }

    private static String text(DeliveredRecord delivered) {
        return delivered.record().value().orElseThrow().utf8();
    }

    private static List<Long> marks(DeliveredRecord delivered) {
        return delivered.record().headers().stream()
                .filter(header -> header.name().equals(Replay.HEADER))
                .map(header -> Long.parseLong(header.value().orElseThrow().utf8()))
                .toList();
    }
}

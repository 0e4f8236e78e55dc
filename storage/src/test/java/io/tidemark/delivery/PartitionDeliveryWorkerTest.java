package io.tidemark.delivery;

import static io.tidemark.delivery.DeliveryEnvironment.NAME;
import static io.tidemark.delivery.DeliveryEnvironment.TOPIC;
import static io.tidemark.delivery.DeliveryEnvironment.failed;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.layout.SubscriptionCursor.State;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.ExpandingBatches;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.TransactionWritingProcess;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.SubscriptionAndPartition;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the delivery of records to a subscribed function, including retries and dead letters. */
final class PartitionDeliveryWorkerTest {
    private final DeliveryEnvironment env = new DeliveryEnvironment(2);

    @Test
    void functionReceivesRecordsInOrderedBatches() {
        env.append(0, "old");
        env.subscribe();
        env.deliver();
        env.append(0, "a", "b");
        env.append(1, "other partition");
        env.deliver();
        env.append(0, IntStream.range(0, 10).mapToObj(Integer::toString).toArray(String[]::new));
        env.deliver();

        assertThat(env.calls)
                .containsExactly(
                        List.of("old"),
                        List.of("a", "b"),
                        List.of("other partition"),
                        List.of("0", "1", "2", "3", "4", "5", "6", "7"),
                        List.of("8", "9"));
        assertThat(env.progress(0).lag()).isZero();
        assertThat(env.progress(0).cursor().next()).isEqualTo(13);
    }

    @Test
    void recordsBeforeADamagedBatchAreDeliveredAndTheRestWaits() {
        List.of("a", "b", "damaged", "c").forEach(value -> env.append(0, value));
        env.log.damageBatch(TopicEnvironment.partition(0), 2);
        env.subscribe();
        env.deliver();

        assertThat(env.calls).containsExactly(List.of("a", "b"));
        assertThat(env.progress(0).cursor().attempts().lastError()).contains("offset 2 is damaged");
    }

    @Test
    void subscriptionThatWaitsAtADamagedBatchCanBeDescribedAfterAnAbort() {
        env.append(0, "damaged");
        TransactionWritingProcess writer = new TransactionWritingProcess(env.log);
        writer.write(0, TransactionWritingProcess.transaction(7, 0), 0);
        writer.abort(0, TransactionWritingProcess.transaction(7, 0));
        env.log.damageBatch(TopicEnvironment.partition(0), 0);
        env.subscribe();
        env.deliver();

        assertThat(env.status().state()).isEqualTo(State.WAITING);
    }

    @Test
    void functionThatCannotBeCalledMakesTheStateWaitingUntilACallSucceeds() {
        env.subscribe();
        List<State> duringCalls = new ArrayList<>();
        env.answer(_ -> {
            duringCalls.add(env.status().state());
            return new Response.Unavailable("not found", false);
        });
        env.append(0, "a");
        env.deliver();

        assertThat(duringCalls).containsExactly(State.ACTIVE, State.ACTIVE, State.ACTIVE);
        assertThat(env.status().state()).isEqualTo(State.WAITING);
        assertThat(env.progress(1).state()).isEqualTo(State.ACTIVE);
        env.answer(_ -> new Response.Handled());
        env.passes(Duration.ofMinutes(2));
        assertThat(env.status().state()).isEqualTo(State.ACTIVE);
    }

    @Test
    void singleFailureMakesTheStateWaitingWhenItsRecordIsAMinuteOld() {
        env.subscribe();
        env.answer(_ -> new Response.Unavailable("the connection failed", true));
        env.append(0, "a");
        env.deliver();
        assertThat(env.status().state()).isEqualTo(State.ACTIVE);

        env.passes(Duration.ofMinutes(1));

        assertThat(env.calls).hasSize(1);
        assertThat(env.status().state()).isEqualTo(State.WAITING);
    }

    @Test
    void recordsOfAbortedOrOpenTransactionsAreNotDelivered() {
        env.subscribe();
        TransactionWritingProcess writer = new TransactionWritingProcess(env.log);
        writer.write(0, TransactionWritingProcess.transaction(7, 0), 0);
        writer.abort(0, TransactionWritingProcess.transaction(7, 0));
        env.append(0, "between");
        writer.write(0, TransactionWritingProcess.transaction(8, 0), 0);
        env.append(0, "behind an open transaction");
        env.deliver();

        assertThat(env.calls).containsExactly(List.of("between"));

        writer.commit(0, TransactionWritingProcess.transaction(8, 0));
        env.deliver();

        assertThat(env.calls).hasSize(2);
        assertThat(env.calls.get(1)).hasSize(2).contains("behind an open transaction");
        assertThat(env.progress(0).cursor().next()).isEqualTo(env.log.head(0).lastStableOffset());
    }

    @Test
    void recordThatIsErasedDuringItsCallBecomesNoDeadLetterNorDoesItsTombstone() {
        failRecordOfAnn(() -> erase("ann"));

        assertThat(env.progress(0).cursor().next()).isEqualTo(2);
        assertThat(env.deadLetters()).isEmpty();
    }

    @Test
    void recordThatIsErasedAndTrimmedDuringItsCallBecomesNoDeadLetter() {
        failRecordOfAnn(() -> {
            erase("ann");
            env.log.deleteBefore(TopicEnvironment.partition(0), 2);
        });

        assertThat(env.deadLetters()).isEmpty();
        assertThat(env.progress(0).cursor().next()).isEqualTo(2);
    }

    @Test
    void erasedRecordWhoseTopicIsDeletedDuringItsCallBecomesNoDeadLetter() {
        failRecordOfAnn(() -> {
            erase("ann");
            value(env.process.topics().delete(TOPIC));
        });

        assertThat(env.deadLetters()).isEmpty();
    }

    @Test
    void erasedRecordWhoseTopicIsDeletedByAnotherProcessDuringItsCallBecomesNoDeadLetter() {
        failRecordOfAnn(() -> {
            erase("ann");
            value(env.log.process().topics().delete(TOPIC));
        });

        assertThat(env.deadLetters()).isEmpty();
    }

    @Test
    void erasedRecordWhoseTopicIsRecreatedDuringItsCallBecomesNoDeadLetter() {
        failRecordOfAnn(() -> {
            erase("ann");
            value(env.process.topics().delete(TOPIC));
            value(env.process.topics().create(new NewTopic(TOPIC.value(), Optional.of(1), Map.of())));
        });

        assertThat(env.deadLetters()).isEmpty();
    }

    @Test
    void recordThatIsTrimmedDuringItsCallBecomesADeadLetterIfOnlyAnotherKeyIsErased() {
        failRecordOfAnn(() -> {
            erase("bob");
            env.log.deleteBefore(TopicEnvironment.partition(0), 1);
        });

        assertThat(env.deadLetters()).hasSize(1);
    }

    /** Delivers a record with the key "ann" to a function that always fails. */
    private void failRecordOfAnn(Runnable duringLastTry) {
        env.subscribe();
        env.answer(_ -> {
            if (env.calls.size() == 5) {
                duringLastTry.run();
            }
            return failed();
        });
        NewRecord record = new NewRecord(
                env.log.clock().millis(), Optional.of(Bytes.utf8("ann")), Optional.of(Bytes.utf8("secret")), List.of());
        value(TopicEnvironment.produce(env.process, 0, BatchWriter.plain(List.of(record), Optional.empty())));
        env.deliver();
        env.passes(Duration.ofMinutes(15));
    }

    private void erase(String key) {
        value(env.process.erasures().erase(new TopicPartition(TOPIC, 0), Bytes.utf8(key), RequestDeadline.NONE));
    }

    @Test
    void textOfTheErrorBeforeADeadLetterStaysUntilThePartitionHasAnErasure() {
        env.subscribe();
        env.failFor("bad");
        env.append(0, "bad");
        env.deliver();
        env.passes(Duration.ofMinutes(15));
        env.log.runDue(StoreInterceptor.NONE);
        assertThat(env.progress(0).cursor().attempts().lastError()).isEqualTo("no such account");

        TestEnvironment.value(env.process
                .erasures()
                .erase(new TopicPartition(DeliveryEnvironment.TOPIC, 0), Bytes.utf8("ann"), RequestDeadline.NONE));
        env.log.passes(Duration.ofHours(25));
        env.log.runDue(StoreInterceptor.NONE);

        assertThat(env.progress(0).cursor().attempts().lastError()).contains("has expired");
    }

    @Test
    void onlyTheFailingRecordOfABatchBecomesADeadLetter() {
        env.subscribe();
        env.failFor("bad");
        env.append(0, "a", "b", "c", "bad", "e", "f");
        env.deliver();

        assertThat(env.calls)
                .containsExactly(
                        List.of("a", "b", "c", "bad", "e", "f"),
                        List.of("a", "b", "c"),
                        List.of("bad", "e", "f"),
                        List.of("bad", "e"),
                        List.of("bad"),
                        List.of("bad"),
                        List.of("bad"));
        assertThat(env.progress(0).cursor().attempts().tries()).isEqualTo(3);
        assertThat(env.progress(0).cursor().attempts().lastError()).isEqualTo("no such account");
        assertThat(env.deadLetters()).isEmpty();

        env.passes(Duration.ofMinutes(5));

        assertThat(env.calls.subList(7, env.calls.size()))
                .containsExactly(List.of("bad"), List.of("bad"), List.of("e"), List.of("f"));
        assertThat(pauses(env.times.subList(4, 9)))
                .satisfiesExactly(
                        first -> assertThat(first).isEqualTo(Duration.ofSeconds(1)),
                        second -> assertThat(second).isEqualTo(Duration.ofSeconds(2)),
                        third -> assertThat(third).isBetween(Duration.ofMinutes(1), Duration.ofMinutes(2)),
                        fourth -> assertThat(fourth).isBetween(Duration.ofMinutes(2), Duration.ofMinutes(3)));
        assertThat(env.deadLetters()).singleElement().satisfies(deadLetter -> {
            assertThat(deadLetter.value()).contains(Bytes.utf8("bad"));
            assertThat(headers(deadLetter))
                    .containsExactly(
                            "tidemark-topic=orders",
                            "tidemark-partition=0",
                            "tidemark-offset=3",
                            "tidemark-error=no such account",
                            "tidemark-topic-id=" + env.log.topic().id());
        });
        assertThat(env.progress(0).cursor().totals().deadLetters()).isEqualTo(1);
        assertThat(env.progress(0).lag()).isZero();
    }

    @Test
    void slowFailingFunctionIsRetriedWithoutWaitingForTheLeaseToExpire() {
        env.subscribe();
        env.answer(_ -> {
            env.log.passes(Duration.ofMinutes(3));
            // The check of each minute sees the lease. The retry must not wait for the end of that lease.
            env.process.subscriptions().wakeDueAndMeasureLag(_ -> {});
            return failed();
        });
        env.append(0, "bad");
        env.deliver();
        assertThat(env.calls).hasSize(3);

        env.passes(Duration.ofMinutes(2));

        assertThat(env.calls).hasSize(4);
    }

    @Test
    void onlyTheRecordThatTheSubscriberReportsAsFailedIsRetried() {
        env.subscribe();
        env.answer(values -> values.contains("bad")
                ? new Response.Failed(Optional.of(values.indexOf("bad")), "no such account")
                : new Response.Handled());
        env.append(0, "a", "b", "bad", "d");
        env.deliver();

        assertThat(env.calls).containsExactly(List.of("a", "b", "bad", "d"), List.of("bad"), List.of("bad"));
    }

    @Test
    void badRecordKeepsBeingRetriedIfDeadLettersAreDisabled() {
        value(env.process
                .subscriptions()
                .put(DeliveryEnvironment.request(Optional.of(false)), 1_000, /* startsPaused= */ false));
        env.failFor("bad");
        env.append(0, "bad", "b");
        env.append(1, "other partition");
        env.deliver();
        env.passes(Duration.ofMinutes(6));
        int tries = env.calls.size();

        assertThat(env.status().state()).isEqualTo(State.WAITING);
        assertThat(env.progress(1).lag()).isZero();
        env.passes(Duration.ofMinutes(60));
        assertThat(env.calls).hasSizeBetween(tries + 3, tries + 4);

        env.answer(_ -> new Response.Handled());
        env.passes(Duration.ofMinutes(16));
        assertThat(env.status().state()).isEqualTo(State.ACTIVE);
        assertThat(env.progress(0).lag()).isZero();
    }

    @Test
    void deliveryIsBlockedAfterTenDeadLettersInARow() {
        env.subscribe();
        env.answer(_ -> failed());
        env.append(0, IntStream.range(0, 30).mapToObj(Integer::toString).toArray(String[]::new));
        env.deliver();
        env.passes(Duration.ofHours(2));

        assertThat(env.deadLetters()).hasSize(10);
        assertThat(env.status().state()).isEqualTo(State.WAITING);
        assertThat(env.progress(0).lag()).isEqualTo(20);

        env.answer(_ -> new Response.Handled());
        value(env.process.subscriptions().resume(TOPIC, NAME));
        env.deliver();

        assertThat(env.progress(0).lag()).isZero();
        assertThat(env.deadLetters()).hasSize(10);
    }

    @Test
    void throttlingDoesNotCountTowardsTheRetryLimit() {
        env.subscribe();
        env.answer(_ -> new Response.Unavailable("throttled", false));
        env.append(0, "a", "b");
        env.deliver();
        env.passes(Duration.ofHours(1));

        assertThat(env.calls).hasSizeBetween(6, 12).allMatch(call -> call.get(0).equals("a"));
        assertThat(env.progress(0).cursor().attempts().tries()).isZero();
        assertThat(env.progress(0).cursor().attempts().lastError()).isEqualTo("throttled");

        env.answer(_ -> new Response.Handled());
        env.passes(Duration.ofMinutes(16));
        assertThat(env.progress(0).lag()).isZero();
        assertThat(env.deadLetters()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void callWhoseAnswerIsLostCountsAsRunningUntilItMustHaveEnded(boolean pausesDuringTheCall) {
        SubscriptionService subscriptions = env.process.subscriptions();
        env.subscribe();
        env.answer(_ -> {
            if (pausesDuringTheCall) {
                subscriptions.pause(DeliveryEnvironment.TOPIC, DeliveryEnvironment.NAME);
            }
            return new Response.Unavailable("connection lost", true);
        });
        env.append(0, "a");
        env.deliver();

        subscriptions.pause(DeliveryEnvironment.TOPIC, DeliveryEnvironment.NAME);
        env.passes(SubscriberInvoker.CALL_LIMIT);
        assertThat(subscriptions.isCalling(env.status().subscription())).isTrue();
        env.passes(Duration.ofMinutes(1));
        assertThat(subscriptions.isCalling(env.status().subscription())).isFalse();

        env.answer(_ -> new Response.Handled());
        subscriptions.resume(DeliveryEnvironment.TOPIC, DeliveryEnvironment.NAME);
        env.deliver();
        assertThat(env.calls).containsExactly(List.of("a"), List.of("a"));
    }

    @Test
    void retryIsDelayedIfPreviousInvocationMayStillBeRunning() {
        env.subscribe();
        env.answer(_ -> new Response.Unavailable("connection lost", true));
        env.append(0, "a");
        env.deliver();
        env.passes(Duration.ofMinutes(7));

        assertThat(pauses(env.times)).isNotEmpty().allMatch(pause -> pause.compareTo(Duration.ofMinutes(5)) >= 0);
    }

    @ParameterizedTest
    @ValueSource(longs = {4, 600})
    void retryAfterSetsThePause(long seconds) {
        env.subscribe();
        env.answer(_ -> env.calls.size() == 1
                ? new Response.Unavailable("busy", false, Duration.ofSeconds(seconds), false)
                : new Response.Handled());
        env.append(0, "a");
        env.deliver();
        env.passes(Duration.ofMinutes(11));

        assertThat(pauses(env.times)).containsExactly(Duration.ofSeconds(seconds));
    }

    @Test
    void deliveryGoesOnAtTheFirstRecordThatARefusalNamesAfterThePause() {
        env.subscribe();
        env.answer(_ -> env.calls.size() == 1
                ? new Response.Unavailable("busy", false, Duration.ofSeconds(4), false, Set.of(0, 1, 3))
                : new Response.Handled());
        env.append(0, "a", "b", "c", "d");
        env.deliver();

        assertThat(env.calls).containsExactly(List.of("a", "b", "c", "d"), List.of("c", "d"));
        assertThat(pauses(env.times)).containsExactly(Duration.ofSeconds(4));
    }

    @Test
    void batchThatIsRefusedThreeTimesInARowIsHalved() {
        env.subscribe();
        env.answer(values -> values.size() > 2 ? new Response.Unavailable("busy", false) : new Response.Handled());
        env.append(0, "a", "b", "c", "d");
        env.deliver();
        env.passes(Duration.ofMinutes(3));

        assertThat(env.calls).extracting(List::size).containsExactly(4, 4, 4, 2, 2);
        assertThat(env.progress(0).lag()).isZero();
    }

    private static Response rejected(int index) {
        return new Response.Failed(Optional.of(index), "no price", Set.of(), Map.of(), Set.of(index), false);
    }

    @Test
    void rejectedRecordsBecomeDeadLettersAtOnceAlsoManyInARow() {
        env.subscribe();
        env.answer(values -> values.contains("bad") ? rejected(values.indexOf("bad")) : new Response.Handled());
        env.append(0, "a");
        env.append(0, Collections.nCopies(12, "bad").toArray(String[]::new));
        env.append(0, "z");
        env.deliver();

        assertThat(env.calls).hasSize(13);
        assertThat(env.progress(0).lag()).isZero();
        assertThat(env.deadLetters())
                .hasSize(12)
                .allMatch(deadLetter -> deadLetter
                        .headers()
                        .contains(new RecordHeader("tidemark-error", Optional.of(Bytes.utf8("no price")))));
    }

    @Test
    void rejectedRecordWaitsIfDeadLettersAreDisabled() {
        value(env.process
                .subscriptions()
                .put(DeliveryEnvironment.request(Optional.of(false)), 1_000, /* startsPaused= */ false));
        env.answer(_ -> rejected(0));
        env.append(0, "bad");
        env.deliver();

        assertThat(env.progress(0).lag()).isEqualTo(1);
    }

    /** The outage begins with the reply to the write that takes the lease, or during the call. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void outageOfTheStoreLeavesNoLeaseBehind(boolean isBeforeCall) {
        env.subscribe();
        env.deliver();
        env.append(0, "a");
        List<SubscriptionAndPartition> starts = new ArrayList<>();
        env.process.subscriptions().wakeAll(starts::add);
        Instant end = env.log.now().plusSeconds(20);
        env.faults.loseIf(call -> env.log.now().isBefore(end)
                        && (env.faults.triggered() || (isBeforeCall ? call.isWrite() : !env.calls.isEmpty()))
                ? Optional.of(env.faults.triggered() || !isBeforeCall ? Loss.NO_EFFECT : Loss.LOST_REPLY)
                : Optional.empty());

        assertThatThrownBy(() -> env.run(starts.get(0))).isInstanceOf(StoreUnavailableException.class);
        env.passes(Duration.ofMinutes(1));

        assertThat(env.progress(0).lag()).isZero();
    }

    @Test
    void slowStoreDelaysRecordsButTheDeliveryGoesOn() {
        env.subscribe();
        env.append(0, IntStream.range(0, 150).mapToObj(Integer::toString).toArray(String[]::new));
        env.faults.beforeEach((_, _) -> env.log.clock().advance(Duration.ofMillis(1_500)));
        env.deliver();

        assertThat(env.calls.stream().flatMap(List::stream)).hasSize(150);
    }

    @Test
    void oversizedRecordBecomesADeadLetterWithoutCallingTheFunction() {
        env.subscribe();
        env.append(0, "a");
        appendLargeRecord();
        env.append(0, "c");
        env.deliver();

        assertThat(env.calls).containsExactly(List.of("a"), List.of("c"));
        assertThat(env.deadLetters()).singleElement().satisfies(deadLetter -> {
            assertThat(deadLetter.value().orElseThrow().size()).isEqualTo(5_000_000);
            assertThat(headers(deadLetter))
                    .contains("h=1", "tidemark-error=the record at offset 1 is too large for an event");
        });
    }

    @Test
    void oversizedRecordDoesNotBlockDeliveryEvenIfDeadLetterLimitIsReached() {
        env.subscribe();
        env.answer(_ -> DeliveryEnvironment.failed());
        env.append(0, "1", "2", "3", "4", "5", "6", "7", "8", "9", "10");
        env.passes(Duration.ofHours(2));
        assertThat(env.deadLetters()).hasSize(10);

        env.answer(_ -> new Response.Handled());
        env.calls.clear();
        appendLargeRecord();
        env.append(0, "c");
        env.deliver();

        assertThat(env.calls).containsExactly(List.of("c"));
    }

    @Test
    void recordWithTooManyHeadersBecomesADeadLetterThatOnlyNamesItsPosition() {
        env.subscribe();
        value(TopicEnvironment.produce(env.process, 0, ExpandingBatches.withHeaders(100_001)));
        env.append(0, "a");

        env.deliver();

        assertThat(env.calls).containsExactly(List.of("a"));
        assertThat(env.deadLetters()).singleElement().satisfies(deadLetter -> {
            assertThat(deadLetter.key()).isEmpty();
            assertThat(deadLetter.headers())
                    .extracting(header -> header.name())
                    .containsExactly(
                            "tidemark-content",
                            "tidemark-topic",
                            "tidemark-partition",
                            "tidemark-offset",
                            "tidemark-error",
                            "tidemark-topic-id");
        });
    }

    @Test
    void redriveDoesNotDeliverADeadLetterWithoutContentAsATombstone() {
        env.subscribe();
        value(TopicEnvironment.produce(env.process, 0, ExpandingBatches.withHeaders(100_001)));
        env.deliver();

        value(env.process.subscriptions().redrive(TOPIC, NAME));
        env.deliver();

        assertThat(env.calls).isEmpty();
        assertThat(env.deadLetters())
                .hasSize(2)
                .allSatisfy(deadLetter ->
                        assertThat(headers(deadLetter)).contains("tidemark-content=omitted", "tidemark-offset=0"));
    }

    private void appendLargeRecord() {
        value(env.process
                .topics()
                .alterConfigs(TOPIC, List.of(TopicConfigChange.set("max.message.bytes", "20000000"))));
        NewRecord large = new NewRecord(
                1,
                Optional.empty(),
                Optional.of(Bytes.wrap(new byte[5_000_000])),
                List.of(new RecordHeader("h", Optional.of(Bytes.utf8("1")))));
        Bytes batch = BatchWriter.write(List.of(large), CompressionCodec.GZIP, Optional.empty(), false);
        value(TopicEnvironment.produce(env.log.process(), 0, batch));
    }

    @Test
    void recordsThatWereDeletedBeforeTheirDeliveryAreSkippedAndCounted() {
        env.subscribe();
        value(env.process.subscriptions().pause(TOPIC, NAME));
        env.append(0, "a", "b", "c");
        env.log.deleteBefore(TopicEnvironment.partition(0), 2);

        assertThat(env.progress(0).lag()).isOne();
        assertThat(env.progress(0).cursor().totals().skipped()).isEqualTo(2);

        value(env.process.subscriptions().resume(TOPIC, NAME));
        env.deliver();

        assertThat(env.calls).containsExactly(List.of("c"));
        assertThat(env.progress(0).cursor().totals().skipped()).isEqualTo(2);
    }

    @Test
    void deadLettersAreResentOnRequestWithTheirOriginalOffsets() {
        env.subscribe();
        env.failFor("bad");
        env.append(1, "a", "bad");
        env.deliver();
        env.passes(Duration.ofMinutes(6));
        assertThat(env.deadLetters()).hasSize(1);

        value(env.process.subscriptions().redrive(TOPIC, NAME));
        env.deliver();
        env.passes(Duration.ofMinutes(6));
        assertThat(env.deadLetters()).as("the record has failed again").hasSize(2);
        assertThat(headers(env.deadLetters().get(1)))
                .isEqualTo(headers(env.deadLetters().get(0)));

        env.answer(_ -> new Response.Handled());
        env.calls.clear();
        env.passes(Duration.ofMinutes(60));
        assertThat(env.calls).as("nobody has asked for another redrive").isEmpty();
        value(env.process.subscriptions().redrive(TOPIC, NAME));
        env.deliver();
        value(env.process.subscriptions().redrive(TOPIC, NAME));
        env.deliver();
        assertThat(env.calls).containsExactly(List.of("bad"));
    }

    private static List<Duration> pauses(List<Instant> times) {
        List<Duration> pauses = new ArrayList<>();
        for (int i = 1; i < times.size(); i++) {
            pauses.add(Duration.between(times.get(i - 1), times.get(i)));
        }
        return pauses;
    }

    private static List<String> headers(StoredRecord deadLetter) {
        return deadLetter.headers().stream()
                .map(header ->
                        header.name() + "=" + header.value().orElseThrow().utf8())
                .toList();
    }
}

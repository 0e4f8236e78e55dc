package io.tidemark.delivery;

import static io.tidemark.delivery.DeliveryEnvironment.NAME;
import static io.tidemark.delivery.DeliveryEnvironment.TOPIC;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.layout.Subscription.Replay;
import io.tidemark.layout.SubscriptionCursor.State;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A user acts while a delivery has fetched 24 records, which are three calls. Every second one has the key {@code ann}. */
final class ChangeDuringDeliveryTest {
    private static final List<String> VALUES = IntStream.range(0, 24)
            .mapToObj(number -> (number % 2 == 0 ? "ann " : "bob ") + number)
            .toList();

    private final DeliveryEnvironment env = new DeliveryEnvironment(1);
    private final SubscriptionService subscriptions = env.process.subscriptions();

    enum Kind {
        LIVE,
        REPLAY,
        REDRIVE
    }

    @ParameterizedTest
    @EnumSource
    void newFunctionGetsTheNextCallAndNoRecordComesTwice(Kind kind) {
        deliver(kind, () -> configure("fixed", List.of()));

        assertThat(env.functions).containsExactly("function", "fixed", "fixed");
        assertThat(sent()).isEqualTo(VALUES);
    }

    @ParameterizedTest
    @EnumSource(names = {"LIVE", "REPLAY"})
    void newFilterAppliesToTheNextCall(Kind kind) {
        deliver(kind, () -> configure("function", List.of("bob")));

        assertThat(sent()).isEqualTo(firstCallAndThenOnlyBob());
    }

    @Test
    void newFunctionGetsTheRetryThatWasWaiting() {
        env.subscribe();
        env.append(0, "bad");
        env.answer(_ -> env.calls.size() == 1 ? DeliveryEnvironment.failed() : new Response.Handled());
        env.duringNextSleep(() -> configure("fixed", List.of()));

        env.deliver();

        assertThat(env.functions).containsExactly("function", "fixed");
    }

    @Test
    void pauseDuringARetryDelayStopsTheRetry() {
        env.subscribe();
        env.append(0, "bad");
        env.failFor("bad");
        env.duringNextSleep(() -> value(subscriptions.pause(TOPIC, NAME)));

        env.deliver();

        assertThat(env.calls).hasSize(1);
        assertThat(subscriptions.isCalling(env.status().subscription())).isFalse();
    }

    @Test
    void seekDuringARetryDelayStopsTheRetryOfTheSkippedRecord() {
        env.subscribe();
        env.append(0, "bad");
        env.failFor("bad");
        env.duringNextSleep(() -> {
            value(subscriptions.seekToOffset(TOPIC, NAME, 0, 1, /* isForwardOnly= */ false));
            env.append(0, "good");
        });

        env.deliver();

        assertThat(env.calls).containsExactly(List.of("bad"), List.of("good"));
    }

    @Test
    void newFunctionIsCalledAtOnceAlthoughTheOldOneHasALongRetryDelay() {
        env.subscribe();
        env.append(0, "a");
        env.answer(_ -> new Response.Unavailable("cannot connect", false));
        env.passes(Duration.ofMinutes(10));
        env.answer(_ -> new Response.Handled());

        configure("fixed", List.of());
        env.deliver();

        assertThat(env.functions).endsWith("fixed");
        assertThat(env.progress(0).lag()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void pauseKeepsTheResultOfTheRunningCall(Kind kind) {
        deliver(kind, () -> value(subscriptions.pause(TOPIC, NAME)));
        assertThat(env.calls).hasSize(1);
        assertThat(subscriptions.isCalling(env.status().subscription())).isFalse();

        value(subscriptions.resume(TOPIC, NAME));
        env.deliver();

        assertThat(sent()).isEqualTo(VALUES);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void seekToTheStartOfTheRunningCallSendsItsRecordsAgain(boolean pauses) {
        deliver(Kind.LIVE, () -> {
            value(subscriptions.seekToOffset(TOPIC, NAME, 0, 0, /* isForwardOnly= */ false));
            if (pauses) {
                value(subscriptions.pause(TOPIC, NAME));
            }
        });
        value(subscriptions.resume(TOPIC, NAME));
        env.deliver();

        assertThat(sent().subList(8, sent().size())).isEqualTo(VALUES);
    }

    @ParameterizedTest
    @CsvSource({"REPLAY, orders", "REDRIVE, orders", "REDRIVE, orders.billing.dead"})
    void erasedValuesAreLeftOutFromTheNextCallOn(Kind kind, String topic) {
        deliver(kind, () -> erase(topic));

        assertThat(sent()).filteredOn(text -> !text.equals("(tombstone)")).isEqualTo(firstCallAndThenOnlyBob());
    }

    @Test
    void replayAfterAnErasureSendsTheTombstoneAndWhatWasWrittenLater() {
        append(List.of("ann old", "bob old"));
        erase("orders");
        append(List.of("ann new"));
        configure("function", List.of());

        replay();
        env.deliver();

        assertThat(sent()).containsExactly("bob old", "(tombstone)", "ann new");
    }

    @Test
    void slowReplayDoesNotSendFetchedRecordsThatAreLongGone() {
        deliver(Kind.REPLAY, () -> {
            env.log.deleteBefore(TopicEnvironment.partition(0), 16);
            env.log.passes(Duration.ofMinutes(2));
        });

        assertThat(env.calls).containsExactly(VALUES.subList(0, 8), VALUES.subList(16, 24));
    }

    @Test
    void rejectedRecordDoesNotMakeAnOldBacklogLookStuck() {
        env.subscribe();
        env.append(0, "bad", "good");
        env.log.passes(Duration.ofMinutes(5));
        env.answer(values -> {
            assertThat(env.status().state()).isEqualTo(State.ACTIVE);
            return values.contains("bad") ? rejection() : new Response.Handled();
        });

        env.deliver();

        assertThat(env.calls).hasSize(2);
    }

    private void deliver(Kind kind, Runnable duringFirstCall) {
        if (kind == Kind.REPLAY) {
            append(VALUES);
            configure("function", List.of());
            replay();
        } else {
            configure("function", List.of());
            append(VALUES);
        }
        if (kind == Kind.REDRIVE) {
            env.answer(_ -> rejection());
            env.deliver();
            env.calls.clear();
            env.functions.clear();
            value(subscriptions.redrive(TOPIC, NAME));
        }
        env.answer(_ -> {
            if (env.calls.size() == 1) {
                duringFirstCall.run();
            }
            return new Response.Handled();
        });
        env.deliver();
    }

    private static Response rejection() {
        return new Response.Failed(Optional.of(0), "no price", Set.of(), Map.of(), Set.of(0), false);
    }

    private void configure(String function, List<String> prefixes) {
        SubscriptionRequest request = new SubscriptionRequest(
                TOPIC,
                NAME,
                function,
                Optional.empty(),
                Optional.of(8),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                prefixes,
                Duration.ZERO);
        value(subscriptions.put(request, 1_000, /* startsPaused= */ false));
    }

    private void replay() {
        value(subscriptions.replay(
                TOPIC, NAME, new Replay.Selection(0, env.log.clock().millis() + 1, ""), /* restarts= */ false));
    }

    private void erase(String topic) {
        TopicPartition partition = new TopicPartition(new TopicName(topic), 0);
        value(env.process.erasures().erase(partition, Bytes.utf8("ann"), RequestDeadline.NONE));
    }

    private void append(List<String> values) {
        List<NewRecord> records = values.stream()
                .map(text -> new NewRecord(
                        env.log.clock().millis(),
                        Optional.of(Bytes.utf8(text.substring(0, 3))),
                        Optional.of(Bytes.utf8(text)),
                        List.of()))
                .toList();
        value(TopicEnvironment.produce(env.process, 0, BatchWriter.plain(records, Optional.empty())));
    }

    private List<String> sent() {
        return env.calls.stream().flatMap(List::stream).toList();
    }

    private static List<String> firstCallAndThenOnlyBob() {
        return VALUES.stream()
                .filter(text -> VALUES.indexOf(text) < 8 || text.startsWith("bob"))
                .toList();
    }
}

package io.tidemark.delivery;

import static io.tidemark.delivery.DeliveryEnvironment.TOPIC;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.RequestDeadline;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.Subscription;
import io.tidemark.layout.SubscriptionCursor;
import io.tidemark.layout.TopicItem;
import io.tidemark.simulation.StoreCall;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemValue;
import io.tidemark.store.SilencedLogger;
import io.tidemark.topic.SubscriptionAndPartition;
import io.tidemark.topic.SubscriptionName;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Nothing but this check starts a delivery again. So it must keep the times of docs/reference/delivery.md, and nothing
 * may stop it.
 */
@ResourceLock(SilencedLogger.LOCK)
final class CheckOfEachMinuteTest {
    @RegisterExtension
    static final SilencedLogger LOG = SilencedLogger.of("io.tidemark");

    private static final int MANY = 100;
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private DeliveryEnvironment env = new DeliveryEnvironment(1);

    @ParameterizedTest
    @ValueSource(strings = {"lost start", "lost event", "outage"})
    void eachOfAHundredPartitionsResumesWithTheNextCheck(String mishap) {
        subscribeToManyPartitions();
        switch (mishap) {
            case "lost start" -> env.loseStarts();
            case "lost event" -> env.discardStreamEvents();
            default -> {
                env.faults.fail(_ -> true);
                assertThatThrownBy(env::deliver).isNotNull();
                assertThatThrownBy(() -> env.passes(MINUTE)).isNotNull();
                env.faults.heal();
            }
        }

        env.passes(MINUTE);

        assertThat(env.calls).hasSize(MANY).doesNotHaveDuplicates();
    }

    @Test
    void eachOfAHundredPartitionsResumesSixMinutesAfterACrashInACall() {
        subscribeToManyPartitions();
        env.discardStreamEvents();
        for (SubscriptionAndPartition start : check().starts()) {
            SubscriberInvoker crashing = (_, _) -> {
                throw new IllegalStateException("crash");
            };
            assertThatThrownBy(
                            () -> env.process.subscriptions().deliver(start, crashing, RequestDeadline.NONE, _ -> {}))
                    .hasMessage("crash");
        }

        env.passes(Duration.ofMinutes(5));
        assertThat(env.calls).isEmpty();
        env.passes(MINUTE);

        assertThat(env.calls).hasSize(MANY).doesNotHaveDuplicates();
    }

    @Test
    void eachOfAHundredPartitionsWaitsAtMostAMinuteLongerThanItsPause() {
        subscribeToManyPartitions();
        env.answer(_ -> DeliveryEnvironment.failed());
        env.discardStreamEvents();

        // Runs that go one after the other must not add their short pauses to the schedule.
        Instant next = env.log.now();
        Map<SubscriptionAndPartition, List<Duration>> delays = new HashMap<>();
        for (int minute = 0; minute < 12; minute++) {
            List<SubscriptionAndPartition> starts = check().starts();
            for (SubscriptionAndPartition start : starts) {
                env.log.clock().setMillis(next.toEpochMilli());
                env.run(start);
                delays.computeIfAbsent(start, _ -> new ArrayList<>()).add(Duration.ofMinutes(minute));
            }
            next = next.plus(MINUTE);
            env.log.clock().setMillis(next.toEpochMilli());
        }

        // The first run makes three tries in three seconds. The pauses of one and two minutes follow.
        assertThat(delays.values())
                .hasSize(MANY)
                .containsOnly(List.of(Duration.ZERO, Duration.ofMinutes(2), Duration.ofMinutes(4)));
        assertThat(env.deadLetters()).hasSize(MANY);
    }

    @Test
    void checkOfAHundredPartitionsThatAreBehindWritesNothing() {
        subscribeToManyPartitions();
        int before = env.faults.count();

        assertThat(check().starts()).hasSize(MANY).doesNotHaveDuplicates();

        assertThat(env.faults.calls().stream().skip(before))
                .noneMatch(StoreCall::isWrite)
                .hasSizeLessThan(MANY + 10);
    }

    private void subscribeToManyPartitions() {
        env = new DeliveryEnvironment(MANY);
        env.subscribe();
        IntStream.range(0, MANY).forEach(partition -> env.append(partition, "r" + partition));
    }

    @ParameterizedTest
    @CsvSource({
        "subscription, a, false",
        "subscription, z, false",
        "subscription, a, true",
        "cursor, a, false",
        "cursor, z, false",
        "cursor, a, true",
        "topic, a, false"
    })
    void unreadableItemStopsNoOtherSubscriptionAndLeavesTheLagUnknown(String kind, String name, boolean isOutOfRange) {
        env.subscribe();
        Topic topic = kind.equals("topic") ? env.log.create("other", 1, Map.of()) : env.log.topic();
        subscribe(topic.name(), name);
        env.append(0, "first");
        env.discardStreamEvents();
        SubscriptionName other = new SubscriptionName(name);
        ItemKey key = switch (kind) {
            case "subscription" -> Subscription.key(topic.id(), other);
            case "cursor" -> SubscriptionCursor.key(new SubscriptionAndPartition(topic.partition(0), other));
            default -> TopicItem.key(topic.name());
        };
        Map<String, ItemValue> damaged = new HashMap<>(
                isOutOfRange ? env.log.items().get(key).orElseThrow().attributes() : Map.of());
        damaged.computeIfPresent("tries", (_, _) -> ItemValue.of(Long.MAX_VALUE));
        env.log.items().put(key, new Item(damaged), List.of());
        env.log.passes(MINUTE);

        Checked checked = check();

        assertThat(checked.starts()).contains(billing());
        assertThat(checked.lag()).isEmpty();
    }

    /** DynamoDB fails a whole request for many heads if it cannot return one of them. */
    @Test
    void headThatTheStoreCannotReturnStopsNoOtherPartitionAndLeavesTheLagUnknown() {
        subscribeToManyPartitions();
        env.discardStreamEvents();
        ItemKey throttled = PartitionHead.key(env.log.topic().partition(7));
        env.faults.fail(call -> call.kind() == StoreCall.CallType.GET_ALL || call.isFor(throttled));

        Checked checked = check();

        assertThat(checked.starts()).hasSize(MANY - 1).doesNotHaveDuplicates();
        assertThat(checked.lag()).isEmpty();
    }

    @Test
    void damagedCursorDoesNotStopTheStartsForAChangedPartition() {
        env.subscribe();
        subscribe(TOPIC, "a");
        SubscriptionAndPartition damaged =
                new SubscriptionAndPartition(billing().partition(), new SubscriptionName("a"));
        env.log.items().put(SubscriptionCursor.key(damaged), new Item(Map.of()), List.of());
        env.append(0, "first");

        env.deliver();

        assertThat(env.calls).containsExactly(List.of("first"));
    }

    @Test
    void unreadableSubscriptionDoesNotKeepTheLeasesOfOthersAfterARestart() {
        env.subscribe();
        env.log
                .items()
                .put(Subscription.key(env.log.topic().id(), new SubscriptionName("a")), new Item(Map.of()), List.of());
        env.append(0, "first");
        env.answer(_ -> {
            throw new IllegalStateException("crash");
        });
        assertThatThrownBy(env::deliver).hasMessage("crash");
        env.answer(_ -> new Response.Handled());

        env.process.subscriptions().releaseLeases();
        env.process.subscriptions().wakeAll(env::run);

        assertThat(env.progress(0).lag()).isZero();
    }

    private void subscribe(TopicName topic, String name) {
        Optional<Integer> usual = Optional.empty();
        value(env.process
                .subscriptions()
                .put(
                        new SubscriptionRequest(
                                topic,
                                name,
                                "other",
                                Optional.empty(),
                                usual,
                                usual,
                                Optional.of(false),
                                Optional.empty(),
                                List.of(),
                                Duration.ZERO),
                        1_000,
                        /* startsPaused= */ false));
    }

    private SubscriptionAndPartition billing() {
        return new SubscriptionAndPartition(
                env.log.topic().partition(0), new SubscriptionName(DeliveryEnvironment.NAME));
    }

    private record Checked(List<SubscriptionAndPartition> starts, Optional<Duration> lag) {}

    private Checked check() {
        List<SubscriptionAndPartition> starts = new ArrayList<>();
        return new Checked(starts, env.process.subscriptions().wakeDueAndMeasureLag(starts::add));
    }
}

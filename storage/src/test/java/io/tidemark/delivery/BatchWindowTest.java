package io.tidemark.delivery;

import static io.tidemark.delivery.DeliveryEnvironment.NAME;
import static io.tidemark.delivery.DeliveryEnvironment.TOPIC;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.RequestDeadline;
import io.tidemark.simulation.PrefixFilter;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsageCounter;
import io.tidemark.topic.SubscriptionAndPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a subscription that waits a minute for a batch of eight records. All times are those of a fake clock. */
final class BatchWindowTest {
    private static final Duration WINDOW = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(500);

    private final StoreUsageCounter meter = new StoreUsageCounter();
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final DeliveryEnvironment env =
            new DeliveryEnvironment(new MeteredItemStore(store.items(), meter), store, 1);
    private final Instant start = env.log.now();

    @BeforeEach
    void subscribe() {
        env.subscribe(List.of("paid"), WINDOW);
        env.append(0, "paid");
    }

    @Test
    void batchThatDoesNotFillIsSentWhenTheWindowEnds() {
        env.duringNextSleep(() -> append(7, "open"));
        env.duringNextSleep(() -> append(2, "paid"));
        env.deliver();

        assertThat(env.calls).extracting(List::size).containsExactly(3);
        assertThat(env.times).containsExactly(start.plus(WINDOW));
    }

    @Test
    void batchThatFillsIsSentAtOnceAndTheRestWaitsAgain() {
        env.duringNextSleep(() -> append(8, "paid"));
        env.deliver();

        assertThat(env.calls).extracting(List::size).containsExactly(8, 1);
        assertThat(env.times).containsExactly(start.plus(POLL), start.plus(POLL).plus(WINDOW));
    }

    @Test
    void waitCostsSixReadUnitsASecondAndOneMoreWrite() {
        StoreUsage before = meter.reading();
        env.deliver();
        StoreUsage cost = meter.reading().minus(before);

        assertThat(cost.itemReads().readUnits()).isBetween(6 * 60L, 6 * 60L + 10);
        assertThat(cost.itemWrites().writeUnits()).isEqualTo(3);
    }

    @Test
    void eachRecordIsReadAndFilteredOnceDuringALongWindow() {
        List<Long> filtered = new ArrayList<>();
        env.process.useFilters(patterns -> PrefixFilter.compile(patterns).map(filter -> record -> {
            filtered.add(record.sourceOffset());
            return filter.test(record);
        }));
        env.subscribe(List.of("paid"), BatchWindow.MAX);
        for (int i = 0; i < 150; i++) {
            env.duringNextSleep(() -> append(1, "open"));
        }
        StoreUsage before = meter.reading();
        env.deliver();

        assertThat(env.calls).containsExactly(List.of("paid"));
        long waitUnits = 6 * BatchWindow.MAX.toSeconds();
        // Each seventh record could fill the batch. It causes a fetch, which also reads the head and the settings.
        assertThat(meter.reading().minus(before).itemReads().readUnits() - waitUnits)
                .isBetween(151L, 151L + 3 * 150 / 7);
        assertThat(filtered).hasSize(151).doesNotHaveDuplicates();
    }

    @Test
    void newFiltersApplyToTheRecordsThatWaitAlready() {
        env.duringNextSleep(() -> append(7, "open"));
        env.duringNextSleep(() -> env.subscribe(List.of("open"), WINDOW));
        env.deliver();

        assertThat(env.calls).containsExactly(Collections.nCopies(7, "open"));
    }

    @Test
    void filtersThatChangeWhileTheBatchFillsApplyToAllItsRecords() {
        env.duringNextSleep(() -> {
            env.subscribe(List.of("open"), WINDOW);
            append(8, "open");
        });
        env.deliver();

        assertThat(env.calls).containsExactly(Collections.nCopies(8, "open"));
    }

    @Test
    void seekDuringTheWaitDropsTheRecordsBeforeIt() {
        env.duringNextSleep(() -> {
            append(1, "paid later");
            value(env.process.subscriptions().seekToOffset(TOPIC, NAME, 0, 1, /* isForwardOnly= */ false));
        });
        env.deliver();

        assertThat(env.calls).containsExactly(List.of("paid later"));
    }

    @Test
    void newRecordsStartNoSecondDeliveryDuringTheWait() {
        List<SubscriptionAndPartition> starts = new ArrayList<>();
        env.duringNextSleep(() -> env.process.subscriptions().wakeAll(starts::add));
        env.deliver();

        assertThat(starts).isEmpty();
    }

    @Test
    void pauseDuringTheWaitPreventsTheCall() {
        env.duringNextSleep(() -> value(env.process.subscriptions().pause(TOPIC, NAME)));
        env.deliver();

        assertThat(env.calls).isEmpty();
        assertThat(env.progress(0).cursor().lease()).isEmpty();
    }

    @Test
    void deletionDuringTheWaitPreventsTheCall() {
        env.duringNextSleep(() -> value(env.process.subscriptions().delete(TOPIC, NAME)));
        env.deliver();

        assertThat(env.calls).isEmpty();
    }

    @Test
    void shorterWindowEndsARunningWait() {
        env.duringNextSleep(() -> env.subscribe(List.of("paid"), Duration.ZERO));
        env.deliver();

        assertThat(env.times).containsExactly(start.plus(POLL));
    }

    @Test
    void retryDoesNotWaitForMoreRecords() {
        append(3, "paid badly");
        env.failFor("paid badly");
        env.deliver();

        assertThat(env.times.subList(0, 4)).containsOnly(start.plus(WINDOW));
    }

    @Test
    void windowEndsBeforeTheDeadlineOfTheDelivery() {
        List<Instant> times = new ArrayList<>();
        SubscriberInvoker invoker = (_, _) -> {
            times.add(env.log.now());
            return new SubscriberInvoker.Response.Handled();
        };
        RequestDeadline deadline = new RequestDeadline(start.plusSeconds(30));

        env.process.subscriptions().wakeAll(id -> env.process.subscriptions().deliver(id, invoker, deadline, _ -> {}));

        assertThat(times).containsExactly(start.plusSeconds(20));
    }

    private void append(int count, String value) {
        env.append(0, Collections.nCopies(count, value).toArray(String[]::new));
    }
}

package io.tidemark.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.record.ExpandingBatches;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsage.ItemReads;
import io.tidemark.store.metered.StoreUsage.ItemWrites;
import io.tidemark.store.metered.StoreUsageCounter;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks how many requests, read units and write units a delivery needs. The table in docs/internals/inner-costs.md contains
 * the same numbers.
 */
final class DeliveryCostTest {
    private final StoreUsageCounter meter = new StoreUsageCounter();
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final DeliveryEnvironment env =
            new DeliveryEnvironment(new MeteredItemStore(store.items(), meter), store, 1);

    @Test
    void deliveryOfABatchCostsTwoWriteUnits() {
        env.subscribe();
        env.append(0, "first");
        env.deliver();
        env.passes(Duration.ofMinutes(5));
        env.append(0, IntStream.range(0, 8).mapToObj(Integer::toString).toArray(String[]::new));

        StoreUsage delivered = cost(env::deliver);
        StoreUsage afterwards = cost(() -> env.passes(Duration.ofMinutes(3)));

        assertThat(env.calls).hasSize(2);
        assertThat(delivered.itemWrites()).as("the lease, and the new offset").isEqualTo(new ItemWrites(2, 0, 0, 0, 2));
        assertThat(delivered.itemReads())
                .as("wake: head and cursors; run: cursor, subscription, head, records, head again")
                .isEqualTo(new ItemReads(6, 1, 7, 7, 0));
        assertThat(afterwards.itemWrites().requests()).isZero();
        assertThat(afterwards.itemReads()).as("three idle minutes").isEqualTo(new ItemReads(6, 6, 12, 12, 0));
    }

    @Test
    void deliveringABacklogCostsOneWriteUnitPerSubscriberCall() {
        env.append(0, IntStream.range(0, 800).mapToObj(Integer::toString).toArray(String[]::new));
        env.subscribe();

        StoreUsage cost = cost(env::deliver);

        assertThat(env.calls).hasSize(100);
        assertThat(cost.itemWrites()).isEqualTo(new ItemWrites(101, 0, 0, 0, 101));
        assertThat(cost.itemReads().readUnits())
                .as("many calls share one fetch")
                .isLessThan(20);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 20_000})
    @Exhaustive
    void tenTimesTheBacklogAllocatesAboutTenTimesAsMuch(int recordsInBatch) {
        env.subscribe();

        long small = allocatedByDelivery(2_000, recordsInBatch);
        long large = allocatedByDelivery(20_000, recordsInBatch);

        assertThat(large).isLessThan(15 * small);
    }

    private long allocatedByDelivery(int records, int recordsInBatch) {
        List<String> values =
                IntStream.range(0, records).mapToObj(Integer::toString).toList();
        for (int from = 0; from < records; from += recordsInBatch) {
            env.append(
                    0,
                    values.subList(from, Math.min(records, from + recordsInBatch))
                            .toArray(String[]::new));
        }
        env.calls.clear();
        long bytes = ExpandingBatches.allocatedBy(env::deliver);
        assertThat(env.calls.stream().flatMap(List::stream).toList()).isEqualTo(values);
        return bytes;
    }

    @Test
    void idleSubscriptionCostsFourReadUnitsPerMinute() {
        env.subscribe();
        env.append(0, "first");
        env.deliver();
        env.passes(Duration.ofMinutes(5));

        StoreUsage idle = cost(() -> env.passes(Duration.ofMinutes(60)));

        assertThat(idle.itemWrites().requests()).isZero();
        assertThat(idle.itemReads())
                .as("subscriptions, topic, head and cursors")
                .isEqualTo(new ItemReads(120, 120, 240, 240, 0));
        assertThat(idle.objectReads().gets()).isZero();
    }

    private StoreUsage cost(Runnable action) {
        StoreUsage before = meter.reading();
        action.run();
        return meter.reading().minus(before);
    }
}

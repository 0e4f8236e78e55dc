package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.RequestDeadline;
import io.tidemark.layout.PartitionHead;
import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.sweep.SweepEnvironment;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DeadlineEnforcingItemStoreTest {
    private static final ItemKey KEY = new ItemKey("P#partition", "C");
    private static final Instant LAST = SweepEnvironment.START;
    private static final List<Consumer<ItemStore>> WRITES = List.of(
            items -> items.put(KEY, new Item(Map.of("n", ItemValue.of(7))), List.of()),
            items -> items.update(
                    KEY,
                    ItemUpdate.builder()
                            .set(AttributePath.of("n"), ItemValue.of(8))
                            .build()),
            items -> items.delete(KEY, List.of()));

    private final LogWithStoreCallCounter log = new LogWithStoreCallCounter(2, 0);

    private ItemStore at(Instant now) {
        return new DeadlineEnforcingItemStore(log.items(), Clock.fixed(now, ZoneOffset.UTC), new RequestDeadline(LAST));
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0})
    void storeAcceptsWritesUntilDeadline(int moreMs) {
        for (Consumer<ItemStore> write : WRITES) {
            StoreUsage cost = log.costOf(() -> write.accept(at(LAST.plusMillis(moreMs))));

            assertThat(cost.itemWrites().requests()).isEqualTo(1);
        }
    }

    @Test
    void writesAfterDeadlineAreRejectedWithoutStoreCall() {
        for (Consumer<ItemStore> write : WRITES) {
            StoreUsage cost = log.costOf(() -> assertThatThrownBy(() -> write.accept(at(LAST.plusMillis(1))))
                    .isInstanceOf(DeadlineEnforcingItemStore.RunTooOldException.class)
                    .hasMessage("item C of P#partition"));

            assertThat(cost.itemWrites().requests()).isZero();
        }
    }

    @Test
    void readingIsStillAllowedAfterTheDeadline() {
        ItemStore late = at(LAST.plusMillis(1));
        ItemKey head = PartitionHead.key(log.env.partition);

        assertThat(late.get(head)).isPresent();
        assertThat(late.query(ItemRangeQuery.ascending(head.partitionKey(), "A", "Z", 9))
                        .entries())
                .hasSizeGreaterThan(1);
    }
}

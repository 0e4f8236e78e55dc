package io.tidemark.store.metered;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ConcurrentRunner;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.ObjectWriter;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.store.metered.StoreUsage.ItemReads;
import io.tidemark.store.metered.StoreUsage.ItemWrites;
import io.tidemark.store.metered.StoreUsage.ObjectReads;
import io.tidemark.store.metered.StoreUsage.ObjectWrites;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MeteredStoreTest {
    private static final ItemKey KEY = new ItemKey("p", "s");
    private static final int OVERHEAD_BYTES = 4 + 2 + 1;
    private static final ItemCondition NEVER = ItemCondition.equal(AttributePath.of("none"), ItemValue.of(1));

    private final EmbeddedStore inner = EmbeddedStore.inMemory();
    private final StoreUsageCounter meter = new StoreUsageCounter();
    private final MeteredItemStore items = new MeteredItemStore(inner.items(), meter);
    private final ObjectStore objects = new MeteredObjectStore(inner.objects(), meter);

    @Test
    void timeOfTheTableCostsAGetWithHalfAReadUnit() {
        items.now(Clock.systemUTC());

        assertThat(meter.reading().itemReads()).isEqualTo(new ItemReads(1, 0, 0, 0, 1));
    }

    @ParameterizedTest
    @CsvSource({"8, 1", "9, 4", "16, 4", "17, 5"})
    void largeUploadCostsAPutForEachPartAndTwoMore(int mebibytes, int puts) {
        Bytes part = Bytes.wrap(new byte[1 << 20]);
        try (ObjectWriter writer = objects.write("large")) {
            IntStream.range(0, mebibytes).forEach(_ -> writer.append(part));
            writer.commitIfAbsent();
        }

        assertThat(meter.reading().objectWrites().puts()).isEqualTo(puts);
    }

    @Test
    void itemReadCostsOneReadUnitForEach4Kb() {
        assertThat(readUnits(0)).isEqualTo(1);
        assertThat(readUnits(4096)).isEqualTo(1);
        assertThat(readUnits(4097)).isEqualTo(2);
        assertThat(readUnits(8193)).isEqualTo(3);
        StoreUsage before = meter.reading();
        assertThat(items.get(new ItemKey("p", "none"))).isEmpty();
        assertThat(meter.reading().minus(before).itemReads()).isEqualTo(new ItemReads(1, 0, 0, 1, 0));
    }

    @Test
    void readingSeveralItemsCostsReadUnitsForEachKey() {
        inner.items().put(KEY, sized(4097), List.of());
        inner.items().put(new ItemKey("p", "t"), sized(100), List.of());

        assertThat(items.getAll(Set.of(KEY, new ItemKey("p", "t"), new ItemKey("p", "none"))))
                .hasSize(2);

        assertThat(meter.reading().itemReads()).isEqualTo(new ItemReads(1, 0, 2, 2 + 1 + 1, 0));
    }

    @Test
    void eventuallyConsistentReadCostsHalf() {
        inner.items().put(KEY, sized(4097), List.of());

        assertThat(items.getAllEventuallyConsistent(Set.of(KEY, new ItemKey("p", "none"))))
                .hasSize(1);

        assertThat(meter.reading().itemReads()).isEqualTo(new ItemReads(1, 0, 1, 0, 2 + 1));
        assertThat(meter.reading().itemReads().chargedUnits()).isEqualTo(1.5);
    }

    @Test
    void itemQueryCostsReadUnitsForItsTotalSize() {
        for (int i = 0; i < 3; i++) {
            inner.items().put(new ItemKey("p", "" + i), sized(3000), List.of());
        }
        assertThat(items.query(ItemRangeQuery.ascending("p", "0", "9", 9)).entries())
                .hasSize(3);
        assertThat(items.query(ItemRangeQuery.ascending("q", "0", "9", 9)).entries())
                .isEmpty();
        assertThat(meter.reading().itemReads()).isEqualTo(new ItemReads(0, 2, 3, 3 + 1, 0));
    }

    @Test
    void itemPutCostsWriteUnitsForLargerOfOldAndNewSize() {
        assertThat(putUnits(1024)).isEqualTo(1);
        assertThat(putUnits(1025)).isEqualTo(2);
        assertThat(putUnits(5000)).isEqualTo(5);
        assertThat(putUnits(100)).isEqualTo(5);
        assertThat(putUnits(100)).isEqualTo(1);
    }

    @Test
    void updateThatShrinksAnItemCostsWriteUnitsForTheOldSize() {
        inner.items().put(KEY, sized(3000), List.of());
        items.get(KEY);
        items.update(KEY, ItemUpdate.builder().remove(AttributePath.of("b")).build());
        items.update(
                KEY,
                ItemUpdate.builder().set(AttributePath.of("b"), ItemValue.of(1)).build());
        assertThat(meter.reading().itemWrites()).isEqualTo(new ItemWrites(0, 2, 0, 0, 3 + 1));
    }

    @Test
    void failedConditionalWriteStillCostsWriteUnits() {
        inner.items().put(KEY, sized(2500), List.of());
        items.update(
                KEY,
                ItemUpdate.builder().when(NEVER).remove(AttributePath.of("b")).build());
        items.put(KEY, Item.EMPTY, List.of(NEVER));
        items.delete(new ItemKey("p", "none"), List.of(NEVER));
        assertThat(meter.reading().itemWrites()).isEqualTo(new ItemWrites(1, 1, 1, 3, 3 + 3 + 1));
        assertThat(meter.reading().itemWrites().requests()).isEqualTo(3);
    }

    @Test
    void deleteCostsWriteUnitsForTheDeletedItem() {
        items.put(KEY, sized(2500), List.of());
        items.delete(KEY, List.of());
        items.delete(KEY, List.of());
        assertThat(meter.reading().itemWrites()).isEqualTo(new ItemWrites(1, 0, 2, 0, 3 + 3 + 1));
    }

    @Test
    void objectRequestsAndTheirBytesAreCounted() {
        objects.putIfAbsent("a", Bytes.utf8("0123456789"));
        objects.putIfAbsent("a", Bytes.utf8("012"));
        try (ObjectWriter writer = objects.write("b")) {
            writer.append(Bytes.utf8("01"));
            writer.append(Bytes.utf8("2345"));
            assertThat(writer.commitIfAbsent()).isTrue();
        }
        objects.get("a", 8, 100);
        objects.get("none", 0, 1);
        objects.list("", "", 9);
        objects.delete(List.of("a", "b", "none"));
        StoreUsage reading = meter.reading();
        assertThat(reading.objectWrites()).isEqualTo(new ObjectWrites(3, 10 + 3 + 6, 3));
        assertThat(reading.objectReads()).isEqualTo(new ObjectReads(2, 2, 1));
    }

    @Test
    void itemRequestsFromConcurrentThreadsAreAllCounted() throws Exception {
        ConcurrentRunner.run(16, thread -> {
            for (int i = 0; i < 100; i++) {
                items.put(new ItemKey("p" + thread, "s"), Item.EMPTY, List.of());
                items.get(new ItemKey("p" + thread, "s"));
            }
            return thread;
        });
        StoreUsage reading = meter.reading();
        assertThat(reading.itemWrites()).isEqualTo(new ItemWrites(1_600, 0, 0, 0, 1_600));
        assertThat(reading.itemReads()).isEqualTo(new ItemReads(1_600, 0, 1_600, 1_600, 0));
    }

    private long readUnits(int bytes) {
        inner.items().put(KEY, sized(bytes), List.of());
        StoreUsage before = meter.reading();
        items.get(KEY);
        return meter.reading().minus(before).itemReads().readUnits();
    }

    private long putUnits(int bytes) {
        StoreUsage before = meter.reading();
        items.put(KEY, sized(bytes), List.of());
        return meter.reading().minus(before).itemWrites().writeUnits();
    }

    /** Returns an item whose size, including its key, is {@code bytes}. */
    private static Item sized(int bytes) {
        byte[] filling = new byte[Math.max(0, bytes - OVERHEAD_BYTES)];
        return new Item(Map.of("b", ItemValue.of(Bytes.wrap(filling))));
    }
}

package io.tidemark.store;

import static io.tidemark.store.ItemCondition.absent;
import static io.tidemark.store.ItemCondition.equal;
import static io.tidemark.store.ItemCondition.listShorterThan;
import static io.tidemark.store.ItemStoreTestMethods.item;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Contract tests for every {@link ItemStore}: concurrent writes to the same item must be atomic. */
interface ItemRaceContract extends ItemStoreTestMethods {
    int THREADS = 64;
    int ROUNDS = 8;

    @Test
    default void concurrentUpdatesOfACounterAndAListAreAtomic() throws Exception {
        given(key("head"), item(Map.of("high", ItemValue.of(0), "tail", ItemValue.Sequence.EMPTY)));
        List<List<Long>> highs = ConcurrentRunner.run(THREADS, thread -> {
            List<Long> seen = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                Bytes reference = Bytes.utf8(thread + "/" + round);
                Item after = appliedItem(items().update(key("head"), appending(reference)));
                seen.add(number(after, "high"));
                assertThat(tail(after)).hasSize((int) number(after, "high"));
                assertThat(tail(after).get((int) number(after, "base"))).isEqualTo(ItemValue.of(reference));
            }
            return seen;
        });
        assertThat(highs.stream().flatMap(List::stream).sorted())
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(1, THREADS * ROUNDS).boxed().toList());
        Item last = items().get(key("head")).orElseThrow();
        assertThat(number(last, "high")).isEqualTo(THREADS * ROUNDS);
        assertThat(tail(last)).hasSize(THREADS * ROUNDS).doesNotHaveDuplicates();
    }

    @Test
    default void onlyOneConditionalPutWinsARace() throws Exception {
        for (long round = 0; round < ROUNDS; round++) {
            long expected = round;
            List<ItemCondition> unchanged = List.of(
                    round == 0 ? absent(AttributePath.of("v")) : equal(AttributePath.of("v"), ItemValue.of(expected)));
            List<Boolean> won = ConcurrentRunner.run(THREADS, thread -> {
                Item next = item(Map.of("v", ItemValue.of(expected + 1), "by", ItemValue.of(thread)));
                return items().put(key("i"), next, unchanged) instanceof ConditionalWriteResult.Applied;
            });
            assertThat(won).containsOnlyOnce(true);
            assertThat(number(items().get(key("i")).orElseThrow(), "by")).isEqualTo(won.indexOf(true));
        }
    }

    @Test
    default void onlyOneConditionalDeleteWinsARace() throws Exception {
        given(key("i"), item(Map.of("v", ItemValue.of(1))));
        List<Boolean> won = ConcurrentRunner.run(
                THREADS,
                _ -> items().delete(key("i"), List.of(equal(AttributePath.of("v"), ItemValue.of(1))))
                        instanceof ConditionalWriteResult.Applied);
        assertThat(won).containsOnlyOnce(true);
        assertThat(items().get(key("i"))).isEmpty();
    }

    @Test
    default void concurrentAppendsWithALengthConditionNeverMakeTheListTooLong() throws Exception {
        int bound = THREADS / 2;
        given(key("i"), item(Map.of("tail", ItemValue.Sequence.EMPTY)));
        List<Boolean> won = ConcurrentRunner.run(THREADS, thread -> {
            ItemUpdate update = ItemUpdate.builder()
                    .when(listShorterThan(AttributePath.of("tail"), bound))
                    .append(AttributePath.of("tail"), List.of(Bytes.utf8("t" + thread)))
                    .build();
            return items().update(key("i"), update) instanceof ConditionalWriteResult.Applied;
        });
        assertThat(won).filteredOn(applied -> applied).hasSize(bound);
        assertThat(tail(items().get(key("i")).orElseThrow())).hasSize(bound).doesNotHaveDuplicates();
    }

    @Test
    default void concurrentWritesToDifferentItemsAreAllApplied() throws Exception {
        ConcurrentRunner.run(THREADS, thread -> {
            ItemKey mine = key("i" + thread);
            given(mine, item(Map.of("n", ItemValue.of(0))));
            for (int round = 1; round <= ROUNDS; round++) {
                items().update(
                                mine,
                                ItemUpdate.builder()
                                        .add(AttributePath.of("n"), 1)
                                        .build());
                assertStored(mine, item(Map.of("n", ItemValue.of(round))));
            }
            return thread;
        });
    }

    private static ItemUpdate appending(Bytes reference) {
        return ItemUpdate.builder()
                .add(AttributePath.of("high"), 1)
                .setFrom(AttributePath.of("base"), AttributePath.of("high"), 0)
                .append(AttributePath.of("tail"), List.of(reference))
                .build();
    }

    private static Item appliedItem(ConditionalWriteResult<Item> outcome) {
        assertThat(outcome).isInstanceOf(ConditionalWriteResult.Applied.class);
        return ((ConditionalWriteResult.Applied<Item>) outcome).item();
    }

    private static long number(Item item, String attribute) {
        return ((ItemValue.Number) item.attribute(attribute).orElseThrow()).value();
    }

    private static List<ItemValue> tail(Item item) {
        return ((ItemValue.Sequence) item.attribute("tail").orElseThrow()).values();
    }
}

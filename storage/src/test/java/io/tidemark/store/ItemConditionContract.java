package io.tidemark.store;

import static io.tidemark.store.ItemCondition.absent;
import static io.tidemark.store.ItemCondition.atLeast;
import static io.tidemark.store.ItemCondition.atMost;
import static io.tidemark.store.ItemCondition.equal;
import static io.tidemark.store.ItemCondition.listShorterThan;
import static io.tidemark.store.ItemStoreTestMethods.conditionFailed;
import static io.tidemark.store.ItemStoreTestMethods.conditionFailedOnMissingItem;
import static io.tidemark.store.ItemStoreTestMethods.dictionary;
import static io.tidemark.store.ItemStoreTestMethods.item;
import static io.tidemark.store.ItemStoreTestMethods.list;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Contract tests for conditional updates, which every {@link ItemStore} must pass. */
interface ItemConditionContract extends ItemStoreTestMethods {
    Item SAMPLE = item(Map.of(
            "n", ItemValue.of(5),
            "t", ItemValue.of("text"),
            "b", ItemValue.of(Bytes.utf8("ab")),
            "l", list("ab", "cd", "ab"),
            "m", dictionary(Map.of("k", ItemValue.of(3), "k.x", list("ab")))));

    List<ItemCondition> TRUE_FOR_SAMPLE = List.of(
            absent(AttributePath.of("none")),
            absent(AttributePath.of("m", "none")),
            absent(AttributePath.of("none", "k")),
            absent(AttributePath.of("n", "k")),
            equal(AttributePath.of("n"), ItemValue.of(5)),
            equal(AttributePath.of("t"), ItemValue.of("text")),
            equal(AttributePath.of("b"), ItemValue.of(Bytes.utf8("ab"))),
            equal(AttributePath.of("l"), list("ab", "cd", "ab")),
            equal(AttributePath.of("m", "k"), ItemValue.of(3)),
            equal(AttributePath.of("m", "k.x"), list("ab")),
            equal(AttributePath.of("m"), dictionary(Map.of("k.x", list("ab"), "k", ItemValue.of(3)))),
            atMost(AttributePath.of("n"), 5),
            atMost(AttributePath.of("n"), 6),
            atMost(AttributePath.of("m", "k"), 3),
            atLeast(AttributePath.of("n"), 5),
            atLeast(AttributePath.of("n"), -6),
            listShorterThan(AttributePath.of("l"), 4),
            listShorterThan(AttributePath.of("m", "k.x"), 2));

    List<ItemCondition> FALSE_FOR_SAMPLE = List.of(
            absent(AttributePath.of("n")),
            absent(AttributePath.of("m")),
            absent(AttributePath.of("m", "k")),
            equal(AttributePath.of("n"), ItemValue.of(4)),
            equal(AttributePath.of("n"), ItemValue.of("5")),
            equal(AttributePath.of("t"), ItemValue.of(Bytes.utf8("text"))),
            equal(AttributePath.of("l"), list("ab", "ab", "cd")),
            equal(AttributePath.of("m", "k"), ItemValue.of(4)),
            equal(AttributePath.of("m"), dictionary(Map.of("k", ItemValue.of(3)))),
            atMost(AttributePath.of("n"), 4),
            atMost(AttributePath.of("m", "k"), 2),
            atMost(AttributePath.of("t"), 9),
            atLeast(AttributePath.of("n"), 6),
            atLeast(AttributePath.of("t"), 0),
            listShorterThan(AttributePath.of("l"), 3),
            listShorterThan(AttributePath.of("l"), 2),
            listShorterThan(AttributePath.of("t"), 9),
            listShorterThan(AttributePath.of("m"), 9));

    List<ItemCondition> FALSE_FOR_MISSING_PATHS = List.of(
            equal(AttributePath.of("none"), ItemValue.of(0)),
            equal(AttributePath.of("none", "k"), ItemValue.of(0)),
            equal(AttributePath.of("m", "none"), ItemValue.of(0)),
            equal(AttributePath.of("none"), ItemValue.Sequence.EMPTY),
            atMost(AttributePath.of("none"), Long.MAX_VALUE),
            atMost(AttributePath.of("m", "none"), Long.MAX_VALUE),
            atLeast(AttributePath.of("none"), Long.MIN_VALUE),
            listShorterThan(AttributePath.of("none"), 9),
            listShorterThan(AttributePath.of("m", "none"), 9));

    @Test
    default void updateIsAppliedIfAllItsConditionsAreTrue() {
        for (ItemCondition condition : TRUE_FOR_SAMPLE) {
            given(key("i"), SAMPLE);
            assertThat(items().update(key("i"), marking(condition)))
                    .as("%s", condition)
                    .isInstanceOf(ConditionalWriteResult.Applied.class);
        }
        given(key("i"), SAMPLE);
        ItemUpdate.Builder all = ItemUpdate.builder().set(AttributePath.of("mark"), ItemValue.of(1));
        TRUE_FOR_SAMPLE.forEach(all::when);
        assertThat(items().update(key("i"), all.build())).isInstanceOf(ConditionalWriteResult.Applied.class);
    }

    @Test
    default void updateWithFalseConditionReturnsStoredItemAndChangesNothing() {
        given(key("i"), SAMPLE);
        for (ItemCondition condition : FALSE_FOR_SAMPLE) {
            assertThat(items().update(key("i"), marking(condition)))
                    .as("%s", condition)
                    .isEqualTo(conditionFailed(SAMPLE));
        }
        assertStored(key("i"), SAMPLE);
    }

    @Test
    default void conditionOnAValueIsFalseIfTheAttributeOrTheItemDoesNotExist() {
        given(key("i"), SAMPLE);
        for (ItemCondition condition : FALSE_FOR_MISSING_PATHS) {
            assertThat(items().update(key("i"), marking(condition)))
                    .as("%s", condition)
                    .isEqualTo(conditionFailed(SAMPLE));
            assertThat(items().update(key("none"), marking(condition)))
                    .as("%s on a missing item", condition)
                    .isEqualTo(conditionFailedOnMissingItem());
        }
        assertThat(items().get(key("none"))).isEmpty();
    }

    @Test
    default void updateChangesNothingIfOneOfItsConditionsIsFalse() {
        given(key("i"), SAMPLE);
        ItemUpdate update = ItemUpdate.builder()
                .when(equal(AttributePath.of("n"), ItemValue.of(5)))
                .when(atMost(AttributePath.of("n"), 4))
                .when(absent(AttributePath.of("none")))
                .add(AttributePath.of("n"), 1)
                .build();
        assertThat(items().update(key("i"), update)).isEqualTo(conditionFailed(SAMPLE));
        assertStored(key("i"), SAMPLE);
    }

    @Test
    default void falseConditionIsReportedEvenIfTheUpdateAddsANumberToAList() {
        given(key("i"), SAMPLE);
        ItemUpdate misfit = ItemUpdate.builder()
                .when(absent(AttributePath.of("n")))
                .add(AttributePath.of("l"), 1)
                .build();
        assertThat(items().update(key("i"), misfit)).isEqualTo(conditionFailed(SAMPLE));
    }

    private static ItemUpdate marking(ItemCondition condition) {
        return ItemUpdate.builder()
                .when(condition)
                .set(AttributePath.of("mark"), ItemValue.of(1))
                .build();
    }
}

package io.tidemark.store;

import static io.tidemark.store.ItemCondition.absent;
import static io.tidemark.store.ItemCondition.equal;
import static io.tidemark.store.ItemStoreTestMethods.applied;
import static io.tidemark.store.ItemStoreTestMethods.conditionFailed;
import static io.tidemark.store.ItemStoreTestMethods.conditionFailedOnMissingItem;
import static io.tidemark.store.ItemStoreTestMethods.dictionary;
import static io.tidemark.store.ItemStoreTestMethods.item;
import static io.tidemark.store.ItemStoreTestMethods.list;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests of {@code put}, {@code delete} and {@code get}. Each implementation of {@link ItemStore} must pass them. */
interface ItemWriteContract extends ItemStoreTestMethods {

    @Test
    default void getOfMissingItemReturnsEmptyResult() {
        assertThat(items().get(key("nobody"))).isEmpty();
    }

    @Test
    default void valuesOfAllTypesAreStoredUnchanged() {
        Item item = item(Map.of(
                "lowest", ItemValue.of(Long.MIN_VALUE),
                "highest", ItemValue.of(Long.MAX_VALUE),
                "zero", ItemValue.of(0),
                "name", ItemValue.of("é € 😀 \"quoted\" \\ \n"),
                "empty text", ItemValue.of(""),
                "bytes", ItemValue.of(Bytes.wrap(new byte[] {0, -1, 127, -128})),
                "no bytes", ItemValue.of(Bytes.EMPTY),
                "list", list("one", "", "one"),
                "map", dictionary(Map.of("k.1", ItemValue.of(7), "k[2]", list("x"), "#", dictionary(Map.of()))),
                "nothing", dictionary(Map.of("list", ItemValue.Sequence.EMPTY, "map", ItemValue.Dictionary.EMPTY))));
        given(key("all"), item);
        assertStored(key("all"), item);
    }

    @Test
    default void itemWithoutAttributesCanBeStored() {
        given(key("bare"), Item.EMPTY);
        assertStored(key("bare"), Item.EMPTY);
    }

    @Test
    default void keysThatDifferOnlyInWhereTheSortKeyBeginsStoreSeparateItems() {
        ItemKey left = new ItemKey(partition() + "a", "b");
        ItemKey right = new ItemKey(partition(), "ab");
        given(left, item(Map.of("n", ItemValue.of(1))));
        given(right, item(Map.of("n", ItemValue.of(2))));
        assertStored(left, item(Map.of("n", ItemValue.of(1))));
        assertStored(right, item(Map.of("n", ItemValue.of(2))));
    }

    @Test
    default void putReplacesTheWholeItem() {
        given(key("i"), item(Map.of("old", ItemValue.of(1), "both", ItemValue.of(2))));
        given(key("i"), item(Map.of("both", ItemValue.of(3))));
        assertStored(key("i"), item(Map.of("both", ItemValue.of(3))));
    }

    @Test
    default void putWithFalseConditionChangesNothing() {
        Item first = item(Map.of("v", ItemValue.of(1)));
        Item second = item(Map.of("v", ItemValue.of(2)));
        List<ItemCondition> isNew = List.of(absent(AttributePath.of("v")));
        assertThat(items().put(key("i"), first, isNew)).isEqualTo(applied(first));
        assertThat(items().put(key("i"), second, isNew)).isEqualTo(conditionFailed(first));
        assertStored(key("i"), first);

        List<ItemCondition> isFirst = List.of(equal(AttributePath.of("v"), ItemValue.of(1)));
        assertThat(items().put(key("i"), second, isFirst)).isEqualTo(applied(second));
        assertThat(items().put(key("i"), first, isFirst)).isEqualTo(conditionFailed(second));
        assertThat(items().put(key("other"), first, isFirst)).isEqualTo(conditionFailedOnMissingItem());
        assertThat(items().get(key("other"))).isEmpty();
    }

    @Test
    default void deleteOfOneItemKeepsOtherItems() {
        given(key("i"), item(Map.of("v", ItemValue.of(1))));
        given(key("j"), item(Map.of("v", ItemValue.of(2))));
        assertThat(items().delete(key("i"), List.of())).isEqualTo(applied(Item.EMPTY));
        assertThat(items().get(key("i"))).isEmpty();
        assertStored(key("j"), item(Map.of("v", ItemValue.of(2))));
    }

    @Test
    default void deleteOfMissingItemSucceeds() {
        assertThat(items().delete(key("none"), List.of())).isEqualTo(applied(Item.EMPTY));
        assertThat(items().delete(key("none"), List.of(absent(AttributePath.of("v")))))
                .isEqualTo(applied(Item.EMPTY));
        assertThat(items().get(key("none"))).isEmpty();
    }

    @Test
    default void deleteWithFalseConditionChangesNothing() {
        Item item = item(Map.of("rev", ItemValue.of("a")));
        given(key("i"), item);
        assertThat(items().delete(key("i"), List.of(equal(AttributePath.of("rev"), ItemValue.of("b")))))
                .isEqualTo(conditionFailed(item));
        assertStored(key("i"), item);
        assertThat(items().delete(key("none"), List.of(equal(AttributePath.of("rev"), ItemValue.of("a")))))
                .isEqualTo(conditionFailedOnMissingItem());
        assertThat(items().delete(key("i"), List.of(equal(AttributePath.of("rev"), ItemValue.of("a")))))
                .isEqualTo(applied(Item.EMPTY));
        assertThat(items().get(key("i"))).isEmpty();
    }

    @Test
    default void writeOfTooLargeItemIsRejected() {
        int overhead = 1024;
        ItemValue fits = ItemValue.of(Bytes.wrap(new byte[ItemSize.MAX_ITEM_BYTES - overhead]));
        ItemValue tooLarge = ItemValue.of(Bytes.wrap(new byte[ItemSize.MAX_ITEM_BYTES]));
        Item large = item(Map.of("b", fits));
        given(key("large"), large);
        assertStored(key("large"), large);
        assertThatThrownBy(() -> items().put(key("large"), item(Map.of("b", tooLarge)), List.of()))
                .isInstanceOf(IllegalArgumentException.class);
        ItemUpdate growth = ItemUpdate.builder()
                .set(AttributePath.of("c"), ItemValue.of(Bytes.wrap(new byte[overhead])))
                .build();
        assertThatThrownBy(() -> items().update(key("large"), growth)).isInstanceOf(IllegalArgumentException.class);
        assertStored(key("large"), large);
    }
}

package io.tidemark.store;

import static io.tidemark.store.ItemCondition.absent;
import static io.tidemark.store.ItemCondition.equal;
import static io.tidemark.store.ItemStoreTestMethods.applied;
import static io.tidemark.store.ItemStoreTestMethods.dictionary;
import static io.tidemark.store.ItemStoreTestMethods.item;
import static io.tidemark.store.ItemStoreTestMethods.list;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Contract tests for every {@link ItemStore}: update actions, such as adding to a number or appending to a list. */
interface ItemUpdateContract extends ItemStoreTestMethods {
    Item HEAD = item(Map.of(
            "high", ItemValue.of(40),
            "tail", list("r1", "r2", "r3"),
            "t", ItemValue.of("text"),
            "po", dictionary(Map.of("a", ItemValue.of(7)))));

    @Test
    default void updateChangesOnlyTheNamedAttributes() {
        assertUpdated(
                ItemUpdate.builder().add(AttributePath.of("high"), 2),
                item(Map.of(
                        "high", ItemValue.of(42),
                        "tail", list("r1", "r2", "r3"),
                        "t", ItemValue.of("text"),
                        "po", dictionary(Map.of("a", ItemValue.of(7))))));
    }

    @Test
    default void updateAppliesAllActions() {
        ItemUpdate.Builder update = ItemUpdate.builder()
                .when(equal(AttributePath.of("high"), ItemValue.of(40)))
                .add(AttributePath.of("high"), -3)
                .append(AttributePath.of("tail"), List.of(Bytes.utf8("r4"), Bytes.utf8("r5")))
                .set(AttributePath.of("po", "b"), ItemValue.of("new"))
                .setFrom(AttributePath.of("po", "a"), AttributePath.of("high"), 0)
                .remove(AttributePath.of("t"))
                .set(AttributePath.of("x"), ItemValue.Sequence.EMPTY);
        assertUpdated(
                update,
                item(Map.of(
                        "high", ItemValue.of(37),
                        "tail", list("r1", "r2", "r3", "r4", "r5"),
                        "po", dictionary(Map.of("a", ItemValue.of(40), "b", ItemValue.of("new"))),
                        "x", ItemValue.Sequence.EMPTY)));
    }

    @Test
    default void updateActionsUseTheValuesFromBeforeTheUpdate() {
        ItemUpdate.Builder update = ItemUpdate.builder()
                .add(AttributePath.of("high"), 5)
                .setFrom(AttributePath.of("base"), AttributePath.of("high"), 0)
                .setFrom(AttributePath.of("po", "x"), AttributePath.of("high"), 7)
                .setFrom(AttributePath.of("was"), AttributePath.of("po", "a"), 0)
                .set(AttributePath.of("po", "a"), ItemValue.of(8))
                .append(AttributePath.of("tail"), List.of(Bytes.utf8("r4"), Bytes.utf8("r5")));
        assertUpdated(
                update,
                item(Map.of(
                        "high", ItemValue.of(45),
                        "base", ItemValue.of(40),
                        "was", ItemValue.of(7),
                        "tail", list("r1", "r2", "r3", "r4", "r5"),
                        "t", ItemValue.of("text"),
                        "po", dictionary(Map.of("a", ItemValue.of(8), "x", ItemValue.of(47))))));
    }

    @Test
    default void removingMoreElementsThanTheListHasLeavesItEmpty() {
        assertUpdated(ItemUpdate.builder().removeFirst(AttributePath.of("tail"), 1), with("tail", list("r2", "r3")));
        assertUpdated(ItemUpdate.builder().removeFirst(AttributePath.of("tail"), 2), with("tail", list("r3")));
        assertUpdated(ItemUpdate.builder().removeFirst(AttributePath.of("tail"), 3), with("tail", list()));
        assertUpdated(ItemUpdate.builder().removeFirst(AttributePath.of("tail"), 4), with("tail", list()));
    }

    @Test
    default void removalOfMissingAttributeChangesNothing() {
        assertUpdated(ItemUpdate.builder().remove(AttributePath.of("none")), HEAD);
        assertUpdated(ItemUpdate.builder().remove(AttributePath.of("po", "none")), HEAD);
        assertUpdated(ItemUpdate.builder().remove(AttributePath.of("po", "a")), with("po", ItemValue.Dictionary.EMPTY));
    }

    @Test
    default void listsAndNumbersInsideAMapCanBeUpdated() {
        given(key("i"), item(Map.of("m", dictionary(Map.of("k 1", list("a", "b"), "other", ItemValue.of(1))))));
        ItemUpdate grow = ItemUpdate.builder()
                .append(AttributePath.of("m", "k 1"), List.of(Bytes.utf8("c")))
                .add(AttributePath.of("m", "other"), 10)
                .build();
        assertThat(items().update(key("i"), grow))
                .isEqualTo(applied(item(
                        Map.of("m", dictionary(Map.of("k 1", list("a", "b", "c"), "other", ItemValue.of(11)))))));
        ItemUpdate shrink = ItemUpdate.builder()
                .removeFirst(AttributePath.of("m", "k 1"), 2)
                .build();
        assertThat(items().update(key("i"), shrink))
                .isEqualTo(applied(item(Map.of("m", dictionary(Map.of("k 1", list("c"), "other", ItemValue.of(11)))))));
    }

    @Test
    default void attributeNamesWithSpecialCharactersAreAccepted() {
        List<String> names = List.of("a.b", "a[0]", "#n", ":v", "size", "and", "name", "a b", "é😀", "0");
        given(key("i"), item(Map.of("m", ItemValue.Dictionary.EMPTY)));
        ItemUpdate.Builder update = ItemUpdate.builder();
        for (String name : names) {
            update.when(absent(AttributePath.of(name))).set(AttributePath.of(name), ItemValue.of(1));
            update.when(absent(AttributePath.of("m", name))).set(AttributePath.of("m", name), ItemValue.of(2));
        }
        assertThat(items().update(key("i"), update.build())).isInstanceOf(ConditionalWriteResult.Applied.class);
        Item item = items().get(key("i")).orElseThrow();
        for (String name : names) {
            assertThat(item.attribute(name)).as(name).contains(ItemValue.of(1));
        }
        assertThat(item.attribute("m"))
                .get()
                .satisfies(map ->
                        assertThat(((ItemValue.Dictionary) map).entries()).containsOnlyKeys(names));
    }

    @Test
    default void updateCreatesMissingItem() {
        ItemUpdate update = ItemUpdate.builder()
                .when(absent(AttributePath.of("v")))
                .set(AttributePath.of("v"), ItemValue.of(1))
                .build();
        Item created = item(Map.of("v", ItemValue.of(1)));
        assertThat(items().update(key("new"), update)).isEqualTo(applied(created));
        assertStored(key("new"), created);
    }

    @Test
    default void updateWithInvalidActionIsRejectedAndChangesNothing() {
        List<ItemUpdate.Builder> misfits = List.of(
                ItemUpdate.builder().add(AttributePath.of("none"), 1),
                ItemUpdate.builder().add(AttributePath.of("t"), 1),
                ItemUpdate.builder().add(AttributePath.of("tail"), 1),
                ItemUpdate.builder().add(AttributePath.of("po", "none"), 1),
                ItemUpdate.builder().append(AttributePath.of("none"), List.of(Bytes.utf8("x"))),
                ItemUpdate.builder().append(AttributePath.of("high"), List.of(Bytes.utf8("x"))),
                ItemUpdate.builder().removeFirst(AttributePath.of("none"), 1),
                ItemUpdate.builder().setFrom(AttributePath.of("x"), AttributePath.of("none"), 0),
                ItemUpdate.builder().setFrom(AttributePath.of("x"), AttributePath.of("po", "none"), 0),
                ItemUpdate.builder().setFrom(AttributePath.of("x"), AttributePath.of("t"), 0),
                ItemUpdate.builder().set(AttributePath.of("none", "x"), ItemValue.of(1)),
                ItemUpdate.builder().set(AttributePath.of("high", "x"), ItemValue.of(1)),
                ItemUpdate.builder().setFrom(AttributePath.of("none", "x"), AttributePath.of("high"), 0),
                ItemUpdate.builder().remove(AttributePath.of("none", "x")),
                ItemUpdate.builder()
                        .set(AttributePath.of("fits"), ItemValue.of(1))
                        .add(AttributePath.of("none"), 1));
        given(key("i"), HEAD);
        for (ItemUpdate.Builder misfit : misfits) {
            ItemUpdate update = misfit.build();
            assertThatThrownBy(() -> items().update(key("i"), update))
                    .as("%s", update.actions())
                    .isInstanceOf(IllegalArgumentException.class);
        }
        assertStored(key("i"), HEAD);
    }

    private void assertUpdated(ItemUpdate.Builder update, Item expected) {
        given(key("i"), HEAD);
        assertThat(items().update(key("i"), update.build())).isEqualTo(applied(expected));
        assertStored(key("i"), expected);
    }

    private static Item with(String attribute, ItemValue value) {
        Map<String, ItemValue> attributes = new HashMap<>(HEAD.attributes());
        attributes.put(attribute, value);
        return item(attributes);
    }
}

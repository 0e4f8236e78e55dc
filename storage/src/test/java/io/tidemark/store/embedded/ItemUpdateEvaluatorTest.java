package io.tidemark.store.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests how the embedded store applies an update to an item. {@link io.tidemark.store.ItemStoreContract} contains the
 * tests that all item stores must pass.
 */
class ItemUpdateEvaluatorTest {
    private static final Item HEAD = new Item(Map.of(
            "high",
            ItemValue.of(100),
            "tail",
            new ItemValue.Sequence(List.of(ItemValue.of(Bytes.utf8("r1")))),
            "px",
            ItemValue.Dictionary.EMPTY,
            "po",
            ItemValue.Dictionary.EMPTY));

    @Test
    void repeatedUpdateIsRejectedIfItsFirstRunMadeItsConditionsFalse() {
        ItemUpdate append = ItemUpdate.builder()
                .when(ItemCondition.equal(AttributePath.of("high"), ItemValue.of(100)))
                .when(ItemCondition.listShorterThan(AttributePath.of("tail"), 2))
                .when(ItemCondition.absent(AttributePath.of("px", "7")))
                .add(AttributePath.of("high"), 3)
                .append(AttributePath.of("tail"), List.of(Bytes.utf8("r2")))
                .set(AttributePath.of("px", "7"), ItemValue.of(Bytes.utf8("state")))
                .setFrom(AttributePath.of("po", "7"), AttributePath.of("high"), 0)
                .build();
        Item after = new Item(Map.of(
                "high", ItemValue.of(103),
                "tail", new ItemValue.Sequence(List.of(ItemValue.of(Bytes.utf8("r1")), ItemValue.of(Bytes.utf8("r2")))),
                "px", new ItemValue.Dictionary(Map.of("7", ItemValue.of(Bytes.utf8("state")))),
                "po", new ItemValue.Dictionary(Map.of("7", ItemValue.of(100)))));
        assertThat(ItemUpdateEvaluator.update(Optional.of(HEAD), append))
                .isEqualTo(new ConditionalWriteResult.Applied<>(after));
        assertThat(ItemUpdateEvaluator.update(Optional.of(after), append))
                .isEqualTo(new ConditionalWriteResult.ConditionFailed<>(Optional.of(after)));
        assertThat(ItemUpdateEvaluator.update(Optional.empty(), append))
                .isEqualTo(new ConditionalWriteResult.ConditionFailed<>(Optional.empty()));
    }

    @Test
    void oneUpdateCanChangeSeveralEntriesOfAMapAttribute() {
        Item before =
                new Item(Map.of("m", new ItemValue.Dictionary(Map.of("a", ItemValue.of(1), "b", ItemValue.of(2)))));
        ItemUpdate update = ItemUpdate.builder()
                .setFrom(AttributePath.of("m", "a"), AttributePath.of("m", "b"), 0)
                .setFrom(AttributePath.of("m", "c"), AttributePath.of("m", "a"), 0)
                .remove(AttributePath.of("m", "b"))
                .build();
        Item after =
                new Item(Map.of("m", new ItemValue.Dictionary(Map.of("a", ItemValue.of(2), "c", ItemValue.of(1)))));
        assertThat(ItemUpdateEvaluator.update(Optional.of(before), update))
                .isEqualTo(new ConditionalWriteResult.Applied<>(after));
    }

    @Test
    void updateDoesNotModifyTheOriginalItem() {
        Item before = new Item(HEAD.attributes());
        ConditionalWriteResult<Item> outcome = ItemUpdateEvaluator.update(
                Optional.of(before),
                ItemUpdate.builder()
                        .add(AttributePath.of("high"), 1)
                        .remove(AttributePath.of("px"))
                        .build());
        assertThat(outcome).isInstanceOf(ConditionalWriteResult.Applied.class);
        assertThat(before).isEqualTo(HEAD);
    }

    @Test
    void additionIsRejectedIfTheSumNeedsMoreThan64Bits() {
        Item highest = new Item(Map.of("n", ItemValue.of(Long.MAX_VALUE)));
        assertThatThrownBy(() -> ItemUpdateEvaluator.update(
                        Optional.of(highest),
                        ItemUpdate.builder().add(AttributePath.of("n"), 1).build()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("n");
    }

    @Test
    void invalidUpdateReportsTheAttributePath() {
        assertThatThrownBy(() -> ItemUpdateEvaluator.update(
                        Optional.of(HEAD),
                        ItemUpdate.builder()
                                .set(AttributePath.of("high", "x"), ItemValue.of(1))
                                .build()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("high.x");
    }

    @Test
    void putWithFalseConditionReturnsCurrentItem() {
        List<ItemCondition> isNew = List.of(ItemCondition.absent(AttributePath.of("high")));
        assertThat(ItemUpdateEvaluator.put(Optional.empty(), HEAD, isNew))
                .isEqualTo(new ConditionalWriteResult.Applied<>(HEAD));
        assertThat(ItemUpdateEvaluator.put(Optional.of(HEAD), Item.EMPTY, isNew))
                .isEqualTo(new ConditionalWriteResult.ConditionFailed<>(Optional.of(HEAD)));
    }
}

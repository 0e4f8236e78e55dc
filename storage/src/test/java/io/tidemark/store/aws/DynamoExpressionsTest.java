package io.tidemark.store.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

class DynamoExpressionsTest {
    private static final AttributePath HIGH = AttributePath.of("high");
    private static final AttributePath TAIL = AttributePath.of("tail");
    private static final AttributePath PRODUCER = AttributePath.of("px", "7");

    private final DynamoExpressions expressions = new DynamoExpressions();

    static List<List<Object>> conditions() {
        return List.of(
                List.of(ItemCondition.absent(HIGH), "attribute_not_exists(#0)"),
                List.of(ItemCondition.absent(PRODUCER), "attribute_not_exists(#0.#1)"),
                List.of(ItemCondition.equal(HIGH, ItemValue.of(5)), "#0 = :0"),
                List.of(ItemCondition.equal(PRODUCER, ItemValue.of("x")), "#0.#1 = :0"),
                List.of(ItemCondition.atMost(HIGH, 9), "#0 <= :0"),
                List.of(ItemCondition.atLeast(HIGH, 9), "#0 >= :0"),
                List.of(ItemCondition.listShorterThan(TAIL, 96), "attribute_type(#0, :0) AND size(#0) < :1"));
    }

    @ParameterizedTest
    @MethodSource("conditions")
    void itemConditionIsTranslatedToDynamoDbSyntax(List<Object> pair) {
        assertThat(expressions.conditions(List.of((ItemCondition) pair.get(0)))).contains((String) pair.get(1));
    }

    static List<List<Object>> actions() {
        return List.of(
                List.of(ItemUpdate.builder().add(HIGH, 3), "SET #0 = #0 + :0"),
                List.of(ItemUpdate.builder().append(TAIL, List.of(Bytes.utf8("r"))), "SET #0 = list_append(#0, :0)"),
                List.of(ItemUpdate.builder().set(PRODUCER, ItemValue.of(3)), "SET #0.#1 = :0"),
                List.of(ItemUpdate.builder().setFrom(PRODUCER, HIGH, 4), "SET #0.#1 = #2 + :0"),
                List.of(ItemUpdate.builder().remove(PRODUCER), "REMOVE #0.#1"),
                List.of(ItemUpdate.builder().removeFirst(TAIL, 3), "REMOVE #0[2], #0[1], #0[0]"));
    }

    @ParameterizedTest
    @MethodSource("actions")
    void updateActionIsTranslatedToDynamoDbSyntax(List<Object> pair) {
        assertThat(expressions.actions(
                        ((ItemUpdate.Builder) pair.get(0)).build().actions()))
                .isEqualTo(pair.get(1));
    }

    @Test
    void sameNameOrValueGetsTheSameDynamoDbPlaceholder() {
        ItemUpdate update = ItemUpdate.builder()
                .when(ItemCondition.equal(AttributePath.of("v"), ItemValue.of(1)))
                .when(ItemCondition.listShorterThan(TAIL, 96))
                .when(ItemCondition.absent(AttributePath.of("closed", "a")))
                .add(HIGH, 1)
                .append(TAIL, List.of(Bytes.utf8("r")))
                .removeFirst(AttributePath.of("old"), 2)
                .setFrom(AttributePath.of("po", "a"), HIGH, 1)
                .remove(AttributePath.of("px", "a"))
                .build();
        assertThat(expressions.actions(update.actions()))
                .isEqualTo(
                        "SET #0 = #0 + :0, #1 = list_append(#1, :1), #3.#4 = #0 + :0" + " REMOVE #2[1], #2[0], #5.#4");
        assertThat(expressions.conditions(update.conditions()))
                .contains("#6 = :0 AND attribute_type(#1, :2) AND size(#1) < :3 AND attribute_not_exists(#7.#4)");
        assertThat(expressions.names())
                .contains(Map.of(
                        "#0", "high", "#1", "tail", "#2", "old", "#3", "po", "#4", "a", "#5", "px", "#6", "v", "#7",
                        "closed"));
        assertThat(expressions.values())
                .contains(Map.of(
                        ":0", AttributeValue.fromN("1"),
                        ":1", AttributeValue.fromL(List.of(DynamoItemConverter.of(Bytes.utf8("r")))),
                        ":2", AttributeValue.fromS("L"),
                        ":3", AttributeValue.fromN("96")));
    }

    @Test
    void numberAndStringNeverShareAPlaceholder() {
        List<ItemCondition> both =
                List.of(ItemCondition.equal(HIGH, ItemValue.of(1)), ItemCondition.equal(TAIL, ItemValue.of("1")));
        assertThat(expressions.conditions(both)).contains("#0 = :0 AND #1 = :1");
    }

    @Test
    void emptyConditionListCreatesNoDynamoDbExpression() {
        assertThat(expressions.conditions(List.of())).isEmpty();
        assertThat(expressions.names()).isEmpty();
        assertThat(expressions.values()).isEmpty();
    }
}

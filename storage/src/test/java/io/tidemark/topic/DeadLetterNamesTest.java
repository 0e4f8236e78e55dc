package io.tidemark.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DeadLetterNamesTest {
    @Test
    void nameForASubscriptionOfATopicWithDotsIdentifiesItsOwner() {
        String name = DeadLetterNames.forSubscription("orders.eu", "billing");

        assertThat(name).isEqualTo("orders.eu.billing.dead");
        assertThat(DeadLetterNames.ownerOf(name)).contains(new DeadLetterNames.Owner("orders.eu", "billing"));
    }

    @Test
    void namesForFurtherQueuesAreValidAndDoNotCollide() {
        String longName = "t".repeat(TopicName.MAX_LENGTH - 1);
        Set<String> seen = new HashSet<>(Set.of("dlq_a_b", "dlq_a_b_c"));
        for (String group : List.of("a", "a.b", "a_b")) {
            for (String topic : List.of("b", "c", "b.c", "b_c", "b.dead", longName + "1", longName + "2")) {
                String groupsTopic = DeadLetterNames.forGroup(group);
                String name = new TopicName(DeadLetterNames.forFurtherQueue(groupsTopic, group, topic)).value();

                assertThat(name).startsWith("dlq." + group + ".");
                assertThat(seen.add(name.replace('.', '_'))).as(name).isTrue();
                assertThat(DeadLetterNames.isForFurtherQueue(name, groupsTopic)).isTrue();
                assertThat(DeadLetterNames.isForSubscription(name)).isFalse();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "orders.dead", "orders..dead", "dlq.workers"})
    void otherNameHasNoOwner(String name) {
        assertThat(DeadLetterNames.ownerOf(name)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "dlq.workers, true",
        "dlq.workers.orders, true",
        "orders.billing.dead, true",
        "orders.billing.dead.alerts.dead, true",
        "orders.eu.billing.dead, false",
        "orders2.billing.dead, false",
        "orders.dead, false",
        "orders, false"
    })
    void onlyTopicsOfQueuesAndOfItsOwnSubscriptionsCanHoldRecordsOfATopic(String name, boolean expected) {
        assertThat(DeadLetterNames.canHoldRecordsOf(name, "orders")).isEqualTo(expected);
    }
}

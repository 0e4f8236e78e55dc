package io.tidemark.topic;

import static org.assertj.core.api.Assertions.assertThat;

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

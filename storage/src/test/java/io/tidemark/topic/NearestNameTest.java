package io.tidemark.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NearestNameTest {
    private static final List<String> NAMES =
            List.of("orders-eu", "orders", "borders", "billing", "read", "a", "shop.events");

    @ParameterizedTest
    @CsvSource({
        "biling, billing",
        "billling, billing",
        "raed, read",
        "ORDERS, orders",
        "ordres, orders",
        "orders_eu, orders-eu",
        "ord, orders",
        "events, shop.events",
        "billing-service, billing",
        "payments, ''",
        "b, ''",
        "'', ''"
    })
    void slipOrPartFindsItsName(String typed, String name) {
        assertThat(NearestName.find(typed, NAMES).orElse("")).isEqualTo(name);
    }

    @ParameterizedTest
    @CsvSource({"ordres, true", "order, true", "offers, false", "orders-of-last-year, false", "orders, false"})
    void newNameGetsAHintOnlyIfItIsVeryNear(String typed, boolean hasHint) {
        assertThat(NearestName.hintForNew(typed, NAMES)).isEqualTo(hasHint ? " Did you mean orders?" : "");
    }

    @Test
    void nameThatExistsGetsNoHint() {
        assertThat(NearestName.hint("orders", NAMES)).isEmpty();
        assertThat(NearestName.hint("order", NAMES)).isEqualTo(" Did you mean orders?");
    }
}

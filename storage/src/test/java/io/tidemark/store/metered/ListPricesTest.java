package io.tidemark.store.metered;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

final class ListPricesTest {
    private static final int MILLION = 1_000_000;

    @Test
    void fixedCapacityLowersOnlyThePriceOfTheTable() {
        StoreUsage usage = new StoreUsage(
                new StoreUsage.ItemReads(0, 0, 0, MILLION, 0),
                new StoreUsage.ItemWrites(0, 0, 0, 0, MILLION),
                new StoreUsage.ObjectReads(MILLION, 0, 0),
                new StoreUsage.ObjectWrites(MILLION, 0, 0));

        assertThat(ListPrices.dollars(usage)).isCloseTo(0.625 + 0.125 + 0.40 + 5.00, within(1e-9));
        assertThat(ListPrices.dollarsWithFixedCapacity(usage))
                .isCloseTo((0.1806 + 0.0361) / 0.75 + 0.40 + 5.00, within(1e-3));
    }
}

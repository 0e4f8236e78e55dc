package io.tidemark.benchmarks.bill;

import io.tidemark.store.metered.ListPrices;
import io.tidemark.store.metered.StoreUsage;

/** The dollars for some requests, with a table on demand and with a fixed capacity. */
record Price(double onDemand, double fixedCapacity) {
    static final Price ZERO = new Price(0, 0);

    static Price of(StoreUsage usage) {
        return new Price(ListPrices.dollars(usage), ListPrices.dollarsWithFixedCapacity(usage));
    }

    Price plus(Price other) {
        return new Price(onDemand + other.onDemand, fixedCapacity + other.fixedCapacity);
    }

    Price times(double factor) {
        return new Price(onDemand * factor, fixedCapacity * factor);
    }
}

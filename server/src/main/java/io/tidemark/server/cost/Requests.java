package io.tidemark.server.cost;

import io.tidemark.store.metered.ListPrices;
import io.tidemark.store.metered.StoreUsage;
import java.time.Duration;

/**
 * What AWS charges for: units of the table, and requests to the bucket. The numbers are totals, or rates a second.
 *
 * @param puts the puts and the lists, which have the same price
 */
record Requests(double writeUnits, double readUnits, double puts, double gets) {
    static final Requests NONE = new Requests(0, 0, 0, 0);

    static Requests of(StoreUsage usage) {
        return new Requests(
                (double) usage.itemWrites().writeUnits(),
                usage.itemReads().chargedUnits(),
                (double) (usage.objectWrites().puts() + usage.objectReads().lists()),
                (double) usage.objectReads().gets());
    }

    Requests plus(Requests other) {
        return new Requests(
                writeUnits + other.writeUnits, readUnits + other.readUnits, puts + other.puts, gets + other.gets);
    }

    Requests times(double factor) {
        return new Requests(writeUnits * factor, readUnits * factor, puts * factor, gets * factor);
    }

    /** Returns the higher value of each kind. */
    Requests max(Requests other) {
        return new Requests(
                Math.max(writeUnits, other.writeUnits),
                Math.max(readUnits, other.readUnits),
                Math.max(puts, other.puts),
                Math.max(gets, other.gets));
    }

    /** Returns the price of a month at these rates, on demand. */
    double dollarsPerMonth() {
        return tableDollarsPerMonth() + ListPrices.perMonth(ListPrices.bucket(puts, gets), Duration.ofSeconds(1));
    }

    double tableDollarsPerMonth() {
        return ListPrices.perMonth(ListPrices.onDemand(writeUnits, readUnits), Duration.ofSeconds(1));
    }
}

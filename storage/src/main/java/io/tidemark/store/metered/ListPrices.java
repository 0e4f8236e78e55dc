package io.tidemark.store.metered;

import java.time.Duration;

/** AWS's list prices for requests to DynamoDB on demand and to S3 Standard, in us-east-1. See docs/cost.md. */
public final class ListPrices {
    /** The month of AWS's price calculator. */
    public static final Duration MONTH = Duration.ofHours(730);

    // Dollars for one million.
    private static final double WRITE_UNITS = 0.625;
    private static final double READ_UNITS = 0.125;
    private static final double OBJECT_PUTS_AND_LISTS = 5.00;
    private static final double OBJECT_GETS = 0.40;

    private ListPrices() {}

    /** Returns the price of these requests in US dollars. Storage and data transfer are not included. */
    public static double dollars(StoreUsage usage) {
        return (usage.itemWrites().writeUnits() * WRITE_UNITS
                        + usage.itemReads().chargedUnits() * READ_UNITS
                        + (usage.objectWrites().puts() + usage.objectReads().lists()) * OBJECT_PUTS_AND_LISTS
                        + usage.objectReads().gets() * OBJECT_GETS)
                / 1e6;
    }

    /** Returns what a month costs if each {@code period} costs these dollars. */
    public static double perMonth(double dollars, Duration period) {
        return dollars * MONTH.toMillis() / period.toMillis();
    }
}

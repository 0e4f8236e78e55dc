package io.tidemark.store.metered;

import java.time.Duration;

/** AWS's list prices for DynamoDB and for requests to S3 Standard, in us-east-1. See docs/reference/prices.md. */
public final class ListPrices {
    /** The month of AWS's price calculator. */
    public static final Duration MONTH = Duration.ofHours(730);

    /** The part of a fixed capacity that clients should use at their peak. The rest is for maintenance. */
    public static final double ADVISED_USE = 0.75;

    // Dollars for one million.
    private static final double WRITE_UNITS = 0.625;
    private static final double READ_UNITS = 0.125;
    private static final double OBJECT_PUTS_AND_LISTS = 5.00;
    private static final double OBJECT_GETS = 0.40;

    // Dollars for one hour of a fixed capacity of one unit a second.
    private static final double WRITE_CAPACITY = 0.00065;
    private static final double READ_CAPACITY = 0.00013;

    private ListPrices() {}

    /** Returns the price of these requests in US dollars. Storage and data transfer are not included. */
    public static double dollars(StoreUsage usage) {
        return onDemand(
                        (double) usage.itemWrites().writeUnits(),
                        usage.itemReads().chargedUnits())
                + bucket(usage);
    }

    /** Works like {@link #dollars}, for a table whose fixed capacity is used to {@link #ADVISED_USE}. */
    public static double dollarsWithFixedCapacity(StoreUsage usage) {
        double perMonth = fixedCapacityPerMonth(
                (double) usage.itemWrites().writeUnits(), usage.itemReads().chargedUnits());
        return perMonth / MONTH.toSeconds() / ADVISED_USE + bucket(usage);
    }

    /** Returns the price of these units of a table on demand. */
    public static double onDemand(double writeUnits, double readUnits) {
        return (writeUnits * WRITE_UNITS + readUnits * READ_UNITS) / 1e6;
    }

    /** Returns the price of a month of this fixed capacity, in units a second. */
    public static double fixedCapacityPerMonth(double writeUnits, double readUnits) {
        return (writeUnits * WRITE_CAPACITY + readUnits * READ_CAPACITY) * MONTH.toHours();
    }

    /** Returns the price of these requests to the bucket. A list costs as much as a put. */
    public static double bucket(double putsAndLists, double gets) {
        return (putsAndLists * OBJECT_PUTS_AND_LISTS + gets * OBJECT_GETS) / 1e6;
    }

    private static double bucket(StoreUsage usage) {
        return bucket(
                (double) (usage.objectWrites().puts() + usage.objectReads().lists()),
                (double) usage.objectReads().gets());
    }

    /** Returns what a month costs if each {@code period} costs these dollars. */
    public static double perMonth(double dollars, Duration period) {
        return dollars * MONTH.toMillis() / period.toMillis();
    }
}

package io.tidemark.server.cost;

import io.tidemark.cluster.cost.CostCause;
import io.tidemark.store.metered.ListPrices;

/** A fixed capacity of the table, in units a second. */
record FixedCapacity(long writeUnits, long readUnits) {
    /** The Terraform module accepts no less. */
    private static final long MIN_UNITS = 5;

    /**
     * Maintenance deletes each small upload, for as many units as it has cost. With this many times their rate, it needs
     * a quarter of the day. A function that ran all day would cost more than these units.
     */
    private static final int SPARE_FOR_SMALL_UPLOADS = 4;

    /** Returns the capacity for servers with these rates, and for the maintenance of what they write. */
    static FixedCapacity advisedFor(Requests peak, RequestsByCause mean) {
        double writes = Math.max(
                peak.writeUnits() / ListPrices.ADVISED_USE,
                peak.writeUnits()
                        + SPARE_FOR_SMALL_UPLOADS
                                * mean.of(CostCause.SMALL_UPLOADS).writeUnits());
        // Servers read little of what they write, but maintenance reads all pages and small uploads.
        double reads = Math.max(peak.readUnits() / ListPrices.ADVISED_USE, writes / 2);
        return new FixedCapacity(whole(writes), whole(reads));
    }

    private static long whole(double units) {
        // Rates are not exact, and 80.0000001 must not become 81.
        return Math.max(MIN_UNITS, (long) Math.ceil(units - 0.001));
    }

    double dollarsPerMonth() {
        return ListPrices.fixedCapacityPerMonth((double) writeUnits, (double) readUnits);
    }
}

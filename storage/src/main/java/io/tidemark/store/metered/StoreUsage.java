package io.tidemark.store.metered;

import java.time.Duration;

/**
 * How many requests the stores got, and how much data they read and wrote. All numbers are totals since the
 * {@link StoreUsageCounter} was created. {@link #minus} computes the usage between two readings.
 */
public record StoreUsage(
        ItemReads itemReads, ItemWrites itemWrites, ObjectReads objectReads, ObjectWrites objectWrites) {

    /**
     * Totals for the requests that read items.
     *
     * @param gets number of get requests; one request can read several items
     * @param queries number of query requests; a long range needs several
     * @param returned number of items that the requests returned
     * @param readUnits number of DynamoDB's read capacity units. A request needs one unit for each 4 KB that it reads,
     *     and at least one unit.
     * @param halfReadUnits the same for eventually consistent reads, which cost half. They are not in {@code readUnits}.
     */
    public record ItemReads(long gets, long queries, long returned, long readUnits, long halfReadUnits) {

        /** Returns the read units that DynamoDB charges for both kinds of reads. */
        public double chargedUnits() {
            return readUnits + halfReadUnits / 2.0;
        }

        ItemReads minus(ItemReads earlier) {
            return new ItemReads(
                    gets - earlier.gets,
                    queries - earlier.queries,
                    returned - earlier.returned,
                    readUnits - earlier.readUnits,
                    halfReadUnits - earlier.halfReadUnits);
        }
    }

    /**
     * Totals for the requests that write items.
     *
     * @param puts number of put requests
     * @param updates number of update requests
     * @param deletes number of delete requests
     * @param conditionsFailed number of requests that changed nothing because a condition was false
     * @param writeUnits number of DynamoDB's write capacity units. A request needs one unit for each KB of the item,
     *     rounded up. If its size changes, the larger size counts. A request with a false condition costs the same.
     */
    public record ItemWrites(long puts, long updates, long deletes, long conditionsFailed, long writeUnits) {
        /** Returns the total number of puts, updates and deletes. */
        public long requests() {
            return puts + updates + deletes;
        }

        ItemWrites minus(ItemWrites earlier) {
            return new ItemWrites(
                    puts - earlier.puts,
                    updates - earlier.updates,
                    deletes - earlier.deletes,
                    conditionsFailed - earlier.conditionsFailed,
                    writeUnits - earlier.writeUnits);
        }
    }

    /**
     * Totals for the requests that read or list objects.
     *
     * @param gets number of get requests
     * @param bytes number of bytes that the get requests returned
     * @param lists number of list requests
     */
    public record ObjectReads(long gets, long bytes, long lists) {
        ObjectReads minus(ObjectReads earlier) {
            return new ObjectReads(gets - earlier.gets, bytes - earlier.bytes, lists - earlier.lists);
        }
    }

    /**
     * Totals for the requests that write or delete objects.
     *
     * @param puts number of requests that write objects, including failed ones. An upload in parts needs several.
     * @param bytes number of bytes that were written, including failed or unfinished writes
     * @param deletes number of keys in delete requests
     */
    public record ObjectWrites(long puts, long bytes, long deletes) {
        ObjectWrites minus(ObjectWrites earlier) {
            return new ObjectWrites(puts - earlier.puts, bytes - earlier.bytes, deletes - earlier.deletes);
        }
    }

    /** Returns what a month costs in US dollars, at {@link ListPrices}, if each {@code period} has this usage. */
    public double dollarsPerMonth(Duration period) {
        return ListPrices.perMonth(ListPrices.dollars(this), period);
    }

    /** Returns the usage since the {@code earlier} totals were taken. */
    public StoreUsage minus(StoreUsage earlier) {
        return new StoreUsage(
                itemReads.minus(earlier.itemReads),
                itemWrites.minus(earlier.itemWrites),
                objectReads.minus(earlier.objectReads),
                objectWrites.minus(earlier.objectWrites));
    }
}

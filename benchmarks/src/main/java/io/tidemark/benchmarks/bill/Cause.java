package io.tidemark.benchmarks.bill;

/** Why a request to a store was made. */
enum Cause {
    UPLOADS("uploads to S3"),
    SMALL_UPLOADS("small uploads to the table"),
    APPENDS("head updates for batches"),
    MARKERS("head updates for markers"),
    SEALS("seals"),
    TRANSACTIONS("state of transactions"),
    POLLS("polls"),
    READS("other reads"),
    TIMERS("heartbeat, leaders of groups, list of topics"),
    SCHEDULE("lag monitor and maintenance queue"),
    MERGED_DATA("merge: reads and deleted pages"),
    MERGED_PARTITIONS("merge: segments and visits"),
    SWEPT_OBJECTS("sweep: objects"),
    SWEPT_PARTITIONS("sweep: partitions");

    private final String text;

    Cause(String text) {
        this.text = text;
    }

    String text() {
        return text;
    }
}

package io.tidemark.cluster.cost;

/** Why a request to a store was made. The names are part of the HTTP API. */
public enum CostCause {
    UPLOADS("uploads to the bucket"),
    SMALL_UPLOADS("small uploads to the table"),
    APPENDS("head updates for batches"),
    MARKERS("head updates for markers"),
    SEALS("seals"),
    TRANSACTIONS("state of transactions"),
    POLLS("polls of waiting consumers"),
    TABLE_READS("other reads of the table"),
    BUCKET_READS("reads of the bucket"),
    CLUSTER("lists of servers, topics and users"),
    SCHEMAS("the schema registry"),
    OTHER_WRITES("other writes to the table");

    private final String description;

    CostCause(String description) {
        this.description = description;
    }

    public String description() {
        return description;
    }
}

package io.tidemark.maintenance;

import java.util.Arrays;
import java.util.Optional;

/** Names of the maintenance steps, in the order in which they run. Requests and reports contain these names. */
public enum MaintenanceStepName {
    END_TRANSACTIONS("end-transactions"),
    SEAL("seal"),
    RETENTION("retention"),
    REBUILD_INDEX("rebuild-index"),
    REMOVE("remove"),
    MERGE("merge"),
    ERASE("erase"),
    COMPACT("compact"),
    JOIN("join"),
    INDEX_KEYS("index-keys"),
    OFFLOAD_PRODUCERS("offload-producers"),
    ADD_PLACES("add-places"),
    RECOUNT_SIZE("recount-size"),
    PURGE("purge"),
    SWEEP("sweep");

    private final String text;

    MaintenanceStepName(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }

    /** Returns whether this step deletes segments or pages that a rebuild of the time index may still have to read. */
    boolean waitsForIndex() {
        return this == REMOVE || this == MERGE || this == JOIN;
    }

    public static Optional<MaintenanceStepName> parse(String text) {
        return Arrays.stream(values()).filter(name -> name.text.equals(text)).findFirst();
    }
}

package io.tidemark.api.invocation;

import io.tidemark.queue.QueueEvent;
import java.util.Optional;

/**
 * The values that are measured in each Lambda invocation. Values with a unit become CloudWatch metrics, which cost
 * money. Values without a unit are only logged.
 */
public enum InvocationMetric {
    REQUESTS("Requests"),
    /** Number of errors. If some records of a request fail, each of them counts as one error. */
    ERRORS("Errors", Unit.COUNT),
    /** Duration of the invocation in milliseconds. */
    LATENCY("Latency"),
    COLD_STARTS("ColdStarts", Unit.COUNT),
    BYTES_IN("BytesIn"),
    BYTES_OUT("BytesOut"),
    /** Number of records that were appended or read. */
    RECORDS("Records", Unit.COUNT),
    READ_UNITS("ReadUnits"),
    WRITE_UNITS("WriteUnits"),
    OBJECT_READS("ObjectReads"),
    OBJECT_WRITES("ObjectWrites"),
    /** Number of writes to DynamoDB that were rejected because their condition was false. */
    CONFLICTS("Conflicts", Unit.COUNT),
    /**
     * Number of batches in the longest tail (a partition's list of newest batches) that a produce request saw. A
     * growing value means that tails are not moved into pages ("sealed") fast enough.
     */
    SEAL_LAG("SealLag", Unit.COUNT),
    MAINTENANCE_SKIPPED("MaintenanceSkipped", Unit.COUNT),
    MAINTENANCE_FAILED("MaintenanceFailed", Unit.COUNT),
    /** Number of partitions that still needed maintenance when a maintenance run had no time left. */
    MAINTENANCE_LEFT_DUE("MaintenanceLeftDue", Unit.COUNT),
    /** How long the oldest entry of the maintenance queue had been due when the run began. */
    MAINTENANCE_LAG("MaintenanceLag", Unit.SECONDS),
    /**
     * How long the oldest unmerged page has waited to be merged into a segment. Includes only the partitions that this
     * maintenance run has processed.
     */
    MERGE_LAG("MergeLag", Unit.SECONDS),
    /** Total size in bytes of the unused objects that maintenance has deleted. */
    GARBAGE_BYTES("GarbageBytes"),
    /** Number of partitions in which this maintenance run has kept records that a table has not copied yet. */
    TABLE_HOLDS("TableHolds", Unit.COUNT),
    /** The highest {@code lag_seconds} of all subscriptions. It is also sent if it is zero: its alarm needs each value. */
    SUBSCRIPTION_LAG("SubscriptionLag", Unit.SECONDS),
    SUBSCRIPTION_FAILED_CALLS("SubscriptionFailedCalls", Unit.COUNT),
    SUBSCRIPTION_DEAD_LETTERS("SubscriptionDeadLetters", Unit.COUNT),
    SUBSCRIPTION_SKIPPED_OFFSETS("SubscriptionSkippedOffsets", Unit.COUNT),
    QUEUE_ACCEPTED("QueueAccepted", Unit.COUNT),
    QUEUE_RELEASED("QueueReleased", Unit.COUNT),
    QUEUE_REJECTED("QueueRejected", Unit.COUNT),
    QUEUE_RENEWED("QueueRenewed", Unit.COUNT),
    QUEUE_EXPIRED_LOCKS("QueueExpiredLocks", Unit.COUNT),
    QUEUE_SKIPPED_OFFSETS("QueueSkippedOffsets", Unit.COUNT),
    QUEUE_DEAD_LETTERS("QueueDeadLetters", Unit.COUNT),
    TABLE_ROWS("TableRows", Unit.COUNT),
    TABLE_ROWS_WITH_ERROR("TableRowsWithError", Unit.COUNT),
    TABLE_MISSED_OFFSETS("TableMissedOffsets", Unit.COUNT),
    TABLES_FAILED("TablesFailed", Unit.COUNT),
    /** 1 if the time of a run for tables ended before its work. */
    TABLES_OUT_OF_TIME("TablesOutOfTime", Unit.COUNT);

    /** The unit of a CloudWatch metric. */
    public enum Unit {
        COUNT("Count"),
        SECONDS("Seconds");

        private final String text;

        Unit(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }
    }

    private final String fieldName;
    private final Optional<Unit> unit;

    InvocationMetric(String fieldName) {
        this.fieldName = fieldName;
        this.unit = Optional.empty();
    }

    InvocationMetric(String fieldName, Unit unit) {
        this.fieldName = fieldName;
        this.unit = Optional.of(unit);
    }

    public static InvocationMetric of(QueueEvent event) {
        return switch (event) {
            case ACCEPTED -> QUEUE_ACCEPTED;
            case RELEASED -> QUEUE_RELEASED;
            case REJECTED -> QUEUE_REJECTED;
            case RENEWED -> QUEUE_RENEWED;
            case EXPIRED -> QUEUE_EXPIRED_LOCKS;
            case SKIPPED -> QUEUE_SKIPPED_OFFSETS;
            case DEAD_LETTER -> QUEUE_DEAD_LETTERS;
        };
    }

    public String fieldName() {
        return fieldName;
    }

    /** Returns the unit of the CloudWatch metric; absent if the value is only logged, and is not a metric. */
    public Optional<Unit> unit() {
        return unit;
    }
}

package io.tidemark.api.invocation;

import io.tidemark.queue.QueueEvent;
import java.util.Optional;

/**
 * The values that are measured in each Lambda invocation. Values with a unit become CloudWatch metrics, which cost
 * money. Values without a unit are only logged. docs/generate.py copies the comment of each value into the manual.
 */
public enum InvocationMetric {
    /** 1 for each call. */
    REQUESTS("Requests"),
    /** Number of errors. If some records of a request fail, each of them counts as one error. */
    ERRORS("Errors", Unit.COUNT),
    /** Duration of the invocation in milliseconds. */
    LATENCY("Latency"),
    /** Number of first calls of a process. */
    COLD_STARTS("ColdStarts", Unit.COUNT),
    /** Size of the body of the request, before base64 encoding. */
    BYTES_IN("BytesIn"),
    /** Size of the body of the answer, before base64 encoding. */
    BYTES_OUT("BytesOut"),
    /** Number of records that were appended or read. */
    RECORDS("Records", Unit.COUNT),
    /** Read units of DynamoDB, calculated from the sizes of items. */
    READ_UNITS("ReadUnits"),
    /** Write units of DynamoDB, calculated from the sizes of items. */
    WRITE_UNITS("WriteUnits"),
    /** Number of GET requests to the bucket. */
    OBJECT_READS("ObjectReads"),
    /** Number of PUT requests to the bucket. */
    OBJECT_WRITES("ObjectWrites"),
    /** Number of writes to DynamoDB that were rejected because their condition was false. */
    CONFLICTS("Conflicts", Unit.COUNT),
    /**
     * Number of batches in the longest tail (a partition's list of newest batches) that a produce request saw.
     * Above 32, the step {@code seal} is too slow. At 128, appends wait.
     */
    SEAL_LAG("SealLag", Unit.COUNT),
    /** Number of steps that another run had already done. */
    MAINTENANCE_SKIPPED("MaintenanceSkipped", Unit.COUNT),
    /** Number of steps that failed. */
    MAINTENANCE_FAILED("MaintenanceFailed", Unit.COUNT),
    /** Number of partitions that still needed maintenance when a run had no time left, or the table throttled. */
    MAINTENANCE_LEFT_DUE("MaintenanceLeftDue", Unit.COUNT),
    /**
     * How long the oldest work had been due when the run began. That includes a pass behind an unfinished compaction, and
     * an erasure that makes no progress. The report of the run calls it {@code oldest_due_seconds}.
     */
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
    /**
     * The highest {@code lag_seconds} of the subscriptions and the queues with a function, unless they are paused. The
     * function {@code wake} sends it each minute, also if it is zero: its alarm needs each value.
     */
    SUBSCRIPTION_LAG("SubscriptionLag", Unit.SECONDS),
    /** Number of calls that failed or reached no function, also for the functions of queues. */
    SUBSCRIPTION_FAILED_CALLS("SubscriptionFailedCalls", Unit.COUNT),
    /** Number of new dead letters, also for the functions of queues. */
    SUBSCRIPTION_DEAD_LETTERS("SubscriptionDeadLetters", Unit.COUNT),
    /** Number of offsets that were deleted before their delivery, also for the functions of queues. */
    SUBSCRIPTION_SKIPPED_OFFSETS("SubscriptionSkippedOffsets", Unit.COUNT),
    /** Number of records that the workers of all queues have accepted. */
    QUEUE_ACCEPTED("QueueAccepted", Unit.COUNT),
    /** Number of records that the workers have released. */
    QUEUE_RELEASED("QueueReleased", Unit.COUNT),
    /** Number of records that the workers have rejected. */
    QUEUE_REJECTED("QueueRejected", Unit.COUNT),
    /** Number of records whose lock the workers have renewed. */
    QUEUE_RENEWED("QueueRenewed", Unit.COUNT),
    /** Number of records whose lock has expired. They are counted when a worker next comes to them. */
    QUEUE_EXPIRED_LOCKS("QueueExpiredLocks", Unit.COUNT),
    /** Number of offsets that were deleted before they were finished. They are counted when a worker next comes to them. */
    QUEUE_SKIPPED_OFFSETS("QueueSkippedOffsets", Unit.COUNT),
    /** Number of new dead letters of queues. */
    QUEUE_DEAD_LETTERS("QueueDeadLetters", Unit.COUNT),
    /** Number of rows that were committed to tables. */
    TABLE_ROWS("TableRows", Unit.COUNT),
    /** Number of rows with a value that does not fit its column. */
    TABLE_ROWS_WITH_ERROR("TableRowsWithError", Unit.COUNT),
    /** Number of offsets that were deleted before a table had copied them. */
    TABLE_MISSED_OFFSETS("TableMissedOffsets", Unit.COUNT),
    /** Number of tables that the run could not update. */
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

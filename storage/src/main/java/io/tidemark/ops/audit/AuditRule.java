package io.tidemark.ops.audit;

/**
 * Rules that the stored data must follow. An audit reports each violation, with its meaning and with advice for the
 * operator.
 */
public enum AuditRule {
    ITEM_IS_READABLE(
            "An item cannot be read: it is damaged, or a newer release wrote it.",
            "If its layout version is newer, run the audit of that release. Otherwise restore the table to a time"
                    + " before the damage."),
    COPY_IS_FINISHED(
            "A copy into this log is unfinished: topics can be missing.", "Wait for `tidemark copy`, or run it again."),
    FILE_IS_INTACT(
            "A file of the data directory is missing, or does not contain what was written.",
            "Keep a copy of the directory. Then follow the advice for each file."),
    HEAD_EXISTS(
            "A partition has no head: its records cannot be read, and nothing can be appended.",
            "Restore the table to a time when the head existed, or delete the topic and create it again."),
    HEAD_IS_CONSISTENT(
            "The values in a head contradict each other: offsets, or the answers to idempotent producers, may be"
                    + " wrong.",
            "Stop the writers of the partition, keep a copy of the item, report the problem, and restore the table to a"
                    + " time before it."),
    /**
     * Each offset from the log start to the high watermark is stored exactly once. It is in a segment, a page of batch
     * references, or the partition head.
     */
    LOG_HAS_NO_GAP(
            "Some offsets between the log start and the high watermark are in no item, or in two items.",
            "Reads of these offsets return KAFKA_STORAGE_ERROR. Restore the table to a time before the problem, or"
                    + " delete the records up to the end of the gap."),
    /**
     * No page or segment lies beyond the offsets that the head marks as sealed or merged. The exception is the very
     * next page or segment, because sealing and merging write it before they update the head.
     */
    NO_UNEXPECTED_ITEM(
            "A page or segment exists that the head does not include. Readers ignore it, but a later seal or merge may"
                    + " use it.",
            "Stop the writers of the partition, keep a copy of the item, report the problem, and delete the item."),
    OBJECT_IS_COMPLETE(
            "An object that the log needs is missing or has the wrong length.",
            "If you can, bring the object back: remove its delete marker in a bucket with versioning, or restore its file below"
                    + " objects/ in a data directory. Otherwise run `tidemark repair`; for a restored table with"
                    + " --from-table, and before `tidemark adopt-bucket`. See docs/reference/recovery.md."),
    BATCH_IS_VALID(
            "The bytes of a batch differ from what was appended.",
            "If you have a copy of the object, replace the object as docs/reference/recovery.md shows, or its file below"
                    + " objects/ in a data directory. Otherwise `tidemark repair --give-up` gives up the damaged"
                    + " run or block, and keeps all other records."),
    SEGMENT_MATCHES_ITEM(
            "The item of a segment does not match the content of its object: lookups may return wrong offsets.",
            "Keep a copy of the item, report the problem, and restore the table to a time before it."),
    /**
     * Each transaction that began below the last stable offset has ended. Each aborted transaction has its own item, so
     * that READ_COMMITTED consumers skip its records. Messages call it an "A# item", after the start of its sort key.
     */
    TRANSACTION_IS_CONSISTENT(
            "A transaction is neither open nor ended, or an aborted transaction is not recorded correctly:"
                    + " READ_COMMITTED consumers may get aborted records, or miss committed ones.",
            "Stop these consumers for the partition, keep copies of its head and of its A# items, report the problem,"
                    + " and restore the table to a time before it."),
    /**
     * Each time index entry has a correct maximum timestamp: none of its batches has a higher one. Otherwise a lookup
     * by timestamp could skip a matching batch. If the entry says where its batches are, they are there.
     */
    INDEX_IS_CORRECT(
            "A time-index entry lets lookups skip a batch that may match: they may return wrong offsets.",
            "Delete the item of the entry, and report the problem. Without it, lookups are correct, only slower."),
    KEY_INDEX_IS_CORRECT(
            "The key index is damaged or lacks a record. Reads by key scan the offsets of a damaged file, but can miss such a record.",
            "For a damaged file, run the maintenance step index-keys for the topic. Otherwise set tidemark.key.index to false,"
                    + " report the problem, and set it to true again after two days."),

    /**
     * The leases of a share item lie below its {@code next} and do not overlap, and its counters agree with them. Its
     * {@code next} is not above the high watermark.
     */
    QUEUE_IS_CONSISTENT(
            "The share item of a queue contradicts itself or the log: the queue may skip records, or repeat them.",
            "Keep a copy of the item, and report the problem. Then seek the partition to where it shall go on."),
    SCHEMA_EXISTS(
            "An item of the schema registry has the id of a schema that is missing: its records cannot be decoded.",
            "Restore the table to a time when the schema existed, or register it again with its id in the mode"
                    + " IMPORT."),
    ORPHANS_ARE_DELETED(
            "An old object still exists, although no item refers to it, and no recent sweep could delete it. This costs"
                    + " storage, but does no other harm.",
            "Check that maintenance runs and that its sweeps finish. They delete the object when no restore needs it."
                    + " If this table was just restored, run `tidemark repair`, and only then `tidemark adopt-bucket`.");

    private final String meaning;
    private final String advice;

    AuditRule(String meaning, String advice) {
        this.meaning = meaning;
        this.advice = advice;
    }

    /** Returns what a violation of this rule means for the users of the log. */
    public String meaning() {
        return meaning;
    }

    /** Returns what an operator can do if the stored data violates this rule. */
    public String advice() {
        return advice;
    }
}

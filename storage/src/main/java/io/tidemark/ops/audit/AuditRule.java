package io.tidemark.ops.audit;

/**
 * Rules that the stored data must follow. An audit reports each violation, with its meaning and with advice for the
 * operator.
 */
public enum AuditRule {
    ITEM_IS_READABLE(
            "An item cannot be read: it is damaged, or a newer release wrote it.",
            "If its layout version is newer, run the audit with that release."
                    + " Otherwise, restore the DynamoDB table to a time before the damage."),
    COPY_IS_FINISHED(
            "A copy into this log is unfinished, so topics may be missing.",
            "Wait for `tidemark copy` to finish, or run it again."),
    FILE_IS_INTACT(
            "A file in the data directory is missing, or does not contain what was written.",
            "Keep a copy of the directory. Then follow the advice for each file."),
    HEAD_EXISTS(
            "A partition has no head: its records cannot be read, and nothing can be appended.",
            "Restore the DynamoDB table to a time when the head existed, or delete the topic and"
                    + " create it again."),
    HEAD_IS_CONSISTENT(
            "The values in a head contradict each other: offsets, or the responses to idempotent"
                    + " producers, may be wrong.",
            "Stop the partition's producers, keep a copy of the item, report the problem, and"
                    + " restore the DynamoDB table to a time before the problem."),
    /**
     * Each offset from the log start to the high watermark is stored exactly once. It is in a segment, a page of batch
     * references, or the partition head.
     */
    LOG_HAS_NO_GAP(
            "Some offsets between the log start offset and the high watermark are covered by no"
                    + " item, or by two items.",
            "Reads of these offsets return KAFKA_STORAGE_ERROR."
                    + " Restore the DynamoDB table to a time before the problem, or delete the records up to"
                    + " the end of the gap."),
    /**
     * No page or segment lies beyond the offsets that the head marks as sealed or merged. The exception is the very
     * next page or segment, because sealing and merging write it before they update the head.
     */
    NO_UNEXPECTED_ITEM(
            "A page or segment exists that the head does not include. Readers ignore it, but a later seal or merge may"
                    + " use it.",
            "Stop the partition's producers, keep a copy of the item, report the problem, and" + " delete the item."),
    OBJECT_IS_COMPLETE(
            "An object that the log needs is missing or has the wrong length.",
            "If possible, restore the object: remove its delete marker in a versioned bucket, or"
                    + " restore its file under objects/ in a data directory."
                    + " Otherwise, run `tidemark repair`. For a restored DynamoDB table, add --from-table,"
                    + " and run it before `tidemark adopt-bucket`. See docs/reference/recovery.md."),
    BATCH_IS_VALID(
            "The bytes of a batch differ from what was appended.",
            "If you have a copy of the object, replace the object as described in"
                    + " docs/reference/recovery.md, or replace its file under objects/ in a data directory."
                    + " Otherwise, run `tidemark repair --give-up`, which discards the damaged batches and"
                    + " keeps all other records."),
    SEGMENT_MATCHES_ITEM(
            "The item of a segment does not match the content of its object: lookups may return wrong offsets.",
            "Keep a copy of the item, report the problem, and restore the DynamoDB table to a time"
                    + " before the problem."),
    /**
     * Each transaction that began below the last stable offset has ended. Each aborted transaction has its own item, so
     * that READ_COMMITTED consumers skip its records. Messages call it an "A# item", after the start of its sort key.
     */
    TRANSACTION_IS_CONSISTENT(
            "A transaction is neither open nor ended, or an aborted transaction is not recorded correctly:"
                    + " READ_COMMITTED consumers may get aborted records, or miss committed ones.",
            "Stop these consumers for the partition, keep copies of its head and of its A# items,"
                    + " report the problem, and restore the DynamoDB table to a time before the problem."),
    /**
     * Each time index entry has a correct maximum timestamp: none of its batches has a higher one. Otherwise a lookup
     * by timestamp could skip a matching batch. If the entry says where its batches are, they are there.
     */
    INDEX_IS_CORRECT(
            "A time index entry makes lookups skip a batch that may match, so they may return" + " wrong offsets.",
            "Delete the entry's item, and report the problem." + " Without the entry, lookups are correct but slower."),
    KEY_INDEX_IS_CORRECT(
            "The key index is damaged or is missing a record."
                    + " If a key file is damaged, reads by key scan its offsets instead."
                    + " If a record is missing from the index, they can miss that record.",
            "For a damaged file, run the index-keys maintenance step for the topic."
                    + " Otherwise, set tidemark.key.index to false, report the problem, and set it to true"
                    + " again after two days."),

    /**
     * The leases of a share item lie below its {@code next} and do not overlap, and its counters agree with them. Its
     * {@code next} is not above the high watermark.
     */
    QUEUE_IS_CONSISTENT(
            "The share item of a queue contradicts itself or the log: the queue may skip records, or repeat them.",
            "Keep a copy of the item, and report the problem."
                    + " Then seek the partition to the offset at which the queue should resume."),
    SCHEMA_EXISTS(
            "A schema registry item refers to a schema that is missing, so records with that"
                    + " schema cannot be decoded.",
            "Restore the DynamoDB table to a time when the schema existed, or register the schema"
                    + " again with its id in IMPORT mode."),
    ORPHANS_ARE_DELETED(
            "An old object still exists, although no item refers to it, and no recent sweep could delete it. This costs"
                    + " storage, but does no other harm.",
            "Check that maintenance runs and that its sweeps finish."
                    + " They delete the object once no restore needs it."
                    + " If this DynamoDB table was just restored, run `tidemark repair` before `tidemark"
                    + " adopt-bucket`.");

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

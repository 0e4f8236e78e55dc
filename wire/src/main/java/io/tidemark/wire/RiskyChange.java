package io.tidemark.wire;

/** A kind of change that can lose data. A request confirms it by naming it in the list {@code allow}. */
@Schema(name = "Consent")
public enum RiskyChange implements LowerCase {
    LOWER_RETENTION,
    OTHER_CLEANUP_POLICY,
    MORE_PARTITIONS,
    SKIP_RECORDS
}

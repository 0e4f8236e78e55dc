package io.tidemark.audit;

import java.util.List;

/**
 * Result of an audit: the problems that it has found, and how much data it has checked.
 *
 * @param findings the problems, at most {@link #MAX_FINDINGS}
 * @param moreFindings number of further problems, which are not in {@code findings}
 * @param partitions number of checked partitions
 * @param batches number of checked batches and runs outside segments, plus the number of checked blocks in segments
 * @param indexEntries number of checked entries of the time index
 * @param orphanObjects number of objects that no item refers to. Such objects are not errors: maintenance deletes them
 *     later.
 * @param orphanBytes total size of the objects that no item refers to
 */
public record AuditReport(
        List<AuditFinding> findings,
        long moreFindings,
        long partitions,
        long batches,
        long indexEntries,
        long orphanObjects,
        long orphanBytes) {
    public static final int MAX_FINDINGS = 1_000;

    public AuditReport {
        findings = List.copyOf(findings);
    }

    /** Returns the report for people: the problems with what to do, and the totals. */
    public String text() {
        return AuditReportFormatter.of(this);
    }
}

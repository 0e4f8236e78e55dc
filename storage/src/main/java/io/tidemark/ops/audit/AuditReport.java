package io.tidemark.ops.audit;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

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
 * @param orphanRemark why orphans stay, if the audit knows that
 * @param pausedUntil present while maintenance is paused
 */
public record AuditReport(
        List<AuditFinding> findings,
        long moreFindings,
        long partitions,
        long batches,
        long indexEntries,
        long orphanObjects,
        long orphanBytes,
        Optional<String> orphanRemark,
        Optional<Instant> pausedUntil) {
    public static final int MAX_FINDINGS = 1_000;

    public static final AuditReport NOTHING_CHECKED =
            new AuditReport(List.of(), 0, 0, 0, 0, 0, 0, Optional.empty(), Optional.empty());

    public AuditReport {
        findings = List.copyOf(findings);
    }

    /** Returns the report for people: the problems with what to do, and the totals. */
    public String text() {
        return AuditReportFormatter.of(this);
    }

    /** Returns a copy that begins with this damage in the files of a data directory. */
    public AuditReport withDamagedFiles(List<String> damage) {
        List<AuditFinding> all = Stream.concat(
                        damage.stream().map(text -> new AuditFinding(AuditRule.FILE_IS_INTACT, "data directory", text)),
                        findings.stream())
                .toList();
        int listed = Math.min(all.size(), MAX_FINDINGS);
        return new AuditReport(
                all.subList(0, listed),
                moreFindings + all.size() - listed,
                partitions,
                batches,
                indexEntries,
                orphanObjects,
                orphanBytes,
                orphanRemark,
                pausedUntil);
    }
}

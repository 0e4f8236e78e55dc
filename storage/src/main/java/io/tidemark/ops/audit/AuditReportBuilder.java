package io.tidemark.ops.audit;

import io.tidemark.layout.UnreadableItemException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Collects the results of an audit, which checks stored data for damage. The results are the problems found, and
 * statistics such as the number of batches. Not thread-safe.
 */
final class AuditReportBuilder {
    private final List<AuditFinding> listed = new ArrayList<>();
    private long more;
    private long partitions;
    private long batches;
    private long indexEntries;
    private long orphanObjects;
    private long orphanBytes;
    private Optional<String> orphanRemark = Optional.empty();
    private Optional<Instant> pausedUntil = Optional.empty();

    void add(AuditRule rule, String where, String detail) {
        if (listed.size() < AuditReport.MAX_FINDINGS) {
            listed.add(new AuditFinding(rule, where, detail));
        } else {
            more++;
        }
    }

    /** Decodes an item and returns it. If this fails, adds a problem to the report and returns empty. */
    <T> Optional<T> decode(String where, Supplier<T> decoder) {
        try {
            return Optional.of(decoder.get());
        } catch (UnreadableItemException | IllegalArgumentException e) {
            add(AuditRule.ITEM_IS_READABLE, where, String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    /** Adds the problems and the counts that were collected for one partition, or for the orphans. */
    void addAll(AuditReportBuilder part) {
        part.listed.forEach(finding -> add(finding.rule(), finding.where(), finding.detail()));
        more += part.more;
        batches += part.batches;
        indexEntries += part.indexEntries;
        orphanObjects += part.orphanObjects;
        orphanBytes += part.orphanBytes;
        part.orphanRemark.ifPresent(this::explainOrphans);
    }

    void countPartition() {
        partitions++;
    }

    void countBatch() {
        batches++;
    }

    void countIndexEntries(int count) {
        indexEntries += count;
    }

    void countOrphan(long sizeBytes) {
        orphanObjects++;
        orphanBytes += sizeBytes;
    }

    void explainOrphans(String remark) {
        orphanRemark = Optional.of(remark);
    }

    void showPause(Instant until) {
        pausedUntil = Optional.of(until);
    }

    boolean isEmpty() {
        return listed.isEmpty();
    }

    AuditReport report() {
        return new AuditReport(
                listed, more, partitions, batches, indexEntries, orphanObjects, orphanBytes, orphanRemark, pausedUntil);
    }
}

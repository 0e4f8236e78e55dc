package io.tidemark.ops.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.LogSegment.Block;
import io.tidemark.layout.RecordSummary;
import io.tidemark.layout.TimeIndexEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the audit finds damaged objects, batches, segment items and time-index entries. */
final class DamagedContentAuditTest extends AuditTestLog {
    @Test
    void auditReportsMissingBatchAndSegmentObjects() {
        List<BatchReference> tail = env.head(partition).tail();
        List<BatchReference> page = page().references();
        env.objects()
                .delete(List.of(
                        objectKey(tail.get(3)),
                        objectKey(page.get(0)),
                        segment().objectKey(partition)));

        assertThat(env.audit(QUICK).findings())
                .allMatch(finding -> finding.rule() == AuditRule.OBJECT_IS_COMPLETE)
                .extracting(AuditFinding::where)
                .containsExactly("orders-0 segment 0", "orders-0 offset 40", "orders-0 offset 59");
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 1})
    void auditReportsSegmentObjectWithWrongLength(int difference) {
        change(segment().objectKey(partition), content -> {
            byte[] changed = new byte[content.length + difference];
            System.arraycopy(content, 0, changed, 0, Math.min(content.length, changed.length));
            return changed;
        });
        assertFound(QUICK, AuditRule.OBJECT_IS_COMPLETE, "orders-0 segment 0");
    }

    @Test
    void auditReportsTruncatedBatchObject() {
        change(objectKey(page().references().get(1)), content -> Arrays.copyOf(content, 30));
        assertFound(QUICK, AuditRule.OBJECT_IS_COMPLETE, "orders-0 offset 41");
    }

    @Test
    void onlyDeepAuditReportsFlippedBit() {
        change(objectKey(page().references().get(2)), AuditTestLog::flipLastBit);
        change(segment().objectKey(partition), AuditTestLog::flipLastBit);

        assertThat(env.audit(QUICK).findings()).isEmpty();
        assertThat(env.audit(DEEP).findings())
                .allMatch(finding -> finding.rule() == AuditRule.BATCH_IS_VALID)
                .extracting(AuditFinding::where)
                .containsExactly("orders-0 block 0", "orders-0 offset 42");
    }

    @Test
    void auditReportsBatchReferenceThatDoesNotMatchItsBatch() {
        dropLocations();
        List<BatchReference> references = new ArrayList<>(page().references());
        BatchReference.InObject other = (BatchReference.InObject) references.get(3);
        references.set(
                3,
                new BatchReference.SingleBatch(
                        other.object(), false, 0, other.sizeBytes(), other.lastOffsetDelta(), 1_042));
        items.put(
                BatchReferencePage.key(partition, MERGED),
                new BatchReferencePage(MERGED, references).encode(),
                List.of());

        assertFound(DEEP, AuditRule.BATCH_IS_VALID, "orders-0 offset 43");
    }

    @Test
    void auditReportsSegmentItemThatDoesNotMatchItsObject() {
        LogSegment segment = segment();
        Block block = segment.blocks().get(0);
        RecordSummary records = block.records().orElseThrow();
        Optional<RecordSummary> earlier =
                Optional.of(new RecordSummary(records.count(), records.minTimestampMs(), records.maxTimestampMs() - 1));
        for (Block wrong : List.of(
                new Block(1, 0, block.maxTimestampMs(), block.records(), block.storedBytes()),
                new Block(0, 0, block.maxTimestampMs() - 1, earlier, block.storedBytes()),
                new Block(0, 0, block.maxTimestampMs() + 1, block.records(), block.storedBytes()))) {
            putSegment(new LogSegment(0, MERGED - 1, segment.object(), segment.sizeBytes(), 5, List.of(wrong)));
            String key = segment.objectKey(partition);
            copy(key, segment().objectKey(partition));
            assertThat(env.audit(DEEP).findings())
                    .as("%s", wrong)
                    .extracting(AuditFinding::rule)
                    .contains(AuditRule.SEGMENT_MATCHES_ITEM);
        }
    }

    @Test
    void auditReportsSegmentItemWithBlocksInWrongOrder() {
        LogSegment segment = segment();
        putSegment(new LogSegment(
                0,
                MERGED - 1,
                segment.object(),
                segment.sizeBytes(),
                5,
                List.of(new Block(0, 0, 5), new Block(0, 10, 5), new Block(0, 10, 5))));
        assertFound(QUICK, AuditRule.SEGMENT_MATCHES_ITEM, "orders-0 segment 0");
    }

    @Test
    void auditReportsTimeIndexEntryThatDoesNotMatchTheRecords() {
        putEntry(new TimeIndexEntry(5_000, 50, 1_048, 0));
        assertFound(QUICK, AuditRule.INDEX_IS_CORRECT, "orders-0 offset 49");
        putEntry(new TimeIndexEntry(5_000, 50, 1_049, 0));
        assertThat(env.audit(DEEP).findings()).as("correct entry").isEmpty();
        putEntry(new TimeIndexEntry(5_000, 50, 1_048, 50));
        assertThat(env.audit(DEEP).findings()).as("entry for an empty range").isEmpty();
        putEntry(new TimeIndexEntry(5_000, 39, 1_037, 0));
        assertThat(env.audit(QUICK).findings())
                .as("entry that points into a block")
                .isEmpty();
        assertFound(DEEP, AuditRule.INDEX_IS_CORRECT, "orders-0 offset 38");
        putEntry(new TimeIndexEntry(5_000, 59, 1_057, 0));
        assertFound(QUICK, AuditRule.INDEX_IS_CORRECT, "orders-0 offset 58");
    }

    private static String objectKey(BatchReference reference) {
        return ((BatchReference.InObject) reference).object().objectKey();
    }
}

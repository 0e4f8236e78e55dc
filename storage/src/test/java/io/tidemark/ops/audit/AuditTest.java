package io.tidemark.ops.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.CompactionCursor;
import io.tidemark.layout.GroupItem;
import io.tidemark.layout.Lease;
import io.tidemark.layout.LeaseToken;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.Mark;
import io.tidemark.layout.OrphanSweepCursor;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.layout.PendingTopicPurge;
import io.tidemark.layout.ShareItem;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.layout.TopicItem;
import io.tidemark.layout.TransactionMaintenanceTask;
import io.tidemark.producer.TransactionalId;
import io.tidemark.queue.group.GroupId;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that the audit finds damaged partition heads and other items. In a valid log, the audit must find nothing, even
 * if the log changes meanwhile.
 */
final class AuditTest extends AuditTestLog {
    @Test
    void auditOfValidDataReportsNothing() {
        assertThat(env.head(partition).offsets())
                .isEqualTo(new PartitionHead.Offsets(0, HIGH, SEALED, MERGED, 0, 0, DroppedOffsets.NONE));
        assertThat(env.audit(QUICK).findings()).isEmpty();

        AuditReport deep = env.audit(DEEP);

        assertThat(deep)
                .isEqualTo(new AuditReport(List.of(), 0, 2, 1 + 16 + 4, 2, 0, 0, Optional.empty(), Optional.empty()));
    }

    @Test
    void auditDoesNotChangeStoredData() {
        FaultInjector watched = new FaultInjector();
        List<ItemQueryResult.ItemWithKey> before = env.itemsOf(partition);
        List<String> keys = env.keys("");

        new DataIntegrityAudit(
                        env.objects(watched),
                        env.items(watched),
                        env.environment().clock(),
                        Runnable::run)
                .run(DEEP);

        assertThat(watched.count()).isPositive();
        assertThat(env.itemsOf(partition)).isEqualTo(before);
        assertThat(env.keys("")).isEqualTo(keys);
    }

    @Test
    void auditReportsDamagedGroup() {
        GroupId id = new GroupId("billing");
        items.put(GroupItem.key(id), GroupItem.absent(id).encode(), List.of());
        assertThat(env.audit(QUICK).findings()).isEmpty();

        items.put(GroupItem.key(id), new Item(Map.of("v", ItemValue.of(2))), List.of());

        assertFound(QUICK, AuditRule.ITEM_IS_READABLE, "billing");
    }

    @ParameterizedTest
    @CsvSource({
        "9, 2, 2, 7, counters",
        "9, 2, 1, 4, counters",
        "9, 3, 2, 5, before offset 2",
        "3, 2, 2, 4, before offset 3",
        "61, 2, 2, 4, above the high watermark"
    })
    void auditReportsInconsistentShareItem(long next, int firstSize, int count, int span, String detail) {
        ItemKey key = ShareItem.key(partition, new GroupId("billing"));
        Map<LeaseToken, Lease> leases = Map.of(
                new LeaseToken(1), new Lease(0, 5, Collections.nCopies(firstSize, Mark.CLAIMED)),
                new LeaseToken(2), new Lease(2, 5, Collections.nCopies(2, Mark.CLAIMED)));
        items.put(key, new ShareItem(1, 2, next, leases, count, span, 0, 0).encode(), List.of());

        assertThat(env.audit(QUICK).findings()).singleElement().satisfies(finding -> {
            assertThat(finding.rule()).isEqualTo(AuditRule.QUEUE_IS_CONSISTENT);
            assertThat(finding.toString()).contains("orders-0 Q#billing", detail);
        });
    }

    @Test
    void auditReportsMissingPartitionHead() {
        items.delete(PartitionHead.key(topic.partition(1)), List.of());
        assertFound(QUICK, AuditRule.HEAD_EXISTS, "orders-1");
    }

    @ParameterizedTest
    @CsvSource({"low, 60", "merged, 56"})
    void auditReportsPartitionHeadWithOffsetsInWrongOrder(String field, long highestValid) {
        set(AttributePath.of(field), highestValid);
        assertThat(env.audit(QUICK).findings())
                .extracting(AuditFinding::rule)
                .doesNotContain(AuditRule.HEAD_IS_CONSISTENT);

        set(AttributePath.of(field), highestValid + 1);
        assertThat(env.audit(QUICK).findings()).extracting(AuditFinding::rule).contains(AuditRule.HEAD_IS_CONSISTENT);
    }

    @Test
    void auditReportsMissingBatchesBelowHighWatermark() {
        set(PartitionHead.HIGH, HIGH + 1);
        assertFound(QUICK, AuditRule.ITEM_IS_READABLE, "orders-0 head");
    }

    @Test
    void auditReportsProducerWhoseLastBatchEndsBeyondTheLog() {
        items.update(
                PartitionHead.key(partition),
                ItemUpdate.builder()
                        .set(PartitionHead.producer(5), ItemValue.of(Bytes.wrap(new byte[] {1, 2, 3, 2})))
                        .set(PartitionHead.producerOffset(5), ItemValue.of(HIGH - 1))
                        .build());
        assertFound(QUICK, AuditRule.HEAD_IS_CONSISTENT, "orders-0");
    }

    @Test
    void auditReportsMissingPageAndMissingSegment() {
        items.delete(BatchReferencePage.key(partition, MERGED), List.of());
        assertFound(QUICK, AuditRule.LOG_HAS_NO_GAP, "orders-0");
        items.delete(LogSegment.key(partition, 0), List.of());
        assertThat(env.audit(QUICK).findings())
                .filteredOn(finding -> finding.rule() == AuditRule.LOG_HAS_NO_GAP)
                .hasSize(2);
    }

    @Test
    void auditReportsMissingOffsetsAfterASegment() {
        dropLocations();
        LogSegment segment = segment();
        putSegment(new LogSegment(0, MERGED - 2, segment.object(), segment.sizeBytes(), 5, segment.blocks()));
        assertFound(QUICK, AuditRule.LOG_HAS_NO_GAP, "orders-0");
    }

    @Test
    void auditReportsPageThatOverlapsTail() {
        BatchReferencePage ahead =
                new BatchReferencePage(SEALED + 2, env.head(partition).tail().subList(2, 4));
        items.put(BatchReferencePage.key(partition, SEALED + 2), ahead.encode(), List.of());
        assertFound(QUICK, AuditRule.NO_UNEXPECTED_ITEM, "orders-0");
    }

    @Test
    void pageFromUnfinishedSealingIsValidOnlyIfItMatchesTheTail() {
        List<BatchReference> tail = env.head(partition).tail();
        items.put(
                BatchReferencePage.key(partition, SEALED),
                new BatchReferencePage(SEALED, tail.subList(0, 3)).encode(),
                List.of());
        assertThat(env.audit(QUICK).findings()).isEmpty();

        items.put(
                BatchReferencePage.key(partition, SEALED),
                new BatchReferencePage(SEALED, tail.subList(1, 3)).encode(),
                List.of());
        assertFound(QUICK, AuditRule.NO_UNEXPECTED_ITEM, "orders-0");
    }

    @Test
    void auditReportsExtraSegmentThatDoesNotDirectlyFollowTheLastOne() {
        LogSegment segment = segment();
        LogSegment ahead = new LogSegment(MERGED + 1, SEALED - 1, segment.object(), segment.sizeBytes(), 5, List.of());
        items.put(LogSegment.key(partition, MERGED + 1), ahead.encode(), List.of());
        assertFound(QUICK, AuditRule.NO_UNEXPECTED_ITEM, "orders-0");
    }

    @Test
    void auditReportsUnreadableItems() {
        Item newer = new Item(Map.of("v", ItemValue.of(9)));
        List<ItemKey> keys = List.of(
                BatchReferencePage.key(partition, MERGED),
                TimeIndexEntry.key(partition, 1, 7_000),
                CompactionCursor.key(partition),
                TopicItem.key(new TopicName("broken")),
                PartitionMaintenanceTask.notBefore(topic.name(), partition, Instant.EPOCH)
                        .key(),
                PendingTopicPurge.key(TopicId.parse("00000000-0000-4000-8000-000000000001")),
                OrphanSweepCursor.key());
        keys.forEach(key -> items.put(key, newer, List.of()));

        assertThat(env.audit(QUICK).findings())
                .filteredOn(finding -> finding.rule() == AuditRule.ITEM_IS_READABLE)
                .as("one for each item, and one because orphans were not counted")
                .hasSize(keys.size() + 1);
    }

    @Test
    void auditAcceptsAMaintenanceQueueEntryForATransactionalId() {
        TransactionMaintenanceTask due = new TransactionMaintenanceTask(new TransactionalId("payments"), Instant.EPOCH);
        items.put(due.key(), due.encode(), List.of());
        assertThat(env.audit(QUICK).findings()).isEmpty();
    }

    @Test
    void auditReportsOldUnusedObjectsButOnlyCountsYoungOnes() {
        env.garbage(Duration.ofDays(2));
        env.segmentGarbage(partition, Duration.ofDays(3));
        AuditReport young = env.audit(QUICK);
        assertThat(young.findings()).isEmpty();
        assertThat(young.orphanObjects()).isEqualTo(2);
        assertThat(young.orphanBytes()).isEqualTo(2L * "garbage".length());

        env.passes(Duration.ofDays(2).plusMillis(1));
        assertThat(env.audit(QUICK).findings())
                .hasSize(2)
                .allMatch(finding -> finding.rule() == AuditRule.ORPHANS_ARE_DELETED);
    }

    /** A merge leaves the old batch objects as orphans. They are an error only if the daily orphan sweep is overdue. */
    @Test
    void unusedObjectsAreErrorsOnlyIfTheSweepIsOverdue() {
        env.passes(Duration.ofDays(5));
        env.swept();
        env.mergeAll();
        AuditReport merged = env.audit(QUICK);
        assertThat(merged.orphanObjects()).isPositive();
        assertThat(merged.findings()).isEmpty();

        env.passes(Duration.ofDays(1));
        assertThat(env.audit(QUICK).findings())
                .isNotEmpty()
                .allMatch(finding -> finding.rule() == AuditRule.ORPHANS_ARE_DELETED);
    }

    @Test
    void auditReportsNoErrorIfPartitionChangesDuringTheAudit() {
        FaultInjector watched = new FaultInjector();
        watched.beforeEach((_, number) -> {
            if (number % 5 == 0 && number < 60) {
                env.append(topic, 0, 3_000 + number);
            }
            if (number == 4 || number == 9 || number == 17) {
                env.mergeAll();
            }
        });

        AuditReport report = new DataIntegrityAudit(
                        env.objects(watched),
                        env.items(watched),
                        env.environment().clock(),
                        Runnable::run)
                .run(new AuditScope(true, Duration.ofDays(30)));

        assertThat(report.findings()).isEmpty();
        assertThat(env.head(partition).offsets().merged()).isGreaterThan(MERGED);
    }

    @Test
    void auditReportIsTruncatedAtMaxFindings() {
        for (int i = 0; i < AuditReport.MAX_FINDINGS + 5; i++) {
            ItemKey key = PartitionMaintenanceTask.notBefore(topic.name(), partition, Instant.ofEpochSecond(600L * i))
                    .key();
            items.put(key, new Item(Map.of("v", ItemValue.of(9))), List.of());
        }

        AuditReport report = env.audit(QUICK);

        assertThat(report.findings()).hasSize(AuditReport.MAX_FINDINGS);
        assertThat(report.moreFindings()).isEqualTo(5);
    }
}

package io.tidemark.ops.repair;

import static io.tidemark.topic.SegmentCompression.NONE;
import static io.tidemark.topic.SegmentCompression.ZSTD;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.layout.BatchLocations;
import io.tidemark.layout.Frames;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.Span;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.ops.audit.AuditFinding;
import io.tidemark.ops.audit.AuditRule;
import io.tidemark.ops.copy.LogCopy;
import io.tidemark.partition.SizeRoutingObjectStore;
import io.tidemark.simulation.EventLog;
import io.tidemark.simulation.PlainObjects;
import io.tidemark.simulation.StoredBatchLocations;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.SegmentCompression;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The audit, the repair and the copy of compressed segments. */
final class CompressedRepairTest {
    private static final int EVENTS_PER_BATCH = 100;

    private final EventLog log = new EventLog();
    private final ObjectStore bucket = SizeRoutingObjectStore.bucketOf(log.objects());
    private final LogRepair repair = new LogRepair(bucket, log.items(), Optional.empty(), false, log.environment());

    private LogSegment threeBlocks(SegmentCompression form) {
        LogSegment segment =
                log.configure(form).append(35, EVENTS_PER_BATCH).merge().onlySegment(form);
        assertThat(segment.blocks()).hasSize(3);
        return segment;
    }

    private List<RepairPlan> plans() {
        LogRepair.Survey survey = repair.survey(_ -> {});
        assertThat(survey.problems()).isEmpty();
        return survey.plans();
    }

    private Bytes fileOf(SegmentCompression form) {
        return PlainObjects.read(log.objects(), log.onlySegment(form).objectKey(log.partition));
    }

    @Test
    void soundSegmentNeedsNoRepair() {
        threeBlocks(ZSTD);

        assertThat(log.audit().findings()).isEmpty();
        assertThat(plans()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"ZSTD, ZSTD", "ZSTD, NONE", "NONE, ZSTD"})
    void repairGivesUpOnlyTheDamagedBlockAndFollowsTheConfig(SegmentCompression before, SegmentCompression wanted) {
        LogSegment segment = threeBlocks(before);
        LogSegment.Block second = segment.blocks().get(1);
        int position = segment.blockRanges()
                .get(1)
                .frames()
                .map(Frames::storedPosition)
                .orElse(second.position());
        log.damageObject(segment.objectKey(log.partition), position + 20_000);
        assertThat(log.audit().findings()).extracting(AuditFinding::rule).containsExactly(AuditRule.BATCH_IS_VALID);
        log.configure(wanted);

        plans().forEach(repair::repair);

        List<Bytes> sent = log.sent();
        Bytes first = Bytes.concat(sent.subList(0, (int) second.baseOffset() / EVENTS_PER_BATCH));
        Bytes third =
                Bytes.concat(sent.subList((int) segment.blocks().get(2).baseOffset() / EVENTS_PER_BATCH, sent.size()));
        assertThat(fileOf(wanted)).isEqualTo(Bytes.concat(List.of(first, third)));
        log.assertAudited("repaired");
    }

    @Test
    void objectThatIsTooLongIsRewrittenWithoutALoss() {
        log.replace(threeBlocks(ZSTD), object -> Bytes.concat(List.of(object, Bytes.utf8("x"))));
        assertThat(log.audit().findings())
                .singleElement()
                .matches(finding -> finding.detail().endsWith("is too long"));

        plans().forEach(repair::repair);

        assertThat(fileOf(ZSTD)).isEqualTo(Bytes.concat(log.sent()));
        log.assertAudited("repaired");
    }

    @Test
    void objectThatLacksItsLastByteLosesItsLastBlock() {
        LogSegment segment = threeBlocks(ZSTD);
        log.replace(segment, object -> object.slice(0, object.size() - 1));
        assertThat(log.audit().findings())
                .singleElement()
                .matches(finding -> finding.detail().endsWith("is too short"));

        plans().forEach(repair::repair);

        assertThat(fileOf(ZSTD))
                .isEqualTo(Bytes.concat(log.sent())
                        .slice(0, segment.blocks().getLast().position()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"has a span with a wrong frame", "differs from its segment in compression"})
    void auditFindsAnIndexEntryWithWrongFrames(String fault) {
        LogSegment segment = threeBlocks(ZSTD);
        TimeIndexEntry entry =
                StoredBatchLocations.entries(log.items(), log.partition).getFirst();
        List<Span> spans = ((BatchLocations.InSegment) entry.locations().orElseThrow())
                .spans().stream()
                        .map(span -> fault.contains("wrong frame") ? withShorterFrame(span) : withoutFrame(span))
                        .toList();
        TimeIndexEntry wrong = TimeIndexEntry.ofSpans(segment, spans, entry.previousMaxMs(), entry.fromOffset())
                .getFirst();
        log.items().put(TimeIndexEntry.key(log.partition, 1, wrong.timestampMs()), wrong.encode(), List.of());

        assertThat(log.audit().findings())
                .singleElement()
                .matches(finding -> finding.detail().endsWith(fault));
    }

    private static Span withShorterFrame(Span span) {
        Frames frame = span.frames().orElseThrow();
        return span.in(
                new Frames(frame.position(), frame.sizeBytes(), frame.storedPosition(), frame.storedBytes() - 1));
    }

    private static Span withoutFrame(Span span) {
        return new Span(span.baseOffset(), span.lastOffset(), span.position(), span.sizeBytes(), span.maxTimestampMs());
    }

    @Test
    void copyKeepsBothForms() {
        log.append(5, 10).merge().configure(NONE).append(5, 10).merge();
        EmbeddedStore target = EmbeddedStore.inMemory();
        LogCopy copy = new LogCopy(
                new LogCopy.Stores(bucket, log.items(), ""),
                new LogCopy.Stores(target.objects(), target.items(), ""),
                log.environment(),
                (_, _) -> _ -> {});

        assertThat(copy.run(true, _ -> {}).audit().findings()).isEmpty();

        assertThat(log.segments()).extracting(LogSegment::compression).containsExactly(ZSTD, NONE);
        assertThat(log.segments())
                .allSatisfy(segment -> assertThat(
                                target.objects().get(segment.objectKey(log.partition), 0, Integer.MAX_VALUE))
                        .contains(log.stored(segment)));
    }
}

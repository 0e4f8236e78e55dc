package io.tidemark.ops.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.BatchLocations;
import io.tidemark.layout.BatchReference;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.Span;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.simulation.TimedLog;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Damages the batch locations of index entries. The log has a segment with five spans of two batches, and a page. */
final class BatchLocationsAuditTest {
    private final TimedLog log = new TimedLog(1).append(10, 3, 1_000).merge().append(16, 1, 10);
    private final TimeIndexEntry inSegment = log.entries().get(0);
    private final BatchLocations.InSegment locations = TimedLog.spansOf(inSegment);

    @Test
    void intactLocationsAreNoFinding() {
        assertThat(locations.spans()).hasSize(5);
        assertThat(log.audit().findings()).isEmpty();
    }

    @Test
    void auditFindsOtherReferencesThanThoseOfThePage() {
        TimeIndexEntry entry = log.entries().get(1);
        List<BatchReference> references =
                new ArrayList<>(((BatchLocations.InPage) entry.locations().orElseThrow()).references());
        Collections.swap(references, 3, 4);
        put(entry, new BatchLocations.InPage(references));

        assertFound(AuditScope.quick(), "different references than its page");
    }

    @Test
    void auditFindsTheNameOfAnotherSegment() {
        put(inSegment, new BatchLocations.InSegment(0, 1, locations.object(), locations.spans()));

        assertFound(AuditScope.quick(), "refers to a different segment");
    }

    @Test
    void auditFindsAMissingFirstSpan() {
        changeSpans(spans -> spans.remove(0));

        assertFound(AuditScope.quick(), "does not begin and end with its spans");
    }

    @Test
    void auditFindsASpanAfterTheObject() {
        changeSpan(
                4, s -> new Span(s.baseOffset(), s.lastOffset(), s.position() + 1, s.sizeBytes(), s.maxTimestampMs()));

        assertFound(AuditScope.quick(), "after the end of its segment");
    }

    @Test
    void deepAuditFindsAMissingSpan() {
        changeSpans(spans -> spans.remove(2));

        assertFound(TestAudits.EVERYTHING, "omits a batch");
    }

    @Test
    void deepAuditFindsATimestampThatIsTooLow() {
        changeSpan(
                2, s -> new Span(s.baseOffset(), s.lastOffset(), s.position(), s.sizeBytes(), s.maxTimestampMs() - 1));

        assertFound(TestAudits.EVERYTHING, "wrong timestamp");
    }

    @Test
    void deepAuditFindsAWrongPosition() {
        changeSpan(
                2,
                s -> new Span(s.baseOffset(), s.lastOffset(), s.position() + 1, s.sizeBytes() - 1, s.maxTimestampMs()));

        assertFound(TestAudits.EVERYTHING, "does not begin with its first batch");
    }

    @Test
    void deepAuditFindsAWrongSize() {
        changeSpan(
                2, s -> new Span(s.baseOffset(), s.lastOffset(), s.position(), s.sizeBytes() / 2, s.maxTimestampMs()));

        assertFound(TestAudits.EVERYTHING, "does not end with its last batch");
    }

    @Test
    void locationsInAReplacedObjectAreNoFinding() {
        ObjectId replaced = ObjectId.create(log.now(), new Random(1));
        put(
                inSegment,
                new BatchLocations.InSegment(0, 0, replaced, locations.spans().subList(1, 5)));

        assertThat(log.audit().findings()).isEmpty();
    }

    private void changeSpan(int index, UnaryOperator<Span> change) {
        changeSpans(spans -> spans.set(index, change.apply(spans.get(index))));
    }

    private void changeSpans(Consumer<List<Span>> change) {
        List<Span> spans = new ArrayList<>(locations.spans());
        change.accept(spans);
        put(inSegment, new BatchLocations.InSegment(0, 0, locations.object(), spans));
    }

    private void put(TimeIndexEntry entry, BatchLocations changed) {
        log.put(new TimeIndexEntry(
                entry.timestampMs(), entry.offset(), entry.previousMaxMs(), entry.fromOffset(), Optional.of(changed)));
    }

    private void assertFound(AuditScope scope, String detail) {
        assertThat(log.audit(scope).findings()).singleElement().satisfies(finding -> {
            assertThat(finding.rule()).isEqualTo(AuditRule.INDEX_IS_CORRECT);
            assertThat(finding.detail()).contains(detail);
        });
    }
}

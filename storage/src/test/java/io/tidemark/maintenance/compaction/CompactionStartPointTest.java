package io.tidemark.maintenance.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.CompactionCursor;
import io.tidemark.layout.OpenTransactions;
import io.tidemark.layout.PartitionHead;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CompactionStartPointTest {
    private static final Instant NOW = Instant.ofEpochMilli(1_000);
    private static final Set<Long> PRODUCERS = Set.of(7L);

    @ParameterizedTest(name = "log start {0}, dirty range to {1}: map to {2}, next {3}")
    @CsvSource({
        "10, 300, 200, 150",
        "10, 200, 200, 150",
        "10, 199, 199, 150",
        "10, 120, 120, 150",
        "149, 300, 200, 150",
        "151, 300, 200, 151",
        "199, 300, 200, 199",
    })
    void interruptedCompactionResumesFromItsSavedProgress(long low, long to, long scanEnd, long next) {
        assertThat(start(low, 100, to)).isEqualTo(new CompactionStartPoint(scanEnd, next, PRODUCERS, true));
    }

    @ParameterizedTest(name = "log start {0}, cleaned {1}")
    @CsvSource({"10, 99", "10, 101", "200, 100", "201, 100"})
    void compactionRestartsIfStoredProgressIsOutdated(long low, long cleaned) {
        assertThat(start(low, cleaned, 300)).isEqualTo(new CompactionStartPoint(300, low, Set.of(), false));
    }

    /**
     * Returns the start point of a compaction that finds the saved progress of an interrupted one.
     *
     * <p>The saved progress is always the same. Earlier compactions had finished the offsets below 100. The interrupted
     * one read the keys below offset 200, and rewrote the segments below offset 150.
     *
     * @param compactedBelow the offset below which the log is compacted now
     * @param rangeEnd the offset below which the log may be compacted now
     */
    private static CompactionStartPoint start(long logStart, long compactedBelow, long rangeEnd) {
        CompactionInput task = task(logStart, compactedBelow);
        return CompactionStartPoint.of(
                task,
                new UncompactedRange(task.dirtyFrom(), rangeEnd, 1, 1, Optional.empty()),
                Optional.of(new CompactionCursor(100, 200, 150, PRODUCERS)));
    }

    @Test
    void firstCompactionBeginsAtLogStartOffset() {
        UncompactedRange range = new UncompactedRange(100, 300, 1, 1, Optional.empty());

        assertThat(CompactionStartPoint.of(task(10, 100), range, Optional.empty()))
                .isEqualTo(new CompactionStartPoint(300, 10, Set.of(), false));
    }

    @Test
    void keyScanGetsHalfOfTheTimeInANewCompactionAndThreeQuartersInAResumedOne() {
        Instant end = NOW.plusMillis(400);

        assertThat(new CompactionStartPoint(1, 0, Set.of(), false).scanDeadline(NOW, end))
                .isEqualTo(NOW.plusMillis(200));
        assertThat(new CompactionStartPoint(1, 0, Set.of(), true).scanDeadline(NOW, end))
                .isEqualTo(NOW.plusMillis(300));
        assertThat(new CompactionStartPoint(1, 0, Set.of(), true).scanDeadline(NOW, Instant.MAX))
                .isAfter(NOW)
                .isBefore(Instant.MAX);
        assertThat(new CompactionStartPoint(1, 0, Set.of(), false).scanDeadline(end, NOW))
                .isBefore(end);
    }

    private static CompactionInput task(long low, long cleaned) {
        TopicId id = TopicId.parse("0f8fad5b-d9cb-469f-a165-70867728950e");
        Topic topic = new Topic(new TopicName("orders"), id, 1, TopicConfig.DEFAULTS, NOW, false, Optional.empty());
        PartitionHead head = new PartitionHead(
                new PartitionHead.Offsets(low, 400, 400, 400, cleaned, 0, DroppedOffsets.NONE),
                List.of(),
                new PartitionHead.TimeIndexState(-1, 1, 0),
                new PartitionHead.Fencing(0, 0, 0),
                0,
                Map.of(),
                OpenTransactions.NONE);
        return new CompactionInput(topic, new PartitionId(id, 0), head, NOW, NOW);
    }
}

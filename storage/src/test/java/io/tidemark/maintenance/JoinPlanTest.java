package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulation.TestEnvironment;
import io.tidemark.topic.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JoinPlanTest {

    private static final int MIB = 1 << 20;
    private static final JoinPlan FOR_EVER = new JoinPlan(16 * MIB, Long.MAX_VALUE);

    private static JoinPlan.Part part(long number, long bytes) {
        return new JoinPlan.Part(number, number + 1, bytes, number, number, bytes > 0);
    }

    private static List<JoinPlan.Part> parts(long... sizes) {
        return IntStream.range(0, sizes.length).mapToObj(i -> part(i, sizes[i])).toList();
    }

    /** Follows the search of the step through a year, in which {@code together} segments settle at once. */
    @ParameterizedTest
    @CsvSource({
        "365, 10240, 1, 10, 4",
        "52560, 204800, 12, 860, 3",
        "52560, 204800, 13, 860, 3",
        "52560, 200000, 14, 860, 3",
        "52560, 0, 12, 4, 0",
        "400, 3145728, 1, 100, 1",
        "400, 5242880, 12, 400, 0"
    })
    void segmentsFollowTheBytesWithFewCopies(int count, int bytes, int together, int maxSegments, double maxCopies) {
        List<JoinPlan.Part> open = new ArrayList<>();
        long segments = count;
        long copied = 0;
        for (int i = 1; i <= count; i++) {
            open.add(part(i, bytes));
            if (i % together == 0) {
                for (List<JoinPlan.Part> join = FOR_EVER.firstJoin(open);
                        !join.isEmpty();
                        join = FOR_EVER.firstJoin(open)) {
                    long size =
                            join.stream().mapToLong(JoinPlan.Part::sizeBytes).sum();
                    JoinPlan.Part result = new JoinPlan.Part(
                            join.get(0).beginOffset(), join.getLast().endOffset(), size, 0, 0, size > 0);
                    copied += size;
                    segments -= join.size() - 1;
                    join.clear();
                    join.add(result);
                }
                long from = FOR_EVER.reachOf(open, open.size() - 1);
                open.removeIf(part -> part.beginOffset() < from);
            }
        }

        assertThat(segments).isLessThanOrEqualTo(maxSegments);
        assertThat((double) copied).isLessThanOrEqualTo(maxCopies * count * bytes);
    }

    @Test
    void largeSegmentIsNotCopiedForSmallNeighbours() {
        assertThat(FOR_EVER.firstJoin(parts(100, 1, 1, 1))).isEmpty();
        assertThat(FOR_EVER.firstJoin(parts(100, 1, 1, 1, 1)))
                .extracting(JoinPlan.Part::beginOffset)
                .containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void joinEndsAtEachLimit() {
        assertThat(FOR_EVER.firstJoin(parts(new long[999]))).hasSize(JoinPlan.MAX_SEGMENTS);
        assertThat(new JoinPlan(5, 99).firstJoin(parts(1, 1, 1, 1, 1, 1, 1))).hasSize(5);
        assertThat(new JoinPlan(99, 3).firstJoin(parts(1, 1, 1, 1, 1, 1, 1))).hasSize(4);
    }

    @Test
    void segmentWithoutTimestampsIsNotJoinedWithOthers() {
        assertThat(FOR_EVER.firstJoin(
                        List.of(part(0, 1), part(1, 1), part(2, 1), new JoinPlan.Part(3, 4, 1, 3, 3, false))))
                .isEmpty();
    }

    @Test
    void limitsAreATenthOfTheRetention() {
        Topic topic = new TestEnvironment(1).create("t", 1, Map.of("retention.ms", "5000", "retention.bytes", "700"));

        assertThat(JoinPlan.of(topic.config())).isEqualTo(new JoinPlan(70, 500));
    }
}

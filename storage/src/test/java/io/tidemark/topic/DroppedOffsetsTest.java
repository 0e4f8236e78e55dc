package io.tidemark.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.topic.DroppedOffsets.Range;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class DroppedOffsetsTest {
    private static final DroppedOffsets DROPPED =
            DroppedOffsets.NONE.plus(2, 4).plus(4, 6).plus(7, 10).plus(14, 15);

    @Test
    void adjacentRangesAreOne() {
        assertThat(DROPPED.ranges()).containsExactly(new Range(2, 6), new Range(7, 10), new Range(14, 15));
    }

    @Test
    void eachCountEqualsAScan() {
        for (long to = 0; to < 18; to++) {
            for (long from = -3; from < 18; from++) {
                long kept = LongStream.range(from, to)
                        .filter(DroppedOffsetsTest::isKept)
                        .count();
                assertThat(DROPPED.keptBetween(from, to)).isEqualTo(kept);
                assertThat(DROPPED.hasMissedRecords(from, to)).isEqualTo(kept > 0);
                assertThat(DROPPED.keptRanges(from, to).stream()
                                .flatMapToLong(range -> LongStream.range(range.from(), range.to()))
                                .toArray())
                        .containsExactly(LongStream.range(from, to)
                                .filter(DroppedOffsetsTest::isKept)
                                .toArray());
                if (from == to || (from < to && isKept(to - 1))) {
                    assertThat(DROPPED.after(from, kept)).isEqualTo(to);
                }
                if (from < to && isKept(from)) {
                    assertThat(DROPPED.before(to, kept))
                            .as("%d before %d", kept, to)
                            .isEqualTo(from);
                }
            }
        }
    }

    private static boolean isKept(long offset) {
        return DROPPED.ranges().stream().noneMatch(range -> range.from() <= offset && offset < range.to());
    }
}

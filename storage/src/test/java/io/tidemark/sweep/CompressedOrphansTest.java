package io.tidemark.sweep;

import static io.tidemark.topic.SegmentCompression.ZSTD;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.layout.LogSegment;
import io.tidemark.record.FrameCodec;
import io.tidemark.simulation.EventLog;
import io.tidemark.simulation.PlainObjects;
import io.tidemark.topic.SegmentCompression;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class CompressedOrphansTest {
    private final EventLog log = new EventLog();

    private void sweepForThreeDays() {
        for (int day = 0; day < 3; day++) {
            log.passes(Duration.ofDays(1));
            log.swept();
        }
    }

    /** Trims inside the first batch, and makes the trimmed segment an orphan of a join. It has several frames. */
    private LogSegment trimAndJoin(SegmentCompression form) {
        log.configure(form).append(8, 100).merge();
        log.deleteBefore(log.events, 1);
        LogSegment trimmed = log.joinAndTrim().onlySegment(form);
        for (int day = 0; day < 3; day++) {
            log.append(8, 100).merge();
        }
        log.joinAndTrim().onlySegment(form);
        return trimmed;
    }

    @ParameterizedTest
    @EnumSource
    void orphanWithADeletedRecordGoesAndThoseOfAJoinStayFor35Days(SegmentCompression form) {
        String trimmed = trimAndJoin(form).objectKey(log.partition);
        assertThat(log.keys(LogSegment.KEY_PREFIX)).hasSize(6);

        sweepForThreeDays();

        assertThat(log.keys(LogSegment.KEY_PREFIX))
                .hasSize(5)
                .contains(trimmed)
                .noneMatch(key -> PlainObjects.read(log.objects(), key).contains(EventLog.keyOf(0)));
        log.sweepAllOrphans();
        assertThat(log.keys(LogSegment.KEY_PREFIX))
                .containsExactly(log.onlySegment(form).objectKey(log.partition));
    }

    @Test
    void orphanWithADamagedFirstFrameIsNotKept() {
        String trimmed = trimAndJoin(ZSTD).objectKey(log.partition);
        log.damageObject(trimmed, 500);

        sweepForThreeDays();

        assertThat(log.exists(trimmed)).isFalse();
    }

    /** Its first batch is sound, so only the limit keeps the sweep from taking it for live. */
    @Test
    void orphanWhoseFirstFrameExceedsTheLimitIsNotDecompressed() {
        LogSegment trimmed = trimAndJoin(ZSTD);
        Bytes file = PlainObjects.read(log.objects(), trimmed.objectKey(log.partition));
        log.replace(trimmed, _ -> FrameCodec.compress(Bytes.concat(List.of(file, Bytes.wrap(new byte[16 << 20])))));

        sweepForThreeDays();

        assertThat(log.exists(trimmed.objectKey(log.partition))).isFalse();
    }
}

package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.LogSegment;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.RetentionPlanner;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.topic.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** One joined segment has a batch for each of eight days. The retention was lowered to five days afterwards. */
final class JoinedSegmentExpiryTest {
    private static final Duration RETENTION = Duration.ofDays(5);

    private final CompactedTopicEnvironment log = new CompactedTopicEnvironment(1, "cleanup.policy", "delete");
    private final List<Instant> times = new ArrayList<>();

    /** The first four days fill one block. The given day begins with a further batch, which has no time. */
    private void join(int dayWithoutATime) {
        for (int day = 0; day < 8; day++) {
            times.add(log.now());
            String value = "v".repeat(LogSegment.BLOCK_SIZE_BYTES / 4);
            if (day == dayWithoutATime) {
                log.append("k=v@-1");
            }
            log.append("k=" + value + "@" + log.clock().millis());
            log.merge();
        }
        log.live(Duration.ofHours(4));
        assertThat(log.segments()).hasSize(1);
        log.configure("retention.ms", "" + RETENTION.toMillis());
    }

    private long logStartAt(Instant now, RetentionPlanner.Hold hold) {
        Topic topic = TestEnvironment.value(log.process().topics().describe(log.topic.name()));
        MaintenanceStepInput job = new MaintenanceStepInput(topic, log.partition, log.head(log.partition), now, now);
        RetentionPlanner.TimePlan wholeSegments =
                new RetentionPlanner(log.items(), log.partition, job.head(), topic.config(), hold).byTime(now);
        return new JoinedSegmentExpiry(new BatchLoader(log.objects()), job, hold)
                .refine(wholeSegments)
                .low();
    }

    @Test
    void batchStaysForItsWholeRetention() {
        join(-1);
        Instant due = times.get(4).plus(RETENTION);

        assertThat(logStartAt(due, (_, _) -> false)).isEqualTo(4);
        assertThat(logStartAt(due.plusMillis(1), (_, _) -> false)).isEqualTo(5);
    }

    @Test
    void batchThatATableStillNeedsStays() {
        join(-1);

        assertThat(logStartAt(log.now(), (lastOffset, _) -> lastOffset >= 2)).isEqualTo(2);
    }

    @Test
    void batchWithoutATimeStaysWithItsSegment() {
        join(2);

        assertThat(logStartAt(log.now(), (_, _) -> false)).isEqualTo(2);
    }
}

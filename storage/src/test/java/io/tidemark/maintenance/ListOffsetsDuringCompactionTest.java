package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.ListOffsetsRequest;
import io.tidemark.log.OffsetLookupResult;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.TopicPartition;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests ListOffsets during and after compaction. */
final class ListOffsetsDuringCompactionTest {
    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final ProducerEpoch FIRST = new ProducerEpoch(7, (short) 0);
    private static final ProducerEpoch SECOND = new ProducerEpoch(8, (short) 0);

    /**
     * While a lookup by timestamp is running, the topic's cleanup policy changes to {@code compact}. Compaction then
     * removes the matching record, because a newer one has the same key. The lookup must return one of these two
     * records.
     */
    @Test
    void timeLookupSucceedsWhileCompactionIsBeingEnabled() {
        for (long asked : new long[] {450, -3}) {
            for (int at = 1; at <= 8; at++) {
                CompactedTopicEnvironment compacted =
                        new CompactedTopicEnvironment(at, "cleanup.policy", "delete", "min.cleanable.dirty.ratio", "0");
                compacted.append("k=a@500");
                compacted.append("z=z@100");
                compacted.merge();
                int atCall = at;
                FaultInjector watched = new FaultInjector().beforeCall(atCall, () -> {
                    compacted.setPolicy("compact");
                    compacted.append("k=b@600");
                    compacted.merge();
                    compacted.compact();
                });

                assertThat(compacted.offsetAt(compacted.process(watched), asked))
                        .as("timestamp %d, compacted before call %d", asked, at)
                        .isIn(Optional.of(0L), Optional.of(2L));
            }
        }
    }

    /**
     * An open transaction blocks compaction. During a lookup by timestamp, the transaction commits, and compaction
     * removes the matching record. The lookup must return the result from before or from after these changes.
     */
    @Test
    void timeLookupSucceedsDuringTransactionCommitAndCompaction() {
        for (long asked : new long[] {450, -3}) {
            for (int at = 1; at <= 8; at++) {
                CompactedTopicEnvironment compacted =
                        new CompactedTopicEnvironment(at, "min.cleanable.dirty.ratio", "0");
                compacted.append("k=a@500");
                compacted.appendIn(FIRST, "j=undecided@100");
                compacted.append("k=b@500");
                compacted.merge();
                int atCall = at;
                FaultInjector watched = new FaultInjector().beforeCall(atCall, () -> {
                    compacted.end(FIRST, true);
                    compacted.compact();
                    assertThat(compacted.existingOffsets()).containsExactly(1L, 2L);
                });

                assertThat(committed(compacted.process(watched), compacted, asked)
                                .offset())
                        .as("timestamp %d, compacted before call %d", asked, at)
                        .isIn(Optional.of(0L), Optional.of(asked == 450 ? 2L : 3L));
            }
        }
    }

    @Test
    void readCommittedLatestOffsetHasNoTimestampOfAbortedOrOpenTransaction() {
        CompactedTopicEnvironment compacted = new CompactedTopicEnvironment(5, "min.cleanable.dirty.ratio", "0");
        compacted.append("k=a@100");
        compacted.appendIn(FIRST, "k=undone@102");
        compacted.merge();
        compacted.appendIn(SECOND, "j=undecided@103");
        compacted.end(FIRST, false);
        compacted.compact();
        assertThat(compacted.existingOffsets()).containsExactly(0L, 2L);

        assertThat(withTime(compacted, LATEST)).isEqualTo(listed(2, Optional.empty()));
        assertThat(withTime(compacted, EARLIEST)).isEqualTo(listed(0, Optional.of(100L)));
    }

    @Test
    void readCommittedEarliestOffsetHasNoTimestampUntilFirstRecordIsCommitted() {
        CompactedTopicEnvironment compacted = new CompactedTopicEnvironment(6);
        compacted.appendIn(FIRST, "k=undecided@102");

        assertThat(withTime(compacted, EARLIEST)).isEqualTo(listed(0, Optional.empty()));

        compacted.end(FIRST, true);
        assertThat(withTime(compacted, EARLIEST)).isEqualTo(listed(0, Optional.of(102L)));
    }

    private static OffsetLookupResult withTime(CompactedTopicEnvironment compacted, long target) {
        return committed(compacted.process(), compacted, target);
    }

    private static OffsetLookupResult committed(
            TestProcess tidemark, CompactedTopicEnvironment compacted, long target) {
        ListOffsetsRequest.OffsetQuery entry = new ListOffsetsRequest.OffsetQuery(
                new TopicPartition(compacted.topic.name(), 0), target, Optional.empty());
        return SweepEnvironment.value(
                tidemark.listOffsets(new ListOffsetsRequest(IsolationLevel.READ_COMMITTED, true, List.of(entry)))
                        .get(0));
    }

    private static OffsetLookupResult listed(long offset, Optional<Long> timestampMs) {
        return new OffsetLookupResult(Optional.of(offset), timestampMs, Optional.of(0));
    }
}
